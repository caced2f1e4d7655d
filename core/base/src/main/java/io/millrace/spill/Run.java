package io.millrace.spill;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.Arrays;
import java.util.BitSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** An immutable file of sorted entries, and a bit for each entry that says whether it was taken out since. */
final class Run {
    private static final int SEQUENTIAL_BYTES = 1 << 15;

    private final SpillFile file;
    private final int entryCount;
    private final long earliestExpiryMillis;
    private final long latestExpiryMillis;
    private final BitSet taken = new BitSet(0);
    private int takenCount;
    /** Null unless an earlier release wrote the file for several readers. */
    private @Nullable RowProjection projection;

    /** Null unless this process has written the file. */
    private byte @Nullable [] lastKey;

    /** Both null until the file is first read. */
    private @Nullable RunFile parts;

    private @Nullable RunCursor cursor;

    Run(SpillFile file, int entryCount, long earliestExpiryMillis, long latestExpiryMillis) {
        this.file = file;
        this.entryCount = entryCount;
        this.earliestExpiryMillis = earliestExpiryMillis;
        this.latestExpiryMillis = latestExpiryMillis;
    }

    SpillFile file() {
        return file;
    }

    @Nullable
    RowProjection projection() {
        return projection;
    }

    int liveCount() {
        return entryCount - takenCount;
    }

    /** An estimate, which assumes that entries are of one size and expire evenly. */
    long liveBytes(long nowMillis) {
        double live = (double) liveCount() / Math.max(1, entryCount);
        if (nowMillis >= earliestExpiryMillis && latestExpiryMillis != ColdStore.NEVER) {
            live *= Math.max(0, (latestExpiryMillis - nowMillis) / (1.0 + latestExpiryMillis - earliestExpiryMillis));
        }
        return (long) (live * file.size());
    }

    long latestExpiryMillis() {
        return latestExpiryMillis;
    }

    boolean isTaken(int ordinal) {
        return taken.get(ordinal);
    }

    void take(int ordinal) {
        taken.set(ordinal);
        takenCount++;
    }

    void setLastKey(byte[] key) {
        lastKey = key;
    }

    /** Whether all its keys are known to be smaller. That spares the filter while keys ascend, as in the copy of a table. */
    boolean endsBefore(byte[] key) {
        return lastKey != null && Arrays.compareUnsigned(lastKey, key) < 0;
    }

    boolean mayContain(long hash, RunFile.Cache cache) {
        return parts(cache).mayContain(hash);
    }

    /** Follows the calls of {@link #mayContain} for a batch of keys, during which no page of the filter is read twice. */
    void endBatch() {
        if (parts != null) {
            parts.endBatch();
        }
    }

    /** The one cursor of the store's own thread. */
    RunCursor cursor(RunFile.Cache cache) {
        RunCursor known = cursor;
        if (known == null) {
            known = new RunCursor(parts(cache), taken, entryCount, 0, projection);
            cursor = known;
        }
        return known;
    }

    private RunFile parts(RunFile.Cache cache) {
        RunFile known = parts;
        if (known == null) {
            known = new RunFile(file, cache);
            parts = known;
        }
        return known;
    }

    /** A copy of the bits, for {@link #readAll}. */
    BitSet taken() {
        return (BitSet) taken.clone();
    }

    /** A cursor for any thread, before the first entry. */
    RunCursor readAll(BitSet skipped) {
        return new RunCursor(
                new RunFile(file, new RunFile.Cache(0)), skipped, entryCount, SEQUENTIAL_BYTES, projection);
    }

    /** Without what is in the cache. */
    long memoryBytes() {
        return (long) taken.size() / Byte.SIZE
                + (parts == null ? 0 : parts.root().sizeBytes());
    }

    long filterBytes() {
        return KeyFilter.sizeBytes(entryCount);
    }

    void dropIndexPages() {
        if (parts != null) {
            parts.dropIndexPages();
        }
    }

    void dropCache() {
        if (parts != null) {
            parts.dropCache();
        }
    }

    void release() {
        dropCache();
        file.release();
    }

    /**
     * Bytes: name, size (long), entries (int), earliest and latest expiry (longs), the number of bytes with bits (int), and these. With
     * {@code hasProjections}, then whether it has a projection (boolean), and that.
     */
    void snapshot(DataOutput out, boolean hasProjections) throws IOException {
        out.writeUTF(file.name());
        out.writeLong(file.size());
        out.writeInt(entryCount);
        out.writeLong(earliestExpiryMillis);
        out.writeLong(latestExpiryMillis);
        LengthPrefixed.write(taken.toByteArray(), out);
        if (hasProjections) {
            out.writeBoolean(projection != null);
        }
        if (projection != null) {
            projection.write(out);
        }
    }

    static Run restore(DataInput in, Function<String, SpillFile> files, boolean hasProjections) throws IOException {
        SpillFile file = files.apply(in.readUTF());
        try {
            long size = in.readLong();
            if (size != file.size()) {
                throw file.damaged("it has " + file.size() + " bytes instead of " + size, null);
            }
            Run run = new Run(file, in.readInt(), in.readLong(), in.readLong());
            run.taken.or(BitSet.valueOf(LengthPrefixed.read(in)));
            run.takenCount = run.taken.cardinality();
            run.projection = hasProjections && in.readBoolean() ? RowProjection.read(in) : null;
            return run;
        } catch (IOException | RuntimeException e) {
            file.release();
            throw e;
        }
    }
}
