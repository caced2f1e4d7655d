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
import io.millrace.plan.spec.AggregateCall;
import io.millrace.plan.spec.Distribution;
import io.millrace.plan.spec.Input;
import io.millrace.plan.spec.JoinSpec;
import io.millrace.plan.spec.JoinType;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.flink.table.types.logical.ArrayType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;

/**
 * Subqueries that must give one row. The planner has them answered for whoever may ask, by {@code SINGLE_VALUE}, and joins the
 * answers with the rows that do. More than one row is an error of a row that asks, not of the subquery. So the aggregate gives
 * what it has found as an array, a column that is open, and who reads the value takes it out: {@link #ONLY_VALUE}.
 */
final class ScalarSubqueries {
    /** Flink's aggregate. */
    static final String SINGLE_VALUE = "SINGLE_VALUE";
    /** An aggregate that gives an array: empty, of the value, or of more than one element if there were several rows. */
    private static final FunctionIdentifier FOUND_VALUES = FunctionIdentifier.BuiltIn.of("FOUND_VALUES");
    /** A function that gives the element of such an array, and fails if there are more. */
    private static final FunctionIdentifier ONLY_VALUE = FunctionIdentifier.BuiltIn.of("ONLY_VALUE");

    private static final BitSet NONE = new BitSet();

    private final Plan plan;
    private final List<PlanNode> nodes = new ArrayList<>();
    /** By node, its open columns. */
    private final Map<Integer, BitSet> open = new HashMap<>();
    /** The nodes that have met who asks. */
    private final BitSet asked = new BitSet();

    private int free;

    private ScalarSubqueries(Plan plan) {
        this.plan = plan;
        this.free = plan.freeId();
    }

    /** The plan in which nobody but who asks has to do with a subquery of several rows. */
    static Plan leftToWhoAsks(Plan plan) {
        boolean hasAny = plan.nodes().stream()
                .anyMatch(node -> node instanceof GroupAggregate aggregate
                        && aggregate.aggregateCalls().stream().anyMatch(call -> call.isBuiltIn(SINGLE_VALUE)));
        return hasAny ? new ScalarSubqueries(ComparedSubqueries.asConditions(plan)).run() : plan;
    }

    private Plan run() {
        for (PlanNode node : plan.nodes()) {
            if (node instanceof GroupAggregate aggregate) {
                add(aggregate);
            } else if (isAnyOpen(node) && node instanceof Exchange) {
                BitSet columns = open(node, 0);
                asked.set(node.id(), asked.get(node.inputs().get(0).sourceId()));
                add(node, new Exchange(node.header().as(node.id(), type(node, columns), node.inputs())), columns);
            } else if (isAnyOpen(node) && node instanceof Calc calc) {
                add(calc);
            } else if (isAnyOpen(node) && node instanceof Join join) {
                add(join);
            } else {
                nodes.add(node);
            }
        }
        return new Plan(plan.flinkVersion(), nodes);
    }

    private BitSet open(PlanNode node, int input) {
        return open.getOrDefault(node.inputs().get(input).sourceId(), NONE);
    }

    private boolean isAnyOpen(PlanNode node) {
        return node.inputs().stream().anyMatch(input -> open.containsKey(input.sourceId()));
    }

    private void add(GroupAggregate node) {
        BitSet columns = new BitSet();
        List<AggregateCall> calls = new ArrayList<>();
        for (AggregateCall call : node.aggregateCalls()) {
            if (call.isBuiltIn(SINGLE_VALUE)) {
                columns.set(node.grouping().size() + calls.size());
                calls.add(new AggregateCall(
                        call.name(),
                        FOUND_VALUES,
                        call.arguments(),
                        call.filterArgument(),
                        call.distinct(),
                        call.approximate(),
                        call.ignoreNulls(),
                        opened(call.type())));
            } else {
                calls.add(call);
            }
        }
        int id = columns.isEmpty() || areTaken(node, columns) ? node.id() : free++;
        add(
                node,
                new GroupAggregate(
                        node.header().as(id, type(node, columns), node.inputs()),
                        node.grouping(),
                        calls,
                        node.needRetractions(),
                        node.generateUpdateBefore(),
                        node.needRetraction()),
                columns);
    }

