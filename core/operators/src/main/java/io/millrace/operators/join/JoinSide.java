package io.millrace.operators.join;

import io.millrace.data.Batch;
import io.millrace.data.Column;
import io.millrace.operators.SlotArrays;
import io.millrace.spill.RecordReader;
import io.millrace.spill.RecordWriter;
import io.millrace.state.IntPages;
import io.millrace.state.KeyTable;
import io.millrace.state.RowTable;
import io.millrace.state.TimeToLive;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.apache.flink.table.types.logical.LogicalType;
import org.jspecify.annotations.Nullable;

/**
 * The rows of one input of a join, those of a join key linked to each other. Join keys are slots of a table that both sides
 * share. Where it matters whether a row has a match, its degree is kept: the number of rows of the other side that it
 * matches.
 *
 * <p>Where rows have a time to live it counts, for each row, from when it came, replaced another, or its degree changed. Flink
 * keeps equal rows as one with a number, so that they live as long as the last that came; here each lives by itself.
 */
public final class JoinSide implements ColdLists.Rows {
    /** End of a list. */
    public static final int NONE = ChainHeads.NONE;

    /** In place of a unique key's row: the key has been removed. */
    private static final int FORGOTTEN = -2;

    private final InputKey inputKey;
    private final int[] allColumns;
    private final boolean hasDegrees;
    private final RowTable rows;

    /** The rows by join key. */
    private final RowChains chains;

    private @Nullable RangeIndex ranges;
    /** Null if rows have a unique key, expire, or cannot be hashed. */
    private final @Nullable EqualRows equalRows;

    private boolean expectsRetractions;

    /** By row: how many rows of the other side it matches. */
    private final IntPages degrees = new IntPages(0);

    private final TimeToLive ttl;
    private long nowMillis;
    /** By row, where rows have a time to live: its join key, and its unique key. */
    private final IntPages keysOfRows = new IntPages(NONE);

    private final IntPages uniquesOfRows = new IntPages(NONE);

    /** The rows by unique key, if there is one. */
    private final @Nullable KeyTable uniqueKeys;
    /** By unique key: its row. */
    private final IntPages uniqueRows = new IntPages(NONE);
    /** By row of the batch: its unique key. */
    private int[] uniqueSlots = {};

    /** Told the slot of each row that is retracted. */
    private IntConsumer onRetraction = slot -> {};
    /** Told each row of the batch that retracts none of those in memory. */
    private IntConsumer onMiss = row -> {};

    // Scratch space: rows of the batch whose values are still to be copied to slots.
    private int[] newRows = {};
    private int[] newSlots = {};

    /**
     * @param chains links the rows of each join key; new join keys are made known to its {@link ChainHeads} before rows come
     * @param ttlMillis how long a row without writes is kept; 0: for ever
     */
    public JoinSide(List<LogicalType> types, InputKey inputKey, RowChains chains, boolean hasDegrees, long ttlMillis) {
        this.chains = chains;
        this.inputKey = inputKey;
        this.hasDegrees = hasDegrees;
        this.allColumns = IntStream.range(0, types.size()).toArray();
        this.rows = new RowTable(types);
        this.ttl = new TimeToLive(ttlMillis);
        this.equalRows = inputKey.kind() == InputKey.Kind.MULTISET && ttlMillis == 0 && EqualRows.supports(types)
                ? new EqualRows(rows, chains)
                : null;
        this.uniqueKeys = inputKey.kind() == InputKey.Kind.UNIQUE
                ? new KeyTable(
                        IntStream.of(inputKey.columns()).mapToObj(types::get).toList())
                : null;
    }

    /** Called before it has rows. */
    void indexBy(RangeCondition condition, int input) {
        ranges = new RangeIndex(condition, input, rows, chains);
    }

    void expectRetractions() {
        expectsRetractions = true;
    }

    /** Null unless the join has a {@link RangeCondition}. */
    @Nullable
    RangeIndex ranges() {
        return ranges;
    }

