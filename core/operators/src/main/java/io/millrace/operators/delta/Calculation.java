package io.millrace.operators.delta;

import io.millrace.data.Batch;
import io.millrace.data.Column;
import io.millrace.expression.Compiled;
import io.millrace.expression.CompiledCalc;
import io.millrace.expression.EvaluationContext;
import io.millrace.expression.ExpressionCompiler;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.InputColumns;
import io.millrace.plan.expression.InputReference;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;

/** A projection and a condition of built-in, immutable functions. It is compiled when it is first used, since most searches never are. */
final class Calculation {
    private final RowType input;
    private final List<Expression> projection;
    private final @Nullable Expression condition;
    private final ExpressionCompiler compiler;
    private @Nullable Compiled<CompiledCalc> compiled;

    Calculation(
            RowType input, List<Expression> projection, @Nullable Expression condition, ExpressionCompiler compiler) {
        this.input = input;
        this.projection = List.copyOf(projection);
        this.condition = condition;
        this.compiler = compiler;
    }

    List<Expression> projection() {
        return projection;
    }

    @Nullable
    Expression condition() {
        return condition;
    }

    /** Whether it computes no column. */
    boolean onlySelects() {
        return projection.stream().allMatch(InputReference.class::isInstance);
    }

    /** The columns of the input that it needs for some of its own. Whatever is computed counts, because it may fail. */
    BitSet reads(BitSet wanted) {
        BitSet read = InputColumns.of(condition == null ? List.of() : List.of(condition));
        for (int column = 0; column < projection.size(); column++) {
            if (wanted.get(column) || !(projection.get(column) instanceof InputReference)) {
                InputColumns.add(projection.get(column), read);
            }
        }
        return read;
    }

    /** Expressions over its result, as ones over its input. */
    List<Expression> overInput(List<Expression> expressions) {
        return expressions.stream()
                .map(expression -> InputColumns.replaced(expression, projection))
                .toList();
    }

    /** For one thread. */
    CompiledCalc open() {
        return condition == null && onlySelects() ? new Selecting() : new Deferred();
    }

    private CompiledCalc compile() {
        synchronized (compiler) {
            Compiled<CompiledCalc> known =
                    compiled == null ? compiler.compileCalc(input, projection, condition) : compiled;
            compiled = known;
            return known.newInstance();
        }
    }

    private final class Selecting implements CompiledCalc {
        private final int[] sources = projection.stream()
                .mapToInt(column -> ((InputReference) column).index())
                .toArray();

        @Override
        public Batch apply(Batch rows, EvaluationContext context) {
            Column[] columns = new Column[sources.length];
            for (int column = 0; column < columns.length; column++) {
                columns[column] = rows.column(sources[column]);
            }
            return rows.withColumns(columns);
        }

        @Override
        public int inputRow(int row) {
            return row;
        }
    }

    private final class Deferred implements CompiledCalc {
        private @Nullable CompiledCalc calc;

        @Override
        public @Nullable Batch apply(Batch rows, EvaluationContext context) {
            CompiledCalc own = calc == null ? compile() : calc;
            calc = own;
            return own.apply(rows, context);
        }

        @Override
        public int inputRow(int row) {
            return Objects.requireNonNull(calc).inputRow(row);
        }
    }
}
