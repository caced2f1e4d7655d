package io.millrace.operators.lateral;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.millrace.data.Batch;
import io.millrace.data.BatchBuilder;
import io.millrace.data.BooleanColumn;
import io.millrace.data.Column;
import io.millrace.data.ErrorCode;
import io.millrace.data.FailedRow;
import io.millrace.data.Limits;
import io.millrace.data.MillraceException;
import io.millrace.data.ObjectColumn;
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
import io.millrace.operators.Volatility;
import io.millrace.plan.AsyncCorrelate;
import io.millrace.plan.PlanNode;
import io.millrace.plan.PythonCall;
import io.millrace.plan.expression.Call;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.FunctionIdentifier;
import io.millrace.plan.spec.JoinType;
import io.millrace.python.ArrowTypes;
import io.millrace.python.PythonCaller;
import io.millrace.python.PythonFunction;
import io.millrace.python.PythonLimits;
import io.millrace.spill.LengthPrefixed;
import io.millrace.state.ColumnSerializer;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.flink.table.data.ArrayData;
import org.apache.flink.table.data.GenericRowData;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.utils.LogicalTypeCasts;
import org.jspecify.annotations.Nullable;

/** Makes a {@link PythonCall} for each batch. Results and failures are recorded with the epoch, and a row for which the function fails is rejected. */
public final class PythonOperator implements StatelessOperator {
    private final Setup setup;
    private final CompiledCalc operands;
    private final ResultForm form;

    private @Nullable OperatorContext context;
    private @Nullable PythonCaller caller;
    private ExternalCalls externalCalls = ExternalCalls.WAITING;
    private Set<Integer> rejected = Set.of();

    /** By emitted row; null if they are the input's rows. */
    private int @Nullable [] inputRows;

    /**
     * @param operands the arguments, and then the condition
     * @param join null for a scalar function
     */
    private record Setup(
            PythonCall call,
            PythonFunction function,
            LogicalType result,
            PythonLimits limits,
            Compiled<CompiledCalc> operands,
            @Nullable JoinType join,
            RowText text) {}

    private PythonOperator(Setup setup) {
        this.setup = setup;
        this.operands = setup.operands().newInstance();
        this.form = new ResultForm(setup.result());
    }

    /** @param node one that has a {@link PythonCall} */
    public static OperatorFactory factory(PlanNode node, RowType inputType, ExpressionCompiler compiler) {
        PythonCall call = PythonCall.of(node).orElseThrow();
        PythonFunction function = compiler.functions().python(call.call().function());
        JoinType join = node instanceof AsyncCorrelate correlate ? correlate.joinType() : null;
        if (join != null) {
            CorrelateOperator.requireInnerOrLeft(join);
        }
        List<Expression> operands = new ArrayList<>();
        List<Expression> arguments = Operands.overInput(call.call());
        for (LogicalType type : ArrowTypes.parametersOf(function)) {
            Expression argument = arguments.get(operands.size());
            operands.add(
                    LogicalTypeCasts.supportsAvoidingCast(argument.type(), type)
                            ? argument
                            : new Call(FunctionIdentifier.BuiltIn.of("CAST"), List.of(argument), type));
        }
        if (call.condition() != null) {
            operands.add(call.condition());
        }
        Setup setup = new Setup(
                call,
                function,
                ArrowTypes.resultOf(function),
                PythonLimits.of(compiler.functions().config()),
                compiler.compileCalc(inputType, operands, null),
                join,
                new RowText(inputType, compiler));
        OperatorFactory factory = () -> new PythonOperator(setup);
        return factory.acceptingResults(!Volatility.readsArrival(operands, null));
    }

    @Override
    public void open(OperatorContext newContext) {
        context = newContext;
        externalCalls = newContext.externalCalls();
        caller = new PythonCaller(setup.call().name(), setup.function(), setup.limits());
    }

    @Override
    public void process(int input, Batch batch, Output output) {
        PythonCaller.Results results = externalCalls.keep(form, () -> call(batch));
        results.failures().forEach((row, reason) -> reject(batch, row, reason));
        rejected = results.failures().keySet();
        if (setup.join() == null) {
            emitValues(batch, results.values(), output);
        } else {
            emitTables(batch, (ObjectColumn) results.values(), output);
        }
    }

