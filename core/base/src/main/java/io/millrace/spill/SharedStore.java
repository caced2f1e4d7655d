package io.millrace.spill;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One reader's rows among {@link SharedRows}. Each value has to be a row of {@linkplain RowVersions cells}; entries do not expire, and are
 * not put twice. A private store can restore its snapshot, and the reverse. Its sizes are an equal part of what all readers use.
 */
public final class SharedStore implements ColdStore {
    private static final Logger LOG = LoggerFactory.getLogger(SharedStore.class);
    /** So many entries are added under one lock. */
    private static final int STEP = 2048;

    private final SharedStores.Group group;
    private final SharedRows rows;
    private final SharedRows.Reader reader;
    private final Runnable afterClose;
    private boolean isClosed;
    private boolean isLoading;

    private interface Action<E extends Exception> {
        void run() throws E;
    }

    SharedStore(SharedStores.Group group, SharedRows.Reader reader, Runnable afterClose) {
        this.group = group;
        this.rows = group.rows;
        this.reader = reader;
        this.afterClose = afterClose;
    }

    /** After an unexpected failure, all readers fail, and resume from their snapshots in a new group. */
    private <E extends Exception> void locked(Action<E> action) throws E {
        synchronized (group) {
            requireIntact();
            try {
                action.run();
            } catch (RuntimeException | Error e) {
                group.failure = e;
                throw e;
            }
        }
    }

    private void requireIntact() {
        Throwable failure = group.failure;
        if (failure != null) {
            throw new MillraceException(
                    ErrorCode.UNAVAILABLE,
                    "The rows that this pipeline shares with other readers of a table cannot be used: " + failure,
                    "It resumes from its last snapshot when it restarts.",
                    null);
        }
    }

    /** It waits for a full disk without the lock, so that each reader reports that, and can be stopped. */
    private void maintain() {
        var unused = reader.folder.writeOrWait(() -> {
            locked(() -> rows.maintain(reader));
            return true;
        });
    }

    /**
     * Moves the rows that are in memory to disk, unless they are few or the disk is full.
     *
     * @return false while files are being merged; a later call completes that
     */
    public boolean settle() {
        synchronized (group) {
            try {
                locked(() -> rows.settle(reader));
            } catch (IOException e) {
                LOG.debug("Shared rows stay in memory for now.", e);
            }
            return !rows.isMerging();
        }
    }

    /**
     * While a reader loads the table, each batch becomes a run of its own. The others are far ahead or behind then, so the buffer would join nothing,
     * and a merge would rewrite the table for each reader.
     */
    public void setLoading(boolean newIsLoading) {
        isLoading = newIsLoading;
    }

    /**
     * Joins the rows that readers have loaded.
     *
     * @return false while files are being merged; a later call completes that
     */
    public boolean endLoads() {
        locked(rows::endLoads);
        return settle();
    }

    @Override
    public void put(List<Entry> entries) {
        if (isLoading && !entries.isEmpty()) {
            // Nearly all keys that a load looks up are absent, so the filter is larger than usual.
            Run run = reader.folder.writeOrWait(() ->
                    RunWriter.write(entries, reader.folder, rows.sizes().withLargeBlocks(), entries.size() * 3L / 2));
            try {
                locked(() -> rows.addLoaded(reader, run));
            } catch (MillraceException e) {
                run.release();
                throw e;
            }
            maintain();
            return;
        }
        for (int from = 0; from < entries.size(); from += STEP) {
            List<Entry> some = entries.subList(from, Math.min(entries.size(), from + STEP));
            locked(() -> rows.put(reader, some));
            maintain();
        }
    }

    @Override
    public byte[] @Nullable [] get(byte[][] keys) {
        return find(keys, false);
    }

    @Override
    public byte[] @Nullable [] take(byte[][] keys) {
        return find(keys, true);
    }

    private byte[] @Nullable [] find(byte[][] keys, boolean removes) {
        byte[] @Nullable [] values = new byte[keys.length][];
        locked(() -> rows.find(reader, keys, removes, values));
        maintain();
        return values;
    }

    /** It leaves the buffer alone if it can: the other readers may be about to take what is there. */
    private RunStore view() {
        synchronized (group) {
            requireIntact();
            if (rows.hasManyBuffered(reader)) {
                var unused = settle();
            }
            return rows.viewOf(reader);
        }
    }

    @Override
    public List<Entry> scan(byte[] from, byte[] to, int limit) {
        try (RunStore view = view()) {
            return view.scan(from, to, limit);
        }
    }

    @Override
    public List<Entry> takeRange(byte[] from, byte[] to, int limit) {
        List<Entry> entries = scan(from, to, limit);
        take(entries.stream().map(Entry::key).toArray(byte[][]::new));
        return entries;
    }

    @Override
    public void forEachChunk(byte[] from, byte[] to, int chunkSize, Consumer<List<Entry>> receiver) {
        try (RunStore view = view()) {
            view.forEachChunk(from, to, chunkSize, receiver);
        }
    }

    @Override
    public void advanceTo(long nowMillis) {}

    @Override
    public long nextExpiryMillis() {
        return NEVER;
    }

    @Override
    public long size() {
        return reader.rows;
    }

    @Override
    public long diskBytes() {
        return rows.diskBytesPerReader();
    }

    @Override
    public long memoryBytes() {
        return rows.memoryBytesPerReader();
    }

    @Override
    public void limitMemory(long bytes) {
        locked(() -> rows.limitMemory(bytes));
        maintain();
    }

    @Override
    public List<SpillFile> snapshot(DataOutput out) throws IOException {
        try (RunStore view = view()) {
            return view.snapshot(out);
        }
    }

    @Override
    public void restore(DataInput in, Function<String, SpillFile> files) throws IOException {
        try (RunStore own = new RunStore(reader.folder, RunStore.Sizes.DEFAULT)) {
            own.restore(in, files);
            locked(() -> rows.restore(reader, own));
        }
    }

    @Override
    public void close() {
        if (!isClosed) {
            isClosed = true;
            synchronized (group) {
                rows.leave(reader);
            }
            afterClose.run();
        }
    }
}
