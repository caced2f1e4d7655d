package io.millrace.upgrade.plans;

import io.millrace.plan.Calc;
import io.millrace.plan.Exchange;
import io.millrace.plan.GroupAggregate;
import io.millrace.plan.Join;
import io.millrace.plan.Plan;
import io.millrace.plan.PlanNode;
import io.millrace.plan.expression.Call;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.FunctionIdentifier;
import io.millrace.plan.expression.InputReference;
import io.millrace.plan.spec.Distribution;
import io.millrace.plan.spec.Input;
import io.millrace.plan.spec.JoinSpec;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.flink.table.types.logical.BooleanType;
import org.jspecify.annotations.Nullable;

/**
 * {@code a = (SELECT … WHERE u.k = t.k)}: joined by {@code k} and by the value. By the value nobody could be found who asks a
 * subquery of several rows, so it becomes a condition of those who are joined by {@code k}.
 */
final class ComparedSubqueries {
    private final Plan plan;
    /** By number, the nodes that change. */
    private final Map<Integer, PlanNode> changed = new HashMap<>();

    private ComparedSubqueries(Plan plan) {
        this.plan = plan;
    }

    static Plan asConditions(Plan plan) {
        ComparedSubqueries subqueries = new ComparedSubqueries(plan);
        for (PlanNode node : plan.nodes()) {
            if (node instanceof Join join) {
                subqueries.compare(join);
            }
        }
        return new Plan(
                plan.flinkVersion(),
                plan.nodes().stream()
                        .map(node -> subqueries.changed.getOrDefault(node.id(), node))
                        .toList());
    }

    private void compare(Join node) {
        JoinSpec join = node.join();
        List<Integer> leftKeys = new ArrayList<>();
        List<Integer> rightKeys = new ArrayList<>();
        List<Boolean> filterNulls = new ArrayList<>();
        Expression condition = join.nonEquiCondition();
        for (int key = 0; key < join.leftKeys().size(); key++) {
            int left = join.leftKeys().get(key);
            int right = join.rightKeys().get(key);
            if (isValue(node, 0, left) || isValue(node, 1, right)) {
                condition = and(
                        condition,
                        equality(node, left, right, join.filterNulls().get(key)));
            } else {
                leftKeys.add(left);
                rightKeys.add(right);
                filterNulls.add(join.filterNulls().get(key));
            }
        }
        if (leftKeys.isEmpty() || leftKeys.size() == join.leftKeys().size() || !isSpreadForItself(node)) {
            return;
        }
        spread(node, 0, leftKeys);
        spread(node, 1, rightKeys);
        changed.put(
                node.id(),
                new Join(
                        node.header(),
                        new JoinSpec(join.joinType(), leftKeys, rightKeys, filterNulls, condition),
                        node.leftUpsertKeys(),
                        node.rightUpsertKeys()));
    }

    private PlanNode input(PlanNode node, int input) {
        return plan.node(node.inputs().get(input).sourceId());
    }

    /** Whether a column is the value of a subquery that must give one row. */
    private boolean isValue(PlanNode reader, int input, int column) {
        PlanNode node = input(reader, input);
        if (node instanceof Exchange) {
            return isValue(node, 0, column);
        } else if (node instanceof Calc calc) {
            return calc.projection().get(column) instanceof InputReference reference
                    && isValue(node, 0, reference.index());
        }
        return node instanceof GroupAggregate aggregate
                && column >= aggregate.grouping().size()
                && aggregate
                        .aggregateCalls()
                        .get(column - aggregate.grouping().size())
                        .isBuiltIn(ScalarSubqueries.SINGLE_VALUE);
    }

    /** Whether both inputs are spread by the keys of this join, and for nobody else. */
    private boolean isSpreadForItself(Join node) {
        return node.inputs().stream()
                .allMatch(input -> plan.node(input.sourceId()) instanceof Exchange exchange
                        && exchange.distribution() instanceof Distribution.Hash
                        && plan.readers(exchange).size() == 1);
    }

    private void spread(Join node, int input, List<Integer> keys) {
        PlanNode exchange = input(node, input);
        Input from = new Input(exchange.inputs().get(0).sourceId(), new Distribution.Hash(keys));
        changed.put(
                exchange.id(), new Exchange(exchange.header().as(exchange.id(), exchange.outputType(), List.of(from))));
    }

    private Expression equality(Join node, int left, int right, boolean filtersNulls) {
        PlanNode leftInput = input(node, 0);
        int leftColumns = leftInput.outputType().getFieldCount();
        return binary(
                filtersNulls ? "=" : "IS NOT DISTINCT FROM",
                new InputReference(left, leftInput.outputType().getTypeAt(left)),
                new InputReference(
                        leftColumns + right, input(node, 1).outputType().getTypeAt(right)));
    }

    private static Expression and(@Nullable Expression condition, Expression other) {
        return condition == null ? other : binary("AND", condition, other);
    }

    private static Call binary(String operator, Expression left, Expression right) {
        return new Call(
                new FunctionIdentifier.BuiltIn(operator, 1, "BINARY"), List.of(left, right), new BooleanType(true));
    }
}
