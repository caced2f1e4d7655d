package io.millrace.connect.kafka;

import io.millrace.base.Threads;
import io.millrace.kafka.ConsumerProfile;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.ListOffsetsResult;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fetches for all readers of a cluster that are at the ends of their partitions, with one consumer and one thread.
 *
 * <p>It handles only the ordinary case. If a partition has a backlog, an error, no leader or another topic id, or the cluster does not answer,
 * it closes the {@link FetchedTail}. The readers then poll as if they were alone, and so find and report the cause themselves. Thread-safe.
 */
final class SharedConsumer {
    private static final Logger LOG = LoggerFactory.getLogger(SharedConsumer.class);

    /** Kafka's {@code fetch.max.wait.ms}. */
    private static final Duration POLL = Duration.ofMillis(500);

    /** After this time without an answer to a fetch, the brokers are asked. */
    private static final long SILENCE_NANOS = 3 * POLL.toNanos();

    /** One thread cannot fetch the backlogs of all readers. */
    private static final long MAX_LAG = 65_536;

    /** Settings in which tables may differ and still share the consumer. */
    private static final Set<String> OF_ONE_READER = Set.of(
            ConsumerConfig.GROUP_ID_CONFIG,
            ConsumerConfig.GROUP_INSTANCE_ID_CONFIG,
            ConsumerConfig.AUTO_OFFSET_RESET_CONFIG);

    /** By their settings, which include the login. Also the lock for {@link #tails}. */
    private static final Map<Map<String, String>, SharedConsumer> RUNNING = new HashMap<>();

    private final Map<String, String> settings;
    private final ClientProperties properties;
    private final Map<TopicPartition, FetchedTail> tails = new HashMap<>();
    private volatile boolean hasChanged = true;

    // Of its thread.
    private Map<TopicPartition, FetchedTail> assigned = Map.of();
    private boolean isVerified;

    private SharedConsumer(Map<String, String> settings) {
        this.settings = settings;
        this.properties = ClientProperties.of(settings, "millrace-sources");
    }

    /**
     * Has a partition fetched for a reader, from its position on unless others read it already.
     *
     * @param onChange is told when there are events, or the subscription is cancelled; it must not block
     * @return null if others read a topic of that name with another id
     */
    static FetchedTail.@Nullable Subscription subscribe(
            ClientProperties properties,
            TopicPartition partition,
            Uuid topicId,
            LongSupplier position,
            Runnable onChange) {
        Map<String, String> settings = settingsOf(properties);
        synchronized (RUNNING) {
            SharedConsumer shared = RUNNING.computeIfAbsent(settings, SharedConsumer::start);
            FetchedTail tail = shared.tails.get(partition);
            if (tail == null) {
                tail = new FetchedTail(topicId, position.getAsLong());
                shared.tails.put(partition, tail);
                shared.hasChanged = true;
            }
            return tail.topicId().equals(topicId) ? tail.subscribe(position, onChange) : null;
        }
    }

    private static Map<String, String> settingsOf(ClientProperties properties) {
        Map<String, String> settings = new HashMap<>(properties.given());
        settings.keySet().removeAll(OF_ONE_READER);
        return settings;
    }

    /** The tail for the readers that have these settings, and so this login; null if there are none. */
    static @Nullable FetchedTail tailOf(ClientProperties properties, TopicPartition partition) {
        Map<String, String> settings = settingsOf(properties);
        synchronized (RUNNING) {
            SharedConsumer shared = RUNNING.get(settings);
            return shared == null ? null : shared.tails.get(partition);
        }
    }

    private static SharedConsumer start(Map<String, String> settings) {
        SharedConsumer started = new SharedConsumer(settings);
        Threads.startDaemon("millrace-kafka-shared-consumer", started::run);
        return started;
    }

    private void run() {
        try {
            ConsumerFetcher consumer = new ConsumerFetcher(properties.clients(), ConsumerProfile.SOURCE);
            try {
                fetch(consumer);
            } finally {
                dismissAll();
                consumer.close();
            }
        } catch (RuntimeException e) {
            LOG.debug("The readers of {} poll by themselves again.", properties.bootstrapServers(), e);
        } finally {
            dismissAll();
        }
    }

    /** The next subscription starts another instance. */
    private void dismissAll() {
        synchronized (RUNNING) {
            RUNNING.remove(settings, this);
            tails.values().forEach(FetchedTail::close);
            tails.clear();
        }
    }

