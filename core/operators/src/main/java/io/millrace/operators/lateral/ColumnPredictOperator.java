package io.millrace.operators.lateral;

import io.millrace.data.Batch;
import io.millrace.data.ErrorCode;
import io.millrace.data.FailedRow;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.ColumnModel;
import io.millrace.dataflow.ExternalCalls;
import io.millrace.dataflow.OperatorContext;
import io.millrace.dataflow.OperatorFactory;
import io.millrace.dataflow.Output;
import io.millrace.dataflow.StatelessOperator;
import io.millrace.expression.Compiled;
import io.millrace.expression.CompiledCalc;
import io.millrace.expression.ExpressionCompiler;
import io.millrace.expression.RowText;
import io.millrace.operators.OperatorEvaluation;
import io.millrace.operators.Snapshots;
import io.millrace.plan.ModelPredict;
import io.millrace.plan.expression.Expression;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;

/**
 * {@link ModelPredict} with a {@link ColumnModel}: one call a batch. Rows that the model refuses are found by halving, and become dead
 * letters. Answers are kept with the epoch, since the model may be another one by the time the epoch is run again.
 */
public final class ColumnPredictOperator implements StatelessOperator {
    private final CompiledCalc features;
    private final SharedModel shared;
    private final AnswerForm form;
    private final RowText text;

    private @Nullable OperatorContext context;
    private @Nullable ColumnModel model;
    private ExternalCalls externalCalls = ExternalCalls.WAITING;
    private int emittedFrom;

    /** For rows of a batch that follow each other: their predictions, or why the one row has none. */
    private record Answer(int from, @Nullable Batch rows, String refusal) {}

    private ColumnPredictOperator(CompiledCalc features, SharedModel shared, AnswerForm form, RowText text) {
        this.features = features;
        this.shared = shared;
        this.form = form;
        this.text = text;
    }

    /** @param modelOutput what the model gives */
    public static OperatorFactory factory(
            ModelPredict node,
            RowType inputType,
            ColumnModel.Provider provider,
            RowType modelOutput,
            ExpressionCompiler compiler) {
        List<Expression> columns = node.features().stream()
                .map(key -> LookupPlan.key(key, inputType))
                .toList();
        Compiled<CompiledCalc> features = compiler.compileCalc(inputType, columns, null);
        List<LogicalType> types = columns.stream().map(Expression::type).toList();
        SharedModel shared = new SharedModel(() -> provider.open(types));
        RowText text = new RowText(inputType, compiler);
        return () -> new ColumnPredictOperator(features.newInstance(), shared, new AnswerForm(modelOutput), text);
    }

    @Override
    public void open(OperatorContext newContext) {
        context = newContext;
        externalCalls = newContext.externalCalls();
        model = shared.acquire();
    }

    @Override
    public void process(int input, Batch batch, Output output) {
        OperatorContext known = Objects.requireNonNull(context);
        for (Answer answer : externalCalls.keep(form, () -> ask(batch, known))) {
            Batch rows = answer.rows();
            if (rows == null) {
                MillraceException failure = new MillraceException(ErrorCode.DATA, answer.refusal());
                known.reject(
                        new FailedRow(batch, answer.from(), answer.refusal(), text.of(batch, answer.from()), failure));
            } else {
                emittedFrom = answer.from();
                output.emit(new FoundRows(rows, range(answer.from(), rows.size())).joined(batch, false));
            }
        }
    }

    @Override
    public int inputRow(int row) {
        return emittedFrom + row;
    }

    @Override
    public void close() {
        features.close();
        if (model != null) {
            model = null;
            shared.release();
        }
    }

    private List<Answer> ask(Batch batch, OperatorContext known) {
        List<Answer> answers = new ArrayList<>();
        ask(
                known.clock().epoch(),
                Objects.requireNonNull(features.apply(batch, new OperatorEvaluation(known))),
                0,
                answers);
        return answers;
    }

    private void ask(long epoch, Batch rows, int from, List<Answer> answers) {
        try {
            answers.add(new Answer(from, Objects.requireNonNull(model).predict(epoch, rows), ""));
        } catch (ColumnModel.RefusedRowException e) {
            if (rows.size() == 1) {
                answers.add(new Answer(from, null, e.getMessage()));
                return;
            }
            int half = rows.size() / 2;
            int rest = rows.size() - half;
            ask(epoch, rows.gather(range(0, half), half), from, answers);
            ask(epoch, rows.gather(range(half, rest), rest), from + half, answers);
        }
    }

    private static int[] range(int from, int count) {
        int[] rows = new int[count];
        Arrays.setAll(rows, i -> from + i);
        return rows;
    }

    /** Open while any instance of the node is. */
    private static final class SharedModel {
        private final Supplier<ColumnModel> opener;
        private @Nullable ColumnModel model;
        private int users;

        SharedModel(Supplier<ColumnModel> opener) {
            this.opener = opener;
        }

        synchronized ColumnModel acquire() {
            if (model == null) {
                model = opener.get();
            }
            users++;
            return model;
        }

        synchronized void release() {
            if (--users == 0 && model != null) {
                model.close();
                model = null;
            }
        }
    }

    /** Bytes: version, number of answers; of each its first row, whether it has rows, then the rows or the refusal in UTF-8. */
    private record AnswerForm(RowType type) implements ExternalCalls.Form<List<Answer>> {
        private static final int VERSION = 1;

        @Override
        public void write(List<Answer> answers, DataOutput out) throws IOException {
            out.writeByte(VERSION);
            out.writeInt(answers.size());
            for (Answer answer : answers) {
                out.writeInt(answer.from());
                out.writeBoolean(answer.rows() != null);
                if (answer.rows() != null) {
                    KeptAnswers.writeRows(answer.rows(), type, out);
                } else {
                    byte[] refusal = answer.refusal().getBytes(StandardCharsets.UTF_8);
                    out.writeInt(refusal.length);
                    out.write(refusal);
                }
            }
        }

        @Override
        public List<Answer> read(DataInput in) throws IOException {
            Snapshots.checkVersion(in, VERSION, "predictions");
            List<Answer> answers = new ArrayList<>();
            for (int left = in.readInt(); left > 0; left--) {
                int from = in.readInt();
                if (in.readBoolean()) {
                    answers.add(new Answer(from, KeptAnswers.readRows(type, in), ""));
                } else {
                    byte[] refusal = new byte[in.readInt()];
                    in.readFully(refusal);
                    answers.add(new Answer(from, null, new String(refusal, StandardCharsets.UTF_8)));
                }
            }
            return answers;
        }
    }
}
