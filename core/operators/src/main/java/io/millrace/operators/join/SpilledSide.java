package io.millrace.operators.join;

import io.millrace.data.Batch;
import io.millrace.data.Limits;
import io.millrace.spill.ColdStore;
import io.millrace.spill.ColdStore.Entry;
import io.millrace.spill.RecordReader;
import io.millrace.spill.RecordWriter;
import io.millrace.state.ColdState;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * One side of a regular join together with the rows that its keys have {@linkplain ColdLists on disk}, which are older than those in
 * memory. Rows on disk that a batch replaces or retracts are borrowed for that batch, so that {@link JoinSide} needs to know nothing of it.
 * Rows that it can hash are {@linkplain ColdEqualRows removed on disk} instead.
 */
final class SpilledSide {
    /** Each new row loads the list in its key's record. So a side that is rarely read keeps at most this fraction of a long list there. */
    private static final int GROWING_LIST_DIVISOR = 16;

    private final JoinSide side;
    private final ColdLists cold;

    /** By key, during a batch; and the slots of those that were retracted. */
    private final Map<Integer, ColdLists.Chunk> borrowed = new LinkedHashMap<>();

    private final BitSet retracted = new BitSet();
    /** The rows of the batch whose retraction has to be applied on disk. */
    private final BitSet missed = new BitSet();
    /** The keys whose lists were found to be long since this side last changed. */
    private final BitSet staysLong = new BitSet();

    // Rows of the other input and of its own, since the last eviction.
    private long probes;
    private long changes;

    SpilledSide(JoinSide side) {
        this.side = side;
        this.cold = new ColdLists(side);
        side.onMiss(missed::set);
    }

    void use(ColdState state) {
        cold.use(state);
    }

    int longList() {
        return cold.longList();
    }

    /** Whether a key has rows on disk, which means that its list is long. */
    boolean hasColdRows(int key) {
        probes++;
        loadIfShort(key);
        return cold.has(key);
    }

    /** Counts searches that did not ask {@link #hasColdRows}. */
    void countProbes(int count) {
        probes += count;
    }

    private void loadIfShort(int key) {
        if (cold.has(key) && !staysLong.get(key)) {
            ColdList list = cold.list(key);
            side.addOlder(key, cold.takeIfShort(key, side.chains().count(key, longList() + 1)));
            if (!cold.has(key) && side.hashesRows()) {
                list.dropIndex(ColdState.ROW_INDEX);
            }
            if (!cold.has(key) && side.ranges() != null) {
                list.dropIndex(ColdState.RANGE_NODE);
            }
            staysLong.set(key, cold.has(key) && !side.expires());
        }
    }

    boolean mayHaveColdRows(int key) {
        return cold.has(key);
    }

    /** Shows a visitor all rows of a key, the oldest first, some at a time. A short list is one chunk, wherever its rows are. */
    void forEachChunk(int key, Consumer<int[]> visitor) {
        int[] resident = side.chains().list(key);
        int[] older = cold.has(key) ? cold.readIfShort(key, resident.length) : new int[0];
        if (older.length == 0) {
            forEachChunk(new Candidates(key, null, resident), visitor);
        } else {
            visitor.accept(IntStream.concat(IntStream.of(older), IntStream.of(resident))
                    .toArray());
            IntStream.of(older).forEach(side::release);
        }
    }

    /** The same for some rows of a long list. The visitor may change their degrees. */
    void forEachChunk(Candidates candidates, Consumer<int[]> visitor) {
        int[] list = candidates.resident;
        cold.forEachAt(candidates.key, candidates.positions, chunk -> {
            int[] degrees = side.hasDegrees()
                    ? IntStream.of(chunk.slots).map(side::degree).toArray()
                    : new int[0];
            visitor.accept(chunk.slots);
            for (int i = 0; i < degrees.length; i++) {
                if (degrees[i] != side.degree(chunk.slots[i])) {
                    chunk.change(i);
                }
            }
        });

        for (int from = 0; from < list.length; from += Limits.BATCH_ROWS) {
            visitor.accept(Arrays.copyOfRange(list, from, Math.min(list.length, from + Limits.BATCH_ROWS)));
        }
    }

    /** @param keys join keys by row of the batch */
    void borrow(Batch batch, int[] keys) {
        changes += batch.size();
        if (!cold.hasAny()) {
            return;
        }
        boolean isUnique = side.inputKey().kind() == InputKey.Kind.UNIQUE;
        Map<Integer, List<Integer>> rowsByKey = new LinkedHashMap<>();
        for (int row = 0; row < batch.size(); row++) {
            if (cold.has(keys[row]) && (isUnique || !Batch.isAddition(batch.rowKind(row)))) {
                rowsByKey.computeIfAbsent(keys[row], key -> new ArrayList<>()).add(row);
            }
        }
        rowsByKey.forEach((key, rows) -> {
            if (side.hashesRows()) {
                loadIfShort(key);
                return;
            }
            ColdLists.Chunk chunk = isUnique
                    ? cold.takeByIndex(key, rows.size(), (out, i) -> side.writeIndexKey(batch, rows.get(i), out))
                    : cold.take(key, equalRows(key, batch, rows));
            if (isUnique) {
                side.addBorrowed(key, chunk.slots);
            } else {
                side.addOlder(key, chunk.slots);
            }
            borrowed.put(key, chunk);
        });
        side.onRetraction(retracted::set);
    }

