package io.millrace.operators.join;

import io.millrace.operators.SlotArrays;
import io.millrace.spill.ColdStore;
import io.millrace.spill.ColdStore.Entry;
import io.millrace.spill.RecordReader;
import io.millrace.spill.RecordWriter;
import io.millrace.state.ColdState;
import io.millrace.state.Members;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.function.ObjIntConsumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The rows of each key on one side of a join, as they are spilled. A key's record has an id and a list of rows. An eviction turns each
 * row of a long list into an entry of its own under that id, in order, and leaves the list empty; newer rows are in the list again. Those
 * entries are only ever read a chunk at a time, so one key may have more rows than fit in memory.
 */
final class ColdLists {
    private static final long NO_ID = 0;

    private final Rows rows;
    private final RecordWriter scratch = new RecordWriter();
    private ColdState cold = ColdState.NONE;

    /** By key; empty until one has rows of its own on disk. */
    private long[] ids = {};

    /** The side whose rows these are. */
    interface Rows {
        void write(int[] slots, int count, RecordWriter[] records);

        /** Reads rows into slots that are in no list. */
        int[] read(RecordReader[] records, int count);

        /** Frees such a slot. */
        void release(int slot);

        default long expiresAtMillis(int slot) {
            return ColdStore.NEVER;
        }

        /** Where a row stands among those of its key on disk, given a number that ascends in the order of its list. */
        default long position(int slot, long arrival) {
            return arrival;
        }

        /** The values by which rows are {@linkplain #takeByIndex found}, each written to its record; false if there is no index. */
        default boolean writeIndexKeys(int[] slots, int count, RecordWriter[] records) {
            return false;
        }
    }

    /** Rows of one key that were read into slots for a moment. */
    static final class Chunk {
        final int[] slots;
        private final byte[][] keys;
        private final boolean[] isChanged;
        private final boolean[] isRemoved;

        private Chunk(int[] slots, byte[][] keys) {
            this.slots = slots;
            this.keys = keys;
            this.isChanged = new boolean[slots.length];
            this.isRemoved = new boolean[slots.length];
        }

        /** The row at an index is written back. */
        void change(int index) {
            isChanged[index] = true;
        }

        void remove(int index) {
            isRemoved[index] = true;
        }
    }

    /** Rows that were read, each with its key. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Read(int[] keys, int[] slots) {}

    ColdLists(Rows rows) {
        this.rows = rows;
    }

    void use(ColdState newCold) {
        cold = newCold;
    }

    /** A list with more rows is long. */
    int longList() {
        return cold.sizes().longList();
    }

    /** Whether a key may have rows of its own on disk. */
    boolean has(int key) {
        return key < ids.length && ids[key] != NO_ID;
    }

    boolean hasAny() {
        return ids.length > 0;
    }

    private void setId(int key, long id) {
        if (id != NO_ID) {
            ids = SlotArrays.grow(ids, key + 1, NO_ID);
            ids[key] = id;
        }
    }

    /** @param lists the rows that a key has in memory, in order */
    void write(int[] keys, int count, RecordWriter[] records, IntFunction<int[]> lists) {
        write(keys, count, records, lists, longList());
    }

    /** @param maxRows an eviction turns a list with more rows into entries; below {@link #longList}, only for callers of {@link #takeIfShort} */
    void write(int[] keys, int count, RecordWriter[] records, IntFunction<int[]> lists, int maxRows) {
        Members.Out members = new Members.Out();
        for (int i = 0; i < count; i++) {
            int[] list = lists.apply(keys[i]);
            boolean isMoved = cold.isEvicting() && list.length > maxRows;
            if (isMoved) {
                move(keys[i], list);
            }
            records[i].writeCount(has(keys[i]) ? ids[keys[i]] : NO_ID);
            members.addList(list, 0, isMoved ? 0 : list.length, records[i]);
        }
        rows.write(members.slots(), members.count(), members.records());
    }

    private void move(int key, int[] list) {
        setId(key, has(key) ? ids[key] : cold.newIds(1));
        for (int from = 0; from < list.length; from += cold.sizes().chunk()) {
            int[] some = Arrays.copyOfRange(
                    list, from, Math.min(list.length, from + cold.sizes().chunk()));
            byte[][] keys = new byte[some.length][];
            Arrays.setAll(keys, i -> rowKey(key, rows.position(some[i], cold.newIds(1))));
            add(key, some, keys);
        }
    }

