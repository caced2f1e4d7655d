package io.millrace.planner.errors;

import io.millrace.planner.text.QueryText;
import io.millrace.planner.text.SqlError;
import java.util.Set;
import java.util.regex.Pattern;

/** Recognizes the messages that speak of the planner's own classes, and are of no use to the author of a query. */
public final class PlannerErrors {
    private static final Pattern INTERNAL = Pattern.compile(
            "org\\.apache\\.calcite|org\\.apache\\.flink\\.table\\.planner|scala\\.|java\\.lang\\.\\w+(Exception|Error)|StreamPhysical|FlinkLogical"
                    + "|Logical[A-Z]\\w+[.(#]|rel#|RelSubset|RexNode|Rex[A-Z]\\w+|RecordType|applying rule|Rank end index|convention=|\\$cor\\d|EXPR\\$\\d'|_UTF-16LE|Was expecting( one of)?:|^Type mismatch:$|cannot translate call");

    private PlannerErrors() {}

    /** Whether a message speaks of the planner's classes, rules or generated names. */
    public static boolean isInternal(String message) {
        return INTERNAL.matcher(message).find();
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