    /** Hands values on as they are until who asks has been met; computes with what is in them. */
    private void add(Calc node) {
        BitSet read = open(node, 0);
        BitSet columns = new BitSet();
        List<Expression> projection = new ArrayList<>();
        for (Expression expression : node.projection()) {
            boolean isHandedOn = expression instanceof InputReference reference
                    && read.get(reference.index())
                    && !asked.get(node.inputs().get(0).sourceId());
            if (isHandedOn) {
                columns.set(projection.size());
                projection.add(opened((InputReference) expression));
            } else {
                projection.add(valuesOf(expression, read));
            }
        }
        int id = columns.isEmpty() || areTaken(node, columns) ? node.id() : free++;
        Expression condition = node.condition() == null ? null : valuesOf(node.condition(), read);
        add(node, new Calc(node.header().as(id, type(node, columns), node.inputs()), projection, condition), columns);
    }

    private void add(Join node) {
        BitSet both = (BitSet) open(node, 0).clone();
        int leftColumns =
                plan.node(node.inputs().get(0).sourceId()).outputType().getFieldCount();
        open(node, 1).stream().forEach(column -> both.set(leftColumns + column));
        boolean isHalf = node.join().joinType() == JoinType.SEMI || node.join().joinType() == JoinType.ANTI;
        BitSet columns = isHalf ? open(node, 0) : both;
        JoinSpec join = node.join();
        Expression condition = join.nonEquiCondition() == null ? null : valuesOf(join.nonEquiCondition(), both);
        int id = columns.isEmpty() || areTaken(node, columns) ? node.id() : free++;
        asked.set(id);
        add(
                node,
                new Join(
                        node.header().as(id, type(node, columns), node.inputs()),
                        new JoinSpec(join.joinType(), join.leftKeys(), join.rightKeys(), join.filterNulls(), condition),
                        without(open(node, 0), node.leftUpsertKeys()),
                        without(open(node, 1), node.rightUpsertKeys())),
                columns);
    }

    private static List<List<Integer>> without(BitSet columns, List<List<Integer>> keys) {
        return keys.stream().filter(key -> key.stream().noneMatch(columns::get)).toList();
    }

    /** @param changed stands for the node, under its number unless one of its readers needs the values themselves */
    private void add(PlanNode node, PlanNode changed, BitSet columns) {
        nodes.add(changed);
        if (changed.id() != node.id()) {
            List<Expression> values = new ArrayList<>();
            for (int column = 0; column < node.outputType().getFieldCount(); column++) {
                values.add(valuesOf(new InputReference(column, node.outputType().getTypeAt(column)), columns));
            }
            Input input = new Input(changed.id(), new Distribution.Unknown());
            nodes.add(new Calc(node.header().as(node.id(), node.outputType(), List.of(input)), values, null));
        } else if (!columns.isEmpty()) {
            open.put(node.id(), columns);
        }
    }

    /** Whether all readers of a node can do with open columns. */
    private boolean areTaken(PlanNode node, BitSet columns) {
        return plan.readers(node).stream().allMatch(edge -> {
            PlanNode reader = plan.node(edge.target());
            if (reader instanceof Exchange exchange) {
                boolean isSpreadByThem = exchange.distribution() instanceof Distribution.Hash hash
                        && hash.keys().stream().anyMatch(columns::get);
                return !isSpreadByThem && areTaken(exchange, columns);
            } else if (reader instanceof Join join) {
                List<Integer> keys = edge.inputIndex() == 0
                        ? join.join().leftKeys()
                        : join.join().rightKeys();
                return keys.stream().noneMatch(columns::get);
            }
            return reader instanceof Calc;
        });
    }

    private static LogicalType opened(LogicalType type) {
        return new ArrayType(type.copy(true));
    }

    private static InputReference opened(InputReference reference) {
        return new InputReference(reference.index(), opened(reference.type()));
    }

    private static RowType type(PlanNode node, BitSet columns) {
        List<RowType.RowField> fields = new ArrayList<>();
        for (RowType.RowField field : node.outputType().getFields()) {
            fields.add(
                    columns.get(fields.size())
                            ? new RowType.RowField(field.getName(), opened(field.getType()))
                            : field);
        }
        return new RowType(node.outputType().isNullable(), fields);
    }

    /** The expression over open columns. */
    private static Expression valuesOf(Expression expression, BitSet columns) {
        if (expression instanceof InputReference reference && columns.get(reference.index())) {
            return new Call(ONLY_VALUE, List.of(opened(reference)), reference.type());
        }
        return expression.mapChildren(child -> valuesOf(child, columns));
    }
}