    public RowTable rows() {
        return rows;
    }

    boolean hasDegrees() {
        return hasDegrees;
    }

    int degree(int row) {
        return degrees.get(row);
    }

    void setDegree(int row, int degree) {
        degrees.set(row, degree);
        ttl.written(row, nowMillis);
    }

    /** Processing time has come to a time; what has expired is to be taken by {@link #forgetNextExpired} first. */
    public void advanceTo(long processingTimeMillis) {
        nowMillis = processingTimeMillis;
    }

    /** Takes away a row that has expired; returns its join key, or -1 if there is none. */
    public int forgetNextExpired() {
        int slot = ttl.nextExpired(nowMillis);
        if (slot < 0) {
            return NONE;
        }
        int key = keysOfRows.get(slot);
        unlink(key, slot);
        rows.free(slot);
        if (uniqueKeys != null) {
            uniqueKeys.remove(uniquesOfRows.get(slot));
            uniqueRows.set(uniquesOfRows.get(slot), FORGOTTEN);
        }
        return key;
    }

    private void unlink(int key, int slot) {
        chains.remove(key, slot);
        if (ranges != null) {
            ranges.remove(key, slot);
        }
    }

    /** When expired rows are to be taken though no row comes. */
    public long nextTimerMillis() {
        return ttl.nextTimerMillis();
    }

    /** The newest row of a join key, or {@link #NONE}; less than that if the key has been removed. */
    public int newest(int key) {
        return chains.newest(key);
    }

    /** The row of the same join key that came before another, or {@link #NONE}. */
    public int older(int row) {
        return chains.older(row);
    }

    /** Gives the slots of all rows in memory, key by key. */
    public void forEachRow(int keyLimit, IntConsumer action) {
        for (int key = 0; key < keyLimit; key++) {
            for (int row = chains.newest(key); row >= 0; row = chains.older(row)) {
                action.accept(row);
            }
        }
    }

    /** To be called with a batch before its rows are added or retracted. */
    public void begin(Batch batch) {
        if (uniqueKeys != null) {
            uniqueSlots = SlotArrays.scratch(uniqueSlots, batch.size());
            uniqueKeys.findOrInsert(batch, inputKey.columns(), uniqueSlots);
            uniqueRows.ensureCapacity(uniqueKeys.slotLimit());
            for (int i = 0; i < uniqueKeys.newSlotCount(); i++) {
                uniqueRows.set(uniqueKeys.newSlots()[i], NONE);
            }
        }
    }

    /** The unique key of a row of the batch, as a number below {@link #uniqueKeyLimit}. */
    int uniqueKey(int key, int row) {
        return uniqueKeys == null ? key : uniqueSlots[row];
    }

    int uniqueKeyLimit(int keyLimit) {
        return uniqueKeys == null ? keyLimit : uniqueKeys.slotLimit();
    }

    /** Whether rows have a unique key. */
    boolean isUnique() {
        return inputKey.kind() != InputKey.Kind.MULTISET;
    }

    /**
     * Adds rows of the batch, or takes them away, in order.
     *
     * @param keys join keys by row of the batch
     * @param batchRows the rows, {@code [0, count)}
     * @param degreesByRow by row of the batch, if there are degrees
     */
    public void apply(Batch batch, int[] keys, int[] batchRows, int count, int[] degreesByRow) {
        if (batch.rowKinds() == null && inputKey.kind() == InputKey.Kind.MULTISET && !ttl.isOn()) {
            addAll(batch, keys, batchRows, count, degreesByRow);
            return;
        }
        newRows = SlotArrays.scratch(newRows, count);
        newSlots = SlotArrays.scratch(newSlots, count);
        int added = 0;
        for (int i = 0; i < count; i++) {
            int row = batchRows[i];
            if (Batch.isAddition(batch.rowKind(row))) {
                int slot = slotFor(keys[row], batch, row);
                if (hasDegrees) {
                    degrees.set(slot, degreesByRow[row]);
                }
                newRows[added] = row;
                newSlots[added++] = slot;
            } else {
                copyRows(batch, keys, newRows, added);
                added = 0;
                retract(keys[row], batch, row);
            }
        }
        copyRows(batch, keys, newRows, added);
        if (equalRows != null) {
            equalRows.endBatch();
        }
    }

