package io.millrace.app.service;

import io.millrace.app.pipeline.Serving;
import io.millrace.backbone.BrokerException;
import io.millrace.backbone.TopicSpec;
import io.millrace.backbone.Topics;
import io.millrace.base.Causes;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.LogEnds;
import io.millrace.engine.align.Cut;
import io.millrace.engine.align.Member;
import io.millrace.kafka.KafkaClients;
import io.millrace.kafka.ProducerProfile;
import io.millrace.kafka.ServedFormat;
import io.millrace.planner.PlannedTable;
import io.millrace.serve.table.ServedTable;
import io.millrace.serve.table.ServedTables;
import io.millrace.serve.table.TableDescriptor;
import io.millrace.serve.table.TableMoment;
import io.millrace.sql.edit.ProjectEdits;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.InvalidPidMappingException;
import org.jspecify.annotations.Nullable;

/** Writes one editable table: each statement is a Kafka transaction, an epoch, and a point on the project's timeline. Thread-safe. */
final class TableWriter implements ProjectEdits.EditableTable {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final long POLL_MILLIS = 20;
    private static final int ATTEMPTS = 3;

    private final String name;
    private final String topic;
    private final KafkaClients clients;
    private final ServedTables served;
    private final ReentrantLock lock = new ReentrantLock(true);
    private volatile @Nullable PlannedTable table;

    /** Null while closed, as after a failed transaction. */
    private volatile @Nullable Producer<byte[], byte[]> producer;

    private volatile @Nullable Member member;

    // Guarded by the lock.
    private String topicId = "";
    private String writerId = "";
    private long end;
    private long lastEpoch;

    TableWriter(String name, String bootstrapServers, ServedTables served) {
        this.name = name;
        this.topic = ServedFormat.topic(name);
        this.clients = KafkaClients.of(bootstrapServers, "millrace-edits");
        this.served = served;
    }

    /** The definition that it was last opened with. */
    @Nullable
    PlannedTable table() {
        return table;
    }

    boolean isOpen() {
        return producer != null;
    }

    @Override
    public TableDescriptor descriptor() {
        return Serving.descriptor(Objects.requireNonNull(table));
    }

    /**
     * Writes with this definition from now on.
     *
     * @param check fails if the topic's rows do not fit the definition, and the one before stays in effect
     * @param join shows the table, and joins the timeline as its writer
     */
    void open(PlannedTable definition, Runnable check, Supplier<Member> join) {
        lock.lock();
        try (Topics topics = new Topics(clients, TIMEOUT);
                Admin admin = clients.admin(TIMEOUT)) {
            if (producer == null) {
                connect();
            }
            check.run();
            NewTopic wanted = ServedFormat.newTopic(topic, true, Optional.of(1), Optional.empty());
            topics.create(new TopicSpec(topic, 1, wanted.configs()));
            TopicDescription description = Objects.requireNonNull(
                    admin.describeTopics(List.of(topic)).allTopicNames().get().get(topic));
            TopicPartition partition = new TopicPartition(topic, 0);
            end = admin.listOffsets(Map.of(partition, OffsetSpec.latest()))
                    .partitionResult(partition)
                    .get()
                    .offset();
            topicId = description.topicId().toString();
            writerId = ServedFormat.shortId(UUID.randomUUID().toString());
            lastEpoch = -1;
            Member former = member;
            Member joined = join.get();
            member = joined;
            table = definition;
            publish(joined, nextCut(joined));
            if (former != null) {
                former.close(false);
            }
        } catch (ExecutionException | KafkaException | BrokerException e) {
            disconnect();
            throw new MillraceException(
                    ErrorCode.UNAVAILABLE,
                    "The editable table " + name + " cannot be opened: " + e.getMessage(),
                    null,
                    e);
        } catch (InterruptedException e) {
            disconnect();
            throw new InterruptException(e);
        } finally {
            lock.unlock();
        }
    }

    /** Fences any earlier writer of the table, and settles its last transaction. */
    private Producer<byte[], byte[]> connect() {
        Producer<byte[], byte[]> created = clients.transactional("millrace-edits-" + name, TIMEOUT.multipliedBy(2))
                .with(ProducerConfig.MAX_BLOCK_MS_CONFIG, TIMEOUT.toMillis())
                .with(ProducerConfig.DELIVERY_TIMEOUT_MS_CONFIG, TIMEOUT.toMillis())
                .producer(ProducerProfile.TRANSACTIONAL_SINK);
        producer = created;
        created.initTransactions();
        return created;
    }

    private void disconnect() {
        Producer<byte[], byte[]> open = producer;
        producer = null;
        if (open != null) {
            open.close(Duration.ZERO);
        }
    }

