package io.millrace.flinksql.calcite;

import static io.millrace.optimizer.logical.Lists.map;
import static io.millrace.optimizer.logical.Lists.range;

import io.millrace.plan.spec.SortField;
import io.millrace.planner.logical.OuterOrder;
import java.util.List;
import org.apache.calcite.rel.RelFieldCollation;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.Project;
import org.apache.calcite.rel.core.Sort;
import org.apache.calcite.rex.RexInputRef;
import org.apache.flink.table.api.Table;
import org.apache.flink.table.api.internal.TableEnvironmentImpl;
import org.apache.flink.table.planner.operations.PlannerQueryOperation;

/** Takes the final sort off the tree of a query. */
final class OuterSort {
    private OuterSort() {}

    static OuterOrder of(TableEnvironmentImpl environment, Table query) {
        PlannerQueryOperation operation = (PlannerQueryOperation) query.getQueryOperation();
        RelNode root = operation.getCalciteTree();
        RelNode top = root instanceof Project project && dropsOnlyLastColumns(project) ? project.getInput() : root;
        if (!(top instanceof Sort sort)) {
            return new OuterOrder(query, List.of(), Long.MAX_VALUE);
        }
        List<SortField> order = map(
                sort.getCollation().getFieldCollations(),
                field -> new SortField(
                        field.getFieldIndex(),
                        !field.direction.isDescending(),
                        field.nullDirection == RelFieldCollation.NullDirection.LAST));
        RelNode kept = sort.fetch != null || sort.offset != null ? sort : sort.getInput();
        return new OuterOrder(
                order.isEmpty()
                        ? query
                        : environment.createTable(new PlannerQueryOperation(kept, operation::asSerializableString)),
                order,
                sort.fetch == null ? Long.MAX_VALUE : TreeImport.count(sort.fetch));
    }

    private static boolean dropsOnlyLastColumns(Project project) {
        return range(project.getProjects().size()).stream()
                .allMatch(i -> project.getProjects().get(i) instanceof RexInputRef column && column.getIndex() == i);
    }
}
