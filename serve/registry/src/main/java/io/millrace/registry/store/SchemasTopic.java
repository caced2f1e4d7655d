package io.millrace.registry.store;

import io.millrace.kafka.CompactedTopic;
import io.millrace.kafka.ConsumerProfile;
import io.millrace.kafka.InternalTopics;
import io.millrace.kafka.KafkaClients;
import io.millrace.kafka.TopicAdmin;
import io.millrace.kafka.TopicFollower;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.TopicConfig;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The topic that holds the schemas. Every registry over it reads it as a whole, so all know the same.
 *
 * <p>One registry writes at a time, without knowing of the others: each write is a transaction of one and the same name, and Kafka
 * refuses that of a registry when another one has begun since ({@link TopicWriter}). So a decision that was made on what the topic
 * said is only written if the topic still says so; else it is made again.
 */
public final class SchemasTopic implements AutoCloseable {
    public static final String NAME = InternalTopics.SCHEMAS;

    private static final Logger LOG = LoggerFactory.getLogger(SchemasTopic.class);
    private static final int ATTEMPTS = 20;
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final TopicPartition PARTITION = new TopicPartition(NAME, 0);

    private final String bootstrapServers;
    private final Admin admin;
    private final TopicFollower follower;
    private final RegistryState state = new RegistryState();
    /** There while nobody else has written since this registry did. */
    private @Nullable TopicWriter writer;

    /**
     * What to write, and what to answer when it is written.
     *
     * @param records none if nothing changes
     */
    public record Change<T>(T answer, List<TopicRecord> records) {}

    /** Reads the topic, which is made if it is not there. */
    public SchemasTopic(String bootstrapServers) {
        this.bootstrapServers = bootstrapServers;
        admin = clients().admin();
        try {
            makeOrCheck();
        } catch (RuntimeException e) {
            admin.close(Duration.ZERO);
            throw e;
        }
        follower = new TopicFollower(
                "millrace-registry-reader", bootstrapServers, () -> clients().consumer(ConsumerProfile.FOLLOW));
        follower.follow(NAME, new TopicFollower.RecordSink() {
            @Override
            public void accept(ConsumerRecord<byte[], byte[]> record) {
                apply(record);
            }

            /** Only called if the topic was recreated, because retention is not tracked. */
            @Override
            public void dropped(int partition, long firstOffset) {
                synchronized (state) {
                    state.clear();
                }
            }

            @Override
            public boolean tracksRetention() {
                return false;
            }
        });
        follower.start();
        try {
            catchUp();
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    private void makeOrCheck() {
        TopicAdmin topics = new TopicAdmin(admin, TIMEOUT);
        try {
            if (topics.names().contains(NAME) || !topics.createIfMissing(CompactedTopic.newTopic(NAME, Map.of()))) {
                check(topics);
            }
        } catch (KafkaException e) {
            throw unavailable(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw unavailable(e);
        }
    }

    /** What is kept in a topic that forgets is lost one day, without a word. */
    private void check(TopicAdmin topics) throws InterruptedException {
        String policy =
                topics.settingsOf(NAME).get(TopicConfig.CLEANUP_POLICY_CONFIG).value();
        int partitions = topics.describe(NAME).partitions().size();
        if (!policy.equals(TopicConfig.CLEANUP_POLICY_COMPACT) || partitions != 1) {
            throw new RegistryUnavailableException("Topic " + NAME + " has " + partitions
                    + " partition(s) and cleanup.policy=" + policy
                    + ". Schemas need one partition and cleanup.policy=compact, or they would eventually be lost.");
        }
    }

    /** A request that gets no answer can be repeated once within the timeout. */
    private KafkaClients clients() {
        return KafkaClients.of(bootstrapServers, "millrace-registry")
                .with(CommonClientConfigs.REQUEST_TIMEOUT_MS_CONFIG, TIMEOUT.toMillis() / 2);
    }

    private void apply(ConsumerRecord<byte[], byte[]> record) {
        try {
            if (record.key() != null) {
                synchronized (state) {
                    state.apply(TopicRecord.read(record.key(), record.value()));
                }
            }
        } catch (IOException | RuntimeException e) {
            LOG.error("Offset {} of topic {} is left out: {}", record.offset(), NAME, e.getMessage());
        }
    }

    /** Reads the state as it is known here; another registry may have written a moment ago. */
    public <T> T read(Function<RegistryState, T> question) {
        synchronized (state) {
            return question.apply(state);
        }
    }

    /** Waits until everything is known here that the topic has now. */
    public void catchUp() {
        ListOffsetsOptions committed = new ListOffsetsOptions(IsolationLevel.READ_COMMITTED);
        awaitRead(await(admin.listOffsets(Map.of(PARTITION, OffsetSpec.latest()), committed)
                        .partitionResult(PARTITION))
                .offset());
    }

    private void awaitRead(long end) {
        Future<Void> reached = follower.reached(PARTITION, end);
        try {
            await(reached);
        } finally {
            reached.cancel(false);
        }
    }

    /**
     * Decides on what the topic says, and writes that before anybody else writes anything.
     *
     * @param decision called again if somebody else came first; what it throws is thrown, and nothing is written
     */
    public synchronized <T> T write(Function<RegistryState, Change<T>> decision) {
        for (int i = 0; i < ATTEMPTS; i++) {
            try {
                Change<T> change = decide(decision);
                if (!change.records().isEmpty()) {
                    awaitRead(writer().write(change.records()));
                }
                return change.answer();
            } catch (TopicWriter.OvertakenException e) {
                closeWriter();
            } catch (KafkaException e) {
                closeWriter();
                throw unavailable(e);
            } catch (RegistryUnavailableException e) {
                closeWriter(); // it may be written all the same: the next decision reads everything first
                throw e;
            }
        }
        throw new RegistryUnavailableException(
                "Other registries over " + bootstrapServers + " write all the time; try again.");
    }

    /** Who wrote last knows all there is, unless another one has begun to write; that shows when this one writes. */
    private <T> Change<T> decide(Function<RegistryState, Change<T>> decision) throws TopicWriter.OvertakenException {
        if (writer != null) {
            try {
                return read(decision);
            } catch (RuntimeException e) {
                // Refused, perhaps for something that is not so any more.
            }
        }
        writer();
        catchUp();
        return read(decision);
    }

    private TopicWriter writer() throws TopicWriter.OvertakenException {
        if (writer == null) {
            writer = new TopicWriter(clients(), TIMEOUT);
        }
        return writer;
    }

    private void closeWriter() {
        if (writer != null) {
            writer.close();
            writer = null;
        }
    }

    private <T> T await(Future<T> answer) {
        try {
            return answer.get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw unavailable(e.getCause() == null ? e : e.getCause());
        } catch (TimeoutException e) {
            throw unavailable(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw unavailable(e);
        }
    }

    private RegistryUnavailableException unavailable(Throwable cause) {
        String why = cause instanceof TimeoutException
                ? "no answer within " + TIMEOUT.toMillis() + " ms"
                : cause.getMessage();
        return new RegistryUnavailableException(
                "The log at " + bootstrapServers + " cannot store or read schemas: " + why, cause);
    }

    @Override
    public void close() {
        follower.close();
        synchronized (this) {
            closeWriter();
        }
        admin.close(Duration.ZERO);
    }
}
