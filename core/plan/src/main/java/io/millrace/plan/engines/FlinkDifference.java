package io.millrace.plan.engines;

import java.util.List;

/** A case in which Flink's operators give another result than the native engine's for the same plan. */
public enum FlinkDifference {
    UNMATCHED_ROW("an outer, semi or anti join loses a row whose match is updated and then deleted", 1),
    NO_ROWS("an aggregate over no rows gives no row", 2),
    MISSING_RETRACTION("an aggregate keeps values of rows that were deleted or have left a top-N", 3, 4),
    TIES("RANK, DENSE_RANK and LAG are wrong for rows with equal sort keys", 5),
    LATE_VERSION("a temporal join misses a version that arrives late, or that is deleted shortly afterwards", 7, 29),
    FAILING_EXPRESSION("a failing expression stops the job, even in a branch that the row does not take", 8),
    WINDOW_PROCTIME("the processing time of a window is NULL", 9),
    UTC_OFFSET("a UTC offset in a text is ignored or refused", 10, 23),
    DAYLIGHT_SAVING("days and session gaps are off by an hour when daylight saving time changes", 11, 12),
    OVERLAY("OVERLAY with a length of 0 drops the rest of the text", 13),
    SCALAR_SUBQUERY("a scalar subquery with several rows stops the job, even if no row uses it", 16),
    IN_NOTHING("NULL IN a subquery without rows is NULL, not false", 20),
    CHANGED_RANK("rows of a top-N are lost when they change their rank", 21),
    EVENT_TIME("an event time that is NULL or far ahead stops the job, or makes all later events late", 22),
    FLOAT_SUM("a floating-point sum keeps the rounding errors of rows that are gone", 30),
    OVERFLOW("a number that does not fit its type wraps around or becomes NULL", 31, 32),
    LAG("LAG ignores IGNORE NULLS, and misses rows if its offset varies", 35, 45, 46),
    FAR_YEAR("a year after 9999 loses digits in a text", 48),
    REPEATED_CALL("a retraction repeats a lookup or an asynchronous call, whose result may have changed", 54),
    FALLING_ROW("a top-N can miss a row after an update has moved another one down", 57),
    BACKTRACKING("a quantifier of a pattern never gives a row back, which loses matches", 59);

    private final String effect;

    @SuppressWarnings("ImmutableEnumChecker") // the list is unmodifiable
    private final List<Integer> numbers;

    FlinkDifference(String effect, Integer... numbers) {
        this.effect = effect;
        this.numbers = List.of(numbers);
    }

    /** What happens on Flink, as a clause. */
    public String effect() {
        return effect;
    }

    /** Its rows in {@code docs/reference/divergences.md}. */
    public List<Integer> numbers() {
        return numbers;
    }
}
