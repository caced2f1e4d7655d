package io.millrace.spill;

import io.millrace.spill.ColdStore.Entry;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One shard of a keyed table, stored once for up to 64 readers. Each reader gets back exactly the rows that it has put, so they need not be
 * at the same position in the table. A reader holds at most one {@linkplain RowVersions version} of a key: in the buffer, or in one run.
 *
 * <p>Files are in the spill folder of any reader, and move to another one when that leaves. {@link SharedStore} holds the lock.
 */
final class SharedRows {
    private static final int BUFFERED_ENTRY_BYTES = 104;

    /** A snapshot contains the rows of a buffer with less than this fraction of a private one, in place of a file. */
    private static final int INLINE_DIVISOR = 4;

    /** A new key of a load may be looked up in all its runs, so more than these are merged among themselves. */
    private static final int MAX_LOADED_RUNS = 32;

    private final RunStore.Sizes sizes;
    private final long maxBufferBytes;
    private final List<Reader> readers = new ArrayList<>();
    private final List<String> columnNames = new ArrayList<>();
    private final List<SharedRun> runs = new ArrayList<>();
    private final RunFile.Cache cache = new RunFile.Cache(Integer.MAX_VALUE);
    private RowVersions codec = new RowVersions(new long[0]);
    private Map<Key, byte[]> buffer = new HashMap<>();
    private long bufferedBytes;

    private @Nullable SharedMerge merge;
    private int runsSinceMerge;
    private boolean mayMerge;
    /** Entries that were added to runs since all runs were last merged. */
    private long unmergedEntries;

    private volatile long memoryBytesPerReader;
    private volatile long diskBytesPerReader;
    private volatile int readerCount;

    static final class Reader {
        final RowProjection projection;
        final SpillFolder folder;
        long rows;

        /** The runs of its load, which have only its rows. They are not merged with others until {@link #endLoads}. */
        final List<SharedRun> loaded = new ArrayList<>();

        private Reader(RowProjection projection, SpillFolder folder) {
            this.projection = projection;
            this.folder = folder;
        }
    }

    private static final class Key implements Comparable<Key> {
        final byte[] bytes;
        final long hash;

        Key(byte[] bytes) {
            this.bytes = bytes;
            this.hash = KeyFilter.hash(bytes, bytes.length);
        }

        @Override
        public int hashCode() {
            return (int) hash;
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Key key && Arrays.equals(bytes, key.bytes);
        }

        @Override
        public int compareTo(Key other) {
            return Arrays.compareUnsigned(bytes, other.bytes);
        }
    }

    SharedRows(RunStore.Sizes sizes, long maxBufferBytes) {
        this.maxBufferBytes = maxBufferBytes;
        this.sizes = sizes;
    }

    /** Null if it is full, or has a reader with that folder: the state of one pipeline must not name a file twice. */
    @Nullable
    Reader join(List<String> columns, SpillFolder folder) {
        if (readers.size() == Long.SIZE || readers.stream().anyMatch(other -> other.folder == folder)) {
            return null;
        }
        columns.stream().filter(name -> !columnNames.contains(name)).forEachOrdered(columnNames::add);
        long usedSlots =
                readers.stream().mapToLong(other -> other.projection.bit()).sum();
        RowProjection projection = new RowProjection(
                Long.numberOfTrailingZeros(~usedSlots),
                columns.stream().mapToInt(columnNames::indexOf).toArray());
        codec = codec.withReader(projection.bit(), projection.columns());
        Reader reader = new Reader(projection, folder);
        readers.add(reader);
        measure();
        return reader;
    }

    void leave(Reader reader) {
        cancelMerge();
        readers.remove(reader);
        buffer.values().forEach(versions -> RowVersions.release(versions, reader.projection.bit()));
        runs.forEach(run -> run.removeReader(reader.projection));
        dropEmptyRuns();
        for (SharedRun run : runs) {
            reader.folder.handOver(run.run().file(), readers.get(0).folder);
        }
        measure();
    }

    void put(Reader reader, List<Entry> entries) {
        RowProjection own = reader.projection;
        for (Entry entry : entries) {
            Key key = new Key(entry.key());
            byte[] versions = buffer.getOrDefault(key, RowVersions.NONE);
            if (entry.expiresAtMillis() != ColdStore.NEVER || (RowVersions.holders(versions) & own.bit()) != 0) {
                throw new IllegalArgumentException("a shared row can neither expire nor be put twice");
            }
            replace(key, versions, codec.addRow(versions, own.bit(), own.columns(), entry.value()));
        }
        reader.rows += entries.size();
    }

