package io.millrace.operators.lateral;

import io.millrace.data.Batch;
import io.millrace.dataflow.ExternalCalls;
import io.millrace.dataflow.OperatorContext;
import io.millrace.dataflow.OperatorFactory;
import io.millrace.dataflow.Output;
import io.millrace.dataflow.StatelessOperator;
import io.millrace.expression.Compiled;
import io.millrace.expression.CompiledCalc;
import io.millrace.expression.EvaluationContext;
import io.millrace.expression.ExpressionCompiler;
import io.millrace.expression.user.AsyncFunctionCall;
import io.millrace.expression.user.FunctionRuntime;
import io.millrace.operators.OperatorEvaluation;
import io.millrace.operators.Volatility;
import io.millrace.plan.AsyncCorrelate;
import io.millrace.plan.spec.JoinType;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Supplier;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;

/**
 * Joins each row with the rows that an asynchronous table function gives for it: {@link AsyncCorrelate}. The calls of an
 * epoch are in flight together, up to the capacity of {@code table.exec.async-table.*}; results keep the order of the rows.
 * An epoch that is run again calls again, see {@link ExternalCalls}.
 */
public final class AsyncCorrelateOperator implements StatelessOperator {
    private final CompiledCalc operands;
    private final AsyncFunctionCall call;
    private final FunctionRuntime runtime;
    private final ExternalCalls.Settings<Collection<?>> settings;
    private final ExternalCalls.Form<List<FoundRows>> answers;
    private final LateralRows rows;
    private final JoinedRows joined;
    private final PendingRows pending = new PendingRows();
    private EvaluationContext evaluation = EvaluationContext.of(0, EvaluationContext.NO_WATERMARK);
    private ExternalCalls externalCalls = ExternalCalls.WAITING;

    private AsyncCorrelateOperator(
            CompiledCalc operands,
            AsyncFunctionCall call,
            FunctionRuntime runtime,
            ExternalCalls.Settings<Collection<?>> settings,
            RowType foundType,
            boolean isLeftJoin) {
        this.operands = operands;
        this.call = call;
        this.runtime = runtime;
        this.settings = settings;
        this.answers = KeptAnswers.found(foundType);
        this.rows = new LateralRows(foundType);
        this.joined = new JoinedRows(isLeftJoin);
    }

    public static OperatorFactory factory(AsyncCorrelate node, RowType inputType, ExpressionCompiler compiler) {
        CorrelateOperator.requireInnerOrLeft(node.joinType());
        FunctionRuntime runtime = compiler.functions();
        Compiled<CompiledCalc> operands =
                compiler.compileCalc(inputType, Operands.overInput(node.functionCall()), null);
        Supplier<AsyncFunctionCall> calls = AsyncFunctionCall.prepareTable(node.functionCall(), runtime);
        String name = "Function " + node.functionCall().function().displayName();
        ExternalCalls.Settings<Collection<?>> settings =
                AsyncSettings.ofTableFunctions(name, node.configuration(), runtime.config());
        RowType found = (RowType) node.functionCall().type();
        OperatorFactory factory = () -> new AsyncCorrelateOperator(
                operands.newInstance(), calls.get(), runtime, settings, found, node.joinType() == JoinType.LEFT);
        return factory.acceptingResults(!Volatility.readsArrival(List.of(node.functionCall()), null));
    }

    @Override
    public void open(OperatorContext context) {
        evaluation = new OperatorEvaluation(context);
        externalCalls = context.externalCalls();
        call.open(runtime);
    }

    @Override
    public void process(int input, Batch batch, Output output) {
        Batch values = operands.apply(batch, evaluation);
        if (values != null) {
            pending.add(Operands.computedRows(batch, operands, values), values);
        }
    }

    @Override
    public void advanceTime(long watermarkMillis, Output output) {
        if (pending.size() == 0) {
            return;
        }
        List<FoundRows> found = externalCalls.keep(answers, this::ask);
        for (int i = 0; i < pending.batchCount(); i++) {
            joined.emit(pending.batch(i), found.get(i), output);
        }
        pending.clear();
    }

    private List<FoundRows> ask() {
        List<@Nullable Collection<?>> results = externalCalls.await(
                pending.size(), settings, (number, result) -> call.start(pending.operands(number), result));
        List<FoundRows> batches = new ArrayList<>();
        for (int i = 0; i < pending.batchCount(); i++) {
            for (int j = 0; j < pending.batch(i).size(); j++) {
                int row = j;
                call.rows(results.get(pending.start(i) + row), found -> rows.add(row, found));
            }
            batches.add(rows.take());
        }
        return batches;
    }

    @Override
    public int inputRow(int row) {
        return joined.inputRow(row);
    }

    @Override
    public void close() {
        operands.close();
        call.close();
    }
}
