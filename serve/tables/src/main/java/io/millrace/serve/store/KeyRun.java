package io.millrace.serve.store;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The key index of some consecutive segments, as an immutable hash table in a file. An entry is never removed: it counts only while its
 * row is not deleted. Entries are in the order of their hashes, so one read finds a key, and runs merge without memory.
 *
 * <pre>
 * int magic, int version, then for each slot a long: 0, or int hash, int 1 + (position in the list of segments &lt;&lt; 14 | row)
 * </pre>
 */
final class KeyRun {
    static final int MAX_SEGMENTS = 1 << 16;

    private static final long HEADER = 0x4D524B52_00000001L; // MRKR
    private static final long MAX_FILTER_BYTES = Runtime.getRuntime().maxMemory() / 128;
    private static final int SCAN_BYTES = 64 * TableFile.PAGE_BYTES;

    private final TableFile file;
    private final long homeSlots;
    private final long[] segmentIds;

    /** A Bloom filter, which spares most new keys the read. Null if an earlier process wrote the file, or memory is short. */
    private volatile long @Nullable [] filter;

    /** Decides whether a row has the key that is looked for. */
    @FunctionalInterface
    interface Candidate<T> {
        /** Null if it has not, or is deleted. */
        @Nullable
        T test(long segmentId, int row);
    }

    /** Entries in the order of their hashes. */
    @FunctionalInterface
    private interface Entries {
        /** 0 at the end. */
        long next();
    }

    /** @param homeSlots over how many slots hashes are spread; the file may have more or fewer */
    KeyRun(TableFile file, long homeSlots, long[] segmentIds) {
        this.file = file;
        this.homeSlots = homeSlots;
        this.segmentIds = segmentIds;
    }

    TableFile file() {
        return file;
    }

    long homeSlots() {
        return homeSlots;
    }

    long[] segmentIds() {
        return segmentIds;
    }

    /** Those of its segments that a snapshot still has. */
    List<Part> partsIn(RowSnapshot rows) {
        List<Part> parts = new ArrayList<>();
        for (long id : segmentIds) {
            Part part = rows.part(id);
            if (part != null) {
                parts.add(part);
            }
        }
        return parts;
    }

    long filterBytes() {
        long[] words = filter;
        return words == null ? 0 : (long) words.length * Long.BYTES;
    }

    void dropFilter() {
        filter = null;
    }

    /** The three bits that a hash sets in its word of the filter. */
    private static long filterBits(int hash) {
        long mixed = hash * 0x9E37_79B9_7F4A_7C15L;
        return 1L << (mixed >>> 58) | 1L << (mixed >>> 52) | 1L << (mixed >>> 46);
    }

    <T> @Nullable T find(int hash, Candidate<T> candidate) {
        long[] words = filter;
        if (words != null && (filterBits(hash) & ~words[(int) home(hash, words.length)]) != 0) {
            return null;
        }
        long end = file.contentLength();
        for (long at = Long.BYTES * (1 + home(hash, homeSlots)); at < end; ) {
            int count = (int) Math.min(end - at, TableFile.PAGE_BYTES - at % TableFile.PAGE_BYTES);
            for (ByteBuffer slots = ByteBuffer.wrap(file.read(at, count)); slots.hasRemaining(); ) {
                long entry = slots.getLong();
                if (entry == 0 || hash(entry) > hash) {
                    return null;
                }
                T found = hash(entry) == hash ? candidate.test(segmentIds[segment(entry)], row(entry)) : null;
                if (found != null) {
                    return found;
                }
            }
            at += count;
        }
        return null;
    }

