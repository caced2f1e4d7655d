package io.millrace.serve.store;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The rows of a table at one moment, oldest first. It never changes. Reading may throw an {@link UnreadableRowsException}. */
public final class RowSnapshot implements Iterable<Row> {
    private final RowCodec codec;
    private final List<Part> parts;
    private final long size;
    private final Keys keys;
    private final @Nullable UnreadableRowsException failure;

    /**
     * @param resident the table's own, which may have changed since that version
     * @param segmentIds by the number that it knew each segment by
     */
    record Keys(KeyIndex resident, Object version, long[] segmentIds, ColdKeys cold) {}

    /**
     * @param parts in the order of their segments' ids
     * @param failure why the table lacks changes; every read of a row throws it
     */
    RowSnapshot(RowCodec codec, List<Part> parts, long size, Keys keys, @Nullable UnreadableRowsException failure) {
        this.keys = keys;
        this.failure = failure;
        this.codec = codec;
        this.parts = parts;
        this.size = size;
    }

    public RowLayout layout() {
        return codec.layout();
    }

    public long size() {
        return size;
    }

    List<Part> parts() {
        return parts;
    }

    ColdKeys coldKeys() {
        return keys.cold;
    }

    RowCodec codec() {
        return codec;
    }

    /** The length of all rows as JSON. */
    public long jsonBytes() {
        return parts.stream().mapToLong(Part::jsonBytes).sum();
    }

    /** About what the table takes. */
    public long heapBytes() {
        return keys.resident.heapBytes()
                + keys.cold.runs().stream().mapToLong(KeyRun::filterBytes).sum()
                + parts.stream()
                        .mapToLong(part ->
                                part.segment().heapBytes() + part.deleted().size() / Byte.SIZE)
                        .sum();
    }

    /** Builds the parts of an index that sealed segments lack, as long as a condition holds. Reads build the rest. */
    public void build(Index index, BooleanSupplier continues) {
        for (Part part : parts) {
            Segment segment = part.segment();
            if (segment.isSealed()
                    && !segment.derived().indexes().containsKey(index.signature())
                    && continues.getAsBoolean()) {
                var unused = segment.derived().index(index, codec, segment);
            }
        }
    }

    /** Frees all other indexes. */
    public void retain(List<Index> indexes) {
        Set<String> kept = indexes.stream().map(Index::signature).collect(Collectors.toSet());
        parts.forEach(part -> part.segment().derived().indexes().keySet().retainAll(kept));
    }

    void requireIntact() {
        if (failure != null) {
            throw failure;
        }
    }

    SegmentReader reader(Part part) {
        requireIntact();
        return new SegmentReader(codec, part.segment());
    }

    /** Another snapshot with some of these rows. */
    RowSnapshot of(List<Part> fewer) {
        return new RowSnapshot(
                codec, fewer, fewer.stream().mapToLong(Part::rows).sum(), keys, failure);
    }

    /** The rows that were appended last. */
    public RowSnapshot newest(long count) {
        int first = parts.size();
        long missing = count;
        while (first > 0 && missing >= parts.get(first - 1).rows()) {
            missing -= parts.get(--first).rows();
        }
        List<Part> kept = new ArrayList<>(parts.subList(first, parts.size()));
        if (first > 0 && missing > 0) {
            Part part = parts.get(first - 1);
            BitSet rows = new BitSet();
            for (int row = part.segment().size(); missing > 0; missing--) {
                row = part.previousRow(row - 1);
                rows.set(row);
            }
            kept.add(0, part.only(rows));
        }
        return of(kept);
    }

    /** The row of a key. It never waits for the writer: if the key index has moved on and does not lead to the row, each segment in memory is asked. */
    public @Nullable Row find(RowKey key) {
        requireIntact();
        Row row = keys.resident.findOptimistically(key.hashCode(), location -> {
            int number = Integer.divideUnsigned(location, RowTable.SEGMENT_ROWS);
            return number < keys.segmentIds.length
                    ? rowWithKey(part(keys.segmentIds[number]), location & (RowTable.SEGMENT_ROWS - 1), key)
                    : null;
        });
        if (row == null && !keys.resident.isStillAt(keys.version)) {
            for (int i = parts.size() - 1;
                    row == null && i >= 0 && parts.get(i).segment().id() >= keys.cold.endId();
                    i--) {
                row = parts.get(i).segment().derived().find(key, this, parts.get(i));
            }
        }
        return row != null ? row : keys.cold.find(key, (segmentId, number) -> rowWithKey(part(segmentId), number, key));
    }

    /** Null unless the part has this row, and the row has this key. */
    @Nullable
    Row rowWithKey(@Nullable Part part, int number, RowKey key) {
        Row row = part != null && part.has(number) ? reader(part).row(number) : null;
        return row != null && row.key().equals(key) ? row : null;
    }

    @Nullable
    Part part(long segmentId) {
        int low = 0;
        int high = parts.size() - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            long id = parts.get(middle).segment().id();
            if (id == segmentId) {
                return parts.get(middle);
            } else if (id < segmentId) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return null;
    }

    /** Reads the rows in chunks of at most so many. */
    public ChunkReader chunks(int maxRows) {
        return new ChunkReader(this, maxRows);
    }

    @Override
    public Iterator<Row> iterator() {
        ChunkReader chunks = chunks(1);
        return new Iterator<>() {
            private boolean isAhead;

            @Override
            public boolean hasNext() {
                isAhead = isAhead || chunks.next() > 0;
                return isAhead;
            }

            @Override
            public Row next() {
                if (!hasNext()) {
                    throw new NoSuchElementException();
                }
                isAhead = false;
                return chunks.storedRow(0);
            }
        };
    }
}
