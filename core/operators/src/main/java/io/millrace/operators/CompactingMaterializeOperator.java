package io.millrace.operators;

import io.millrace.data.Batch;
import io.millrace.data.BatchBuilder;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.data.NotNativeException;
import io.millrace.data.Values;
import io.millrace.dataflow.Operator;
import io.millrace.dataflow.OperatorContext;
import io.millrace.dataflow.OperatorFactory;
import io.millrace.dataflow.Output;
import io.millrace.plan.Sink;
import io.millrace.plan.spec.Columns;
import io.millrace.state.KeyTable;
import io.millrace.state.RowTable;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;

/**
 * Brings a changelog whose keys are not the sink's into upserts by the sink's primary key, where two rows of one key are a
 * conflict: {@code ON CONFLICT DO ERROR} fails, {@code ON CONFLICT DO NOTHING} keeps the row that is there. Changes wait until
 * the watermark moves, so that a row that is taken back and the one in its place have both come. Follows Flink's
 * WatermarkCompactingSinkMaterializer.
 */
public final class CompactingMaterializeOperator implements Operator {
    private static final int VERSION = 1;
    private static final int NONE = -1;
    /** In place of a key's row: the key has none and was removed. */
    private static final int FORGOTTEN = -2;

    private static final int ADDITION = 0;
    private static final int RETRACTION = 1;

    private final RowType type;
    private final int[] primaryKey;
    /** Columns in which a change equals the row that it takes away or, if {@link #replaces}, comes in place of. */
    private final int[] identity;

    private final boolean replaces;
    private final boolean failsOnConflict;
    private final int[] allColumns;

    private final KeyTable keys;
    private final RowTable rows;
    /** By key: the row put out. */
    private int[] current = {};
    /** By key: the first of the changes that wait. */
    private int[] heads = {};
    /** By row: the change of the same key that came next. */
    private int[] next = {};
    /** By row: whether it was added or taken back. */
    private int[] kinds = {};

    /** Keys that changes have come for since the watermark moved, each once, in the order in which the first came. */
    private int[] touched = {};

    private int touchedCount;
    /** By key: its place among those, or NONE. */
    private int[] places = {};

    private long watermark = Long.MIN_VALUE;
    private final BatchBuilder changes;
    private int[] slots = {};

    private CompactingMaterializeOperator(
            RowType type, int[] primaryKey, int[] identity, boolean replaces, boolean failsOnConflict) {
        List<LogicalType> types = type.getChildren();
        this.type = type;
        this.primaryKey = primaryKey;
        this.identity = identity;
        this.replaces = replaces;
        this.failsOnConflict = failsOnConflict;
        this.allColumns = IntStream.range(0, types.size()).toArray();
        this.keys = new KeyTable(IntStream.of(primaryKey).mapToObj(types::get).toList());
        this.rows = new RowTable(types);
        this.changes = new BatchBuilder(types);
    }

    /** Whether a sink wants this of its conflicts. */
    public static boolean covers(Sink node) {
        return "ERROR".equals(node.conflictBehavior()) || "NOTHING".equals(node.conflictBehavior());
    }

    /** @param primaryKey columns of the sink's primary key */
    public static OperatorFactory factory(Sink node, RowType inputType, int[] primaryKey) {
        if (StateTtl.millis(node) > 0) {
            throw new NotNativeException("ON CONFLICT DO " + node.conflictBehavior() + " with a state time-to-live");
        }
        List<Integer> upsertKey = node.inputUpsertKey();
        boolean replaces = upsertKey != null && !upsertKey.isEmpty();
        int[] identity = replaces
                ? Columns.toArray(upsertKey)
                : IntStream.range(0, inputType.getFieldCount()).toArray();
        boolean failsOnConflict = "ERROR".equals(node.conflictBehavior());
        return OperatorFactory.withState(
                        "the row of each primary key, and changes until the watermark moves",
                        () -> new CompactingMaterializeOperator(
                                inputType, primaryKey, identity, replaces, failsOnConflict))
                .emittingResult(true);
    }

    @Override
    public void open(OperatorContext context) {}

