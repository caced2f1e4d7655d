package io.millrace.upgrade.plans;

import io.millrace.plan.Calc;
import io.millrace.plan.Deduplicate;
import io.millrace.plan.DropUpdateBefore;
import io.millrace.plan.Exchange;
import io.millrace.plan.Plan;
import io.millrace.plan.PlanNode;
import io.millrace.plan.TemporalJoin;
import io.millrace.plan.Union;
import java.util.List;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.utils.LogicalTypeChecks;

/**
 * Views that keep the newest row of each key, read by nothing but temporal joins. The join orders versions by their time
 * itself, so it takes all rows, also those that come after a newer one; the view need not keep any.
 */
final class VersionedViews {
    private VersionedViews() {}

    /** The plan with such views left out. */
    static Plan leaveOut(Plan plan) {
        List<PlanNode> nodes = plan.nodes().stream()
                .map(node -> isVersionedView(plan, node) ? (PlanNode) new Union(node.header()) : node)
                .toList();
        return nodes.equals(plan.nodes()) ? plan : new Plan(plan.flinkVersion(), nodes);
    }

    private static boolean isVersionedView(Plan plan, PlanNode node) {
        return node instanceof Deduplicate view && view.isRowtime() && view.keepLastRow() && isReadByTime(plan, view);
    }

    /** Whether all rows of a node go to temporal joins as versions, without a filter on the way. */
    private static boolean isReadByTime(Plan plan, PlanNode node) {
        List<Plan.Edge> readers = plan.readers(node);
        return hasOneTime(node.outputType())
                && !readers.isEmpty()
                && readers.stream().allMatch(edge -> isVersionInput(plan, edge));
    }

    private static boolean isVersionInput(Plan plan, Plan.Edge edge) {
        PlanNode reader = plan.node(edge.target());
        if (reader instanceof TemporalJoin join) {
            return edge.inputIndex() == 1 && join.rightTimeAttributeIndex() >= 0;
        }
        boolean handsOn = reader instanceof Exchange
                || reader instanceof DropUpdateBefore
                || (reader instanceof Calc calc && calc.condition() == null);
        return handsOn && isReadByTime(plan, reader);
    }

    /** Whether there is no doubt about which column is the time of a version. */
    private static boolean hasOneTime(RowType type) {
        return type.getChildren().stream()
                        .filter(LogicalTypeChecks::isRowtimeAttribute)
                        .count()
                == 1;
    }
}
