package io.millrace.serve.table;

import io.millrace.data.MillraceException;
import io.millrace.serve.store.Checkpoint;
import io.millrace.serve.store.Row;
import io.millrace.serve.store.RowCodec;
import io.millrace.serve.store.RowKey;
import io.millrace.serve.store.RowSnapshot;
import io.millrace.serve.store.RowTable;
import io.millrace.serve.store.UnreadableRowsException;
import io.millrace.serve.table.RecordDecoder.Write;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The materialised copy of one topic.
 *
 * <p>One thread at a time calls {@link #apply}; any thread reads. Readers take a snapshot under the lock and do
 * everything slow outside it, so a large query does not hold up the follower. All tables of a process have the same lock, so that an
 * epoch changes them at one moment.
 */
public final class ServedTable {
    private static final int RESTORED_CHANGES = 1000;

    private final TableDescriptor descriptor;
    private final RowCodec codec;
    private final RecordDecoder decoder;
    private final Consumer<ServedTable> reload;
    private final long registeredMillis = System.currentTimeMillis();
    private final CompletableFuture<Void> loaded = new CompletableFuture<>();
    private final CompletableFuture<Void> settled = new CompletableFuture<>();
    private final TableTopics topics;
    private final Object lock;
    private final DiskPause pause;
    private final TableMemory memory;
    private final LongAdder visited = new LongAdder();
    private final ChangeFeed feed;
    private final LastRecords lastRecords = new LastRecords();
    private final RowWriter writer;
    private final Supplier<ColumnTypes> types;

    private RowTable rows;

    /** Changes when the rows are replaced or numbered again, which invalidates a {@link PageToken}. Like a sequence, it is never reused. */
    private long generation;

    private long malformed;
    private @Nullable String lastMalformed;
    private @Nullable PendingReplacement refill;
    private boolean isReleased;
    private volatile boolean hasEnded;

    /** It ended while it was loading, so it has only some of its rows. */
    private volatile boolean endedEarly;

    private volatile @Nullable Long epoch;

    ServedTable(
            TableDescriptor descriptor,
            Object lock,
            TableTopics topics,
            DiskPause pause,
            Consumer<ServedTable> reload,
            Supplier<ColumnTypes> types) {
        this.types = types;
        this.pause = pause;
        this.memory = new TableMemory(this, lock, pause);
        this.reload = reload;
        this.topics = topics;
        this.lock = lock;
        this.descriptor = descriptor;
        this.codec = new RowCodec(descriptor.layout());
        this.decoder = new RecordDecoder(descriptor, codec);
        this.rows = new RowTable(codec);
        // Numbers go on rising over restarts, so that a reader who comes back cannot take one change for another.
        this.generation = registeredMillis * 1000;
        this.feed = new ChangeFeed(descriptor, decoder, loaded::isDone, generation);
        this.writer = new RowWriter(descriptor, codec, feed, memory);
    }

    /** A table's numbers at one moment. */
    public record Counts(
            long rows,
            long bytes,
            long heapBytes,
            long changes,
            long malformedRecords,
            @Nullable String lastMalformedRecord) {}

    /**
     * Rows at the moment a listener was added: every later change, and no earlier one, reaches the listener.
     *
     * @param missed the changes after the one that the listener knew last; null if they are not known any more
     */
    public record Snapshot(TableMoment moment, @Nullable List<TableChange> missed) {}

    /** What a checkpoint stores. */
    public record Contents(Checkpoint checkpoint, RowSnapshot rows) {}

    /** It is served no longer. */
    void end() {
        hasEnded = true;
        endedEarly = !settled.isDone();
        settled();
        loaded.complete(null);
    }

    public TableMemory memory() {
        return memory;
    }

    RowTable store() {
        synchronized (lock) {
            return rows;
        }
    }

    /** Gives its share of the budget back, when it is followed no longer. */
    public void release() {
        memory.release();
        synchronized (lock) {
            isReleased = true;
            if (refill != null) {
                refill.discard();
            }
        }
    }

    /** Whether it lacks changes because a file could not be read. Reads of rows fail then, and it has to be {@linkplain #reload reloaded}. */
    public boolean hasFailed() {
        synchronized (lock) {
            return rows.hasFailed();
        }
    }

    /** Replaces this table with an empty one that reads the topic again. Do not call it within {@link #atOnce}. */
    public void reload() {
        reload.accept(this);
    }

    /** Whether it will never change again, since it is served no longer; streams of its changes end then. */
    public boolean hasEnded() {
        return hasEnded;
    }

    public TableDescriptor descriptor() {
        return descriptor;
    }

    /** How far it is behind its own topic. The lag of its pipeline comes on top. */
    public Duration lag() {
        return topics.lag(descriptor.topic());
    }

    /**
     * Takes one record of the topic. A record that is no row of this table is counted, never thrown: one bad producer
     * must not stop the others.
     */
    public void apply(TableRecord record) {
        prepare(record).run();
    }

    /**
     * Takes the rows of a commit, with the same result as if each of their records were applied. It asks for the records only where the
     * columns do not suffice: during a refill, for nested types, and for values with an unusual spelling.
     */
    public void apply(ColumnChanges changes) {
        int size = changes.rows().size();
        IntConsumer asRecord = row -> apply(changes.records().apply(row));
        synchronized (lock) {
            if (refill == null) {
                writer.write(rows, changes, asRecord);
            } else {
                IntStream.range(0, size).forEach(asRecord);
            }
            if (size > 0) {
                lastRecords.note(changes);
            }
        }
    }

    /** Does the slow part of {@link #apply}, and returns the rest. */
    public Runnable prepare(TableRecord record) {
        try {
            Write write = decoder.decode(record);
            return () -> apply(write);
        } catch (IOException e) {
            return () -> reject(record, e);
        }
    }

    /** Changes this table and others so that no reader sees a part of it. */
    public void atOnce(Runnable changes) {
        synchronized (lock) {
            changes.run();
        }
    }

    private void apply(Write write) {
        TableRecord record = write.record();
        synchronized (lock) {
            lastRecords.note(record);
            if (refill != null && write.key() != null && refill.holds(record)) {
                refill.put(write.key(), record);
            } else if (!rows.hasFailed()) {
                try {
                    writer.write(rows, write);
                } catch (UnreadableRowsException e) {
                    rows.fail(e);
                }
            }
        }
    }

    private void reject(TableRecord record, IOException cause) {
        synchronized (lock) {
            lastRecords.note(record);
            malformed++;
            String message = String.valueOf(cause.getMessage());
            int end = message.indexOf('\n');
            lastMalformed = end < 0 ? message : message.substring(0, end);
        }
    }

    /**
     * The topic has dropped all records of a partition before an offset, as its retention says: so does the table. Readers of
     * its changes see them deleted, unless the table is append-only.
     */
    public void drop(int partition, long firstOffset) {
        synchronized (lock) {
            long now = System.currentTimeMillis();
            long dropped = rows.removeBefore(partition, firstOffset, row -> {
                if (!descriptor.appendOnly()) {
                    feed.tell(TableChange.Operation.DELETE, StoredRow.of(row, descriptor), now);
                }
            });
            if (descriptor.appendOnly() && dropped > 0) {
                feed.countSilently();
            }
        }
    }

    /** How its rows are decoded and stored. */
    public RowCodec codec() {
        return codec;
    }

    /**
     * The table for a checkpoint; null while it is not exactly the result of whole transactions of its topic.
     *
     * @see Checkpoint for the parameters
     */
    public @Nullable Contents contents(String topicId, long currentAtMillis, Map<Integer, Long> endOffsets) {
        synchronized (lock) {
            if (!settled.isDone() || hasEnded || refill != null || rows.hasFailed()) {
                return null;
            }
            return new Contents(
                    new Checkpoint(
                            topicId,
                            lastRecords.get(),
                            currentAtMillis,
                            endOffsets,
                            feed.sequence(),
                            malformed,
                            lastMalformed),
                    rows.snapshot());
        }
    }

    /** Starts from a checkpoint, before any record is applied. Listeners get its newest rows as inserts. */
    public void restore(Checkpoint checkpoint, RowTable restored) {
        synchronized (lock) {
            rows = restored;
            lastRecords.restore(checkpoint.lastRecords());
            malformed = checkpoint.malformedRecords();
            lastMalformed = checkpoint.lastMalformedRecord();
            feed.restore(checkpoint.sequence());
            if (feed.hasListeners()) {
                List<Row> newest = new ArrayList<>();
                rows.snapshot().newest(RESTORED_CHANGES).forEach(newest::add);
                newest.sort(Comparator.comparingLong(row -> row.origin().sequence()));
                newest.forEach(row -> feed.tell(
                        TableChange.Operation.INSERT,
                        StoredRow.of(row, descriptor),
                        row.origin().timestampMillis()));
            }
        }
    }

    /** It holds what its topic held when it was registered. */
    public void loaded() {
        loaded.complete(null);
    }

    /** Waits until the table has been read from its topic; whether it has. */
    public boolean awaitLoaded(Duration timeout) {
        return await(loaded, timeout);
    }

    /** From now on it holds whole epochs only. */
    public void settled() {
        settled.complete(null);
    }

    /** Waits until the table is loaded and has the rest of the epochs that were under way by then; whether it has. */
    public boolean awaitSettled(Duration timeout) {
        return await(settled, timeout);
    }

    /** The last epoch in which its pipeline changed a served table; null if who writes it does not say. */
    public @Nullable Long epoch() {
        return epoch;
    }

    public void setEpoch(@Nullable Long newEpoch) {
        epoch = newEpoch;
    }

    /** The table as it is now. No row is copied. */
    public TableMoment moment() {
        synchronized (lock) {
            return new TableMoment(
                    this,
                    rows,
                    rows.snapshot(),
                    new TableMoment.Status(
                            generation, feed.sequence(), epoch, state(), settled.isDone() && !endedEarly));
        }
    }

    /**
     * The table exactly as it is when all records below these offsets have been applied, and no others. Later records wait until
     * then. The future fails with a {@link MillraceException} if a later record was applied already, or if the table is removed.
     * Cancel it to stop waiting. It may complete on the thread that applies changes, so dependent actions must not block or take locks.
     *
     * @param endOffsets by partition, at the end of a transaction; they may lie past control records. An absent partition counts as 0.
     */
    public CompletableFuture<TableMoment> momentAt(Map<Integer, Long> endOffsets) {
        return topics.momentAt(this, Map.copyOf(endOffsets));
    }

    /** Waits for what the follower does; whether it was done in time. */
    static boolean await(CompletableFuture<Void> done, Duration timeout) {
        try {
            done.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
            return true;
        } catch (TimeoutException e) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        } catch (ExecutionException e) {
            throw new IllegalStateException("The follower was closed while a reader waited.", e);
        }
    }

    /**
     * A pipeline starts to fill the table from nothing. Readers see it as it is now until {@link #endRefill}; else counts
     * would fall to nothing and rise again. An append-only table still shows its new rows.
     *
     * @param ends the end of each partition before the pipeline wrote anything
     */
    void beginRefill(String pipeline, Map<Integer, Long> ends) {
        synchronized (lock) {
            if (isReleased) {
                return; // it was replaced while the caller asked for the ends, and nothing would discard the refill
            }
            long now = System.currentTimeMillis();
            refill = refill == null
                    ? new PendingReplacement(pipeline, now, ends, memory.pendingChanges())
                    : refill.again(pipeline, now);
        }
    }

    /** Begins a refill that lasts until {@link ServedTables#holdOnly} ends it. */
    void hold(String pipeline, Map<Integer, Long> ends) {
        synchronized (lock) {
            beginRefill(pipeline, ends);
            if (refill != null) {
                refill.hold();
            }
        }
    }

    /** See {@link ServedTables#holdOnly}. */
    public boolean isHeld() {
        synchronized (lock) {
            return refill != null && refill.isHeld();
        }
    }

    /**
     * Shows what the pipeline has written since; what is as it was before is no change.
     *
     * @param sinceMillis which refill is meant, as {@link #state} says; nothing happens if another has begun
     */
    public void endRefill(long sinceMillis) {
        synchronized (lock) {
            PendingReplacement done = refill;
            if (done == null || done.sinceMillis() != sinceMillis || hasEnded) {
                return;
            }
            refill = null;
            long before = feed.sequence();
            try {
                done.drain(record -> {
                    writer.writeUnlessSame(rows, decodeAgain(record));
                    memory.makeRoom();
                });
            } catch (UnreadableRowsException e) {
                rows.fail(e);
            }
            if (feed.sequence() != before) {
                generation = feed.sequence();
            }
        }
    }

    private Write decodeAgain(TableRecord record) {
        try {
            return decoder.decode(record);
        } catch (IOException e) {
            throw new IllegalStateException("A pending record is malformed although it was decoded before.", e);
        }
    }

    public TableState state() {
        TableState paused = pause.state();
        String problem = paused == null ? null : paused.problem();
        synchronized (lock) {
            if (!loaded.isDone()) {
                return new TableState(TableState.Word.LOADING, registeredMillis, null, problem);
            } else if (refill != null) {
                return new TableState(TableState.Word.CATCHING_UP, refill.sinceMillis(), refill.pipeline(), problem);
            }
            return paused != null ? paused : new TableState(TableState.Word.CURRENT, registeredMillis, null, null);
        }
    }

    /** The row with these key values, given as text in the order of the primary key. */
    public @Nullable StoredRow get(List<String> keyParts) {
        RowKey key = RowKey.of(keyParts);
        Supplier<Optional<StoredRow>> search;
        synchronized (lock) {
            search = rows.lookUp(key, row -> StoredRow.of(row, descriptor));
        }
        return search.get().orElse(null);
    }

    Supplier<Optional<Row>> lookUp(RowTable store, RowKey key, RowSnapshot earlier) {
        synchronized (lock) {
            return store.lookUp(key, earlier);
        }
    }

    /** How many rows filters, orders and SQL scans have looked at. An index keeps it low. */
    public long rowsVisited() {
        return visited.sum();
    }

    void noteVisited(long count) {
        visited.add(count);
    }

    /** Rows by filter and order, see {@link TableQuery}. */
    public QueryResult query(TableQuery query) {
        return moment().query(query);
    }

    /** Adds a listener and returns the rows before its first change. */
    public Snapshot listen(TableChange.Listener listener) {
        return listen(listener, Long.MAX_VALUE);
    }

    /** @param known the number of the change that the listener knew last */
    public Snapshot listen(TableChange.Listener listener, long known) {
        return listen(listener, known, RowCondition.ALL);
    }

    Snapshot listen(TableChange.Listener listener, long known, RowCondition wanted) {
        synchronized (lock) {
            feed.listeners().add(listener, wanted);
            return new Snapshot(moment(), feed.after(known));
        }
    }

    /** See {@link ChangeRouter#narrow}. */
    void narrow(TableChange.Listener listener, Set<List<@Nullable String>> keys) {
        synchronized (lock) {
            feed.listeners().narrow(listener, keys);
        }
    }

    public void unlisten(TableChange.Listener listener) {
        synchronized (lock) {
            feed.listeners().remove(listener);
        }
    }

    public Counts counts() {
        synchronized (lock) {
            return new Counts(rows.size(), rows.jsonBytes(), rows.heapBytes(), feed.count(), malformed, lastMalformed);
        }
    }

    /** The number of the newest change; it moves when the table does. */
    public long sequence() {
        synchronized (lock) {
            return feed.sequence();
        }
    }

    /** The key of a row as {@link TableChange#key} has it. */
    public byte[] keyOf(StoredRow row) {
        return decoder.keyOf(row);
    }

    public ColumnTypes types() {
        return types.get();
    }

    /** See {@link ColumnTypes#forHttp}. */
    public UnaryOperator<byte[]> forHttp() {
        return types().forHttp(descriptor);
    }
}
