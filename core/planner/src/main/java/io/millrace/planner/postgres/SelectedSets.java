package io.millrace.planner.postgres;

import static io.millrace.optimizer.logical.Lists.map;
import static io.millrace.optimizer.logical.Scalars.readsAny;

import io.millrace.optimizer.logical.Assignment;
import io.millrace.optimizer.logical.Column;
import io.millrace.optimizer.logical.LogicalNode;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.type.Kind;
import io.millrace.plan.type.Type;
import io.millrace.planner.postgres.syntax.Expr;
import io.millrace.planner.postgres.value.CatalogValues;
import io.millrace.planner.postgres.value.Invalid;
import io.millrace.planner.postgres.value.Literals;
import io.millrace.planner.postgres.value.Value;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The functions of a select list that return rows. Those that stand side by side advance in step, and the shorter ones are padded with NULL. One
 * within another is a cross join.
 */
final class SelectedSets {
    private final Binding binding;
    private final boolean areInStep;

    /** By their arrays. */
    private final Map<Expression, Unnest> unnests = new LinkedHashMap<>();
    /** For functions in step: a column with each array. */
    private final Map<Expression, Column> arrays = new LinkedHashMap<>();
    /** The position that they share. */
    private final Column position;

    SelectedSets(Binding binding, List<Expr> items) {
        this.binding = binding;
        this.position = binding.context.column("position", Type.INT4.flink());
        List<Expr> calls = items.stream().flatMap(SelectedSets::outermost).toList();
        this.areInStep = calls.size() > 1
                && calls.stream()
                        .flatMap(call -> call.children().stream())
                        .flatMap(SelectedSets::outermost)
                        .findAny()
                        .isEmpty();
    }

    private static Stream<Expr> outermost(Expr expr) {
        return expr instanceof Expr.Call call && SetFunctions.has(call.name())
                ? Stream.of(expr)
                : expr.children().stream().flatMap(SelectedSets::outermost);
    }

    boolean isEmpty() {
        return unnests.isEmpty() && arrays.isEmpty();
    }

    /** In a read, the elements of a row keep their order through a sort. */
    List<Block.Order> positions() {
        List<Value> values = !binding.isRead()
                ? List.of()
                : arrays.isEmpty()
                        ? map(unnests.values(), Unnest::ordinality)
                        : List.of(Value.of(position.reference()));
        return map(values, Block.Order::ascending);
    }

    /** The element of the array in each row. */
    Value element(Value array) {
        if (array.type().element().kind() == Kind.STRUCT) {
            throw refusal();
        } else if (areInStep) {
            Column column =
                    arrays.computeIfAbsent(array.expression(), value -> binding.context.column("array", value.type()));
            return binding.operators.apply(
                    "[]", List.of(array.in(column), CatalogValues.subscript(array, Value.of(position.reference()))));
        } else if (!unnests.containsKey(array.expression())) {
            Unnest last =
                    unnests.values().stream().reduce((earlier, later) -> later).orElse(null);
            if (last != null
                    && !readsAny(array.expression(), last.relation().node().ids())) {
                throw refusal();
            }
        }
        return unnests.computeIfAbsent(array.expression(), absent -> Unnest.of(binding, array, binding.isRead()))
                .element();
    }

    private static Invalid refusal() {
        return Invalid.unsupported(
                "This function in a select list",
                "There, functions that return rows have one column, and stand either side by side or one within another. Call it in the FROM clause.");
    }

    /** The rows with the elements. */
    LogicalNode over(LogicalNode input) {
        if (arrays.isEmpty()) {
            LogicalNode rows = input;
            for (Unnest unnest : unnests.values()) {
                rows = unnest.after(rows);
            }
            return rows;
        }
        Rows rows = new Rows(binding, input);
        List<Assignment> computed =
                map(arrays.entrySet(), array -> new Assignment(array.getValue(), rows.resolve(array.getKey())));
        Value longest = binding.generic.call(
                "greatest",
                map(
                        arrays.values(),
                        array -> binding.generic.call("cardinality", List.of(Value.of(array.reference())))));
        Unnest positions = Unnest.of(
                binding,
                SetFunctions.array(binding.casts, "generate_series", List.of(Literals.integer(1), longest)),
                false);
        return positions
                .after(rows.node().extend(computed))
                .extend(List.of(new Assignment(position, positions.element().expression())));
    }
}
