package io.millrace.operators.delta;

import io.millrace.data.Batch;
import io.millrace.dataflow.OperatorContext;
import io.millrace.expression.CompiledCalc;
import io.millrace.expression.ExpressionCompiler;
import io.millrace.operators.OperatorEvaluation;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.InputColumns;
import io.millrace.plan.expression.InputReference;
import io.millrace.table.IndexKey;
import io.millrace.table.PartitionCursors;
import io.millrace.table.RejectedRows;
import io.millrace.table.TableCursor;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;

/**
 * A shared table.
 *
 * @param scan the id of the plan node that reads it
 * @param key the columns of its primary key, in their order
 * @param settings those that the value of an expression depends on
 */
public record TableRelation(
        int scan, RowType type, List<Integer> key, ExpressionCompiler compiler, Map<String, String> settings)
        implements Relation {
    @Override
    public boolean canFind(List<Expression> keys) {
        return !InputColumns.of(keys).isEmpty();
    }

    @Override
    public boolean isUnique(List<Expression> keys) {
        return key.stream().allMatch(column -> positionOf(column, keys) >= 0);
    }

    private static int positionOf(int column, List<Expression> keys) {
        return IntStream.range(0, keys.size())
                .filter(position ->
                        keys.get(position) instanceof InputReference reference && reference.index() == column)
                .findFirst()
                .orElse(-1);
    }

    @Override
    public Lookup lookup(List<Expression> keys, BitSet wanted, OperatorContext context) {
        return lookup(keys, wanted, new RejectedRows(), context);
    }

    Lookup lookup(List<Expression> keys, BitSet wanted, RejectedRows rejected, OperatorContext context) {
        PartitionCursors table = context.table(scan);
        int[] columns =
                (isUnique(keys) ? key.stream().mapToInt(column -> column) : InputColumns.of(keys).stream()).toArray();
        boolean isPlain = isUnique(keys) || keys.stream().allMatch(InputReference.class::isInstance);
        int[] positions = (isPlain
                        ? IntStream.of(columns).map(column -> positionOf(column, keys))
                        : IntStream.range(0, keys.size()))
                .toArray();
        IndexKey index = isUnique(keys)
                ? null
                : new IndexKey(
                        IntStream.of(columns)
                                .mapToObj(type.getFieldNames()::get)
                                .toList(),
                        isPlain ? null : computation(keys, columns));
        if (index != null) {
            table.requireIndex(index);
        }
        return (probes, moment, receiver) -> table.find(
                index, probes.withKeys(positions), moment, wanted, rejected, context::checkCanceled, receiver);
    }

    /** @param columns ascending */
    private IndexKey.Computation computation(List<Expression> keys, int[] columns) {
        RowType input =
                RowType.of(IntStream.of(columns).mapToObj(type::getTypeAt).toArray(LogicalType[]::new));
        List<Expression> values = keys.stream()
                .map(value -> InputColumns.moved(value, column -> Arrays.binarySearch(columns, column)))
                .toList();
        return new ComputedKey(new Calculation(input, values, null, compiler), settings);
    }

    @Override
    public long size(OperatorContext context, TableCursor.Moment moment) {
        return context.table(scan).rows(moment);
    }

    @Override
    public boolean isFiltered() {
        return false;
    }

    private record ComputedKey(Calculation calculation, Map<String, String> settings) implements IndexKey.Computation {
        @Override
        public Function<Batch, IndexKey.Keys> open() {
            CompiledCalc calc = calculation.open();
            return rows -> new IndexKey.Keys(
                    Objects.requireNonNullElse(calc.apply(rows, OperatorEvaluation.again()), Batch.of(0)),
                    calc::inputRow);
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof ComputedKey computed
                    && calculation.projection().equals(computed.calculation.projection())
                    && settings.equals(computed.settings);
        }

        @Override
        public int hashCode() {
            return settings.hashCode();
        }
    }
}
