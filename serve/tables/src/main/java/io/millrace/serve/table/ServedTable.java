package io.millrace.serve.table;

import io.millrace.data.MillraceException;
import io.millrace.serve.store.Checkpoint;
import io.millrace.serve.store.Row;
import io.millrace.serve.store.RowCodec;
import io.millrace.serve.store.RowSnapshot;
import io.millrace.serve.store.RowTable;
import io.millrace.serve.store.UnreadableRowsException;
import io.millrace.serve.table.RecordDecoder.Write;
import io.millrace.serve.table.TableVersions.Phase;
import io.millrace.serve.table.TableVersions.Version;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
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
 * <p>One thread at a time calls {@link #apply}; any thread reads. Readers get {@linkplain TableVersions immutable versions}, so neither waits for the other.
 */
public final class ServedTable {
    private static final int RESTORED_CHANGES = 1000;
    private static final Duration REVEALED_TIMEOUT = Duration.ofSeconds(10);

    private final TableDescriptor descriptor;
    private final RowCodec codec;
    private final RecordDecoder decoder;
    private final Consumer<ServedTable> reload;
    private final long registeredMillis = System.currentTimeMillis();

    private final TableTopics topics;
    private final TableVersions versions;
    private final TableIndexes indexes;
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

    private volatile @Nullable Long epoch;

    ServedTable(
            TableDescriptor descriptor,
            Object publication,
            TableTopics topics,
            DiskPause pause,
            Consumer<ServedTable> reload,
            Supplier<ColumnTypes> types) {
        this.types = types;
        this.pause = pause;

        this.reload = reload;
        this.topics = topics;

        this.descriptor = descriptor;
        this.codec = new RowCodec(descriptor.layout());
        this.decoder = new RecordDecoder(descriptor, codec);
        this.rows = new RowTable(codec);
        // Numbers go on rising over restarts, so that a reader who comes back cannot take one change for another.
        this.generation = registeredMillis * 1000;
        this.feed = new ChangeFeed(descriptor, decoder, this::isLoaded, generation);
        this.versions = new TableVersions(publication, this::capture);
        this.indexes = new TableIndexes(descriptor, codec);
        this.memory = new TableMemory(this, versions, pause);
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

    private Version capture() {
        return new Version(
                Phase.LOADING,
                rows.publish(),
                generation,
                feed.sequence(),
                epoch,
                refill == null ? null : new TableVersions.Refill(refill.pipeline(), refill.sinceMillis()),
                new TableVersions.Totals(feed.count(), malformed, lastMalformed));
    }

    private boolean isLoaded() {
        return versions.phase() != Phase.LOADING;
    }

    /** It is served no longer. */
    void end() {
        versions.advance(phase -> phase == Phase.SETTLED ? Phase.ENDED : Phase.ENDED_EARLY);
    }

    public TableIndexes indexes() {
        return indexes;
    }

    /** The rows with all the files that the table needs. It waits for a commit, which may add some. */
    public RowSnapshot storedRows() {
        return versions.exclusively(() -> rows.snapshot());
    }

    public TableMemory memory() {
        return memory;
    }

    RowTable store() {
        return versions.exclusively(() -> rows);
    }

    /** Gives its share of the budget back, when it is followed no longer. */
    public void release() {
        memory.release();
        versions.write(() -> {
            isReleased = true;
            if (refill != null) {
                refill.discard();
            }
        });
    }

    /** Whether it lacks changes because a file could not be read. Reads of rows fail then, and it has to be {@linkplain #reload reloaded}. */
    public boolean hasFailed() {
        return versions.exclusively(() -> rows.hasFailed());
    }

    /** Replaces this table with an empty one that reads the topic again. Do not call it within {@link #commit}. */
    public void reload() {
        reload.accept(this);
    }

    /** Whether it will never change again, since it is served no longer; streams of its changes end then. */
    public boolean hasEnded() {
        return versions.phase().hasEnded();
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
        versions.write(() -> {
            if (refill == null) {
                writer.write(rows, changes, asRecord);
            } else {
                IntStream.range(0, size).forEach(asRecord);
            }
            if (size > 0) {
                lastRecords.note(changes);
            }
        });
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

    /** Changes some tables so that no reader sees a part of it. Until it returns, readers see them as they were. */
    public static void commit(Collection<ServedTable> tables, Runnable changes) {
        var unused = TableVersions.commit(versionsOf(tables), () -> {
            changes.run();
            return true;
        });
    }

    private static List<TableVersions> versionsOf(Collection<ServedTable> tables) {
        List<TableVersions> all = new ArrayList<>(tables.size());
        tables.forEach(table -> all.add(table.versions));
        return all;
    }

    /** Tables by name as they are now, between two commits. No row is copied. */
    public static Map<String, TableMoment> moments(Collection<ServedTable> tables) {
        Iterator<Version> current = TableVersions.current(versionsOf(tables)).iterator();
        Map<String, TableMoment> moments = new LinkedHashMap<>();
        tables.forEach(table -> moments.put(table.descriptor.name(), table.momentOf(current.next())));
        return moments;
    }

    /**
     * Whether reads include a change. Listeners get changes before their commit ends, and a client that is told of one expects to read it.
     *
     * @param later runs when they do, if they do not yet; it must not block
     */
    public boolean isCommitted(TableChange change, Runnable later) {
        return versions.isPublished(change.sequence(), later);
    }

    /** Waits for the same; whether it was in time. */
    public boolean awaitCommitted(TableChange change, Duration timeout) {
        return versions.await(version -> version.sequence() >= change.sequence(), timeout);
    }

    /** A listener cannot hold back more of a large commit, and tells its client of this change. Reads of this table then wait for that commit. */
    public void reveal(TableChange change) {
        versions.reveal(change.sequence());
    }

    /** The wait is limited, because a commit can be paused by a full disk. */
    void awaitRevealed() {
        long sequence = versions.revealed();
        var unused = versions.await(version -> version.sequence() >= sequence, REVEALED_TIMEOUT);
    }

    private void apply(Write write) {
        TableRecord record = write.record();
        versions.writeRecord(() -> {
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
        });
    }

    private void reject(TableRecord record, IOException cause) {
        versions.writeRecord(() -> {
            lastRecords.note(record);
            malformed++;
            String message = String.valueOf(cause.getMessage());
            int end = message.indexOf('\n');
            lastMalformed = end < 0 ? message : message.substring(0, end);
        });
    }

    /**
     * The topic has dropped all records of a partition before an offset, as its retention says: so does the table. Readers of
     * its changes see them deleted, unless the table is append-only.
     */
    public void drop(int partition, long firstOffset) {
        versions.write(() -> {
            long now = System.currentTimeMillis();
            long dropped = rows.removeBefore(partition, firstOffset, row -> {
                if (!descriptor.appendOnly()) {
                    feed.tell(TableChange.Operation.DELETE, StoredRow.of(row, descriptor), now);
                }
            });
            if (descriptor.appendOnly() && dropped > 0) {
                feed.countSilently();
            }
        });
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
        return versions.exclusively(() -> versions.phase() != Phase.SETTLED || refill != null || rows.hasFailed()
                        ? Optional.<Contents>empty()
                        : Optional.of(new Contents(
                                new Checkpoint(
                                        topicId,
                                        lastRecords.get(),
                                        currentAtMillis,
                                        endOffsets,
                                        feed.sequence(),
                                        malformed,
                                        lastMalformed),
                                rows.snapshot())))
                .orElse(null);
    }

    /** Starts from a checkpoint, before any record is applied. Listeners get its newest rows as inserts. */
    public void restore(Checkpoint checkpoint, RowTable restored) {
        versions.write(() -> {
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
        });
    }

    /** It holds what its topic held when it was registered. */
    public void loaded() {
        versions.advance(phase -> phase == Phase.LOADING ? Phase.LOADED : phase);
    }

    /** Waits until the table has been read from its topic; whether it has. */
    public boolean awaitLoaded(Duration timeout) {
        return versions.await(version -> version.phase() != Phase.LOADING, timeout);
    }

    /** From now on it holds whole epochs only. */
    public void settled() {
        versions.advance(phase -> Phase.SETTLED);
    }

    /** Waits until the table is loaded and has the rest of the epochs that were under way by then; whether it has. */
    public boolean awaitSettled(Duration timeout) {
        return versions.await(
                version -> version.phase().isWhole() || version.phase().hasEnded(), timeout);
    }

    /** The last epoch in which its pipeline changed a served table; null if who writes it does not say. */
    public @Nullable Long epoch() {
        return epoch;
    }

    public void setEpoch(@Nullable Long newEpoch) {
        if (!Objects.equals(epoch, newEpoch)) {
            versions.writeRecord(() -> epoch = newEpoch);
        }
    }

    /** The table as it is now. No row is copied. */
    public TableMoment moment() {
        return momentOf(versions.current());
    }

    private TableMoment momentOf(Version version) {
        return new TableMoment(
                this,
                version.rows(),
                new TableMoment.Status(
                        version.generation(),
                        version.sequence(),
                        version.epoch(),
                        stateOf(version),
                        version.phase().isWhole()));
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

    /**
     * Holds back the records that are read from now on, so that a later {@link #momentAt} does not come too late. Reads continue.
     *
     * @return ends the pause; run it once
     */
    public Runnable pauseChanges() {
        return topics.pause(this);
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
    void hold(String pipeline, Map<Integer, Long> ends) {
        versions.write(() -> {
            // It may have been replaced while the caller asked for the ends, and nothing would discard the refill.
            if (!isReleased && refill == null) {
                refill = new PendingReplacement(pipeline, System.currentTimeMillis(), ends, memory.pendingChanges());
            }
        });
    }

    /** See {@link ServedTables#holdOnly}. */
    public boolean isHeld() {
        return versions.lastPublished().refill() != null;
    }

    /**
     * Shows what the pipeline has written since; what is as it was before is no change.
     *
     * @param sinceMillis which refill is meant, as {@link #state} says; nothing happens if another has begun
     */
    public void endRefill(long sinceMillis) {
        versions.write(() -> {
            PendingReplacement done = refill;
            if (done == null || done.sinceMillis() != sinceMillis || hasEnded()) {
                return;
            }
            refill = null;
            long before = feed.sequence();
            try {
                done.drain(record -> {
                    writer.write(rows, decodeAgain(record));
                    memory.makeRoom();
                });
            } catch (UnreadableRowsException e) {
                rows.fail(e);
            }
            if (feed.sequence() != before) {
                generation = feed.sequence();
            }
        });
    }

    private Write decodeAgain(TableRecord record) {
        try {
            return decoder.decode(record);
        } catch (IOException e) {
            throw new IllegalStateException("A pending record is malformed although it was decoded before.", e);
        }
    }

    public TableState state() {
        return stateOf(versions.lastPublished());
    }

    private TableState stateOf(Version version) {
        TableState paused = pause.state();
        String problem = paused == null ? null : paused.problem();
        TableVersions.Refill running = version.refill();
        if (version.phase() == Phase.LOADING) {
            return new TableState(TableState.Word.LOADING, registeredMillis, null, problem);
        } else if (running != null) {
            return new TableState(TableState.Word.CATCHING_UP, running.sinceMillis(), running.pipeline(), problem);
        }
        return paused != null ? paused : new TableState(TableState.Word.CURRENT, registeredMillis, null, null);
    }

    /** The row with these key values, given as text in the order of the primary key. */
    public @Nullable StoredRow get(List<String> keyParts) {
        return moment().get(keyParts);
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
        ColumnTypes columnTypes = types();
        return versions.exclusively(() -> {
            feed.listeners().add(listener, wanted, columnTypes);
            return new Snapshot(moment(), feed.after(known));
        });
    }

    /** See {@link ChangeRouter#narrow}. */
    void narrow(TableChange.Listener listener, Set<List<@Nullable String>> keys) {
        versions.write(() -> feed.listeners().narrow(listener, keys));
    }

    public void unlisten(TableChange.Listener listener) {
        versions.write(() -> feed.listeners().remove(listener));
    }

    public Counts counts() {
        Version now = versions.current();
        return new Counts(
                now.rows().size(),
                now.rows().jsonBytes(),
                now.rows().heapBytes(),
                now.totals().changes(),
                now.totals().malformed(),
                now.totals().lastMalformed());
    }

    /** The number of the newest change; it moves when the table does. */
    public long sequence() {
        return versions.current().sequence();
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