    /** Takes over a run with new rows of one reader. */
    void addLoaded(Reader reader, Run own) {
        SharedRun run = SharedRun.restored(reader.projection, own);
        reader.loaded.add(run);
        reader.rows += own.liveCount();
        runs.add(run);
        runsSinceMerge++;
        cache.trim(plainRuns());
        mayMerge = true;
    }

    /** Has the rows of all loads joined, in one merge if possible. */
    void endLoads() {
        for (Reader reader : readers) {
            reader.loaded.forEach(run -> unmergedEntries += run.run().liveCount());
            mayMerge |= !reader.loaded.isEmpty();
            reader.loaded.clear();
        }
    }

    RunStore.Sizes sizes() {
        return sizes;
    }

    /** @param versions the same array if it was changed in place */
    private void replace(Key key, byte[] before, byte[] versions) {
        if (versions != before) {
            buffer.put(key, versions);
            bufferedBytes += versions.length
                    - before.length
                    + (before.length == 0 ? BUFFERED_ENTRY_BYTES + key.bytes.length : 0);
        }
    }

    /** @param rows gets the reader's row of each key, or null */
    void find(Reader reader, byte[][] keys, boolean removes, byte[] @Nullable [] rows) {
        List<SharedRun> own = runsOf(reader);
        if (keys.length > 0) {
            byte[] least = least(keys);
            own.removeIf(run -> run.run().endsBefore(least));
        }
        if (own.isEmpty() && buffer.isEmpty()) {
            return;
        }
        long[] hashes = new long[keys.length];
        for (int i = 0; i < keys.length; i++) {
            Key key = new Key(keys[i]);
            hashes[i] = key.hash;
            rows[i] = buffer.isEmpty() ? null : findBuffered(reader, key, removes);
        }
        BitSet mayBeInRuns = new BitSet();
        for (SharedRun run : own) {
            for (int i = 0; i < keys.length; i++) {
                if (rows[i] == null && run.run().mayContain(hashes[i], cache)) {
                    mayBeInRuns.set(i);
                }
            }
        }
        int[] missing = mayBeInRuns.stream().toArray();
        byte[][] wanted = new byte[missing.length][];
        Arrays.setAll(wanted, i -> keys[missing[i]]);
        for (int i : KeyOrder.of(wanted)) {
            Key key = new Key(wanted[i]);
            if (isInRuns(reader, key, own)) {
                load(key);
            }
            rows[missing[i]] = findBuffered(reader, key, removes);
        }
        runs.forEach(run -> run.run().endBatch());
    }

    private static byte[] least(byte[][] keys) {
        byte[] least = keys[0];
        for (byte[] key : keys) {
            least = Arrays.compareUnsigned(key, least) < 0 ? key : least;
        }
        return least;
    }

    private List<SharedRun> runsOf(Reader reader) {
        List<SharedRun> own = new ArrayList<>(runs);
        own.removeIf(run -> !run.hasReader(reader.projection));
        return own;
    }

    private byte @Nullable [] findBuffered(Reader reader, Key key, boolean removes) {
        byte[] versions = buffer.getOrDefault(key, RowVersions.NONE);
        byte[] row = codec.rowOf(versions, reader.projection.bit(), reader.projection.columns());
        if (row != null && removes) {
            RowVersions.release(versions, reader.projection.bit());
            reader.rows--;
        }
        return row;
    }

    private boolean isInRuns(Reader reader, Key key, List<SharedRun> own) {
        for (int i = own.size() - 1; i >= 0; i--) {
            RunCursor cursor = seek(own.get(i).run(), key);
            if (cursor != null && own.get(i).isHeld(reader.projection, cursor.ordinal())) {
                return true;
            }
        }
        return false;
    }

    private @Nullable RunCursor seek(Run run, Key key) {
        RunCursor cursor = run.cursor(cache);
        return run.mayContain(key.hash, cache) && cursor.find(key.bytes) && !run.isTaken(cursor.ordinal())
                ? cursor
                : null;
    }