    private byte[] rowKey(int key, long position) {
        return ColdState.memberKey(scratch, ColdState.ROW, ids[key])
                .writeOrdered(position)
                .finish();
    }

    private byte[] endOfRows(int key) {
        return ColdState.memberKey(scratch, ColdState.ROW, ids[key] + 1).finish();
    }

    private void add(int key, int[] slots, byte[][] keys) {
        RecordWriter[] records = newRecords(slots.length);
        rows.write(slots, slots.length, records);
        for (int i = 0; i < slots.length; i++) {
            cold.add(new Entry(keys[i], records[i].finish(), rows.expiresAtMillis(slots[i])));
        }
        byte[][] indexKeys = indexKeys(key, slots);
        for (int i = 0; i < indexKeys.length; i++) {
            long position = new RecordReader(keys[i], keys[i].length - Long.BYTES).readOrdered();
            cold.add(new Entry(indexKeys[i], scratch.writeNumber(position).finish(), rows.expiresAtMillis(slots[i])));
        }
    }

    private static RecordWriter[] newRecords(int count) {
        RecordWriter[] records = new RecordWriter[count];
        Arrays.setAll(records, i -> new RecordWriter());
        return records;
    }

    /** Empty if there is no index. */
    private byte[][] indexKeys(int key, int[] slots) {
        RecordWriter[] records = newRecords(slots.length);
        Arrays.stream(records).forEach(record -> ColdState.memberKey(record, ColdState.ROW_INDEX, ids[key]));
        return rows.writeIndexKeys(slots, slots.length, records)
                ? Arrays.stream(records).map(RecordWriter::finish).toArray(byte[][]::new)
                : new byte[0][];
    }

    /** The rows of the lists come in order, and are in no list yet. */
    Read read(int[] keys, int count, RecordReader[] records) {
        for (int i = 0; i < count; i++) {
            setId(keys[i], cold.readListId(records[i]));
        }
        Members.In members = Members.In.ofLists(keys, count, records);
        return new Read(members.owners(), rows.read(members.records(), members.count()));
    }

    Chunk read(List<Entry> entries) {
        RecordReader[] records =
                entries.stream().map(entry -> new RecordReader(entry.value())).toArray(RecordReader[]::new);
        return new Chunk(
                rows.read(records, records.length),
                entries.stream().map(Entry::key).toArray(byte[][]::new));
    }

    /** Shows the entries of a key to a receiver, in order. */
    void forEachEntry(int key, Consumer<List<Entry>> receiver) {
        cold.forEachChunk(rowKey(key, Long.MIN_VALUE), endOfRows(key), receiver);
    }

    /** Shows a visitor the rows that a key has on disk, in order, as far as their records are wanted. */
    void forEach(int key, Predicate<RecordReader> isWanted, Consumer<Chunk> visitor) {
        if (!has(key)) {
            return;
        }
        forEachEntry(
                key,
                entries -> visit(
                        key,
                        entries.stream()
                                .filter(entry -> isWanted.test(new RecordReader(entry.value())))
                                .toList(),
                        visitor));
    }

    /** The same for the rows that there are at some ascending positions; null stands for all. */
    void forEachAt(int key, long @Nullable [] positions, Consumer<Chunk> visitor) {
        if (positions == null) {
            forEach(key, record -> true, visitor);
            return;
        }
        for (int from = 0; from < positions.length; from += cold.sizes().chunk()) {
            byte[][] keys = Arrays.stream(
                            positions,
                            from,
                            Math.min(positions.length, from + cold.sizes().chunk()))
                    .mapToObj(at -> rowKey(key, at))
                    .toArray(byte[][]::new);
            visit(key, present(keys, cold.store().get(keys)), visitor);
        }
    }

    private void visit(int key, List<Entry> entries, Consumer<Chunk> visitor) {
        Chunk chunk = read(entries);
        if (chunk.slots.length > 0) {
            visitor.accept(chunk);
            takeOut(key, select(chunk, i -> chunk.isChanged[i] || chunk.isRemoved[i]));
            putBack(key, select(chunk, i -> chunk.isChanged[i] && !chunk.isRemoved[i]));
            Arrays.stream(chunk.slots).forEach(rows::release);
        }
    }

    /** As the store has them now. */
    List<Entry> entriesOf(Chunk chunk) {
        return present(chunk.keys, cold.store().get(chunk.keys));
    }

    /** Of a key that {@linkplain #has has} one. */
    ColdList list(int key) {
        return new ColdList(cold, ids[key]);
    }