    private void fetch(ConsumerFetcher consumer) {
        long lastFetches = 0;
        long reviewedNanos = System.nanoTime();
        long answeredNanos = reviewedNanos;
        while (!hasChanged || assign(consumer)) {
            Map<TopicPartition, Events> records = poll(consumer);
            long now = System.nanoTime();
            boolean reviewsAll = records.isEmpty() || now - reviewedNanos >= POLL.toNanos();
            if (reviewsAll) {
                reviewedNanos = now;
                long newFetches = consumer.answers();
                answeredNanos = newFetches == lastFetches ? answeredNanos : now;
                lastFetches = newFetches;
            }
            // A consumer cannot fetch from a recreated topic before it has new metadata.
            if (!isVerified || consumer.hasNewMetadata() || now - answeredNanos > SILENCE_NANOS) {
                consumer.forgetNewMetadata();
                verify();
                answeredNanos = System.nanoTime();
            }
            assigned.forEach((partition, tail) -> {
                Events events = records.getOrDefault(partition, Events.NONE);
                // The markers of transactions move a position without a record.
                if (reviewsAll || !events.isEmpty() || position(consumer, partition) > tail.end()) {
                    publish(consumer, partition, events);
                }
            });
        }
    }

    /** {@link FetchedTail#UNKNOWN} while it is being validated, as after a leader has changed. */
    private static long position(Fetcher consumer, TopicPartition partition) {
        try {
            return consumer.position(partition, Duration.ZERO);
        } catch (TimeoutException e) {
            return FetchedTail.UNKNOWN;
        }
    }

    /** Has the consumer fetch what has readers; returns false if nothing has. */
    private boolean assign(Fetcher consumer) {
        Map<TopicPartition, FetchedTail> before = assigned;
        synchronized (RUNNING) {
            hasChanged = false;
            tails.values().removeIf(FetchedTail::closeIfUnused);
            assigned = Map.copyOf(tails);
            if (tails.isEmpty()) {
                RUNNING.remove(settings, this);
                return false;
            }
        }
        consumer.assign(assigned.keySet());
        assigned.forEach((partition, tail) -> {
            if (!tail.equals(before.get(partition))) {
                consumer.seek(partition, tail.end());
                isVerified = false;
            }
        });
        return true;
    }

    private Map<TopicPartition, Events> poll(Fetcher consumer) {
        Set<TopicPartition> paused = new HashSet<>();
        assigned.forEach((partition, tail) -> {
            if (!tail.prepareFetch(offset -> consumer.seek(partition, offset))) {
                paused.add(partition);
            }
        });
        consumer.pauseOnly(paused);
        try {
            return consumer.poll(POLL);
        } catch (OffsetOutOfRangeException e) {
            e.partitions().forEach(this::dismiss);
            return Map.of();
        }
    }

    private void publish(Fetcher consumer, TopicPartition partition, Events events) {
        FetchedTail tail = assigned.get(partition);
        if (tail == null || tail.closeIfUnused()) {
            hasChanged = true;
            return;
        }
        long next = events.isEmpty() ? tail.end() : events.offset(events.size() - 1) + 1;
        next = Math.max(next, position(consumer, partition));
        OptionalLong lag = consumer.currentLag(partition);
        tail.append(events, next, lag);
        if (lag.orElse(0) > MAX_LAG && !tail.isPaused()) {
            dismiss(partition);
        }
    }

    private void dismiss(TopicPartition partition) {
        FetchedTail tail = assigned.get(partition);
        if (tail != null) {
            tail.close();
        }
        hasChanged = true;
    }

    /** Dismisses the partitions whose topics are other ones now, or whose leaders do not answer. */
    private void verify() {
        isVerified = true;
        SharedAdmin shared = SharedAdmin.take(properties);
        try {
            int timeoutMillis = (int) KafkaReader.PROBE_TIMEOUT.toMillis();
            Set<String> names =
                    assigned.keySet().stream().map(TopicPartition::topic).collect(Collectors.toSet());
            Map<String, KafkaFuture<TopicDescription>> topics = shared.admin()
                    .describeTopics(names, new DescribeTopicsOptions().timeoutMs(timeoutMillis))
                    .topicNameValues();
            Map<TopicPartition, OffsetSpec> same = new HashMap<>();
            assigned.forEach((partition, tail) -> {
                TopicDescription topic = resultOf(Objects.requireNonNull(topics.get(partition.topic())));
                if (topic != null && topic.topicId().equals(tail.topicId())) {
                    same.put(partition, OffsetSpec.latest());
                } else {
                    dismiss(partition);
                }
            });
            ListOffsetsResult ends =
                    shared.admin().listOffsets(same, new ListOffsetsOptions().timeoutMs(timeoutMillis));
            same.keySet().stream()
                    .filter(partition -> resultOf(ends.partitionResult(partition)) == null)
                    .forEach(this::dismiss);
        } finally {
            shared.release();
        }
    }

    /** Null if the request has failed. */
    private static <T> @Nullable T resultOf(KafkaFuture<T> request) {
        try {
            return request.get();
        } catch (ExecutionException e) {
            return null;
        } catch (InterruptedException e) {
            throw new InterruptException(e);
        }
    }
}
