package io.millrace.operators;

import io.millrace.data.Batch;
import io.millrace.data.ErrorCode;
import io.millrace.data.FailedRow;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.EpochClock;
import io.millrace.dataflow.ExternalCalls;
import io.millrace.dataflow.Operator;
import io.millrace.dataflow.OperatorContext;
import io.millrace.dataflow.OperatorFactory;
import io.millrace.dataflow.Output;
import io.millrace.dataflow.WrappedOperator;
import io.millrace.expression.ExpressionCompiler;
import io.millrace.expression.RowText;
import io.millrace.plan.EventTimeOptions;
import io.millrace.state.ColdState;
import java.util.List;
import java.util.random.RandomGenerator;
import org.apache.flink.table.types.logical.RowType;

/** Makes dead letters of the rows that another operator drops as late: {@link EventTimeOptions#LATE_ROWS}. */
public final class LateRowLettersOperator extends WrappedOperator {

    private static final String REASON = "The row is late: the watermark had passed it";

    /** By input. */
    private final List<RowText> texts;

    /** Shared by all rows, since a stack trace for each would be costly. */
    private final MillraceException failure = new MillraceException(
            ErrorCode.DATA,
            REASON,
            "Give the WATERMARK a longer delay, or SET '" + EventTimeOptions.LATE_ROWS.key() + "' = 'drop'.",
            null);

    private int currentInput;

    private LateRowLettersOperator(Operator operator, List<RowText> texts) {
        super(operator);
        this.texts = texts;
    }

    public static OperatorFactory factory(
            OperatorFactory inner, List<RowType> inputTypes, ExpressionCompiler compiler) {
        List<RowText> texts =
                inputTypes.stream().map(type -> new RowText(type, compiler)).toList();
        return inner.wrapped(operator -> new LateRowLettersOperator(operator, texts));
    }

    @Override
    public void open(OperatorContext context) {
        operator.open(new Context(context));
    }

    @Override
    public void process(int input, Batch batch, Output output) {
        currentInput = input;
        operator.process(input, batch, output);
    }

    @Override
    public int inputRow(int row) {
        return operator.inputRow(row);
    }

    private final class Context implements OperatorContext {

        private final OperatorContext engine;

        Context(OperatorContext engine) {
            this.engine = engine;
        }

        @Override
        public ColdState coldState() {
            return engine.coldState();
        }

        @Override
        public void dropLateRow(Batch batch, int row) {
            engine.dropLateRow(batch, row);
            engine.reject(
                    new FailedRow(batch, row, REASON, texts.get(currentInput).of(batch, row), failure));
        }

        @Override
        public boolean rejectsLateRows() {
            return true;
        }

        @Override
        public void checkCanceled() {
            engine.checkCanceled();
        }

        @Override
        public EpochClock clock() {
            return engine.clock();
        }

        @Override
        public RandomGenerator random() {
            return engine.random();
        }

        @Override
        public void countLateRows(int rows) {
            engine.countLateRows(rows);
        }

        @Override
        public long watermark() {
            return engine.watermark();
        }

        @Override
        public long inputWatermark(int input) {
            return engine.inputWatermark(input);
        }

        @Override
        public long downstreamWatermark() {
            return engine.downstreamWatermark();
        }

        @Override
        public void reject(FailedRow row) {
            engine.reject(row);
        }

        @Override
        public ExternalCalls externalCalls() {
            return engine.externalCalls();
        }
    }
}
