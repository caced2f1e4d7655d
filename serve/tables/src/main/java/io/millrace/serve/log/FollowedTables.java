package io.millrace.serve.log;

import io.millrace.base.Causes;
import io.millrace.base.Futures;
import io.millrace.data.MillraceException;
import io.millrace.kafka.InternalTopics;
import io.millrace.kafka.ServedFormat.EpochHeader;
import io.millrace.kafka.TopicFollower;
import io.millrace.serve.store.TableFolder;
import io.millrace.serve.store.UnreadableRowsException;
import io.millrace.serve.table.ServedTable;
import io.millrace.serve.table.TableCommit;
import io.millrace.serve.table.TableMoment;
import io.millrace.serve.table.TableRecord;
import io.millrace.serve.table.TableTopics;
import io.millrace.spill.MemoryBudget;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Served tables over the topics that a follower reads. */
public final class FollowedTables implements TableTopics, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(FollowedTables.class);
    private static final Duration CHECKPOINT_INTERVAL = Duration.ofSeconds(30);
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(10);

    /** Records that wait for the rest of their transaction may take this fraction of the budget, beside it. */
    private static final int HELD_SHARE_DIVISOR = 8;

    private final TopicFollower follower;
    private final WholeEpochs epochs;
    private final Alerts alerts;
    private final LogClients clients;
    private final Map<String, Sink> sinks = new ConcurrentHashMap<>();
    private final Checkpointer checkpointer;
    private volatile boolean isClosed;

    /**
     * @param folder for checkpoints, and for the rows that do not fit the budget. If it is null or cannot be used, there are no
     *     checkpoints, and rows spill to temporary files.
     */
    public FollowedTables(
            TopicFollower follower, LogClients clients, Alerts alerts, MemoryBudget budget, @Nullable Path folder) {
        this(follower, clients, alerts, budget, folder, CHECKPOINT_INTERVAL);
    }

    FollowedTables(
            TopicFollower follower,
            LogClients clients,
            Alerts alerts,
            MemoryBudget budget,
            @Nullable Path folder,
            Duration interval) {
        this.follower = follower;
        this.clients = clients;
        this.epochs = new WholeEpochs(
                follower::current,
                CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS, Runnable::run),
                budget.limitBytes() / HELD_SHARE_DIVISOR);
        this.alerts = alerts;
        this.checkpointer = new Checkpointer(claim(folder), clients, interval, budget);
        follower.setMetadataListener(this::checkTopicIds);
    }

    /** The rows of the table of a topic; 0 if there is none. */
    public long rowCount(String topic) {
        Sink sink = sinks.get(topic);
        return sink == null ? 0 : sink.table.counts().rows();
    }

    private static @Nullable CheckpointDirectory claim(@Nullable Path folder) {
        try {
            return folder == null ? null : CheckpointDirectory.claim(folder);
        } catch (IOException e) {
            LOG.warn("Served tables have no checkpoints, because {} cannot be used: {}", folder, e.toString());
            return null;
        }
    }

    private final class Sink implements TopicFollower.RecordSink, Checkpointer.Source {
        private final ServedTable table;
        private final String topic;

        /** Done when the follower has the topic, or never will. */
        private final CompletableFuture<Void> started = new CompletableFuture<>();

        private volatile Map<Integer, Long> startOffsets = Map.of();
        private volatile @Nullable String topicId;

        /** Since when the table is expected to read each commit that {@link #readUpTo} no longer waits for. */
        private final Queue<Long> overdueNanos = new ConcurrentLinkedQueue<>();

        private byte @Nullable [] lastHeader;
        private @Nullable EpochHeader lastMark;

        Sink(ServedTable table) {
            this.table = table;
            this.topic = table.descriptor().topic();
        }

        @Override
        public void start(TableFolder.@Nullable Restored restored, List<EpochHeader> marks) {
            synchronized (sinks) {
                if (equals(sinks.get(topic))) {
                    if (restored != null) {
                        resume(restored, marks);
                    }
                    follower.follow(topic, this);
                    var unused = follower.current(List.of(topic)).thenRun(() -> epochs.loaded(table));
                }
            }
            started.complete(null);
        }

        private void resume(TableFolder.Restored restored, List<EpochHeader> marks) {
            Map<Integer, Long> offsets = new HashMap<>();
            restored.checkpoint().lastRecords().forEach((partition, last) -> offsets.put(partition, last.offset() + 1));
            startOffsets = offsets;
            topicId = restored.checkpoint().topicId();
            epochs.restore(table, restored, offsets, marks);
        }

        @Override
        public ServedTable table() {
            return table;
        }

        @Override
        public @Nullable String topicId() {
            return topicId;
        }

        @Override
        public CompletableFuture<Map<Integer, Long>> catchUp() {
            return follower.ends(topic).thenCombine(current(List.of(topic)), (ends, done) -> ends);
        }

        @Override
        public Map<Integer, Long> startOffsets() {
            return startOffsets;
        }

        @Override
        public long unneededBefore(int partition) {
            return epochs.committedEnd(table, partition);
        }

        @Override
        public boolean watchesMetadata() {
            return true;
        }

        @Override
        public void accept(ConsumerRecord<byte[], byte[]> record) {
            try {
                table.memory().makeRoom();
                handOver(record);
            } catch (MillraceException e) {
                if (!isClosed) {
                    LOG.warn("All served tables are reloaded, because records that waited on disk are lost.", e);
                    List.copyOf(sinks.values()).forEach(sink -> sink.table.reload());
                }
            }
        }

        private void handOver(ConsumerRecord<byte[], byte[]> record) {
            epochs.accept(
                    table,
                    new TableRecord(
                            record.key(), record.value(), record.timestamp(), record.partition(), record.offset()),
                    mark(record));
        }

        /** Most records have that of the one before. */
        private @Nullable EpochHeader mark(ConsumerRecord<byte[], byte[]> record) {
            Header header = record.headers().lastHeader(InternalTopics.EPOCH_HEADER);
            byte[] value = header == null ? null : header.value();
            if (!Arrays.equals(value, lastHeader)) {
                lastHeader = value;
                lastMark = EpochHeader.decode(value);
            }
            return lastMark;
        }

        @Override
        public void dropped(int partition, long firstOffset) {
            if (firstOffset == Long.MAX_VALUE) {
                reload("was truncated or recreated");
                return;
            }
            try {
                epochs.drop(table, partition, firstOffset);
            } catch (UnreadableRowsException e) {
                reload("has dropped rows whose file cannot be read");
            }
        }

        void reload(String reason) {
            LOG.info(
                    "Table '{}' is rebuilt, because its topic {}.",
                    table.descriptor().name(),
                    reason);
            table.reload();
        }
    }

    /** A topic with another id is another topic, whatever its offsets are. */
    private void checkTopicIds(Set<String> topics) {
        Map<String, String> ids = clients.topicIds(topics);
        for (String topic : topics) {
            Sink sink = sinks.get(topic);
            if (sink == null) {
                continue;
            }
            String id = ids.get(topic);
            if (sink.topicId == null) {
                sink.topicId = id;
            } else if (!Objects.equals(id, sink.topicId)) {
                sink.reload("was deleted");
            }
        }
    }

    @Override
    public void follow(ServedTable table) {
        if (table.descriptor().alert()) {
            alerts.watch(table);
        }
        Sink sink = new Sink(table);
        epochs.add(table);
        sinks.put(sink.topic, sink);
        checkpointer.add(sink);
    }

    @Override
    public void unfollow(ServedTable table) {
        synchronized (sinks) {
            sinks.remove(table.descriptor().topic());
            follower.unfollow(table.descriptor().topic());
        }
        epochs.remove(table);
        table.release();
    }

    /**
     * Applies a commit of this process at one moment, without waiting for its records.
     *
     * @return false if its tables have not read all that precedes it; they read it from their topics then
     */
    public boolean apply(TableCommit commit) {
        List<Sink> affected = sinksOf(commit);
        for (TableCommit.Topic topic : commit.topics()) {
            Sink sink = sinks.get(topic.name());
            if (sink != null && !topic.id().equals(sink.topicId)) {
                return false;
            }
        }
        try {
            affected.forEach(sink -> sink.table.memory().makeRoom());
            return !isClosed && epochs.applyIfNext(commit);
        } catch (RuntimeException | OutOfMemoryError e) {
            if (!isClosed) {
                LOG.warn("A commit could not be applied in memory; its tables are reloaded from their topics.", e);
                affected.forEach(sink -> sink.table.reload());
            }
            return false;
        }
    }

    private List<Sink> sinksOf(TableCommit commit) {
        return commit.topics().stream()
                .map(topic -> sinks.get(topic.name()))
                .filter(Objects::nonNull)
                .toList();
    }

    /**
     * Completes when the tables have read a commit that they did not {@link #apply}, so that they can apply the next one. It does not wait for
     * a table that is loading, which can take minutes.
     */
    public CompletableFuture<Void> catchUp(TableCommit commit) {
        List<Sink> affected = sinksOf(commit);
        if (isClosed || affected.stream().anyMatch(sink -> epochs.isLoading(sink.table))) {
            return CompletableFuture.completedFuture(null);
        }
        // The markers of earlier transactions have offsets, but are not handed over.
        return current(affected.stream().map(sink -> sink.topic).toList()).thenRun(() -> {
            for (TableCommit.Topic topic : commit.topics()) {
                affected.stream()
                        .filter(sink ->
                                sink.topic.equals(topic.name()) && topic.id().equals(sink.topicId))
                        .forEach(sink -> epochs.noteRead(sink.table, topic.starts()));
            }
        });
    }

    /**
     * In place of {@link #catchUp}, for a Kafka transaction. Its rows may become readable only a moment after its commit, so the ends of the
     * topics do not tell. After some seconds it logs a warning and completes, as a topic may have been deleted. The table then has a
     * {@link #lag} until it has read the commit, which holds its pipeline back and makes the server unhealthy.
     *
     * @param next where the next commit will start
     */
    public CompletableFuture<Void> readUpTo(List<TableCommit.Topic> next) {
        return readUpTo(next, READ_TIMEOUT);
    }

    CompletableFuture<Void> readUpTo(List<TableCommit.Topic> next, Duration timeout) {
        List<CompletableFuture<Void>> reads = new ArrayList<>();
        for (TableCommit.Topic topic : next) {
            Sink sink = sinks.get(topic.name());
            if (!isClosed && sink != null && topic.id().equals(sink.topicId) && !epochs.isLoading(sink.table)) {
                reads.add(readUpTo(sink, topic.starts(), timeout));
            }
        }
        return CompletableFuture.allOf(reads.toArray(CompletableFuture<?>[]::new));
    }

    private CompletableFuture<Void> readUpTo(Sink sink, long[] ends, Duration timeout) {
        long startNanos = System.nanoTime();
        CompletableFuture<?>[] partitions = new CompletableFuture<?>[ends.length];
        Arrays.setAll(partitions, number -> follower.reached(new TopicPartition(sink.topic, number), ends[number]));
        CompletableFuture<Void> read =
                CompletableFuture.allOf(partitions).thenRun(() -> epochs.noteRead(sink.table, ends));
        return read.copy().orTimeout(timeout.toNanos(), TimeUnit.NANOSECONDS).exceptionally(failure -> {
            if (!isClosed) {
                LOG.warn(
                        "Table '{}' lacks committed rows, because topic {} has not been read up to the offsets {}: {}."
                                + " Check the broker, and look for an open transaction on that topic.",
                        sink.table.descriptor().name(),
                        sink.topic,
                        Arrays.toString(ends),
                        Causes.root(failure).toString());
            }
            sink.overdueNanos.add(startNanos);
            var unused = read.thenRun(() -> sink.overdueNanos.remove(startNanos));
            return null;
        });
    }

    /** Has the table of a topic read again. */
    public void reload(String topic) {
        Sink sink = sinks.get(topic);
        if (sink != null) {
            sink.reload("has its rows at other offsets than they were committed with");
        }
    }

    /** Asks the follower once it has these topics; it gets a topic only when the table's checkpoint has been read. */
    private <T> CompletableFuture<T> onceStarted(Collection<String> topics, Supplier<CompletableFuture<T>> question) {
        CompletableFuture<?>[] starting = topics.stream()
                .map(sinks::get)
                .filter(Objects::nonNull)
                .map(sink -> sink.started)
                .filter(started -> !started.isDone())
                .toArray(CompletableFuture<?>[]::new);
        return starting.length == 0
                ? question.get()
                : CompletableFuture.allOf(starting).thenCompose(started -> onceStarted(topics, question));
    }

    @Override
    public CompletableFuture<Void> current(Collection<String> topics) {
        List<Sink> asked =
                topics.stream().map(sinks::get).filter(Objects::nonNull).toList();
        // A table that was rebuilt meanwhile is not current just because the old one is no longer followed.
        return onceStarted(topics, () -> epochs.current(topics))
                .thenCompose(done -> asked.stream().allMatch(sink -> sink.equals(sinks.get(sink.topic)))
                        ? CompletableFuture.<Void>completedFuture(null)
                        : current(topics));
    }

    @Override
    public CompletableFuture<TableMoment> momentAt(ServedTable table, Map<Integer, Long> endOffsets) {
        String topic = table.descriptor().topic();
        return epochs.momentAt(
                table,
                endOffsets,
                (partition, end) ->
                        onceStarted(List.of(topic), () -> follower.reached(new TopicPartition(topic, partition), end)));
    }

    @Override
    public @Nullable Map<Integer, Long> ends(String topic, Duration timeout) {
        return Futures.tryGetQuietly(onceStarted(List.of(topic), () -> follower.ends(topic)), timeout);
    }

    @Override
    public Runnable pause(ServedTable table) {
        return epochs.pause(table);
    }

    @Override
    public Duration lag(String topic) {
        Sink sink = sinks.get(topic);
        Long sinceNanos = sink == null ? null : sink.overdueNanos.peek();
        Duration lag = follower.lag(topic);
        return sinceNanos == null ? lag : Duration.ofNanos(Math.max(lag.toNanos(), System.nanoTime() - sinceNanos));
    }

    /** Writes the last checkpoints. */
    @Override
    public void close() {
        isClosed = true;
        sinks.values().forEach(sink -> sink.table.memory().cancelWaiting());
        checkpointer.close();
        epochs.close();
        sinks.values().forEach(sink -> sink.table.release());
    }
}