    static Chunk select(Chunk chunk, IntPredicate isSelected) {
        int[] indexes =
                IntStream.range(0, chunk.slots.length).filter(isSelected).toArray();
        return new Chunk(
                IntStream.of(indexes).map(i -> chunk.slots[i]).toArray(),
                IntStream.of(indexes).mapToObj(i -> chunk.keys[i]).toArray(byte[][]::new));
    }

    private void takeOut(int key, Chunk chunk) {
        if (chunk.slots.length > 0) {
            cold.store().take(chunk.keys);
            cold.store().take(indexKeys(key, chunk.slots));
        }
    }

    /** Writes rows that were taken out to the places that they had. Their slots stay in use. */
    void putBack(int key, Chunk chunk) {
        if (chunk.slots.length > 0) {
            add(key, chunk.slots, chunk.keys);
            cold.flush();
        }
    }

    /** Takes some entries of a key out of the store. */
    Chunk take(int key, List<Entry> entries) {
        List<Entry> inOrder = new ArrayList<>(entries);
        inOrder.sort((left, right) -> Arrays.compareUnsigned(left.key(), right.key()));
        Chunk chunk = read(inOrder);
        takeOut(key, chunk);
        return chunk;
    }

    /** Takes the rows of a key out of the store that have some index keys, which {@code writer} appends to a record. */
    Chunk takeByIndex(int key, int count, ObjIntConsumer<RecordWriter> writer) {
        byte[][] indexKeys = new byte[count][];
        for (int i = 0; i < count; i++) {
            writer.accept(ColdState.memberKey(scratch, ColdState.ROW_INDEX, ids[key]), i);
            indexKeys[i] = scratch.finish();
        }
        return takeAt(
                key,
                Arrays.stream(cold.store().take(indexKeys))
                        .filter(Objects::nonNull)
                        .mapToLong(position -> new RecordReader(position).readNumber())
                        .sorted()
                        .toArray());
    }

    /** Takes the rows at ascending positions out of the store, as far as there are any. An index is left as it is. */
    Chunk takeAt(int key, long... positions) {
        byte[][] keys = Arrays.stream(positions).mapToObj(at -> rowKey(key, at)).toArray(byte[][]::new);
        return read(present(keys, cold.store().take(keys)));
    }

    private static List<Entry> present(byte[][] keys, byte[][] values) {
        return IntStream.range(0, keys.length)
                .filter(i -> values[i] != null)
                .mapToObj(i -> new Entry(keys[i], values[i]))
                .toList();
    }

    /** Reads the first row from a position on into a slot, which the caller releases; -1 if there is none. */
    int readFirst(int key, long position) {
        int[] slots = read(cold.store().scan(rowKey(key, position), endOfRows(key), 1)).slots;
        return slots.length == 0 ? -1 : slots[0];
    }

    /** Removes the rows from a position on, of a list without an index. */
    void deleteFrom(int key, long position) {
        cold.deleteRange(rowKey(key, position), endOfRows(key));
    }

    /** Forgets the rows that a key has on disk, of a list without an index. */
    void clear(int key) {
        if (has(key)) {
            deleteFrom(key, Long.MIN_VALUE);
            ids[key] = NO_ID;
        }
    }

    /**
     * Takes all rows of a key out of the store if its list is no longer long. A list that has rows on disk after this call is long, so
     * whether a list is read in chunks does not depend on evictions.
     *
     * @param residentRows how many it has in memory; any number above {@link #longList} will do for more
     * @return their slots, in order
     */
    int[] takeIfShort(int key, int residentRows) {
        List<Entry> entries = entriesIfShort(key, residentRows);
        if (entries == null) {
            return new int[0];
        }
        int[] slots = take(key, entries).slots;
        ids[key] = NO_ID;
        return slots;
    }

    /** Like {@link #takeIfShort}, but the rows stay in the store, and the caller releases their slots. */
    int[] readIfShort(int key, int residentRows) {
        List<Entry> entries = entriesIfShort(key, residentRows);
        return entries == null ? new int[0] : read(entries).slots;
    }

    private @Nullable List<Entry> entriesIfShort(int key, int residentRows) {
        int room = Math.max(0, longList() - residentRows);
        List<Entry> entries = cold.store().scan(rowKey(key, Long.MIN_VALUE), endOfRows(key), room + 1);
        return entries.size() > room ? null : entries;
    }

    long sizeBytes() {
        return (long) ids.length * Long.BYTES;
    }
}
