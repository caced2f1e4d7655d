package io.millrace.operators;

import io.millrace.data.Batch;
import io.millrace.data.Column;
import io.millrace.data.LongColumn;
import io.millrace.dataflow.Operator;
import io.millrace.dataflow.OperatorContext;
import io.millrace.dataflow.OperatorFactory;
import io.millrace.dataflow.Output;
import io.millrace.dataflow.Spillable;
import io.millrace.expression.Compiled;
import io.millrace.expression.CompiledFilter;
import io.millrace.expression.EvaluationContext;
import io.millrace.expression.ExpressionCompiler;
import io.millrace.plan.ChangelogNormalize;
import io.millrace.plan.spec.Columns;
import io.millrace.spill.RecordReader;
import io.millrace.spill.RecordWriter;
import io.millrace.state.KeyTable;
import io.millrace.state.LongStateColumn;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;

/**
 * Makes a full changelog of an upsert stream: {@link ChangelogNormalize}. Keeps the last row of each key that meets the
 * filter; a row that does not meet it takes the key's row away. Deletes are emitted with the row kept, since a delete may
 * carry the key alone. Where keys have a time to live, a row that equals the one before is put out again, so that those who
 * read it keep it too. Follows Flink's DeduplicateFunctionHelper#processLastRowOnChangelogWithFilter.
 */
public final class ChangelogNormalizeOperator implements Spillable {
    private static final int VERSION = 1;

    private final boolean generateUpdateBefore;
    private final @Nullable CompiledFilter filter;
    private final FoldedRows rows;

    private final int timeColumn;

    private EvaluationContext evaluation = EvaluationContext.of(0, EvaluationContext.NO_WATERMARK);
    private int[] selected = {};
    private boolean[] passes = {};

    private record Factory(Supplier<Operator> operators) implements OperatorFactory {
        @Override
        public Operator create() {
            return operators.get();
        }

        @Override
        public String stateDescription() {
            return "the last row of each key";
        }

        /** An update of a row that it has never seen adds that row. */
        @Override
        public boolean needsEveryChange() {
            return true;
        }
    }

    private ChangelogNormalizeOperator(
            ChangelogNormalize node, RowType type, int[] uniqueKeys, @Nullable CompiledFilter filter, int timeColumn) {
        this.timeColumn = timeColumn;
        this.generateUpdateBefore = node.generateUpdateBefore();
        this.filter = filter;
        this.rows = new FoldedRows(type, uniqueKeys, StateTtl.millis(node));
    }

    public static OperatorFactory factory(ChangelogNormalize node, RowType inputType, ExpressionCompiler compiler) {
        return factory(node, inputType, compiler, -1);
    }

    /** @param timeColumn by which a temporal join orders the rows, which then come through {@link EachChangeOperator}; else -1 */
    public static OperatorFactory factory(
            ChangelogNormalize node, RowType inputType, ExpressionCompiler compiler, int timeColumn) {
        int[] keys = Columns.toArray(node.uniqueKeys());
        Compiled<CompiledFilter> filter =
                node.filterCondition() == null ? null : compiler.compileFilter(inputType, node.filterCondition());

        return new Factory(() -> new ChangelogNormalizeOperator(
                        node, inputType, keys, filter == null ? null : filter.newInstance(), timeColumn))
                .spilling()
                .emittingResult(!StateTtl.isSet(node))
                .acceptingResults(!StateTtl.isSet(node) && !Volatility.readsArrival(List.of(), node.filterCondition()));
    }

    @Override
    public void open(OperatorContext context) {
        evaluation = new OperatorEvaluation(context);
    }

    @Override
    public void process(int input, Batch batch, Output output) {
        rows.advanceTo(evaluation.processingTimeMillis());
        int size = batch.size();
        findPassing(batch);
        if (timeColumn >= 0 && batch.column(timeColumn) instanceof LongColumn times) {
            advanceRemovedRows(batch, times, output);
        }
        int[] keys = rows.lookUp(batch);
        if (filter == null
                && !rows.expires()
                && IntStream.range(0, size).allMatch(row -> Batch.isAddition(batch.rowKind(row)))) {
            for (int row = 0; row < size; row++) {
                rows.putLater(keys[row], row);
            }
            rows.putPending(batch);
            return;
        }
        for (int row = 0; row < size; row++) {
            if (passes[row] && Batch.isAddition(batch.rowKind(row))) {
                rows.put(keys[row], batch, row);
            } else {
                rows.remove(keys[row]);
            }
        }
    }

    /**
     * Updates the rows that a batch removes to the time of their removal. Their deletion then ends their version at that time; with the
     * old time, it would erase the version for events that came before. No key occurs twice in the batch.
     */
    private void advanceRemovedRows(Batch batch, LongColumn times, Output output) {
        boolean[] nulls = times.nulls();
        int[] keys = rows.lookUp(batch);
        LongStateColumn stored = (LongStateColumn) rows.rows().column(timeColumn);
        int[] removals = IntStream.range(0, batch.size())
                .filter(row -> !(passes[row] && Batch.isAddition(batch.rowKind(row))) && (nulls == null || !nulls[row]))
                .filter(row ->
                        rows.row(keys[row]) != FoldedRows.NONE && stored.get(rows.row(keys[row])) < times.get(row))
                .toArray();
        if (removals.length == 0) {
            return;
        }
        Column[] columns = rows.rows()
                .gather(IntStream.of(removals).map(row -> rows.row(keys[row])).toArray(), removals.length);
        columns[timeColumn] = times.gather(removals, removals.length);
        Batch advanced = new Batch(columns, null, removals.length);
        for (int i = 0; i < removals.length; i++) {
            rows.put(keys[removals[i]], advanced, i);
        }
        endEpoch(output);
    }

    private void findPassing(Batch batch) {
        int size = batch.size();
        if (passes.length < size) {
            passes = new boolean[size];
            selected = new int[size];
        }
        Arrays.fill(passes, 0, size, filter == null);
        if (filter != null) {
            int count = filter.select(batch, selected, evaluation);
            for (int i = 0; i < count; i++) {
                passes[selected[i]] = true;
            }
        }
    }

    @Override
    public void advanceTime(long watermarkMillis, Output output) {
        rows.advanceTo(evaluation.processingTimeMillis());
    }

    @Override
    public void endEpoch(Output output) {
        rows.endEpoch(generateUpdateBefore, true, rows.expires(), output);
    }

    @Override
    public long nextTimerMillis() {
        return rows.nextTimerMillis();
    }

    @Override
    public void snapshot(DataOutput out) throws IOException {
        out.writeByte(VERSION);
        rows.snapshot(out);
    }

    @Override
    public void restore(DataInput in) throws IOException {
        Snapshots.checkVersion(in, VERSION, "changelog normalization");
        rows.restore(in);
    }

    @Override
    public void close() {
        if (filter != null) {
            filter.close();
        }
    }

    @Override
    public void emitResult(Output output) {
        rows.emitAll(output);
    }

    @Override
    public KeyTable keys() {
        return rows.keys();
    }

    @Override
    public int[] keyColumns(int input) {
        return rows.keyColumns();
    }

    @Override
    public void writeKeys(int[] keySlots, int count, RecordWriter[] records) {
        rows.write(keySlots, count, records);
    }

    @Override
    public void readKeys(int[] keySlots, int count, RecordReader[] records) {
        rows.read(keySlots, count, records);
    }

    @Override
    public long expiresAtMillis(int slot) {
        return rows.expiresAtMillis(slot);
    }

    @Override
    public long stateRows() {
        return rows.size();
    }

    @Override
    public long stateBytes() {
        return rows.sizeBytes();
    }
}