    @Override
    public void process(int input, Batch batch, Output output) {
        int size = batch.size();
        slots = SlotArrays.scratch(slots, size);
        keys.findOrInsert(batch, primaryKey, slots);
        current = SlotArrays.grow(current, keys.slotLimit(), NONE);
        heads = SlotArrays.grow(heads, keys.slotLimit(), NONE);
        places = SlotArrays.grow(places, keys.slotLimit(), NONE);
        for (int i = 0; i < keys.newSlotCount(); i++) {
            current[keys.newSlots()[i]] = NONE;
        }
        for (int row = 0; row < size; row++) {
            touch(slots[row]);
            int kind = Batch.isAddition(batch.rowKind(row)) ? ADDITION : RETRACTION;
            if (!cancels(slots[row], batch, row, 1 - kind)) {
                append(slots[row], batch, row, kind);
            }
        }
    }

    private void touch(int key) {
        if (places[key] == NONE) {
            places[key] = touchedCount;
            touched = SlotArrays.grow(touched, touchedCount + 1, NONE);
            touched[touchedCount++] = key;
        }
    }

    /** Takes the first equal change of the opposite kind away, if one waits. */
    private boolean cancels(int key, Batch batch, int row, int opposite) {
        int previous = NONE;
        for (int slot = heads[key]; slot != NONE; slot = next[slot]) {
            if (kinds[slot] == opposite && rows.rowEquals(slot, batch, allColumns, row)) {
                if (previous == NONE) {
                    heads[key] = next[slot];
                } else {
                    next[previous] = next[slot];
                }
                rows.free(slot);
                return true;
            }
            previous = slot;
        }
        return false;
    }

    private void append(int key, Batch batch, int row, int kind) {
        int last = NONE;
        for (int slot = heads[key]; slot != NONE; slot = next[slot]) {
            last = slot;
        }
        int added = rows.allocate();
        next = SlotArrays.grow(next, rows.slotLimit(), NONE);
        kinds = SlotArrays.grow(kinds, rows.slotLimit(), ADDITION);
        rows.set(added, batch, row);
        next[added] = NONE;
        kinds[added] = kind;
        if (last == NONE) {
            heads[key] = added;
        } else {
            next[last] = added;
        }
    }

    @Override
    public void advanceTime(long watermarkMillis, Output output) {
        if (watermarkMillis <= watermark) {
            return;
        }
        watermark = watermarkMillis;
        for (int i = 0; i < touchedCount; i++) {
            places[touched[i]] = NONE;
            compact(touched[i]);
        }
        touchedCount = 0;
        if (!changes.isEmpty()) {
            output.emit(changes.build());
        }
    }

    /** Applies the changes that wait to the row that the key has, and puts out what comes of it. */
    private void compact(int key) {
        int[] all = rowsOf(key);
        Batch values = new Batch(rows.gather(all, all.length), null, all.length);
        int[] left = new int[all.length];
        int count = 0;
        for (int i = 0; i < all.length; i++) {
            int same = kinds[all[i]] == RETRACTION || replaces ? indexOf(left, count, values, i) : NONE;
            if (kinds[all[i]] == RETRACTION) {
                if (same != NONE) {
                    System.arraycopy(left, same + 1, left, same, count - same - 1);
                    count--;
                }
            } else if (same != NONE) {
                left[same] = all[i];
            } else {
                left[count++] = all[i];
            }
        }
        int chosen = emit(key, left, count, values);
        for (int slot : all) {
            if (slot != chosen) {
                rows.free(slot);
            }
        }
        heads[key] = NONE;
        current[key] = chosen;
        if (chosen == NONE) {
            keys.remove(key);
            current[key] = FORGOTTEN;
        }
    }

    /** The row put out, if there is one, and the changes that wait. */
    private int[] rowsOf(int key) {
        int count = current[key] == NONE ? 0 : 1;
        for (int slot = heads[key]; slot != NONE; slot = next[slot]) {
            count++;
        }
        int[] all = new int[count];
        int index = 0;
        if (current[key] != NONE) {
            all[index++] = current[key];
        }
        for (int slot = heads[key]; slot != NONE; slot = next[slot]) {
            all[index++] = slot;
        }
        return all;
    }

