package io.millrace.operators.lateral;

import io.millrace.data.Batch;
import io.millrace.data.ErrorCode;
import io.millrace.data.FailedRow;
import io.millrace.data.MillraceException;
import io.millrace.data.NotNativeException;
import io.millrace.dataflow.OperatorContext;
import io.millrace.dataflow.OperatorFactory;
import io.millrace.dataflow.Output;
import io.millrace.dataflow.StatelessOperator;
import io.millrace.expression.Compiled;
import io.millrace.expression.CompiledCalc;
import io.millrace.expression.CompiledFilter;
import io.millrace.expression.EvaluationContext;
import io.millrace.expression.ExpressionCompiler;
import io.millrace.expression.RowText;
import io.millrace.expression.user.FunctionRuntime;
import io.millrace.expression.user.TableFunctionCall;
import io.millrace.operators.OperatorEvaluation;
import io.millrace.operators.Volatility;
import io.millrace.plan.Correlate;
import io.millrace.plan.expression.Call;
import io.millrace.plan.spec.JoinType;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;

/**
 * Joins each row with the rows that a table function makes of it: {@link Correlate}. The operands are computed column by
 * column; {@code UNNEST} works on columns, other functions are called row by row.
 */
public final class CorrelateOperator implements StatelessOperator {
    private final CompiledCalc operands;
    private final RowExpander expander;
    private final LateralRows rows;
    private final RowText text;
    private final boolean isLeftJoin;
    private final @Nullable CompiledFilter condition;
    private EvaluationContext evaluation = EvaluationContext.of(0, EvaluationContext.NO_WATERMARK);

    private CorrelateOperator(
            CompiledCalc operands,
            RowExpander expander,
            LateralRows rows,
            RowText text,
            boolean isLeftJoin,
            @Nullable CompiledFilter condition) {
        this.operands = operands;
        this.expander = expander;
        this.rows = rows;
        this.text = text;
        this.isLeftJoin = isLeftJoin;
        this.condition = condition;
    }

    public static OperatorFactory factory(Correlate node, RowType inputType, ExpressionCompiler compiler) {
        requireInnerOrLeft(node.joinType());
        RowType found = (RowType) node.functionCall().type();
        Compiled<CompiledCalc> operands =
                compiler.compileCalc(inputType, Operands.overInput(node.functionCall()), null);
        Compiled<CompiledFilter> condition = node.condition() == null
                ? null
                : compiler.compileFilter(
                        node.outputType(),
                        Operands.overInput(Operands.behind(inputType.getFieldCount(), node.condition())));
        Supplier<RowExpander> expanders = expanders(node.functionCall(), compiler.functions());
        RowText text = new RowText(inputType, compiler);
        boolean isLeftJoin = node.joinType() == JoinType.LEFT;
        OperatorFactory factory = () -> new CorrelateOperator(
                operands.newInstance(),
                expanders.get(),
                new LateralRows(found),
                text,
                isLeftJoin,
                condition == null ? null : condition.newInstance());
        return factory.acceptingResults(!Volatility.readsArrival(List.of(node.functionCall()), node.condition()));
    }

    static void requireInnerOrLeft(JoinType joinType) {
        if (joinType != JoinType.INNER && joinType != JoinType.LEFT) {
            throw new NotNativeException("a " + joinType + " join with a function");
        }
    }

    private static Supplier<RowExpander> expanders(Call call, FunctionRuntime runtime) {
        Supplier<RowExpander> unnest = UnnestExpander.prepare(call);
        if (unnest != null) {
            return unnest;
        }
        Supplier<TableFunctionCall> calls = TableFunctionCall.prepare(call, runtime);
        return () -> new TableFunctionExpander(calls.get(), runtime);
    }

    @Override
    public void open(OperatorContext context) {
        evaluation = new OperatorEvaluation(context);
        expander.open();
    }

    @Override
    public void process(int input, Batch given, Output output) {
        Batch values = operands.apply(given, evaluation);
        if (values == null) {
            return;
        }
        Batch batch = Operands.computedRows(given, operands, values);
        try {
            expander.expand(values, rows);
        } catch (MillraceException e) {
            if (e.code() != ErrorCode.DATA) {
                throw e;
            }
            batch = expandEach(batch, values);
        }
        if (batch.size() == 0) {
            var unused = rows.take();
            return;
        }
        FoundRows found = rows.take();
        Batch joined = (condition == null ? found : found.filterJoined(batch, false, condition, evaluation))
                .join(batch, isLeftJoin);
        if (joined != null) {
            output.emit(joined);
        }
    }

    /** Returns the rows for which the function does not fail, and leaves what it has found for them in {@link #rows}. */
    private Batch expandEach(Batch batch, Batch values) {
        var unused = rows.take();
        int[] others = IntStream.range(0, batch.size())
                .filter(row -> tryExpand(batch, values, row))
                .toArray();
        expander.expand(values.gather(others, others.length), rows);
        return batch.gather(others, others.length);
    }

    private boolean tryExpand(Batch batch, Batch values, int row) {
        try {
            expander.expand(values.gather(new int[] {row}, 1), rows);
            return true;
        } catch (MillraceException e) {
            if (e.code() != ErrorCode.DATA) {
                throw e;
            }
            evaluation.reject(new FailedRow(batch, row, String.valueOf(e.getMessage()), text.of(batch, row), e));
            return false;
        } finally {
            var unused = rows.take();
        }
    }

    @Override
    public void close() {
        operands.close();
        expander.close();
        if (condition != null) {
            condition.close();
        }
    }
}
