package io.millrace.upgrade.plans;

import io.millrace.plan.Calc;
import io.millrace.plan.Correlate;
import io.millrace.plan.GroupAggregate;
import io.millrace.plan.NodeHeader;
import io.millrace.plan.Plan;
import io.millrace.plan.PlanNode;
import io.millrace.plan.Recursion;
import io.millrace.plan.Sink;
import io.millrace.plan.WorkingTable;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.InputReference;
import io.millrace.plan.expression.Literal;
import io.millrace.plan.spec.AggregateCall;
import io.millrace.plan.spec.Distribution;
import io.millrace.plan.spec.Input;
import io.millrace.plan.spec.RecursionFunction;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;

/** Turns the calls of {@link RecursionFunction}s into nodes. */
final class RecursionCalls {
    private RecursionCalls() {}

    /** Whether a node of Flink's plan is the aggregate that stands for a recursion. */
    static boolean isRecursion(PlanNode node) {
        return node instanceof GroupAggregate aggregate
                && aggregate.aggregateCalls().size() == 1
                && RecursionFunction.of(aggregate.aggregateCalls().get(0).function())
                        .isPresent();
    }

    static Plan asNodes(Plan plan) {
        Map<Integer, PlanNode> replaced = new HashMap<>();
        int free = plan.freeId();
        List<PlanNode> nodes = new ArrayList<>();
        for (PlanNode node : plan.nodes()) {
            RecursionFunction function = node instanceof Correlate correlate
                    ? RecursionFunction.of(correlate.functionCall().function()).orElse(null)
                    : null;
            if (function == null) {
                nodes.add(node);
                continue;
            }
            Correlate correlate = (Correlate) node;
            RowType type = (RowType) correlate.functionCall().type();
            PlanNode rows;
            if (function.role() == RecursionFunction.Role.WORKING) {
                rows = new WorkingTable(
                        header(free++, "working-table", "WorkingTable", type, List.of()), function.table());
                nodes.add(rows);
            } else {
                GroupAggregate aggregate = aggregateBefore(plan, correlate);
                rows = recursion(aggregate, type);
                replaced.put(aggregate.id(), rows);
            }
            nodes.add(selection(correlate, rows));
        }
        nodes.replaceAll(node -> replaced.getOrDefault(node.id(), node));
        return nodes.equals(plan.nodes()) ? plan : withoutUnread(new Plan(plan.flinkVersion(), nodes));
    }

    private static GroupAggregate aggregateBefore(Plan plan, PlanNode node) {
        PlanNode input = plan.node(node.inputs().get(0).sourceId());
        return isRecursion(input) ? (GroupAggregate) input : aggregateBefore(plan, input);
    }

    private static Recursion recursion(GroupAggregate aggregate, RowType type) {
        AggregateCall call = aggregate.aggregateCalls().get(0);
        RecursionFunction function = RecursionFunction.of(call.function()).orElseThrow();
        boolean isAll = function.role() == RecursionFunction.Role.ALL;
        NodeHeader header = header(
                aggregate.id(), "recursion", isAll ? "RecursiveUnionAll" : "RecursiveUnion", type, aggregate.inputs());
        return new Recursion(header, function.table(), isAll, call.arguments());
    }

    /** What remains of a table function's node: its condition. No one reads the columns of its input. */
    private static Calc selection(Correlate correlate, PlanNode rows) {
        List<LogicalType> types = correlate.outputType().getChildren();
        int unread = types.size() - rows.outputType().getFieldCount();
        List<Expression> projection = new ArrayList<>();
        for (int column = 0; column < types.size(); column++) {
            projection.add(
                    column < unread
                            ? new Literal(null, types.get(column).copy(true))
                            : new InputReference(column - unread, types.get(column)));
        }
        List<Input> inputs = List.of(new Input(rows.id(), new Distribution.Unknown()));
        String description = "Calc(select=" + rows.outputType().getFieldNames()
                + (correlate.condition() == null ? "" : ", where=[" + correlate.condition() + "]") + ")";
        return new Calc(
                new NodeHeader(
                        correlate.id(),
                        "stream-exec-calc",
                        1,
                        correlate.outputType(),
                        description,
                        inputs,
                        Map.of(),
                        List.of()),
                projection,
                correlate.condition());
    }

    private static NodeHeader header(int id, String type, String name, RowType outputType, List<Input> inputs) {
        String description = name + "(select=" + outputType.getFieldNames() + ")";
        return new NodeHeader(id, "millrace-" + type, 1, outputType, description, inputs, Map.of(), List.of());
    }

    private static Plan withoutUnread(Plan plan) {
        Set<Integer> read = new HashSet<>();
        plan.nodes().stream()
                .filter(Sink.class::isInstance)
                .forEach(sink -> plan.upstream(sink).forEach(node -> read.add(node.id())));
        return new Plan(
                plan.flinkVersion(),
                plan.nodes().stream().filter(node -> read.contains(node.id())).toList());
    }
}
