package io.millrace.connect.commits;

import io.millrace.base.Threads;
import io.millrace.data.Batch;
import io.millrace.dataflow.EpochInputs;
import io.millrace.dataflow.Steps;
import io.millrace.kafka.ServedFormat;
import io.millrace.kafka.ServedFormat.EpochHeader;
import io.millrace.kafka.ServedFormat.TopicCount;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the served tables of one start of a pipeline to the commit log. It holds their topics until it is <em>released</em>: by its owner,
 * or by the log when somebody else writes to one of them. {@link #add} and {@link #commit} are for one thread at a time.
 */
public final class LogWriter implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LogWriter.class);
    private static final long POLL_MILLIS = 5;
    private static final long OBSTACLE_POLL_MILLIS = 50;
    private static final long CATCH_UP_MILLIS = 2_000;

    /** The markers of a committed transaction arrive within milliseconds. After this time, one is taken to be open. */
    private static final long SETTLE_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** The rows of a commit up to this size stay in memory for its readers and its export, until the next commit. */
    private static final long MAX_CACHED_BYTES = 256 << 10;

    /** Applies the commits that had to wait for their tables. */
    private static final Executor LATE = Threads.onDemand("millrace-late-commits", 2);

    private final CommitLog log;
    private final boolean servesTables;
    private final String id = EpochHeader.LOG_WRITER_PREFIX
            + ServedFormat.shortId(UUID.randomUUID().toString());
    private final List<ReservedTopic> topics = new CopyOnWriteArrayList<>();
    private final Set<String> transactionalIds = ConcurrentHashMap.newKeySet();
    private final CompletableFuture<Void> released = new CompletableFuture<>();

    /** By topic, the last epoch that had rows for it. */
    private final Map<String, Long> lastEpochs = new HashMap<>();

    private CompletableFuture<Void> applied = CompletableFuture.completedFuture(null);
    private List<Chunk> cached = List.of();
    private volatile long intervalNanos = Long.MAX_VALUE;
    private volatile boolean hasDefaultInterval;
    private volatile boolean isReleased;
    private volatile boolean isFenced;
    private volatile @Nullable String waitingFor;

    /** @param rows read once; {@code fitsInMemory} says whether they may be kept until the tables have them */
    public record Part(LoggedTable table, Iterable<Batch> rows, boolean fitsInMemory) {}

    /** A record for a compacted topic with one partition, which is written after the commit's rows. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Marker(String topic, byte[] key, byte @Nullable [] value) {
        public static Marker of(ProducerRecord<byte[], byte[]> event) {
            return new Marker(event.topic(), event.key(), event.value());
        }
    }

    /** @param servesTables false if its topics are not those of served tables */
    LogWriter(CommitLog log, boolean servesTables) {
        this.log = log;
        this.servesTables = servesTables;
    }

    private @Nullable CommitSubscriber subscriber() {
        return servesTables ? log.subscriber() : null;
    }

    /** Identifies this writer in markers and headers. */
    public String id() {
        return id;
    }

    /** Fences the writer of this log that has claimed an id, if there is one, and waits until its topics have its rows. */
    public void fenceOthers(String transactionalId) throws InterruptedException {
        LogWriter former = log.claimantOf(transactionalId);
        if (former != null && !former.equals(this)) {
            await(former.fence());
        }
    }

    /** Lets a later writer with this id fence this one, as if it were a transactional producer. */
    public void claim(String transactionalId) {
        transactionalIds.add(transactionalId);
        log.register(transactionalId, this);
    }

    public boolean hasClaimed(String transactionalId) {
        return transactionalIds.contains(transactionalId);
    }

    /**
     * Reserves a table's topic.
     *
     * @param interval how long its rows wait for their export at most; null for the default
     * @return null if the log cannot write it, because it has other writers or its settings have the broker change records
     */
    public @Nullable LoggedTable add(String name, TableLayout layout, @Nullable Duration interval)
            throws InterruptedException {
        ReservedTopic topic =
                topics.stream().filter(own -> own.name().equals(name)).findAny().orElse(null);
        if (topic == null) {
            topic = reserve(name, layout);
        }
        if (topic == null) {
            return null;
        }
        hasDefaultInterval |= interval == null;
        intervalNanos = Math.min(intervalNanos, interval == null ? Long.MAX_VALUE : interval.toNanos());
        return new LoggedTable(topic, layout);
    }

    private @Nullable ReservedTopic reserve(String name, TableLayout layout) throws InterruptedException {
        LogWriter other = log.writerOf(name);
        if (other != null) {
            boolean hadStopped = other.isReleased;
            await(other.release());
            if (!hadStopped) {
                return null; // both continue in transactions
            }
        }
        long startNanos = System.nanoTime();
        while (System.nanoTime() - startNanos < SETTLE_NANOS && !log.hasOtherWriter(name)) {
            ReservedTopic topic = ReservedTopic.open(log.localLog(), name);
            if (topic != null && !topic.storesUnchanged(layout.hasKey())) {
                return null;
            }
            synchronized (log.queue()) {
                if (isReleased) {
                    return null;
                } else if (topic != null && log.tryReserve(topic, this)) {
                    topics.add(topic);
                    return topic;
                }
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
        return null;
    }

    /**
     * Commits an epoch of all tables, whole or not at all. It waits while the disk is full, or the export is far behind.
     *
     * @param inputs what the rows were computed from, beyond the inputs of the earlier commits
     * @return completes when the tables of this process have the rows; null if nothing was committed because the writer is released
     */
    public @Nullable CompletableFuture<Void> commit(
            long epoch, List<Part> parts, List<Marker> markers, EpochInputs.Unsynced inputs)
            throws IOException, InterruptedException {
        if (!parts.isEmpty()) {
            awaitRoom();
            awaitTables();
        }
        log.localLog().awaitWritable();
        List<CommitSubscriber.Topic> before = new ArrayList<>(topics.size());
        for (ReservedTopic topic : topics) {
            if (topic.isDeleted()) {
                var unused = release();
            }
            before.add(new CommitSubscriber.Topic(topic.name(), topic.idText(), topic.committedEnds()));
        }
        Map<ReservedTopic, long[]> ends = new HashMap<>();
        List<Chunk.Content> contents = parts.stream().allMatch(Part::fitsInMemory) ? new ArrayList<>() : null;
        CommitInputs stored = CommitInputs.of(inputs, log.localLog());
        Commit commit = log.queue()
                .append(
                        this,
                        parts,
                        ends,
                        epoch,
                        chunks -> new Commit(header(epoch, chunks), markers, chunks, stored),
                        contents);
        if (commit == null) {
            return null;
        } else if (commit.chunks().isEmpty()) {
            commit.markApplied();
            return applied;
        }
        CommitFile file = commit.chunks().get(0).file();
        commit.chunks().forEach(chunk -> lastEpochs.put(chunk.topic().name(), epoch));
        cache(commit, contents);
        try {
            publish(ends);
        } catch (RuntimeException e) {
            file.release();
            throw e;
        }
        CommitSubscriber.Epoch shown = new CommitSubscriber.Epoch(commit.header(), before, rows(commit, contents));
        applied = (applied.isDone()
                        ? apply(commit, shown)
                        : applied.thenComposeAsync(done -> apply(commit, shown), LATE))
                .whenComplete((done, failure) -> file.release());
        return applied;
    }

    private void cache(Commit commit, @Nullable List<Chunk.Content> contents) {
        cached.forEach(chunk -> chunk.cache(null));
        cached = commit.chunks();
        if (contents != null && commit.sizeBytes() <= MAX_CACHED_BYTES) {
            for (int chunk = 0; chunk < contents.size(); chunk++) {
                commit.chunks().get(chunk).cache(contents.get(chunk));
            }
        }
    }

    /**
     * Lets tables that have missed a commit read it from their topics first. Otherwise they would also read a part of the next one, miss that
     * in turn, and stay on the slower path for as long as the pipeline is busy.
     */
    private void awaitTables() throws InterruptedException {
        try {
            applied.get(CATCH_UP_MILLIS, TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            LOG.debug("The tables of writer {} lack its last commit.", id, e);
        }
    }

    private void awaitRoom() throws InterruptedException {
        try {
            for (waitingFor = log.obstacle(); waitingFor != null && !isReleased; waitingFor = log.obstacle()) {
                TimeUnit.MILLISECONDS.sleep(OBSTACLE_POLL_MILLIS);
            }
        } finally {
            waitingFor = null;
        }
    }

    private EpochHeader header(long epoch, List<Chunk> chunks) {
        List<TopicCount> counts = new ArrayList<>(topics.size());
        for (ReservedTopic topic : topics) {
            long rows = 0;
            for (Chunk chunk : chunks) {
                rows += chunk.topic().equals(topic) ? chunk.rows() : 0;
            }
            counts.add(new TopicCount(topic.name(), lastEpochs.getOrDefault(topic.name(), -1L), rows));
        }
        return new EpochHeader(id, epoch, System.currentTimeMillis(), counts);
    }

    private void publish(Map<ReservedTopic, long[]> ends) {
        Steps.done("commit appended");
        ends.forEach(ReservedTopic::publish);
        ends.keySet().forEach(topic -> log.readers().wake(topic.name()));
    }

    /** @param contents by chunk; null to read them from the log */
    private static Iterable<CommitSubscriber.Rows> rows(Commit commit, @Nullable List<Chunk.Content> contents) {
        return () -> IntStream.range(0, commit.chunks().size())
                .mapToObj(i -> rows(commit.chunks().get(i), contents == null ? null : contents.get(i)))
                .iterator();
    }

    private static CommitSubscriber.Rows rows(Chunk chunk, Chunk.@Nullable Content known) {
        try {
            Chunk.Content content = known == null ? chunk.read() : known;
            return new CommitSubscriber.Rows(
                    chunk.topic().name(),
                    chunk.table().layout().type(),
                    content.rows(),
                    content.partitions(),
                    chunk.offsetsOfRows(content),
                    chunk.table().encoderForTables());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private CompletableFuture<Void> apply(Commit commit, CommitSubscriber.Epoch epoch) {
        CommitSubscriber tables = subscriber();
        if (tables == null || tables.apply(epoch)) {
            commit.markApplied();
            return CompletableFuture.completedFuture(null);
        }
        var unused = log.queue().export(this);
        // The commit is safe whatever becomes of the tables.
        return tables.catchUp(epoch).exceptionally(failure -> null);
    }

    /** What a commit waits for, for people; null if nothing. From any thread. */
    public @Nullable String waitingFor() {
        return waitingFor;
    }

    /** For {@link ExportSchedule#add}. */
    long exportIntervalNanos() {
        boolean hasConsumer = false;
        for (ReservedTopic topic : topics) {
            if (topic.isWatched()) {
                return 0;
            }
            hasConsumer |= topic.hasConsumer();
        }
        if (!hasConsumer && intervalNanos == Long.MAX_VALUE) {
            return ExportSchedule.ON_DEMAND;
        }
        boolean waitsForTick = intervalNanos == Long.MAX_VALUE
                || (hasDefaultInterval && intervalNanos >= ExportSchedule.MAX_TICK_NANOS);
        return waitsForTick
                ? ExportSchedule.AT_TICK
                : hasDefaultInterval ? Math.min(intervalNanos, ExportSchedule.MIN_TICK_NANOS) : intervalNanos;
    }

    /** Whether consumers are to get every row of every epoch. */
    boolean exportsEveryChange() {
        return exportIntervalNanos() == 0;
    }

    /** Returns when the topics have all commits so far. */
    public void export() throws InterruptedException {
        await(log.queue().export(this));
    }

    /** Returns when no power failure takes a commit so far, or its markers. */
    public void sync() throws InterruptedException {
        await(log.queue().exportAll());
    }

    /** Called by the exporter with the oldest commits. */
    void exported(List<Commit> commits) {
        commits.get(commits.size() - 1).chunks().forEach(chunk -> chunk.cache(null));
        for (ReservedTopic topic : topics) {
            topic.removeExported((int) commits.stream()
                    .flatMap(commit -> commit.chunks().stream())
                    .filter(chunk -> chunk.topic().equals(topic))
                    .count());
            if (topic.export().isDisplaced()) {
                var unused = release();
            }
        }
    }

    /** Takes no further commit. Completes when the disk has all earlier ones in the topics, and others may write to them. */
    public CompletableFuture<Void> release() {
        log.queue().release(this);
        return released;
    }

    /** Called under the log's lock; false if it was released before. */
    boolean markReleased() {
        boolean isNew = !isReleased;
        isReleased = true;
        return isNew;
    }

    public boolean isReleased() {
        return isReleased;
    }

    /** Called by the exporter. */
    void finishRelease() {
        for (ReservedTopic topic : topics) {
            if (topic.export().isDisplaced()) {
                reportDisplaced(topic.name());
            }
            log.unreserve(topic, this);
            CommitSubscriber tables = subscriber();
            if (tables != null) {
                tables.released(topic.name());
            }
        }
        released.complete(null);
    }

    private void reportDisplaced(String topic) {
        LOG.error(
                "Another program wrote to topic {} without the broker's notice, so rows got other offsets than they were committed with."
                        + " Its table is reloaded, and the pipelines that read it stop.",
                topic);
        log.readers().invalidate(topic);
        CommitSubscriber tables = subscriber();
        if (tables != null) {
            tables.reload(topic);
        }
    }

    /** Another writer has claimed one of its transactional ids. */
    CompletableFuture<Void> fence() {
        isFenced = true;
        return release();
    }

    public boolean isFenced() {
        return isFenced;
    }

    /** Releases it, and waits until that is complete. */
    public void awaitRelease() throws InterruptedException {
        await(release());
        transactionalIds.forEach(each -> log.unregister(each, this));
    }

    private void await(CompletableFuture<Void> exported) throws InterruptedException {
        try {
            while (!exported.isDone() && !log.queue().isClosed()) {
                try {
                    exported.get(OBSTACLE_POLL_MILLIS, TimeUnit.MILLISECONDS);
                } catch (TimeoutException e) {
                    waitingFor = log.obstacle();
                } catch (ExecutionException e) {
                    throw new IllegalStateException(e);
                }
            }
        } finally {
            waitingFor = null;
        }
    }

    /** Releases it without waiting: the next user of its topics or markers waits instead. */
    @Override
    public void close() {
        var unused = release().thenRun(() -> transactionalIds.forEach(each -> log.unregister(each, this)));
    }
}