    /** Each row gets a place of its own. */
    private void addAll(Batch batch, int[] keys, int[] batchRows, int count, int[] degreesByRow) {
        newSlots = SlotArrays.scratch(newSlots, count);
        rows.allocate(newSlots, count);
        chains.add(keys, batchRows, newSlots, count);
        for (int i = 0; ranges != null && !ranges.isEmpty() && i < count; i++) {
            ranges.put(keys[batchRows[i]], newSlots[i], false, batch, batchRows[i]);
        }
        if (hasDegrees) {
            degrees.ensureCapacity(rows.slotLimit());
            for (int i = 0; i < count; i++) {
                degrees.set(newSlots[i], degreesByRow[batchRows[i]]);
            }
        }
        copyRows(batch, keys, batchRows, count);
    }

    private void copyRows(Batch batch, int[] keys, int[] batchRows, int count) {
        rows.set(newSlots, batch, batchRows, count);
        if (expectsRetractions && equalRows != null) {
            equalRows.added(keys, batchRows, newSlots, count);
        }
    }

    /** Where a row that is added goes: to a new place, or to that of the one it replaces. */
    private int slotFor(int key, Batch batch, int row) {
        int slot = rowToReplace(key, row);
        boolean replaces = slot != NONE;
        if (!replaces) {
            slot = rows.allocate();
            degrees.ensureCapacity(hasDegrees ? rows.slotLimit() : 0);
            chains.add(key, slot);
            if (uniqueKeys != null) {
                uniqueRows.set(uniqueSlots[row], slot);
            }
        }
        if (ranges != null) {
            ranges.put(key, slot, replaces, batch, row);
        }
        if (ttl.isOn()) {
            keepForExpiry(slot, key, row);
        }
        return slot;
    }

    private void keepForExpiry(int slot, int key, int row) {
        keysOfRows.ensureCapacity(rows.slotLimit());
        keysOfRows.set(slot, key);
        if (uniqueKeys != null) {
            uniquesOfRows.ensureCapacity(rows.slotLimit());
            uniquesOfRows.set(slot, uniqueSlots[row]);
        }
        ttl.written(slot, nowMillis);
    }

    /** The row that has the unique key of a row of the batch, or {@link #NONE}. */
    int rowToReplace(int key, int row) {
        return switch (inputKey.kind()) {
            case SINGLE_ROW -> chains.newest(key);
            case UNIQUE -> uniqueRows.get(uniqueSlots[row]);
            case MULTISET -> NONE;
        };
    }

    /** Takes a row away: the one that has its unique key, or else one that equals it. Nothing happens if there is none. */
    private void retract(int key, Batch batch, int row) {
        int slot = inputKey.kind() == InputKey.Kind.MULTISET ? findEqual(key, batch, row) : rowToReplace(key, row);
        if (slot == NONE) {
            onMiss.accept(row);
            return;
        }
        unlink(key, slot);
        rows.free(slot);
        ttl.removed(slot);
        onRetraction.accept(slot);
        if (uniqueKeys != null) {
            uniqueRows.set(uniqueSlots[row], NONE);
        }
    }

    /** Of several the newest, which is found first; the oldest where rows have a time to live, so that what is left lives on. */
    private int findEqual(int key, Batch batch, int row) {
        if (equalRows != null) {
            return equalRows.take(key, batch, row);
        }
        int found = NONE;
        int slot = chains.newest(key);
        while (slot != NONE && (found == NONE || ttl.isOn())) {
            found = rows.rowEquals(slot, batch, allColumns, row) ? slot : found;
            slot = chains.older(slot);
        }
        return found;
    }

