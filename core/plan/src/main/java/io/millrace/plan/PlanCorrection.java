package io.millrace.plan;

/**
 * A fault of earlier planners that a revision has corrected. The planner notes those for a query that a stored plan does not show by itself.
 * Stored plans contain these names.
 */
public enum PlanCorrection {
    SUBQUERY(1, "a correlated subquery can mix or lose the rows of the outer query"),
    NULL_PARAMETER(1, "a correlated subquery has no rows where an outer column that it selects is NULL"),
    NULL_JOIN(1, "a join on = can match NULL with NULL"),
    REMOVED_JOIN(1, "the condition of a left join can read another column in place of one of the join before it"),
    AGGREGATE_FILTER(1, "an aggregate's argument can fail for rows that its FILTER excludes"),
    CONSTANT(1, "a constant expression has another value than it has for a row"),
    GRAND_TOTAL(1, "HAVING loses the grand total of no rows"),
    OFFSET(1, "an OFFSET without LIMIT in a subquery is ignored"),
    ELEMENT_ORDER(1, "a LIMIT, window or DISTINCT ON ignores the order of the rows of a function, such as unnest"),
    RETRACTION(1, "an update or deletion repeats a lookup or call, and can retract another row than was added"),
    FALLING_ROW(2, "a top-N, MIN or MAX can keep an outdated result after an update has moved a row down"),
    SESSION_FILTER(3, "a filter on the rows of session windows is applied before the sessions are formed"),
    BACKTRACKING(3, "a greedy quantifier in a pattern can miss a match, or give another one than the standard"),
    PREVIOUS_ROW(3, "PREV in a pattern is read as LAST"),
    OUTER_KEY(4, "a column of an outer query keeps its value in the grouping sets that lack it"),
    UUID_SPELLING(5, "a uuid that an event writes in capitals or without hyphens counts as another value"),
    NAN_COMPARISON(6, "a comparison of floating-point numbers does not take NaN for the greatest value, or -0 for 0"),
    EQUAL_VALUES(6, "equal values that are written differently, such as -0 and 0, or 1 day and 24 hours, count as two"),
    WINDOW_VARIANCE(6, "a variance or standard deviation over a window or a match loses its digits for large values"),
    GROUPING_KEY(6, "a constant or a repeated column keeps its value in the grouping sets that lack it"),
    GUARDED_SUBQUERY(6, "a subquery can fail for rows that a condition around it excludes"),
    FROZEN_CLOCK(9, "a value that depends on the clock is computed only when its row changes"),
    LONGEST_MATCH(10, "a regular expression takes the first of several matches, and not the longest"),
    NUMERIC_TEXT(10, "the text of a numeric has other digits than in PostgreSQL"),
    MONEY(10, "a product or quotient of money keeps fractions of a cent"),
    VALUE_TEXT(10, "the text of json_agg, xpath or a tstzrange differs from PostgreSQL's"),
    TIME_FIELDS(10, "a time lacks its microseconds, or an age is wrong in the hour that the clock repeats"),
    ASOF_NAN(10, "an ASOF JOIN does not take NaN for the greatest value"),
    OVERLAPPING_MATCHES(10, "the matches of a pattern without AFTER MATCH overlap"),
    COLLATION(10, "text is compared by another collation than in PostgreSQL");

    private final int revision;
    private final String fault;

    PlanCorrection(int revision, String fault) {
        this.revision = revision;
        this.fault = fault;
    }

    /** The first revision of the planner without the fault. */
    public int revision() {
        return revision;
    }

    /** What is wrong with a plan that lacks the correction, as a clause for users. */
    public String fault() {
        return fault;
    }
}
