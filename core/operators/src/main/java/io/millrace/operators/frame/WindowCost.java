package io.millrace.operators.frame;

import io.millrace.dataflow.CostNote;
import io.millrace.plan.OverAggregate;
import io.millrace.plan.spec.AggregateCall;
import io.millrace.plan.spec.OverGroup;
import io.millrace.plan.spec.WindowBound;
import org.jspecify.annotations.Nullable;

/** Says when one change can alter the result of a window function in all rows of a table. */
public final class WindowCost {
    private WindowCost() {}

    /** @param node one that does not follow time */
    public static @Nullable CostNote note(OverAggregate node, CostNote.Context context) {
        if (!node.partition().isEmpty() || context.isConstant(0)) {
            return null;
        }
        for (OverGroup group : node.groups()) {
            for (AggregateCall call : group.aggregateCalls()) {
                String advice = advice(group, call);
                if (advice != null) {
                    return new CostNote(
                            "Without PARTITION BY, one change can alter the result of this window function in all rows",
                            advice);
                }
            }
        }
        return null;
    }

    private static @Nullable String advice(OverGroup group, AggregateCall call) {
        if (call.isBuiltIn("ROW_NUMBER", "RANK", "DENSE_RANK", "PERCENT_RANK", "CUME_DIST", "NTILE")) {
            return "If only the first rows matter, keep those with a rank <= N. Otherwise, compute it in the query that reads the view.";
        }
        boolean hasStart = !(group.lowerBound() instanceof WindowBound.UnboundedPreceding);
        boolean hasEnd = !(group.upperBound() instanceof WindowBound.UnboundedFollowing)
                && (group.isRows() || !group.orderBy().isEmpty());
        if (call.isBuiltIn("LAG", "LEAD") || (hasStart && hasEnd)) {
            return null;
        }
        return hasStart || hasEnd
                ? "Bound its frame on both sides, or compute it in the query that reads the view."
                : "Store the total in a view of its own, and combine the two in the query that reads them.";
    }
}
