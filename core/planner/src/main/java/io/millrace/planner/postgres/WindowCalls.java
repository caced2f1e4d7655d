package io.millrace.planner.postgres;

import static io.millrace.optimizer.logical.Lists.concat;
import static io.millrace.optimizer.logical.Lists.map;

import io.millrace.optimizer.logical.Aggregation;
import io.millrace.optimizer.logical.Column;
import io.millrace.optimizer.logical.LogicalNode;
import io.millrace.optimizer.logical.SortKey;
import io.millrace.optimizer.logical.WindowNode;
import io.millrace.plan.spec.WindowBound;
import io.millrace.planner.postgres.value.Value;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The calls with an OVER clause of one query. Those with equal windows share a node. */
final class WindowCalls {
    static final WindowNode.Frame PEERS_SO_FAR =
            new WindowNode.Frame(false, new WindowBound.UnboundedPreceding(), new WindowBound.CurrentRow());

    record Window(List<Value> partition, List<Block.Order> order, WindowNode.Frame frame) {}

    private final Binding binding;
    private final Map<Window, Map<Aggregation, Column>> calls = new LinkedHashMap<>();

    WindowCalls(Binding binding) {
        this.binding = binding;
    }

    Value add(Window window, Aggregation call) {
        return Value.of(calls.computeIfAbsent(window, absent -> new LinkedHashMap<>())
                .computeIfAbsent(
                        call,
                        absent -> binding.context.column(
                                call.result().name(), call.result().type()))
                .reference());
    }

    /** The rows with the results. A window can read those of the windows that were added before it. */
    LogicalNode over(LogicalNode input) {
        Rows operands = new Rows(binding, input);
        calls.forEach((window, results) -> {
            concat(window.partition, map(window.order, Block.Order::value)).forEach(operands::resolve);
            results.keySet().forEach(call -> call.expressions().forEach(operands::resolve));
        });
        LogicalNode node = operands.node();
        for (Map.Entry<Window, Map<Aggregation, Column>> each : calls.entrySet()) {
            Window window = each.getKey();
            Rows rows = new Rows(binding, node);
            List<Column> partition = rows.keys(map(window.partition, operands::resolve));
            List<SortKey> order = rows.order(map(window.order, key -> key.by(operands.resolve(key.value()))));
            node = new WindowNode(
                    rows.node(),
                    partition,
                    order,
                    window.frame,
                    map(
                            each.getValue().entrySet(),
                            call -> call.getKey().rewrite(operands::resolve).withResult(call.getValue())));
        }
        return node;
    }
}
