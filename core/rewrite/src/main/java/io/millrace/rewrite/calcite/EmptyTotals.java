package io.millrace.rewrite.calcite;

import static io.millrace.rewrite.calcite.Trees.column;
import static io.millrace.rewrite.calcite.Trees.columns;

import io.millrace.plan.spec.ExtraAggregate;
import java.util.ArrayList;
import java.util.List;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.Aggregate;
import org.apache.calcite.rel.core.AggregateCall;
import org.apache.calcite.rel.logical.LogicalUnion;
import org.apache.calcite.rel.logical.LogicalValues;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.type.SqlTypeUtil;
import org.apache.calcite.util.ImmutableBitSet;
import org.apache.flink.table.functions.UserDefinedFunction;
import org.apache.flink.table.planner.functions.bridging.BridgingSqlAggFunction;

/** The values of aggregates over no rows. Once a total is grouped by the parameters of its subquery, it has no row for these. */
final class EmptyTotals {
    private EmptyTotals() {}

    /** Whether each function gives NULL or, like COUNT, zero. Only a user's function itself knows what it gives. */
    static boolean areKnown(Aggregate total) {
        return total.getAggCallList().stream()
                .allMatch(call ->
                        !isUserDefined(call) && (call.getType().isNullable() || SqlTypeUtil.isNumeric(call.getType())));
    }

    private static boolean isUserDefined(AggregateCall call) {
        return call.getAggregation() instanceof BridgingSqlAggFunction function
                && function.getDefinition() instanceof UserDefinedFunction
                && ExtraAggregate.parse(function.getName()).isEmpty();
    }

    /** @param padded begins with the results of the functions, which are NULL where there were no rows */
    static List<RexNode> filled(Aggregate total, List<RexNode> padded) {
        Expressions rex = new Expressions(total);
        List<RexNode> results = new ArrayList<>();
        for (AggregateCall call : total.getAggCallList()) {
            RexNode result = padded.get(results.size());
            results.add(
                    call.getType().isNullable()
                            ? result
                            : rex.ifNull(result, rex.builder.makeZeroLiteral(call.getType())));
        }
        return Trees.typedLike(total, results);
    }

    /** Grouping sets as the union of their grand total and the other sets. */
    static RelNode separated(Aggregate node) {
        Expressions rex = new Expressions(node);
        List<AggregateCall> calls = node.getAggCallList();
        RelNode groups = Trees.aggregate(
                node.getInput(),
                node.getGroupSets().stream().filter(set -> !set.isEmpty()).toList(),
                calls);
        List<AggregateCall> computed =
                calls.stream().filter(call -> !isGrouping(call)).toList();
        RelNode total = computed.isEmpty()
                ? LogicalValues.createOneRow(node.getCluster())
                : Trees.aggregate(node.getInput(), List.of(ImmutableBitSet.of()), computed);
        List<RexNode> row = new ArrayList<>();
        columns(node, 0, node.getGroupCount()).forEach(key -> row.add(rex.builder.makeNullLiteral(key.getType())));
        for (AggregateCall call : calls) {
            row.add(
                    isGrouping(call)
                            ? rex.bigint((1L << call.getArgList().size()) - 1)
                            : column(total, computed.indexOf(call)));
        }
        return LogicalUnion.create(List.of(Trees.projectLike(node, groups), Trees.projectLike(node, total, row)), true);
    }

    private static boolean isGrouping(AggregateCall call) {
        return call.getAggregation().getKind() == SqlKind.GROUPING;
    }
}