    @Override
    public void write(Function<TableMoment, List<ProjectEdits.Change>> statement, Runnable checkCanceled) {
        try {
            while (!lock.tryLock(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
                checkCanceled.run();
            }
            try {
                Producer<byte[], byte[]> open = producer;
                Member joined = member;
                TableMoment present = open == null ? null : awaitVisible();
                if (open == null || joined == null || present == null || !present.isSettled()) {
                    throw new SqlFailure(
                            SqlState.SQL_UNAVAILABLE, "table \"" + name + "\" cannot be written now", "Try again.");
                }
                List<ProjectEdits.Change> changes = statement.apply(present);
                if (!changes.isEmpty()) {
                    commit(open, joined, changes);
                    awaitVisible();
                }
            } finally {
                lock.unlock();
            }
        } catch (InterruptedException e) {
            throw new InterruptException(e);
        }
    }

    /** The table once it has all that was written; null if that takes too long. */
    private @Nullable TableMoment awaitVisible() throws InterruptedException {
        ServedTable shown = served.find(name).orElse(null);
        if (shown == null || !shown.awaitSettled(TIMEOUT)) {
            return null;
        }
        CompletableFuture<TableMoment> moment = shown.momentAt(Map.of(0, end));
        try {
            return moment.get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            disconnect(); // someone else wrote or replaced the topic; opening it again finds its end
            return null;
        } finally {
            moment.cancel(false);
        }
    }

    private void commit(Producer<byte[], byte[]> open, Member joined, List<ProjectEdits.Change> changes)
            throws InterruptedException {
        long epoch = end + 1; // grows across restarts
        Cut cut = nextCut(joined);
        boolean isCommitting = false;
        try {
            Producer<byte[], byte[]> sender = open;
            long written = -1;
            for (int attempt = 1; written < 0; attempt++) {
                try {
                    written = send(sender, epoch, changes);
                } catch (ExecutionException | KafkaException e) {
                    if (attempt == ATTEMPTS || !(Causes.root(e) instanceof InvalidPidMappingException)) {
                        throw e;
                    }
                    // Kafka forgets a transactional id that was idle for a week, and has then accepted nothing.
                    sender.close(Duration.ZERO);
                    sender = connect();
                }
            }
            isCommitting = true;
            sender.commitTransaction();
            end = written;
            lastEpoch = epoch;
        } catch (ExecutionException | RuntimeException e) {
            joined.abandon(cut, Set.of());
            disconnect();
            throw isCommitting
                    ? new SqlFailure(
                            SqlState.UNKNOWN_OUTCOME,
                            "the broker did not confirm the write: " + e.getMessage(),
                            "All of it or none is applied. Read the table before you repeat it.")
                    : new SqlFailure(SqlState.IO_ERROR, "nothing was written: " + e.getMessage());
        }
        publish(joined, cut);
    }

    /** Sends the changes in a new transaction; returns the offset behind them. */
    private long send(Producer<byte[], byte[]> open, long epoch, List<ProjectEdits.Change> changes)
            throws ExecutionException, InterruptedException {
        open.beginTransaction();
        Future<RecordMetadata> last = null;
        for (int i = 0; i < changes.size(); i++) {
            ServedFormat.EpochHeader header = i < changes.size() - 1
                    ? new ServedFormat.EpochHeader(writerId, epoch)
                    : new ServedFormat.EpochHeader(
                            writerId,
                            epoch,
                            System.currentTimeMillis(),
                            List.of(new ServedFormat.TopicCount(topic, lastEpoch, changes.size())));
            String row = changes.get(i).row();
            last = open.send(new ProducerRecord<>(
                    topic,
                    0,
                    changes.get(i).key().getBytes(StandardCharsets.UTF_8),
                    row == null ? null : row.getBytes(StandardCharsets.UTF_8),
                    List.of(header.encode())));
        }
        open.flush();
        return Objects.requireNonNull(last).get().offset() + 1;
    }

    /** There is no cut only for the moment in which a read holds the writer at its tick. */
    private static Cut nextCut(Member joined) {
        while (true) {
            Cut cut = joined.next(List.of(), Set.of(), true);
            if (cut != null) {
                return cut;
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
        }
    }

    private void publish(Member joined, Cut cut) {
        joined.completed(cut, List.of(), Set.of());
        joined.committed(cut, Map.of(topic, new LogEnds(topicId, Map.of(topic + "-0", end))), Map.of());
    }

    void close() {
        disconnect();
        Member joined = member;
        if (joined != null) {
            joined.close(false);
        }
    }
}
