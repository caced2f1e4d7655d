package io.millrace.planner;

import io.millrace.base.Causes;
import io.millrace.rewrite.UnsupportedSubqueryException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Refusals of Flink's planner that have no position, or that speak of its own classes and rules, in the terms of the query. */
public final class PlannerErrors {
    private static final Pattern INTERNAL = Pattern.compile(
            "org\\.apache\\.calcite|org\\.apache\\.flink\\.table\\.planner|scala\\.|java\\.lang\\.\\w+(Exception|Error)|StreamPhysical|FlinkLogical"
                    + "|Logical[A-Z]\\w+[.(#]|rel#|RelSubset|RexNode|Rex[A-Z]\\w+|RecordType|applying rule|Rank end index|convention=|\\$cor\\d|EXPR\\$\\d'|_UTF-16LE|Was expecting( one of)?:|^Type mismatch:$|cannot translate call");

    private static final String APPEND_ONLY =
            "It takes only tables whose rows are never updated or deleted, such as topics of events. ";

    /** @param words the error is shown at one of them */
    private record Refusal(Pattern message, Set<String> words, String reason, String hint) {}

    private static final List<Refusal> REFUSALS = List.of(
            changingInput(
                    "Match Recognize",
                    "MATCH_RECOGNIZE",
                    "MATCH_RECOGNIZE",
                    "Over changing rows, compare neighbors with LAG and LEAD."),
            changingInput(
                    "\\w*IntervalJoin",
                    "BETWEEN JOIN",
                    "A join on event times",
                    "CAST the time columns to TIMESTAMP(3) for a regular join."),
            changingInput(
                    "\\w*WindowJoin",
                    "JOIN",
                    "A join of windows",
                    "Join on other columns than window_start and window_end, or on copies of them with CAST."),
            changingInput(
                    "\\w*Window(Rank|Deduplicate)",
                    "ROW_NUMBER RANK DENSE_RANK",
                    "A top-N within time windows",
                    "Partition by FLOOR(ts TO HOUR) or the like instead."),
            changingInput(
                    "\\w*(Window|Deduplicate)\\w*",
                    "TUMBLE HOP CUMULATE SESSION ROW_NUMBER",
                    "This window",
                    "Group by FLOOR(ts TO HOUR) or the like instead."),
            changingInput("\\w*TemporalSort", "ORDER", "ORDER BY an event time", "Remove it, or add a LIMIT."),
            changingInput("\\w*OverAggregate", "OVER", "This OVER window", "CAST its time column to TIMESTAMP(3)."),
            changingInput("StreamPhysical\\w+", "TABLE", "This function", "Apply it before the join or aggregate."),
            refusal(
                    "Missing conversion is Sample",
                    "TABLESAMPLE",
                    "TABLESAMPLE is not supported",
                    "Filter on a hash of the key, such as MOD(HASH_CODE(CAST(id AS STRING)), 10) = 0."),
            refusal(
                    "Missing conversion is Collect",
                    "ARRAY MAP MULTISET",
                    "A collection cannot be built from a query in this way",
                    "Write (SELECT ARRAY_AGG(x ORDER BY x) FROM …)."),
            refusal(
                    "unexpected correlate variable|correlation variable is not found|Missing conversion is \\w*Correlate",
                    "LATERAL EXISTS IN ON",
                    "A subquery of this form is not supported here",
                    "In a plain view, a correlated subquery cannot stand in ON or in the argument of an aggregate. Select it in a derived table and use that column, or write it as a join."),
            refusal(
                    "Correlate has invalid join type",
                    "RIGHT FULL",
                    "A RIGHT or FULL join cannot have a right side that depends on the left row",
                    "Use JOIN or LEFT JOIN."),
            refusal(
                    "Union fields with time attributes",
                    "UNION INTERSECT EXCEPT",
                    "A set operation cannot combine an event time with a processing time",
                    "CAST both to TIMESTAMP(3)."),
            refusal(
                    "(?s)failed to preserve datatypes.*\\*(ROW|PROC)TIME\\*",
                    "ARRAY MAP ROW",
                    "An array, map or row cannot hold an event time beside a timestamp of another type",
                    "CAST the event time to TIMESTAMP(3)."),
            refusal(
                    NeighborDefaults.LOSES_DIGITS,
                    "LAG LEAD",
                    "The default of LAG or LEAD has more decimal places than its value",
                    "CAST the value to a type that holds both."),
            refusal("Bang equal", "!", "The operator != is not supported", "Write <>."),
            refusal(
                    "Only constant window descriptors",
                    "INTERVAL",
                    "The size of a window must be a constant in quotes",
                    "Write INTERVAL '1' DAY."),
            refusal(
                    "Window aggregate only support",
                    "MONTH YEAR",
                    "A window cannot be measured in months or years",
                    "Group by FLOOR(ts TO MONTH) instead."),
            refusal(
                    "YEAR_MONTH type is not allowed for window boundary",
                    "MONTH YEAR",
                    "A RANGE cannot be measured in months or years",
                    "Give it in days."),
            refusal(
                    "rank function requires order by",
                    "ROW_NUMBER RANK DENSE_RANK",
                    "A rank needs an ORDER BY in its window, by something other than a constant",
                    "Order by the table's key if any order will do."),
            refusal(
                    "All rows per match",
                    "ALL",
                    "ALL ROWS PER MATCH is not supported",
                    "Use ONE ROW PER MATCH, with ARRAY_AGG among the measures."),
            refusal(
                    "only support the count of one field",
                    "COUNT",
                    "COUNT takes one argument",
                    "To count combinations, write COUNT(DISTINCT ROW(a, b))."),
            refusal(
                    "Temporal Table Join requires",
                    "SYSTEM_TIME",
                    "A temporal join by event time needs a table with a primary key and a watermark",
                    "Declare both, or use a regular join without FOR SYSTEM_TIME AS OF."),
            refusal(
                    "Temporal table's primary key",
                    "SYSTEM_TIME",
                    "A temporal join must compare all columns of the table's primary key with =",
                    "Add them to ON."));