    /** To be called when all rows of a batch are done: forgets unique keys that have no row. */
    public void end(Batch batch) {
        if (ranges != null) {
            ranges.endBatch();
        }
        if (uniqueKeys == null) {
            return;
        }
        for (int row = 0; row < batch.size(); row++) {
            int unique = uniqueSlots[row];
            if (uniqueRows.get(unique) == NONE) {
                uniqueKeys.remove(unique);
                uniqueRows.set(unique, FORGOTTEN);
            }
        }
    }

    void trimScratch() {
        newRows = SlotArrays.trimmed(newRows);
        newSlots = SlotArrays.trimmed(newSlots);
        uniqueSlots = SlotArrays.trimmed(uniqueSlots);
    }

    RowChains chains() {
        return chains;
    }

    InputKey inputKey() {
        return inputKey;
    }

    boolean expires() {
        return ttl.isOn();
    }

    boolean hashesRows() {
        return equalRows != null;
    }

    void onMiss(IntConsumer listener) {
        onMiss = listener;
    }

    /** Puts rows that were {@linkplain #read read} before those that a key has. */
    void addOlder(int key, int[] slots) {
        if (slots.length == 0) {
            return;
        }
        if (ranges != null) {
            ranges.forget(key);
        }
        if (equalRows != null) {
            equalRows.forget(key);
        }
        chains.addOlder(key, slots);
        index(key, slots);
    }

    /** The same for rows with a unique key that are {@linkplain #drop dropped} after this batch, so that their order does not matter. */
    void addBorrowed(int key, int[] slots) {
        for (int slot : slots) {
            chains.add(key, slot);
            if (ranges != null) {
                ranges.ignore(slot);
            }
        }
        if (slots.length > 0) {
            index(key, slots);
        }
    }

    private void index(int key, int[] slots) {
        int[] keys = new int[slots.length];
        Arrays.fill(keys, key);
        index(keys, slots);
    }

    void onRetraction(IntConsumer listener) {
        onRetraction = listener;
    }

    /** A row is followed by its degree and the time of its last write, as far as these are kept. */
    @Override
    public void write(int[] slots, int count, RecordWriter[] records) {
        rows.write(slots, count, records);
        for (int i = 0; i < count && hasDegrees; i++) {
            records[i].writeCount(degrees.get(slots[i]));
        }
        ttl.write(slots, count, records);
    }

    @Override
    public int[] read(RecordReader[] records, int count) {
        int[] slots = rows.read(records, count);
        degrees.ensureCapacity(hasDegrees ? rows.slotLimit() : 0);
        for (int i = 0; i < count && hasDegrees; i++) {
            degrees.set(slots[i], records[i].readSize());
        }
        ttl.read(slots, count, records);
        return slots;
    }

    @Override
    public void release(int slot) {
        rows.free(slot);
        ttl.removed(slot);
    }

    @Override
    public long expiresAtMillis(int slot) {
        return ttl.expiresAtMillis(slot);
    }

    @Override
    public boolean writeIndexKeys(int[] slots, int count, RecordWriter[] records) {
        if (uniqueKeys != null) {
            uniqueKeys.codec().write(uniqueColumns(slots, count), count, records);
        }
        return uniqueKeys != null;
    }

    /** Writes the same for a row of a batch, if rows have a unique key. */
    void writeIndexKey(Batch batch, int row, RecordWriter out) {
        Column[] columns =
                IntStream.of(inputKey.columns()).mapToObj(batch::column).toArray(Column[]::new);
        Objects.requireNonNull(uniqueKeys).codec().write(columns, row, out);
    }

