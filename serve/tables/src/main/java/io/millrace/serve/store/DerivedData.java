package io.millrace.serve.store;

import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** What readers derive from the rows of a segment when they first need it. All views of an open segment share it. Thread-safe. */
final class DerivedData {
    private static final int BOUNDS_BYTES = 250;

    private final Map<String, SegmentIndex> indexes = new ConcurrentHashMap<>(2);
    private final Map<Integer, Domain> bounds = new ConcurrentHashMap<>(2);

    /** A hash table with linear probing, from the hash of a key to the number of its row plus one. */
    private volatile char @Nullable [] keySlots;

    /** Those that have been built or restored, by {@link Index#signature}. */
    Map<String, SegmentIndex> indexes() {
        return indexes;
    }

    SegmentIndex index(Index index, RowCodec codec, Segment segment) {
        SegmentIndex known = indexes.get(index.signature());
        if (known != null && known.entries().size() >= segment.size()) {
            return known;
        }
        return indexes.compute(index.signature(), (signature, old) -> {
            if (old != null && old.entries().size() >= segment.size()) {
                return old;
            }
            return (old == null ? new IndexWriter(index) : Objects.requireNonNull(old.writer()))
                    .extendTo(codec, segment);
        });
    }

    /** Of a sealed segment. */
    Domain bounds(Attribute column, SegmentReader reader) {
        return bounds.computeIfAbsent(
                column.column(), number -> reader.vector(number).bounds(column));
    }

    /** The row of a key among those that a snapshot has of the segment. */
    @Nullable
    Row find(RowKey key, RowSnapshot snapshot, Part part) {
        Segment segment = part.segment();
        ColumnVector hashes = segment.vector(snapshot.layout().vector(RowLayout.Field.KEY_HASH));
        int hash = key.hashCode();
        Row found = null;
        if (!segment.isSealed() || !segment.isResident()) {
            for (int row = 0; found == null && row < segment.size(); row++) {
                found = (int) hashes.number(row) == hash ? snapshot.rowWithKey(part, row, key) : null;
            }
            return found;
        }
        char[] slots = keySlots(hashes);
        int mask = slots.length - 1;
        for (int at = hash & mask; found == null && slots[at] != 0; at = (at + 1) & mask) {
            found = (int) hashes.number(slots[at] - 1) == hash ? snapshot.rowWithKey(part, slots[at] - 1, key) : null;
        }
        return found;
    }

    private char[] keySlots(ColumnVector hashes) {
        char[] slots = keySlots;
        if (slots == null) {
            slots = new char[Integer.highestOneBit(4 * hashes.size() - 1)];
            int mask = slots.length - 1;
            for (int row = 0; row < hashes.size(); row++) {
                int at = (int) hashes.number(row) & mask;
                while (slots[at] != 0) {
                    at = (at + 1) & mask;
                }
                slots[at] = (char) (row + 1);
            }
            keySlots = slots;
        }
        return slots;
    }

    /** The segment has moved to disk, where {@link ColdKeys} has its keys. */
    void dropKeys() {
        keySlots = null;
    }

    long heapBytes() {
        char[] slots = keySlots;
        long bytes = (slots == null ? 0 : (long) Character.BYTES * slots.length) + (long) BOUNDS_BYTES * bounds.size();
        for (SegmentIndex index : indexes.values()) {
            bytes += index.entries().heapBytes();
        }
        return bytes;
    }
}