    /** Moves all versions of a key to the buffer, where the other readers will look for them next. */
    private void load(Key key) {
        byte[] before = buffer.getOrDefault(key, RowVersions.NONE);
        byte[] versions = before;
        for (SharedRun run : runs) {
            RunCursor cursor = seek(run.run(), key);
            if (cursor != null) {
                versions = run.decoder().addTo(versions, cursor, codec);
                run.run().take(cursor.ordinal());
            }
        }
        replace(key, before, versions);
    }

    void limitMemory(long bytesPerReader) {
        cache.limitBytes = Math.min(bytesPerReader, Integer.MAX_VALUE) * readers.size();
        cache.trim(plainRuns());
    }

    /** Writes the buffer as a run if it is full, and merges runs. */
    void maintain(Reader reader) throws IOException {
        if (bufferedBytes > Math.min(cache.limitBytes, maxBufferBytes)) {
            flush(reader.folder);
        }
        SharedMerge running = merge;
        if (running != null && (running.task().isDone() || runsSinceMerge > RunStore.MAX_RUNS_BEHIND)) {
            finishMerge(running);
        }
        if (merge == null && mayMerge) {
            mayMerge = false;
            dropEmptyRuns();
            startMerge(reader.folder);
        }
        measure();
    }

    /** The same, and leaves no more in the buffer than a snapshot may contain. */
    void settle(Reader reader) throws IOException {
        if (bufferedBytes > sizes.bufferBytes() / INLINE_DIVISOR) {
            flush(reader.folder);
        }
        maintain(reader);
    }

    /** Whether the buffer has more of a reader's rows than its snapshot may contain. */
    boolean hasManyBuffered(Reader reader) {
        long bytes = 0;
        for (byte[] versions : buffer.values()) {
            if ((RowVersions.holders(versions) & reader.projection.bit()) != 0) {
                bytes += BUFFERED_ENTRY_BYTES + versions.length;
            }
            if (bytes > sizes.bufferBytes() / INLINE_DIVISOR) {
                return true;
            }
        }
        return false;
    }

    boolean isMerging() {
        return merge != null;
    }

    /** Changes nothing if it fails. */
    private void flush(SpillFolder folder) throws IOException {
        List<Map.Entry<Key, byte[]>> held = new ArrayList<>(buffer.entrySet());
        held.removeIf(entry -> RowVersions.holders(entry.getValue()) == 0);
        if (!held.isEmpty()) {
            byte[][] keys = held.stream().map(entry -> entry.getKey().bytes).toArray(byte[][]::new);
            SpillFile file = folder.create();
            try {
                RunWriter writer = new RunWriter(file, sizes, keys.length);
                SharedRun.Builder run = new SharedRun.Builder(projections());
                for (int i : KeyOrder.of(keys)) {
                    run.add(keys[i], codec.addAll(RowVersions.NONE, held.get(i).getValue(), -1L), writer);
                }
                add(run.build(writer.finish()));
            } catch (IOException | RuntimeException e) {
                file.release();
                throw e;
            }
        }
        buffer = new HashMap<>();
        bufferedBytes = 0;
        mayMerge = true;
    }

    private void add(SharedRun run) {
        runs.add(run);
        runsSinceMerge++;
        unmergedEntries += run.run().liveCount();
        cache.trim(plainRuns());
    }

    private List<RowProjection> projections() {
        return readers.stream().map(reader -> reader.projection).toList();
    }

    private List<Run> plainRuns() {
        return runs.stream().map(SharedRun::run).toList();
    }

    private void dropEmptyRuns() {
        drop(runs.stream().filter(run -> run.run().liveCount() == 0).toList());
    }

    private void drop(List<SharedRun> dropped) {
        runs.removeAll(dropped);
        readers.forEach(reader -> reader.loaded.removeAll(dropped));
        dropped.forEach(run -> run.run().release());
    }

    private void startMerge(SpillFolder folder) {
        long rows = readers.stream().mapToLong(reader -> reader.rows).max().orElse(0);
        List<Run> ofLoad = chooseOfOneLoad();
        List<Run> chosen = ofLoad.isEmpty() ? chooseSettled(rows) : ofLoad;
        if (!chosen.isEmpty()) {
            List<SharedRun> inputs =
                    runs.stream().filter(run -> chosen.contains(run.run())).toList();
            SharedMerge started = new SharedMerge(folder, sizes, inputs, projections(), codec, rows);
            merge = started;
            runsSinceMerge = 0;
            started.task().start();
        }
    }

