package io.millrace.operators;

import io.millrace.data.Batch;
import io.millrace.dataflow.Operator;
import io.millrace.dataflow.OperatorContext;
import io.millrace.dataflow.OperatorFactory;
import io.millrace.dataflow.Output;
import io.millrace.dataflow.StatelessOperator;
import io.millrace.expression.Compiled;
import io.millrace.expression.CompiledCalc;
import io.millrace.expression.EvaluationContext;
import io.millrace.expression.ExpressionCompiler;
import io.millrace.plan.Calc;
import io.millrace.plan.expression.InputColumns;
import java.util.BitSet;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;

/** Projects and filters: {@link Calc}. */
public final class CalcOperator implements StatelessOperator {
    private final CompiledCalc calc;
    private EvaluationContext evaluation = EvaluationContext.of(0, EvaluationContext.NO_WATERMARK);

    private CalcOperator(CompiledCalc calc) {
        this.calc = calc;
    }

    public static OperatorFactory factory(Calc node, RowType inputType, ExpressionCompiler compiler) {
        return factory(node, inputType, false, compiler);
    }

    /** @param isUpsert whether updates come without the row before */
    public static OperatorFactory factory(Calc node, RowType inputType, boolean isUpsert, ExpressionCompiler compiler) {
        Compiled<CompiledCalc> compiled = compiler.compileCalc(inputType, node.projection(), node.condition());
        BitSet read = new BitSet();
        Stream.concat(node.projection().stream(), Stream.ofNullable(node.condition()))
                .forEach(value -> InputColumns.add(value, read));
        return new Factory(
                () -> isUpsert
                        ? new FailedUpdates(compiled.newInstance(), node, inputType, compiler)
                        : compiled.newInstance(),
                !Volatility.readsArrival(node.projection(), node.condition()),
                isUpsert ? null : read);
    }

    private record Factory(
            Supplier<CompiledCalc> calcs,
            boolean acceptsResults,
            @Nullable BitSet readColumns) implements OperatorFactory {
        @Override
        public Operator create() {
            return new CalcOperator(calcs.get());
        }
    }

    @Override
    public void open(OperatorContext context) {
        evaluation = new OperatorEvaluation(context);
    }

    @Override
    public void process(int input, Batch batch, Output output) {
        Batch result = calc.apply(batch, evaluation);
        if (result != null) {
            output.emit(result);
        }
    }

    @Override
    public int inputRow(int row) {
        return calc.inputRow(row);
    }

    @Override
    public void close() {
        calc.close();
    }
}
