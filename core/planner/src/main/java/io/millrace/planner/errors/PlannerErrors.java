package io.millrace.planner.errors;

import io.millrace.planner.text.QueryText;
import io.millrace.planner.text.SqlError;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Refusals of Flink's parser, validator and converter that have no position, or that speak of its own classes, in the terms of the query. */
public final class PlannerErrors {
    private static final Pattern INTERNAL = Pattern.compile(
            "org\\.apache\\.calcite|org\\.apache\\.flink\\.table\\.planner|scala\\.|java\\.lang\\.\\w+(Exception|Error)|StreamPhysical|FlinkLogical"
                    + "|Logical[A-Z]\\w+[.(#]|rel#|RelSubset|RexNode|Rex[A-Z]\\w+|RecordType|applying rule|Rank end index|convention=|\\$cor\\d|EXPR\\$\\d'|_UTF-16LE|Was expecting( one of)?:|^Type mismatch:$|cannot translate call");

    /** @param words the error is shown at one of them */
    private record Refusal(Pattern message, Set<String> words, String reason, String hint) {}

    private static final List<Refusal> REFUSALS = List.of(
            refusal(
                    "correlation variable is not found",
                    "LATERAL EXISTS IN ON",
                    "A subquery of this form is not supported here",
                    "In a plain view, a correlated subquery cannot stand in ON or in the argument of an aggregate. Select it in a derived table and use that column, or write it as a join."),
            refusal(
                    "Correlate has invalid join type",
                    "RIGHT FULL",
                    "A RIGHT or FULL join cannot have a right side that depends on the left row",
                    "Use JOIN or LEFT JOIN."),
            refusal(
                    "(?s)failed to preserve datatypes.*\\*(ROW|PROC)TIME\\*",
                    "ARRAY MAP ROW",
                    "An array, map or row cannot hold an event time beside a timestamp of another type",
                    "CAST the event time to TIMESTAMP(3)."),
            refusal("Bang equal", "!", "The operator != is not supported", "Write <>."));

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

    /** Whether a message speaks of the planner's classes, rules or generated names. */
    public static boolean isInternal(String message) {
        return INTERNAL.matcher(message).find();
    }

    static Optional<SqlError> translate(List<String> messages, QueryText text, Throwable failure) {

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