    /** Makes rows that were {@linkplain #read read}, and have been put into their chains, known by unique key and for expiry. */
    void index(int[] keys, int[] slots) {
        int[] uniques = uniqueKeysOf(slots);
        keysOfRows.ensureCapacity(ttl.isOn() ? rows.slotLimit() : 0);
        uniquesOfRows.ensureCapacity(ttl.isOn() && uniqueKeys != null ? rows.slotLimit() : 0);
        for (int i = 0; i < slots.length; i++) {
            if (uniqueKeys != null) {
                uniqueRows.set(uniques[i], slots[i]);
            }
            if (ttl.isOn()) {
                keysOfRows.set(slots[i], keys[i]);
            }
            if (ttl.isOn() && uniqueKeys != null) {
                uniquesOfRows.set(slots[i], uniques[i]);
            }
        }
    }

    private int[] uniqueKeysOf(int[] slots) {
        if (uniqueKeys == null) {
            return new int[0];
        }
        int[] uniques = new int[slots.length];
        int[] columns = IntStream.range(0, inputKey.columns().length).toArray();
        uniqueKeys.findOrInsert(new Batch(uniqueColumns(slots, slots.length), null, slots.length), columns, uniques);
        uniqueRows.ensureCapacity(uniqueKeys.slotLimit());
        return uniques;
    }

    private Column[] uniqueColumns(int[] slots, int count) {
        return IntStream.of(inputKey.columns())
                .mapToObj(column -> rows.column(column).gather(slots, count))
                .toArray(Column[]::new);
    }

    /** Takes rows of a key out of memory that are on disk again. */
    void drop(int key, int[] slots) {
        for (int unique : uniqueKeysOf(slots)) {
            Objects.requireNonNull(uniqueKeys).remove(unique);
            uniqueRows.set(unique, FORGOTTEN);
        }
        for (int slot : slots) {
            unlink(key, slot);
            release(slot);
        }
    }

    /** Number of rows. */
    public int size() {
        return rows.size();
    }

    public long sizeBytes() {
        return rows.sizeBytes()
                + ttl.sizeBytes()
                + (uniqueKeys == null ? 0 : uniqueKeys.sizeBytes())
                + chains.sizeBytes()
                + (equalRows == null ? 0 : equalRows.sizeBytes())
                + (ranges == null ? 0 : ranges.sizeBytes())
                + degrees.sizeBytes()
                + uniqueRows.sizeBytes()
                + keysOfRows.sizeBytes()
                + uniquesOfRows.sizeBytes();
    }

    /** Bytes: rows; links and degrees by row; unique keys with their rows; times of writes. */
    public void snapshot(DataOutput out) throws IOException {
        rows.snapshot(out);
        chains.snapshot(rows.slotLimit(), out);
        if (hasDegrees) {
            degrees.write(rows.slotLimit(), out);
        }
        if (uniqueKeys != null) {
            uniqueKeys.snapshot(out);
            uniqueRows.write(uniqueKeys.slotLimit(), out);
        }
        ttl.snapshot(out);
    }

    public void restore(int keyLimit, DataInput in) throws IOException {
        rows.restore(in);
        chains.restore(rows.slotLimit(), in);
        if (hasDegrees) {
            degrees.read(rows.slotLimit(), in);
        }
        if (uniqueKeys != null) {
            uniqueKeys.restore(in);
            uniqueRows.read(uniqueKeys.slotLimit(), in);
        }
        ttl.restore(in);
        if (ttl.isOn()) {
            restoreKeysOfRows(keyLimit);
        }
    }

    private void restoreKeysOfRows(int keyLimit) {
        keysOfRows.ensureCapacity(rows.slotLimit());
        for (int key = 0; key < keyLimit; key++) {
            for (int slot = chains.newest(key); slot >= 0; slot = chains.older(slot)) {
                keysOfRows.set(slot, key);
            }
        }
        if (uniqueKeys == null) {
            return;
        }
        uniquesOfRows.ensureCapacity(rows.slotLimit());
        for (int unique = 0; unique < uniqueKeys.slotLimit(); unique++) {
            if (uniqueRows.get(unique) >= 0) {
                uniquesOfRows.set(uniqueRows.get(unique), unique);
            }
        }
    }
}
