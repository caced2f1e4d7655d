package io.millrace.spill;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A {@link ColdStore} of immutable sorted {@linkplain Run runs}. Entries arrive in large batches, so each batch becomes a run at once, and
 * only small ones are buffered. Taking an entry sets a bit. There are no tombstones and no versions, so runs merge in any order.
 */
final class RunStore implements ColdStore {
    private static final int VERSION = 1;
    /** Only written while a run has a {@link RowProjection}. */
    private static final int VERSION_WITH_PROJECTIONS = 2;

    private static final int BUFFERED_ENTRY_BYTES = 112;

    /** With so many runs more than when a merge began, writers wait for it. */
    static final int MAX_RUNS_BEHIND = 8;

    private final SpillFolder folder;
    private final Sizes sizes;
    private final List<Run> runs = new ArrayList<>();
    private final NavigableMap<byte[], Entry> buffer = new TreeMap<>(Arrays::compareUnsigned);
    private final RunFile.Cache cache = new RunFile.Cache(1 << 20);
    private long bufferedBytes;
    private long nowMillis = Long.MIN_VALUE;
    private @Nullable Merge merge;
    private int runsSinceMerge;

    /** Whether entries were added or taken since a merge was last considered. */
    private boolean hasChanged;

    /** @param bufferBytes entries are buffered until they take so much of the heap */
    record Sizes(int blockBytes, int blocksPerPage, int bufferBytes) {
        static final Sizes DEFAULT = new Sizes(1 << 11, 128, 1 << 18);
    }

    RunStore(SpillFolder folder, Sizes sizes) {
        this.folder = folder;
        this.sizes = sizes;
    }

    @Override
    public void put(List<Entry> entries) {
        long bytes = 0;
        for (Entry entry : entries) {
            bytes += heapBytes(entry);
        }
        if (bufferedBytes + bytes < sizes.bufferBytes()) {
            entries.forEach(this::addToBuffer);
        } else {
            flush(entries);
        }
    }

    private void addToBuffer(Entry entry) {
        Entry before = buffer.put(entry.key(), entry);
        bufferedBytes += heapBytes(entry) - (before == null ? 0 : heapBytes(before));
    }

    private static long heapBytes(Entry entry) {
        return (long) BUFFERED_ENTRY_BYTES + entry.key().length + entry.value().length;
    }

    /** Writes the buffer and more entries as a run. */
    private void flush(Collection<Entry> more) {
        List<Entry> all = new ArrayList<>(more);
        all.addAll(buffer.values());
        all.removeIf(entry -> entry.expiresAtMillis() <= nowMillis);
        if (!all.isEmpty()) {
            runs.add(folder.writeOrWait(() -> RunWriter.write(all, folder, sizes, all.size())));
            runsSinceMerge++;
        }
        buffer.clear();
        bufferedBytes = 0;
        hasChanged = true;
        maintain();
        cache.trim(runs);
    }

    @Override
    public byte[] @Nullable [] get(byte[][] keys) {
        return find(keys, false);
    }

    @Override
    public byte[] @Nullable [] take(byte[][] keys) {
        return find(keys, true);
    }

    /** Goes through each run once, in the order of its file. */
    private byte[] @Nullable [] find(byte[][] keys, boolean removes) {
        byte[] @Nullable [] values = new byte[keys.length][];
        int[] missing = KeyOrder.of(keys);
        long[] hashes = new long[keys.length];
        int missingCount = 0;
        for (int index : missing) {
            values[index] = buffer.isEmpty() ? null : findBuffered(keys[index], removes);
            if (values[index] == null) {
                hashes[index] = KeyFilter.hash(keys[index], keys[index].length);
                missing[missingCount++] = index;
            }
        }
        for (int newest = runs.size() - 1; newest >= 0 && missingCount > 0; newest--) {
            Run run = runs.get(newest);
            if (run.endsBefore(keys[missing[0]])) {
                continue;
            }
            int left = 0;
            for (int i = 0; i < missingCount; i++) {
                int index = missing[i];
                values[index] = run.mayContain(hashes[index], cache) ? find(run, keys[index], removes) : null;
                if (values[index] == null) {
                    missing[left++] = index;
                }
            }
            run.endBatch();
            missingCount = left;
        }
        return values;
    }

    private byte @Nullable [] findBuffered(byte[] key, boolean removes) {
        Entry entry = removes ? buffer.remove(key) : buffer.get(key);
        if (entry == null) {
            return null;
        }
        bufferedBytes -= removes ? heapBytes(entry) : 0;
        return entry.expiresAtMillis() > nowMillis ? entry.value() : null;
    }

    private byte @Nullable [] find(Run run, byte[] key, boolean removes) {
        RunCursor cursor = run.cursor(cache);
        if (!cursor.find(key) || run.isTaken(cursor.ordinal()) || cursor.expiresAtMillis() <= nowMillis) {
            return null;
        }
        if (removes) {
            run.take(cursor.ordinal());
            hasChanged = true;
        }
        return cursor.value();
    }

    @Override
    public List<Entry> scan(byte[] from, byte[] to, int limit) {
        return scan(from, to, limit, false);
    }

    @Override
    public List<Entry> takeRange(byte[] from, byte[] to, int limit) {
        hasChanged = true;
        return scan(from, to, limit, true);
    }

