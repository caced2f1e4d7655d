package io.millrace.optimizer.pass;

import static io.millrace.optimizer.logical.Lists.matching;

import io.millrace.optimizer.logical.AggregateNode;
import io.millrace.optimizer.logical.Column;
import io.millrace.optimizer.logical.ExpandNode;
import io.millrace.optimizer.logical.FilterNode;
import io.millrace.optimizer.logical.LogicalNode;
import io.millrace.optimizer.logical.ProjectNode;
import io.millrace.optimizer.logical.TimeWindowNode;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/** Moves a time window up to the aggregate that groups by it. One operator then computes both, without a copy of each row for each window. */
public final class WindowAggregates {
    private WindowAggregates() {}

    public static LogicalNode apply(LogicalNode tree) {
        return tree.bottomUp(node -> node instanceof AggregateNode aggregate
                ? lifted(aggregate.input())
                        .filter(windows -> windows.isGroupedBy(aggregate.keys()))
                        .map(windows -> node.withInputs(List.of(windows)))
                        .orElse(node)
                : node);
    }

    private static Optional<TimeWindowNode> lifted(LogicalNode node) {
        if (node instanceof TimeWindowNode windows) {
            return Optional.of(windows);
        }
        boolean isRowByRow = node instanceof ProjectNode || node instanceof FilterNode || node instanceof ExpandNode;
        return isRowByRow
                ? lifted(node.inputs().get(0))
                        .flatMap(windows ->
                                below(windows, node).map(input -> (TimeWindowNode) windows.withInputs(List.of(input))))
                : Optional.empty();
    }

    /** The node over the input of the windows, if that gives the same rows. */
    private static Optional<LogicalNode> below(TimeWindowNode windows, LogicalNode node) {
        List<Column> bounds = windows.bounds().all();
        LogicalNode moved;
        if (node instanceof ProjectNode project) {
            moved = new ProjectNode(
                            windows.input(), matching(project.assignments(), each -> !bounds.contains(each.column())))
                    .over(windows.input(), windows.readIds());
        } else if (windows.dependsOnOtherRows()
                && !(node instanceof FilterNode
                        && Column.ids(windows.partition()).containsAll(node.readIds()))) {
            return Optional.empty();
        } else {
            moved = node.withInputs(windows.inputs());
        }
        return Collections.disjoint(moved.readIds(), Column.ids(bounds)) ? Optional.of(moved) : Optional.empty();
    }
}