    /** For each retraction an equal row, chosen as {@link JoinSide} would: the newest, or the oldest where rows expire. */
    private List<Entry> equalRows(int key, Batch batch, List<Integer> rows) {
        Map<ByteBuffer, Integer> wanted = new LinkedHashMap<>();
        RecordWriter bytes = new RecordWriter();
        for (int row : rows) {
            side.rows().codec().write(batch.columns(), row, bytes);
            wanted.merge(ByteBuffer.wrap(bytes.finish()), 1, Integer::sum);
        }
        Map<ByteBuffer, Deque<Entry>> found = new LinkedHashMap<>();
        cold.forEachEntry(key, entries -> {
            for (Entry entry : entries) {
                RecordReader record = new RecordReader(entry.value());
                side.rows().codec().skip(record);
                ByteBuffer row = ByteBuffer.wrap(entry.value(), 0, record.position());
                Integer count = wanted.get(row);
                if (count != null) {
                    Deque<Entry> equal = found.computeIfAbsent(row, first -> new ArrayDeque<>());
                    if (equal.size() == count && !side.expires()) {
                        equal.removeFirst();
                    }
                    if (equal.size() < count) {
                        equal.add(entry);
                    }
                }
            }
        });
        return found.values().stream().flatMap(Deque::stream).toList();
    }

    /** Called when the batch is done. */
    void giveBack(Batch batch, int[] keys) {
        staysLong.clear();
        if (side.hashesRows() && cold.hasAny()) {
            removeMissed(batch, keys);
        }
        missed.clear();
        borrowed.forEach((key, chunk) -> {
            ColdLists.Chunk left = ColdLists.select(chunk, i -> !retracted.get(chunk.slots[i]));
            cold.putBack(key, left);
            if (chunk.slots.length > 0) {
                rangeIndex(key)
                        .ifPresent(
                                index -> index.changed(chunk.slots.length - left.slots.length, cold.entriesOf(left)));
            }
            side.drop(key, left.slots);
            if (left.slots.length < chunk.slots.length) {
                loadIfShort(key);
            }
        });
        borrowed.clear();
        retracted.clear();
    }

    private void removeMissed(Batch batch, int[] keys) {
        missed.stream()
                .filter(row -> cold.has(keys[row]))
                .boxed()
                .collect(Collectors.groupingBy(row -> keys[row], LinkedHashMap::new, Collectors.toList()))
                .forEach((key, rows) -> {
                    new ColdEqualRows(cold.list(key), side.rows().codec()).remove(batch, rows);
                    rangeIndex(key).ifPresent(index -> index.changed(rows.size(), List.of()));
                    loadIfShort(key);
                });
    }

    /** Rows that expire have none, because nothing would remove their points. */
    private Optional<ColdRangeIndex> rangeIndex(int key) {
        RangeIndex ranges = side.ranges();
        return ranges == null || side.expires() || !cold.has(key)
                ? Optional.empty()
                : Optional.of(new ColdRangeIndex(cold.list(key), ranges.condition(), entries -> {
                    int[] slots = cold.read(entries).slots;
                    long[] points = ranges.pointsOf(slots);
                    IntStream.of(slots).forEach(side::release);
                    return points;
                }));
    }

    /**
     * Some rows of a key.
     *
     * @param positions of those on disk; null for all
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Candidates(int key, long @Nullable [] positions, int[] resident) {}

    /** @param boxes where the points of the wanted rows are, if the join has a {@link RangeCondition} */
    Candidates candidates(int key, Supplier<List<Box>> boxes, int[] resident) {
        return new Candidates(
                key, rangeIndex(key).map(index -> index.find(boxes.get())).orElse(null), resident);
    }

    /** When the last row of a key expires; Long.MIN_VALUE if it has none. */
    long expiresAtMillis(int key) {
        long last = Long.MIN_VALUE;
        for (int row = side.newest(key); row >= 0 && last != ColdStore.NEVER; row = side.older(row)) {
            last = Math.max(last, side.expiresAtMillis(row));
        }
        return cold.has(key) ? ColdStore.NEVER : last;
    }

    void write(int[] keys, int count, RecordWriter[] records) {
        boolean isRarelyRead = probes * GROWING_LIST_DIVISOR < changes && !side.expires();
        cold.write(
                keys,
                count,
                records,
                side.chains()::list,
                isRarelyRead ? Math.max(1, longList() / GROWING_LIST_DIVISOR) : longList());
    }

    void read(int[] keys, int count, RecordReader[] records) {
        ColdLists.Read read = cold.read(keys, count, records);
        for (int i = 0; i < read.slots().length; i++) {
            side.chains().add(read.keys()[i], read.slots()[i]);
        }
        side.index(read.keys(), read.slots());
    }

    long sizeBytes() {
        return cold.sizeBytes() + retracted.size() / Byte.SIZE;
    }
}