    private List<Entry> scan(byte[] from, byte[] to, int limit, boolean removes) {
        List<Entry> found = new ArrayList<>();
        if (Arrays.compareUnsigned(from, to) >= 0) {
            return found;
        }
        List<Run> open = new ArrayList<>(runs);
        open.removeIf(run -> !run.cursor(cache).seek(from) || run.cursor(cache).compareTo(to) >= 0);
        Iterator<Entry> buffered = buffer.subMap(from, to).values().iterator();
        Entry next = buffered.hasNext() ? buffered.next() : null;
        while (found.size() < limit && (next != null || !open.isEmpty())) {
            RunCursor first = first(open);
            Entry entry = next != null && (first == null || first.compareTo(next.key()) >= 0)
                    ? next
                    : Objects.requireNonNull(first).entry();
            // The same key may be in several places: expired, or added again.
            Entry live = null;
            if (next != null && Arrays.equals(next.key(), entry.key())) {
                live = next.expiresAtMillis() > nowMillis ? next : null;
                if (removes) {
                    bufferedBytes -= heapBytes(next);
                    buffered.remove();
                }
                next = buffered.hasNext() ? buffered.next() : null;
            }
            for (Iterator<Run> each = open.iterator(); each.hasNext(); ) {
                Run run = each.next();
                RunCursor cursor = run.cursor(cache);
                if (cursor.compareTo(entry.key()) != 0) {
                    continue;
                }
                if (live == null && cursor.expiresAtMillis() > nowMillis) {
                    live = entry.expiresAtMillis() > nowMillis ? entry : cursor.entry();
                }
                if (removes) {
                    run.take(cursor.ordinal());
                }
                if (!cursor.next() || cursor.compareTo(to) >= 0) {
                    each.remove();
                }
            }
            if (live != null) {
                found.add(live);
            }
        }
        return found;
    }

    private @Nullable RunCursor first(List<Run> open) {
        RunCursor first = null;
        for (Run run : open) {
            RunCursor cursor = run.cursor(cache);
            first = first == null || cursor.compareTo(first) < 0 ? cursor : first;
        }
        return first;
    }

    @Override
    public void advanceTo(long newNowMillis) {
        nowMillis = Math.max(nowMillis, newNowMillis);
        maintain();
    }

    private void maintain() {
        Merge running = merge;
        if (running != null
                && (running.isDone() || runsSinceMerge > MAX_RUNS_BEHIND || nextExpiryMillis() <= nowMillis)) {
            merge = null;
            Run merged = running.finish();
            if (merged != null) {
                runs.removeAll(running.inputs());
                running.inputs().forEach(Run::release);
                runs.add(0, merged);
            }
            hasChanged = merged != null;
        }
        if (merge == null && (hasChanged || nextExpiryMillis() <= nowMillis)) {
            hasChanged = false;
            dropFinishedRuns();
            startMerge();
        }
    }

    private void dropFinishedRuns() {
        for (Iterator<Run> each = runs.iterator(); each.hasNext(); ) {
            Run run = each.next();
            if (run.liveCount() == 0 || run.latestExpiryMillis() <= nowMillis) {
                each.remove();
                run.release();
            }
        }
    }

    private void startMerge() {
        List<Run> inputs = Merge.choose(runs, nowMillis, 4L * sizes.bufferBytes());
        if (!inputs.isEmpty()) {
            Merge started = new Merge(folder, sizes, inputs, nowMillis);
            merge = started;
            runsSinceMerge = 0;
            started.start();
        }
    }

    @Override
    public long nextExpiryMillis() {
        long next = NEVER;
        for (Run run : runs) {
            next = Math.min(next, run.latestExpiryMillis());
        }
        return next;
    }

    @Override
    public long size() {
        long size = buffer.size();
        for (Run run : runs) {
            size += run.liveCount();
        }
        return size;
    }

    @Override
    public long diskBytes() {
        return runs.stream().mapToLong(run -> run.file().size()).sum();
    }

    @Override
    public long memoryBytes() {
        return bufferedBytes
                + cache.filterBytes
                + cache.indexBytes
                + runs.stream().mapToLong(Run::memoryBytes).sum();
    }

    @Override
    public void limitMemory(long bytes) {
        cache.limitBytes = bytes;
        cache.trim(runs);
        if (bufferedBytes > bytes) {
            flush(List.of());
        }
    }

    /** Bytes: version, the clock, the number of runs and these, the number of buffered entries, and for each its key, value and expiry. */
    @Override
    public List<SpillFile> snapshot(DataOutput out) throws IOException {
        boolean hasProjections = runs.stream().anyMatch(run -> run.projection() != null);
        out.writeByte(hasProjections ? VERSION_WITH_PROJECTIONS : VERSION);
        out.writeLong(nowMillis);
        out.writeInt(runs.size());
        for (Run run : runs) {
            run.snapshot(out, hasProjections);
        }
        out.writeInt(buffer.size());
        for (Entry entry : buffer.values()) {
            LengthPrefixed.write(entry.key(), out);
            LengthPrefixed.write(entry.value(), out);
            out.writeLong(entry.expiresAtMillis());
        }
        return runs.stream().map(run -> run.file().retain()).toList();
    }

    @Override
    public void restore(DataInput in, Function<String, SpillFile> files) throws IOException {
        int version = in.readUnsignedByte();
        if (version != VERSION && version != VERSION_WITH_PROJECTIONS) {
            throw new IOException(
                    "spilled state of version " + version + "; this program reads up to " + VERSION_WITH_PROJECTIONS);
        }
        nowMillis = in.readLong();
        for (int left = in.readInt(); left > 0; left--) {
            runs.add(Run.restore(in, files, version == VERSION_WITH_PROJECTIONS));
        }
        for (int left = in.readInt(); left > 0; left--) {
            addToBuffer(new Entry(LengthPrefixed.read(in), LengthPrefixed.read(in), in.readLong()));
        }
    }

    @Override
    public void close() {
        if (merge != null) {
            merge.cancel();
            merge = null;
        }
        runs.forEach(Run::release);
        runs.clear();
        buffer.clear();
        bufferedBytes = 0;
    }
}