    /** These messages may have other causes too. */
    private static final List<Refusal> BESIDE_THEIR_WORD = List.of(
            refusal(
                    "Table 'EXPR\\$\\d+' not found",
                    "PIVOT UNPIVOT",
                    "PIVOT is not supported",
                    "Write one aggregate for each value: SUM(x) FILTER (WHERE kind = 'a')."),
            refusal(
                    "Column '.*' not found in table 'EXPR\\$\\d+'",
                    "UNNEST",
                    "UNNEST cannot take this expression",
                    "Compute the array in a subquery, and unnest that column."));

    private PlannerErrors() {}

    private static Refusal refusal(String message, String words, String reason, String hint) {
        return new Refusal(Pattern.compile(message), Set.of(words.split(" ")), reason, hint);
    }

    private static Refusal changingInput(String node, String words, String what, String advice) {
        return refusal(
                node + " doesn't support consuming",
                words,
                what + " cannot read rows that change",
                APPEND_ONLY + advice);
    }

    /** Whether a message speaks of the planner's classes, rules or generated names. */
    public static boolean isInternal(String message) {
        return INTERNAL.matcher(message).find();
    }

    static Optional<SqlError> translate(List<String> messages, QueryText text, Throwable failure) {
        if (Causes.root(failure) instanceof UnsupportedSubqueryException subquery) {
            return Optional.of(text.error(
                    Set.of("LATERAL", "EXISTS", "IN", "ON"), subquery.getMessage(), subquery.hint(), failure));
        }
        return Stream.concat(
                        REFUSALS.stream(), BESIDE_THEIR_WORD.stream().filter(refusal -> text.hasAny(refusal.words())))
                .filter(refusal -> messages.stream()
                        .anyMatch(message -> refusal.message().matcher(message).find()))
                .findFirst()
                .map(refusal -> text.error(refusal.words(), refusal.reason(), refusal.hint(), failure));
    }

    /** Whether the planner has failed by a fault of its own, whose message is of no use to the author of a query. */
    static boolean isFault(Throwable root, String message) {
        return root.getMessage() == null
                || root instanceof AssertionError
                || root instanceof NullPointerException
                || root instanceof ClassCastException
                || root instanceof IndexOutOfBoundsException
                || isInternal(message);
    }

    static SqlError fault(QueryText text, Throwable failure) {
        return text.error(
                Set.of("SELECT"),
                "This query is valid, but the planner fails on it",
                "Moving a subquery or a window into a materialized view of its own often helps. With --debug you get the details for a bug report.",
                failure);
    }
}
