package io.millrace.planner.postgres;

import static io.millrace.optimizer.logical.Lists.append;
import static io.millrace.optimizer.logical.Lists.map;
import static io.millrace.optimizer.logical.Lists.matching;
import static io.millrace.optimizer.logical.Lists.zip;

import io.millrace.optimizer.logical.JoinNode;
import io.millrace.optimizer.logical.Scalars;
import io.millrace.optimizer.logical.WindowNode;
import io.millrace.plan.spec.JoinType;
import io.millrace.plan.type.Kind;
import io.millrace.plan.type.Type;
import io.millrace.planner.postgres.syntax.Query;
import io.millrace.planner.postgres.value.BuiltIns;
import io.millrace.planner.postgres.value.Value;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** {@code INTERSECT} and {@code EXCEPT} over types with several spellings of a value. The result has the spellings of the left side. */
@NullMarked
final class SpelledSets {
    private final Binding binding;

    /** @param keys the same for a left and a right row that cancel or match each other */
    private record Side(Block block, List<Value> keys) {}

    SpelledSets(Binding binding) {
        this.binding = binding;
    }

    /** Both sides have the same types. */
    Block combine(Query.SetOperation operation, Block left, Block right) {
        Side first = side(left, operation.isAll());
        Side second = side(right, operation.isAll());
        Block kept = new Block(
                new JoinNode(
                        operation.operator().equals("INTERSECT") ? JoinType.SEMI : JoinType.ANTI,
                        first.block.rows(),
                        second.block.rows(),
                        Scalars.and(zip(
                                first.keys,
                                second.keys,
                                (one, other) -> BuiltIns.test("IS NOT DISTINCT FROM", one, other)
                                        .expression()))),
                first.block.columns());
        return operation.isAll() ? kept : kept.distinct(binding);
    }

    /** With ALL, equal rows are numbered, so that each has at most one match. */
    private Side side(Block given, boolean isAll) {
        Block block = given.withValues(map(given.values(), value -> value.castTo(value.type())))
                .nested(binding);
        List<Value> keys = map(block.values(), binding.casts::identity);
        if (!isAll) {
            return new Side(block, keys);
        }
        List<Block.Order> bySpelling = map(
                matching(block.values(), value -> value.type().hasSpellings()),
                value -> Block.Order.ascending(binding.casts.to(value, Kind.TEXT)));
        WindowCalls windows = new WindowCalls(binding);
        Value number = windows.add(
                new WindowCalls.Window(keys, bySpelling, WindowNode.Frame.ROWS_SO_FAR),
                Aggregates.unplaced("ROW_NUMBER", Type.INT8));
        return new Side(block.withRows(windows.over(block.rows())), append(keys, number));
    }
}