    /**
     * Writes the keys that earlier runs still have in a snapshot, and those of the segments that follow them.
     *
     * @param older oldest first
     */
    static KeyRun write(TableFile.Writer out, RowSnapshot rows, List<KeyRun> older, List<Part> added)
            throws IOException {
        List<Part> parts = new ArrayList<>();
        older.forEach(run -> parts.addAll(run.partsIn(rows)));
        Entries entries = sorted(rows, added, parts.size());
        parts.addAll(added);
        long[] ids = parts.stream().mapToLong(part -> part.segment().id()).toArray();
        for (int i = older.size() - 1; i >= 0; i--) {
            entries = merged(older.get(i).live(parts, ids), entries);
        }
        long homeSlots = parts.stream().mapToLong(Part::rows).sum() * 5 / 4;
        long[] words = new long[1 + (int) (Math.min(homeSlots, MAX_FILTER_BYTES) / Long.BYTES)];
        out.putLong(HEADER);
        long slot = 0;
        for (long entry = entries.next(); entry != 0; entry = entries.next()) {
            for (long home = home(hash(entry), homeSlots); slot < home; slot++) {
                out.putLong(0);
            }
            out.putLong(entry);
            words[(int) home(hash(entry), words.length)] |= filterBits(hash(entry));
            slot++;
        }
        KeyRun run = new KeyRun(out.finish(), homeSlots, ids);
        run.filter = words;
        return run;
    }

    private static Entries sorted(RowSnapshot rows, List<Part> parts, int firstSegment) {
        long[] entries = new long[parts.stream().mapToInt(Part::rows).sum()];
        int count = 0;
        for (int i = 0; i < parts.size(); i++) {
            Part part = parts.get(i);
            ColumnVector hashes = rows.reader(part).vector(RowLayout.Field.KEY_HASH);
            for (int row = part.nextRow(0); row >= 0; row = part.nextRow(row + 1)) {
                entries[count++] = entry((int) hashes.number(row), firstSegment + i, row);
            }
        }
        Arrays.sort(entries);
        int[] next = {0};
        return () -> next[0] < entries.length ? entries[next[0]++] : 0;
    }

    /** Its entries whose rows are in these parts, renumbered for them. */
    private Entries live(List<Part> parts, long[] ids) {
        int[] renumbered = Arrays.stream(segmentIds)
                .mapToInt(id -> Arrays.binarySearch(ids, id))
                .toArray();
        long end = file.contentLength();
        return new Entries() {
            private ByteBuffer slots = ByteBuffer.allocate(0);
            private long position = Long.BYTES;

            @Override
            public long next() {
                while (slots.hasRemaining() || position < end) {
                    if (!slots.hasRemaining()) {
                        slots = ByteBuffer.wrap(file.read(position, (int) Math.min(SCAN_BYTES, end - position)));
                        position += slots.capacity();
                    }
                    long entry = slots.getLong();
                    int segment = entry == 0 ? -1 : renumbered[segment(entry)];
                    if (segment >= 0 && !parts.get(segment).deleted().get(row(entry))) {
                        return entry(hash(entry), segment, row(entry));
                    }
                }
                return 0;
            }
        };
    }

    private static Entries merged(Entries left, Entries right) {
        return new Entries() {
            private long nextLeft = left.next();
            private long nextRight = right.next();

            @Override
            public long next() {
                long entry;
                if (nextRight == 0 || (nextLeft != 0 && nextLeft < nextRight)) {
                    entry = nextLeft;
                    nextLeft = left.next();
                } else {
                    entry = nextRight;
                    nextRight = right.next();
                }
                return entry;
            }
        };
    }

    private static long home(int hash, long homeSlots) {
        return (((long) hash - Integer.MIN_VALUE) * homeSlots) >>> 32;
    }

    private static long entry(int hash, int segment, int row) {
        return (long) hash << 32 | ((long) segment * RowTable.SEGMENT_ROWS + row + 1);
    }

    private static int hash(long entry) {
        return (int) (entry >> 32);
    }

    private static int segment(long entry) {
        return ((int) entry - 1) / RowTable.SEGMENT_ROWS;
    }

    private static int row(long entry) {
        return ((int) entry - 1) % RowTable.SEGMENT_ROWS;
    }
}
