package io.millrace.operators.temporal;

import io.millrace.data.Batch;
import io.millrace.data.BatchRow;
import io.millrace.expression.Compiled;
import io.millrace.expression.CompiledCalc;
import io.millrace.expression.EvaluationContext;
import io.millrace.expression.ExpressionCompiler;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.InputColumns;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;

/** An expression that a search evaluates at trial times. It reads the clock from the last two columns. A failure counts as a value. */
final class TimedValue implements AutoCloseable {
    static final Object FAILED = new Object();

    private static final EvaluationContext IGNORING_FAILURES = new ClockSearch.Evaluation(failure -> {});

    private final CompiledCalc code;
    private final RowData.FieldGetter getter;

    /** @param readsRow false if it reads only the clock */
    record Code(Compiled<CompiledCalc> compiled, LogicalType type, boolean readsRow) {
        static Code of(Expression value, RowType input, ExpressionCompiler compiler) {
            return new Code(
                    compiler.compileCalc(input, List.of(value), null), value.type(), TimedValue.readsRow(value, input));
        }
    }

    TimedValue(Code code) {
        this.code = code.compiled.newInstance();
        this.getter = RowData.createFieldGetter(code.type.copy(true), 0);
    }

    static boolean readsRow(Expression value, RowType input) {
        BitSet read = new BitSet();
        InputColumns.add(value, read);
        return !read.get(0, input.getFieldCount() - 2).isEmpty();
    }

    /** By row: Flink's internal form of the value, or {@link #FAILED}. */
    @Nullable
    Object[] of(Batch timedRows) {
        @Nullable Object[] values = new Object[timedRows.size()];
        Arrays.fill(values, FAILED);
        Batch result = code.apply(timedRows, IGNORING_FAILURES);
        if (result != null) {
            BatchRow view = new BatchRow(result);
            for (int row = 0; row < result.size(); row++) {
                values[result.size() == timedRows.size() ? row : code.inputRow(row)] =
                        getter.getFieldOrNull(view.at(row));
            }
        }
        return values;
    }

    @Override
    public void close() {
        code.close();
    }
}
