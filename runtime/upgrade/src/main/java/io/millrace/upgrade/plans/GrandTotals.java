package io.millrace.upgrade.plans;

import io.millrace.plan.Calc;
import io.millrace.plan.Exchange;
import io.millrace.plan.Expand;
import io.millrace.plan.GroupAggregate;
import io.millrace.plan.Plan;
import io.millrace.plan.PlanNode;
import io.millrace.plan.Union;
import io.millrace.plan.expression.Call;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.InputColumns;
import io.millrace.plan.expression.InputReference;
import io.millrace.plan.spec.Distribution;
import io.millrace.plan.spec.Input;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;

/**
 * The grand total of {@code ROLLUP}, {@code CUBE} and {@code GROUPING SETS (…, ())}: a row also if there are none to add up. The
 * planner makes it one more group, which needs a row to be there; so it becomes a total of its own.
 */
final class GrandTotals {
    private final Plan plan;
    /** By number, what stands for a node; those that are read by it come first. */
    private final Map<Integer, List<PlanNode>> changed = new HashMap<>();

    private int free;

    private GrandTotals(Plan plan) {
        this.plan = plan;
        this.free = plan.freeId();
    }

    static Plan aside(Plan plan) {
        GrandTotals totals = new GrandTotals(plan);
        for (PlanNode node : plan.nodes()) {
            if (node instanceof GroupAggregate aggregate) {
                totals.separate(aggregate);
            }
        }
        return totals.changed.isEmpty()
                ? plan
                : new Plan(
                        plan.flinkVersion(),
                        plan.nodes().stream()
                                .flatMap(node -> totals.changed.getOrDefault(node.id(), List.of(node)).stream())
                                .toList());
    }

    private void separate(GroupAggregate aggregate) {
        List<Calc> between = new ArrayList<>();
        Expand expand = copiesFor(aggregate, between);
        if (expand == null) {
            return;
        }
        List<List<Expression>> others = new ArrayList<>(expand.projects());
        others.removeIf(project -> isForAll(aggregate, behind(between, project)));
        if (others.isEmpty() || others.size() + 1 != expand.projects().size()) {
            return;
        }
        List<Expression> copies = expand.projects().stream()
                .filter(project -> isForAll(aggregate, behind(between, project)))
                .findFirst()
                .orElseThrow();
        changed.put(expand.id(), List.of(new Expand(expand.header(), others)));

        List<PlanNode> added = new ArrayList<>();
        added.add(new Expand(expand.header().as(free++, expand.outputType(), expand.inputs()), List.of(copies)));
        for (Calc calc : between) {
            List<Input> inputs = List.of(input(added.get(added.size() - 1)));
            added.add(new Calc(calc.header().as(free++, calc.outputType(), inputs), calc.projection(), null));
        }
        PlanNode exchange = aggregateInput(aggregate);
        Input single = new Input(added.get(added.size() - 1).id(), new Distribution.Singleton());
        Exchange together = new Exchange(exchange.header().as(free++, exchange.outputType(), List.of(single)));
        List<Expression> project = behind(between, copies);
        int keys = aggregate.grouping().size();
        RowType type = aggregate.outputType();
        GroupAggregate total = new GroupAggregate(
                aggregate
                        .header()
                        .as(
                                free++,
                                new RowType(type.getFields().subList(keys, type.getFieldCount())),
                                List.of(input(together))),
                List.of(),
                aggregate.aggregateCalls(),
                aggregate.needRetractions(),
                aggregate.generateUpdateBefore(),
                aggregate.needRetraction());
        List<Expression> columns = new ArrayList<>();
        aggregate.grouping().forEach(key -> columns.add(project.get(key)));
        for (int column = keys; column < type.getFieldCount(); column++) {
            columns.add(new InputReference(column - keys, type.getTypeAt(column)));
        }
        Calc named = new Calc(aggregate.header().as(free++, type, List.of(input(total))), columns, null);
        GroupAggregate groups = new GroupAggregate(
                aggregate.header().as(free++, type, aggregate.inputs()),
                aggregate.grouping(),
                aggregate.aggregateCalls(),
                aggregate.needRetractions(),
                aggregate.generateUpdateBefore(),
                aggregate.needRetraction());
        Union both = new Union(aggregate.header().as(aggregate.id(), type, List.of(input(groups), input(named))));
        added.addAll(List.of(together, total, named, groups, both));
        changed.put(aggregate.id(), added);
    }

    private static Input input(PlanNode node) {
        return new Input(node.id(), new Distribution.Unknown());
    }

    private PlanNode aggregateInput(GroupAggregate aggregate) {
        return plan.node(aggregate.inputs().get(0).sourceId());
    }

    /**
     * What copies rows for each grouping set of an aggregate, and for nobody else.
     *
     * @param between takes the projections behind it
     */
    private @Nullable Expand copiesFor(GroupAggregate aggregate, List<Calc> between) {
        PlanNode node = aggregateInput(aggregate);
        boolean isOwn = node instanceof Exchange && plan.readers(node).size() == 1;
        while (isOwn && !(node instanceof Expand)) {
            node = plan.node(node.inputs().get(0).sourceId());
            if (node instanceof Calc calc && calc.condition() == null) {
                between.add(0, calc);
            } else if (!(node instanceof Expand)) {
                return null;
            }
            isOwn = plan.readers(node).size() == 1;
        }
        return isOwn ? (Expand) node : null;
    }

    /** What the columns of a copy are behind projections. */
    private static List<Expression> behind(List<Calc> projections, List<Expression> copy) {
        List<Expression> columns = copy;
        for (Calc calc : projections) {
            List<Expression> before = columns;
            columns = calc.projection().stream()
                    .map(expression -> over(expression, before))
                    .toList();
        }
        return columns;
    }

    private static Expression over(Expression expression, List<Expression> columns) {
        if (expression instanceof InputReference reference) {
            return columns.get(reference.index());
        } else if (expression instanceof Call call) {
            return new Call(
                    call.function(),
                    call.operands().stream()
                            .map(operand -> over(operand, columns))
                            .toList(),
                    call.type());
        }
        return expression;
    }

    /** Whether these copies are all in one group. */
    private static boolean isForAll(GroupAggregate aggregate, List<Expression> project) {
        BitSet columns = new BitSet();
        aggregate.grouping().forEach(key -> InputColumns.add(project.get(key), columns));
        return columns.isEmpty();
    }
}
