package io.millrace.upgrade.plans;

import io.millrace.plan.Calc;
import io.millrace.plan.GlobalGroupAggregate;
import io.millrace.plan.GroupAggregate;
import io.millrace.plan.Plan;
import io.millrace.plan.PlanNode;
import io.millrace.plan.expression.Call;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.FunctionIdentifier;
import io.millrace.plan.expression.InputReference;
import io.millrace.plan.expression.Literal;
import java.util.BitSet;
import java.util.List;
import org.apache.flink.table.types.logical.BigIntType;
import org.jspecify.annotations.Nullable;

/**
 * {@code a IN (SELECT b FROM u WHERE u.k = t.k)} where its truth is asked for: false if the subquery has no rows, also when
 * {@code a} is null. The planner counts the rows by {@code k}, and asks whether there are 0; but who has none is joined with null
 * instead. So such a null counts as 0.
 */
final class InOverNothing {
    /** What the planner calls the number of rows, and of those that are not null. */
    private static final String ROWS = "c";

    private static final String VALUES = "ck";

    private final Lineage lineage;

    private InOverNothing(Plan plan) {
        this.lineage = new Lineage(plan);
    }

    static Plan isFalse(Plan plan) {
        InOverNothing subqueries = new InOverNothing(plan);
        List<PlanNode> nodes = plan.nodes().stream()
                .map(node -> node instanceof Calc calc ? subqueries.counted(calc) : node)
                .toList();
        return nodes.equals(plan.nodes()) ? plan : new Plan(plan.flinkVersion(), nodes);
    }

    private Calc counted(Calc node) {
        BitSet counts = new BitSet();
        node.projection().forEach(expression -> findCounts(node, expression, counts));
        findCounts(node, node.condition(), counts);
        return counts.isEmpty()
                ? node
                : new Calc(
                        node.header(),
                        node.projection().stream()
                                .map(expression -> nullIsNone(expression, counts))
                                .toList(),
                        node.condition() == null ? null : nullIsNone(node.condition(), counts));
    }

    /** Finds the numbers of rows that are compared with those of values. */
    private void findCounts(Calc node, @Nullable Expression expression, BitSet counts) {
        if (expression instanceof Call call) {
            if (call.calls("<")
                    && call.operands().get(0) instanceof InputReference values
                    && call.operands().get(1) instanceof InputReference rows
                    && isCount(node, values.index(), VALUES)
                    && isCount(node, rows.index(), ROWS)) {
                counts.set(rows.index());
            }
            call.operands().forEach(operand -> findCounts(node, operand, counts));
        }
    }

    private boolean isCount(Calc reader, int column, String name) {
        List<Lineage.Place> places = lineage.of(reader, 0, column);
        Lineage.Place first = places.get(places.size() - 1);
        return first.name().equals(name)
                && (first.node() instanceof GroupAggregate || first.node() instanceof GlobalGroupAggregate);
    }

    private static Expression nullIsNone(Expression expression, BitSet counts) {
        if (!(expression instanceof Call call)) {
            return expression;
        }
        boolean asksForNone = call.calls("=")
                && call.operands().get(0) instanceof InputReference reference
                && counts.get(reference.index())
                && call.operands().get(1) instanceof Literal;
        return new Call(
                call.function(),
                asksForNone
                        ? List.of(
                                orNone(call.operands().get(0)), call.operands().get(1))
                        : call.operands().stream()
                                .map(operand -> nullIsNone(operand, counts))
                                .toList(),
                call.type());
    }

    private static Expression orNone(Expression count) {
        BigIntType type = new BigIntType(false);
        return new Call(FunctionIdentifier.BuiltIn.of("COALESCE"), List.of(count, new Literal(0L, type)), type);
    }
}