    private List<Run> chooseOfOneLoad() {
        return readers.stream()
                .filter(reader -> reader.loaded.size() > MAX_LOADED_RUNS)
                .findFirst()
                .map(reader -> Merge.choose(
                        reader.loaded.stream().map(SharedRun::run).toList(), Long.MIN_VALUE, Long.MAX_VALUE))
                .orElse(List.of());
    }

    /** A new or restored reader has written keys that other runs have too. Only a merge of all runs is sure to join them. */
    private List<Run> chooseSettled(long rows) {
        List<Run> all = new ArrayList<>(plainRuns());
        readers.forEach(reader -> reader.loaded.forEach(run -> all.remove(run.run())));
        boolean hasCopies =
                all.stream().mapToLong(Run::liveCount).sum() > rows + rows / 4 && unmergedEntries > rows / 4;
        List<Run> smallest = hasCopies ? Merge.smallest(all, Long.MIN_VALUE) : List.of();
        List<Run> chosen = smallest.size() > 1 ? smallest : Merge.choose(all, Long.MIN_VALUE, 4L * sizes.bufferBytes());
        if (!chosen.isEmpty() && (chosen.size() == all.size() || (hasCopies && chosen.size() < Merge.MAX_INPUTS))) {
            unmergedEntries = 0;
        }
        return chosen;
    }

    private void finishMerge(SharedMerge running) {
        merge = null;
        SharedRun merged = running.finish();
        if (merged != null) {
            readers.stream()
                    .filter(reader -> reader.loaded.containsAll(running.inputs()))
                    .forEach(reader -> reader.loaded.add(merged));
            drop(running.inputs());
            runs.add(0, merged);
        }
        mayMerge = merged != null;
    }

    /** A merge knows who held the entries when it began. */
    private void cancelMerge() {
        SharedMerge running = merge;
        merge = null;
        mayMerge = true;
        if (running != null) {
            running.task().cancel();
            unmergedEntries += running.inputs().stream()
                    .mapToLong(run -> run.run().liveCount())
                    .sum();
        }
    }

    /** The rows of a reader as a private store, which reads the same files and does not follow later changes. */
    RunStore viewOf(Reader reader) {
        List<Run> own = runsOf(reader).stream()
                .map(run -> run.viewOf(reader.projection))
                .filter(run -> run.liveCount() > 0)
                .toList();
        List<Entry> buffered = new ArrayList<>();
        buffer.forEach((key, versions) -> {
            byte[] row = codec.rowOf(versions, reader.projection.bit(), reader.projection.columns());
            if (row != null) {
                buffered.add(new Entry(key.bytes, row));
            }
        });
        own.forEach(run -> run.file().retain());
        return new RunStore(reader.folder, sizes, own, buffered);
    }

    /** Gives a reader without rows those of a private store. No file is read. */
    void restore(Reader reader, RunStore own) {
        cancelMerge();
        for (Run run : own.runs()) {
            String name = run.file().name();
            Optional<SharedRun> known = runs.stream()
                    .filter(other -> other.run().file().name().equals(name))
                    .findFirst();
            if (known.isPresent()) {
                known.get().addReader(reader.projection, run);
            } else {
                run.file().retain();
                add(SharedRun.restored(reader.projection, run));
            }
            reader.rows += run.liveCount();
        }
        put(reader, own.buffered());
        measure();
    }

    private void measure() {
        long memoryBytes = bufferedBytes + cache.filterBytes + cache.indexBytes;
        long diskBytes = 0;
        for (SharedRun run : runs) {
            memoryBytes += run.memoryBytes();
            diskBytes += run.run().file().size();
        }
        readerCount = readers.size();
        memoryBytesPerReader = memoryBytes / Math.max(1, readers.size());
        diskBytesPerReader = diskBytes / Math.max(1, readers.size());
    }

    // These three need no lock.

    int readerCount() {
        return readerCount;
    }

    long memoryBytesPerReader() {
        return memoryBytesPerReader;
    }

    long diskBytesPerReader() {
        return diskBytesPerReader;
    }
}