    private PythonCaller.Results call(Batch batch) {
        Batch arguments = requireNonNull(operands.apply(batch, new OperatorEvaluation(requireNonNull(context))));
        BooleanColumn condition =
                setup.call().condition() == null ? null : (BooleanColumn) arguments.column(arguments.columnCount() - 1);
        int[] rows = new int[batch.size()];
        int count = 0;
        for (int row = 0; row < rows.length; row++) {
            if (condition == null || condition.get(row)) {
                rows[count++] = row;
            }
        }
        return requireNonNull(caller).call(arguments, Arrays.copyOf(rows, count));
    }

    private void emitValues(Batch batch, Column values, Output output) {
        Column[] columns = Arrays.copyOf(batch.columns(), batch.columnCount() + 1);
        columns[batch.columnCount()] = values;
        Batch extended = batch.withColumns(columns);
        inputRows = rejected.isEmpty()
                ? null
                : IntStream.range(0, batch.size())
                        .filter(row -> !hasRejected(row))
                        .toArray();
        if (inputRows == null) {
            output.emit(extended);
        } else if (inputRows.length > 0) {
            output.emit(extended.gather(inputRows, inputRows.length));
        }
    }

    private void emitTables(Batch batch, ObjectColumn tables, Output output) {
        RowType type = (RowType) setup.result().getChildren().get(0);
        RowData nulls = new GenericRowData(type.getFieldCount());
        BatchBuilder found = new BatchBuilder(type);
        int[] leftRows = new int[Limits.BATCH_ROWS];
        for (int row = 0; row < batch.size(); row++) {
            ArrayData table = (ArrayData) tables.get(row);
            int size = table == null ? 0 : table.size();
            int padded = size == 0 && setup.join() == JoinType.LEFT && !hasRejected(row) ? 1 : size;
            for (int i = 0; i < padded; i++) {
                leftRows[found.size()] = row;
                found.append(
                        table == null || size == 0 || table.isNullAt(i) ? nulls : table.getRow(i, type.getFieldCount()),
                        Batch.INSERT);
                if (found.size() == leftRows.length) {
                    emitJoined(batch, found, leftRows, output);
                }
            }
        }
        emitJoined(batch, found, leftRows, output);
    }

    private void emitJoined(Batch batch, BatchBuilder found, int[] leftRows, Output output) {
        if (!found.isEmpty()) {
            inputRows = leftRows;
            output.emit(new FoundRows(found.build(), leftRows).joined(batch, false));
        }
    }

    /** Whether the function has failed for a row of the last batch. */
    boolean hasRejected(int row) {
        return rejected.contains(row);
    }

    void reject(Batch batch, int row, String reason) {
        requireNonNull(context)
                .reject(new FailedRow(
                        batch,
                        row,
                        reason,
                        setup.text().of(batch, row),
                        new MillraceException(ErrorCode.DATA, reason)));
    }

    @Override
    public int inputRow(int row) {
        return inputRows == null ? row : inputRows[row];
    }

    @Override
    public void close() {
        operands.close();
        if (caller != null) {
            caller.close();
        }
    }

    /** Bytes: version, the column, the number of failures, and of each its row and its reason in UTF-8 behind its length. */
    record ResultForm(LogicalType type) implements ExternalCalls.Form<PythonCaller.Results> {
        private static final int VERSION = 1;

        @Override
        public void write(PythonCaller.Results results, DataOutput out) throws IOException {
            out.writeByte(VERSION);
            ColumnSerializer.write(results.values(), type, out);
            out.writeInt(results.failures().size());
            for (Map.Entry<Integer, String> failure : results.failures().entrySet()) {
                out.writeInt(failure.getKey());
                LengthPrefixed.write(failure.getValue().getBytes(UTF_8), out);
            }
        }

        @Override
        public PythonCaller.Results read(DataInput in) throws IOException {
            Snapshots.checkVersion(in, VERSION, "results of a Python function");
            Column values = ColumnSerializer.read(type, in);
            SortedMap<Integer, String> failures = new TreeMap<>();
            for (int left = in.readInt(); left > 0; left--) {
                failures.put(in.readInt(), new String(LengthPrefixed.read(in), UTF_8));
            }
            return new PythonCaller.Results(values, failures);
        }
    }
}
