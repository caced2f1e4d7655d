package io.millrace.operators;

import io.millrace.data.Batch;
import io.millrace.data.Column;
import io.millrace.data.Limits;
import io.millrace.data.LongColumn;
import io.millrace.dataflow.OperatorContext;
import io.millrace.dataflow.OperatorFactory;
import io.millrace.dataflow.Output;
import io.millrace.dataflow.Spillable;
import io.millrace.plan.RowOrdinals;
import io.millrace.plan.changelog.StructuredKeys;
import io.millrace.plan.spec.Columns;
import io.millrace.spill.RecordReader;
import io.millrace.spill.RecordWriter;
import io.millrace.state.KeyTable;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;

/**
 * {@link RowOrdinals}: counts the copies of each distinct row, with constant work for each change. The changes of an epoch are folded, so
 * an update that leaves the row as it was emits nothing.
 */
public final class RowOrdinalsOperator implements Spillable {
    private static final int VERSION = 1;
    private static final long UNTOUCHED = -1;

    private final int[] columns;
    private final WholeRowHashes hashes;
    private final KeyTable rows;
    /** By slot: the number of copies. */
    private long[] copies = {};
    /** By slot: the number of copies when the epoch began, if the epoch has touched the row. */
    private long[] emitted = {};

    private int[] touched = {};
    private int touchedCount;
    private int[] slots = {};

    private final int[] changedSlots = new int[Limits.BATCH_ROWS];
    private final long[] changedOrdinals = new long[Limits.BATCH_ROWS];
    private int changedCount;

    private RowOrdinalsOperator(int[] columns, List<LogicalType> types) {
        this.columns = columns;
        this.hashes = new WholeRowHashes(columns, types);
        this.rows = new KeyTable(types);
    }

    public static OperatorFactory factory(RowOrdinals node, RowType inputType) {
        int[] columns = Columns.toArray(node.columns());
        List<LogicalType> types =
                node.columns().stream().map(inputType::getTypeAt).toList();
        return OperatorFactory.withState(
                        "each distinct row of the table, with its number of copies",
                        () -> new RowOrdinalsOperator(columns, types))
                .spilling()
                .emittingResult(true)
                .acceptingResults(true);
    }

    /** The columns by which rows are sent to shards: those whose hash is the same for all equal values. */
    public static int[] shardKey(RowOrdinals node, RowType inputType) {
        return node.columns().stream()
                .filter(column -> !StructuredKeys.isStructured(inputType.getTypeAt(column)))
                .mapToInt(Integer::intValue)
                .toArray();
    }

    @Override
    public void open(OperatorContext context) {}

    @Override
    public void process(int input, Batch batch, Output output) {
        slots = SlotArrays.scratch(slots, batch.size());
        rows.findOrInsert(hashes.attachedTo(batch), columns, slots);
        copies = SlotArrays.grow(copies, rows.slotLimit(), 0);
        emitted = SlotArrays.grow(emitted, rows.slotLimit(), UNTOUCHED);
        touched = SlotArrays.grow(touched, touchedCount + batch.size(), 0);
        for (int row = 0; row < batch.size(); row++) {
            int slot = slots[row];
            if (emitted[slot] == UNTOUCHED) {
                emitted[slot] = copies[slot];
                touched[touchedCount++] = slot;
            }
            copies[slot] += Batch.isAddition(batch.rowKind(row)) ? 1 : -1;
        }
    }

    @Override
    public void endEpoch(Output output) {
        for (int i = 0; i < touchedCount; i++) {
            int slot = touched[i];
            copies[slot] = Math.max(0, copies[slot]);
            for (long ordinal = emitted[slot]; ordinal > copies[slot]; ordinal--) {
                change(slot, ordinal, Batch.DELETE, output);
            }
        }
        flush(Batch.DELETE, output);
        for (int i = 0; i < touchedCount; i++) {
            int slot = touched[i];
            for (long ordinal = emitted[slot] + 1; ordinal <= copies[slot]; ordinal++) {
                change(slot, ordinal, Batch.INSERT, output);
            }
        }
        flush(Batch.INSERT, output);
        for (int i = 0; i < touchedCount; i++) {
            emitted[touched[i]] = UNTOUCHED;
            if (copies[touched[i]] == 0) {
                rows.remove(touched[i]);
            }
        }
        touchedCount = 0;
    }

    private void change(int slot, long ordinal, byte kind, Output output) {
        changedSlots[changedCount] = slot;
        changedOrdinals[changedCount++] = ordinal;
        if (changedCount == changedSlots.length) {
            flush(kind, output);
        }
    }

    private void flush(byte kind, Output output) {
        if (changedCount == 0) {
            return;
        }
        Column[] changed = Arrays.copyOf(rows.gatherKeys(changedSlots, changedCount), columns.length + 1);
        changed[columns.length] = new LongColumn(Arrays.copyOf(changedOrdinals, changedCount), null, changedCount);
        byte[] kinds = new byte[changedCount];
        Arrays.fill(kinds, kind);
        output.emit(new Batch(changed, kind == Batch.INSERT ? null : kinds, changedCount));
        changedCount = 0;
    }

    /** Bytes: version, the distinct rows, then the number of copies by slot. */
    @Override
    public void snapshot(DataOutput out) throws IOException {
        out.writeByte(VERSION);
        rows.snapshot(out);
        SlotArrays.write(copies, rows.slotLimit(), out);
    }

    @Override
    public void restore(DataInput in) throws IOException {
        Snapshots.checkVersion(in, VERSION, "row ordinals");
        rows.restore(in);
        copies = SlotArrays.readLongs(rows.slotLimit(), 0, in);
    }

    @Override
    public void emitResult(Output output) {
        for (int slot = 0; slot < rows.slotLimit(); slot++) {
            for (long ordinal = 1; ordinal <= copies[slot]; ordinal++) {
                change(slot, ordinal, Batch.INSERT, output);
            }
        }
        flush(Batch.INSERT, output);
    }

    @Override
    public KeyTable keys() {
        return rows;
    }

    @Override
    public int[] keyColumns(int input) {
        return columns;
    }

    @Override
    public void writeKeys(int[] keySlots, int count, RecordWriter[] records) {
        for (int i = 0; i < count; i++) {
            records[i].writeCount(copies[keySlots[i]]);
        }
    }

    @Override
    public void readKeys(int[] keySlots, int count, RecordReader[] records) {
        copies = SlotArrays.grow(copies, rows.slotLimit(), 0);
        for (int i = 0; i < count; i++) {
            copies[keySlots[i]] = records[i].readCount();
        }
    }

    @Override
    public Batch withKeyHashes(Batch batch, int[] keyColumns) {
        return hashes.attachedTo(batch, keyColumns);
    }

    @Override
    public long stateRows() {
        return rows.size();
    }

    @Override
    public long stateBytes() {
        return rows.sizeBytes() + (long) (copies.length + emitted.length) * Long.BYTES;
    }
}