    private int indexOf(int[] left, int count, Batch values, int row) {
        for (int i = 0; i < count; i++) {
            boolean isSame = true;
            for (int column : identity) {
                isSame &= rows.column(column).valueEquals(left[i], values.column(column), row);
            }
            if (isSame) {
                return i;
            }
        }
        return NONE;
    }

    /** Puts out what the key has become, and gives the slot of its row. */
    private int emit(int key, int[] left, int count, Batch values) {
        int before = current[key];
        if (count > 1) {
            if (failsOnConflict) {
                throw conflict(values);
            } else if (before != NONE) {
                return before;
            }
        }
        if (count == 0) {
            if (before != NONE) {
                rows.appendTo(changes, before, Batch.DELETE);
            }
            return NONE;
        }
        if (before == NONE) {
            rows.appendTo(changes, left[0], Batch.INSERT);
        } else if (!rows.rowEquals(left[0], values, allColumns, 0)) {
            rows.appendTo(changes, left[0], Batch.UPDATE_AFTER);
        }
        return left[0];
    }

    private MillraceException conflict(Batch rowsOfKey) {
        StringBuilder key = new StringBuilder();
        for (int column : primaryKey) {
            key.append(key.isEmpty() ? "" : ", ")
                    .append(type.getFieldNames().get(column))
                    .append('=')
                    .append(Values.get(rowsOfKey.column(column), type.getTypeAt(column), 0));
        }
        return new MillraceException(
                ErrorCode.DATA,
                "Primary key constraint violation: multiple distinct records with the same primary key detected."
                        + " Conflicting key: [" + key + "]. Use ON CONFLICT DO NOTHING to keep the first record.",
                "Give the sink a key that the query is unique by, or write ON CONFLICT DO NOTHING or DO DEDUPLICATE.",
                null);
    }

    /** Bytes: version, watermark, keys, rows, by key its row and the first change, by row the next and its kind, touched. */
    @Override
    public void snapshot(DataOutput out) throws IOException {
        out.writeByte(VERSION);
        out.writeLong(watermark);
        keys.snapshot(out);
        rows.snapshot(out);
        SlotArrays.write(current, keys.slotLimit(), out);
        SlotArrays.write(heads, keys.slotLimit(), out);
        SlotArrays.write(next, rows.slotLimit(), out);
        SlotArrays.write(kinds, rows.slotLimit(), out);
        out.writeInt(touchedCount);
        SlotArrays.write(touched, touchedCount, out);
    }

    @Override
    public void restore(DataInput in) throws IOException {
        Snapshots.checkVersion(in, VERSION, "compacting materializer");
        watermark = in.readLong();
        keys.restore(in);
        rows.restore(in);
        current = SlotArrays.read(keys.slotLimit(), NONE, in);
        heads = SlotArrays.read(keys.slotLimit(), NONE, in);
        next = SlotArrays.read(rows.slotLimit(), NONE, in);
        kinds = SlotArrays.read(rows.slotLimit(), ADDITION, in);
        touchedCount = in.readInt();
        touched = SlotArrays.read(touchedCount, NONE, in);
        places = SlotArrays.grow(places, keys.slotLimit(), NONE);
        for (int i = 0; i < touchedCount; i++) {
            places[touched[i]] = i;
        }
    }

    @Override
    public void forgetWatermark() {
        watermark = Long.MIN_VALUE;
    }

    @Override
    public void emitResult(Output output) {
        RowChanges result = new RowChanges();
        for (int key = 0; key < keys.slotLimit(); key++) {
            if (current[key] >= 0) {
                result.insert(current[key], 0, rows, output);
            }
        }
        result.emit(rows, output);
    }

    @Override
    public long stateRows() {
        return rows.size();
    }

    @Override
    public long stateBytes() {
        return keys.sizeBytes()
                + rows.sizeBytes()
                + (long) (current.length + heads.length + places.length + next.length + kinds.length) * Integer.BYTES;
    }
}
