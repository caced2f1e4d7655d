package io.millrace.connect.kafka;

import io.millrace.kafka.ConsumerProfile;
import io.millrace.kafka.FetchClient;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.WakeupException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fetches from a cluster with a {@link BatchReader} while all goes well, and otherwise with Kafka's consumer. Only one of them is open at a time.
 *
 * <p>After any failure, and for a request other than a fetch, a consumer continues at the same positions. So every retry and every exception is the
 * consumer's. When it has read enough events, a batch reader takes over again. Each change is a seek, after which
 * {@link PartitionSplit#accepts} finds a log that a new leader has truncated.
 */
final class RemoteFetcher implements Fetcher {
    private static final Logger LOG = LoggerFactory.getLogger(RemoteFetcher.class);

    /** Fewer events do not repay new connections. */
    static final long EVENTS_PER_CHANGE = 65_536;

    private final ClientProperties properties;
    private final ConsumerProfile profile;
    private final boolean needsConsumer;
    private final AtomicBoolean isWoken = new AtomicBoolean();

    private Set<TopicPartition> assigned = Set.of();
    private final Set<TopicPartition> paused = new HashSet<>();

    /** Out of date while there is a consumer. */
    private final Map<TopicPartition, Long> positions = new HashMap<>();

    private volatile @Nullable BatchReader batches;
    private volatile @Nullable ConsumerFetcher consumer;
    private long eventsSinceChange;

    /** How many events the consumer reads. It doubles while batch readers end early. */
    private long eventsOfConsumer = EVENTS_PER_CHANGE / 2;

    private int seenMetadataVersion;

    /** Of a client that was closed since. */
    private boolean hadNewMetadata;

    RemoteFetcher(ClientProperties properties, ConsumerProfile profile) {
        this.properties = properties;
        this.profile = profile;
        this.needsConsumer = properties.needsConsumer();
    }

    @Override
    public void assign(Collection<TopicPartition> partitions) {
        assigned = Set.copyOf(partitions);
        positions.keySet().retainAll(assigned);
        paused.retainAll(assigned);
        if (consumer != null) {
            consumer.assign(partitions);
        } else if (batches != null) {
            batches.assign(assigned);
        }
    }

    @Override
    public void seek(TopicPartition partition, long offset) {
        positions.put(partition, offset);
        if (consumer != null) {
            consumer.seek(partition, offset);
        } else if (batches != null) {
            batches.seek(partition, offset);
        }
    }

    @Override
    public void pauseOnly(Set<TopicPartition> partitions) {
        paused.clear();
        paused.addAll(partitions);
        if (consumer != null) {
            consumer.pauseOnly(partitions);
        }
    }

    @Override
    public Map<TopicPartition, Events> poll(Duration timeout) {
        if (consumer != null && !needsConsumer && eventsSinceChange >= eventsOfConsumer) {
            leaveConsumer(consumer);
        }
        Map<TopicPartition, Events> events = consumer != null || needsConsumer ? null : pollBatches(timeout);
        if (events == null) {
            events = withConsumer(opened -> opened.poll(timeout));
        }
        for (Events each : events.values()) {
            eventsSinceChange += each.size();
        }
        return events;
    }

    /** Null, with no position moved, if the consumer has to continue. */
    private @Nullable Map<TopicPartition, Events> pollBatches(Duration timeout) {
        long deadline = System.nanoTime() + timeout.toNanos();
        Duration left = timeout;
        Map<TopicPartition, BatchReader.Portion> portions;
        try {
            BatchReader reader = batches();
            do {
                throwIfWoken();
                if (Thread.interrupted()) {
                    throw new InterruptException(new InterruptedException());
                }
                portions = reader.poll(paused, left);
                left = Duration.ofNanos(deadline - System.nanoTime());
            } while (portions.isEmpty() && left.toMillis() > 0);
        } catch (WakeupException | InterruptException e) {
            throw e;
        } catch (KafkaException | LinkageError e) {
            // A job of Flink SQL has the client of Flink's connector, whose internal classes differ.
            LOG.debug("A consumer continues to fetch {}.", assigned, e);
            return null;
        }
        Map<TopicPartition, Events> events = new HashMap<>();
        portions.forEach((name, portion) -> {
            positions.put(name, portion.nextOffset());
            if (!portion.events().isEmpty()) {
                events.put(name, portion.events());
            }
        });
        return events;
    }

    private void throwIfWoken() {
        if (isWoken.getAndSet(false)) {
            throw new WakeupException();
        }
    }

    private BatchReader batches() {
        BatchReader opened = batches;
        if (opened == null) {
            opened = new BatchReader(new FetchClient(properties.clients().settings(profile)));
            batches = opened;
            seenMetadataVersion = 0;
            opened.assign(assigned);
            positions.forEach(opened::seek);
        }
        return opened;
    }

    private <T> T withConsumer(Function<Fetcher, T> call) {
        ConsumerFetcher opened = consumer;
        if (opened == null) {
            eventsOfConsumer = eventsSinceChange < eventsOfConsumer ? 2 * eventsOfConsumer : EVENTS_PER_CHANGE;
            closeClient();
            opened = new ConsumerFetcher(properties.clients(), profile);
            consumer = opened;
            if (!assigned.isEmpty()) {
                opened.assign(assigned);
                positions.forEach(opened::seek);
                opened.pauseOnly(paused);
            }
            throwIfWoken();
        }
        try {
            return call.apply(opened);
        } catch (WakeupException e) {
            isWoken.set(false);
            throw e;
        }
    }

    private void leaveConsumer(Fetcher opened) {
        try {
            assigned.forEach(name -> positions.put(name, opened.position(name, Duration.ZERO)));
        } catch (TimeoutException e) {
            return; // a position is being validated, as after a leader has changed
        }
        closeClient();
    }

    private void closeClient() {
        hadNewMetadata = hasNewMetadata();
        eventsSinceChange = 0;
        BatchReader oldBatches = batches;
        Fetcher oldConsumer = consumer;
        batches = null;
        consumer = null;
        if (oldBatches != null) {
            oldBatches.close();
        } else if (oldConsumer != null) {
            oldConsumer.close();
        }
    }

    boolean usesConsumer() {
        return consumer != null;
    }

    /** A poll returns nothing both when there are no events and when there is no broker. This changes whenever a fetch is answered. */
    long answers() {
        if (consumer != null) {
            return consumer.answers();
        }
        return batches == null ? 0 : batches.answers();
    }

    @Override
    public void release() {
        if (batches != null) {
            batches.release();
        }
    }

    @Override
    public long position(TopicPartition partition, Duration timeout) {
        return consumer != null
                ? consumer.position(partition, timeout)
                : Objects.requireNonNull(positions.get(partition), "the partition has no position");
    }

    @Override
    public OptionalLong currentLag(TopicPartition partition) {
        if (consumer != null) {
            return consumer.currentLag(partition);
        }
        OptionalLong end = batches == null ? OptionalLong.empty() : batches.end(partition);
        return end.isEmpty() ? end : OptionalLong.of(Math.max(0, end.getAsLong() - position(partition, Duration.ZERO)));
    }

    @Override
    public Map<TopicPartition, Long> beginningOffsets(Collection<TopicPartition> partitions, Duration timeout) {
        return withConsumer(opened -> opened.beginningOffsets(partitions, timeout));
    }

    @Override
    public Map<TopicPartition, Long> endOffsets(Collection<TopicPartition> partitions, Duration timeout) {
        return withConsumer(opened -> opened.endOffsets(partitions, timeout));
    }

    @Override
    public List<TopicPartition> allPartitions(Duration timeout) {
        return withConsumer(opened -> opened.allPartitions(timeout));
    }

    @Override
    public boolean hasNewMetadata() {
        return hadNewMetadata
                || (consumer != null && consumer.hasNewMetadata())
                || (batches != null && batches.metadataVersion() != seenMetadataVersion);
    }

    @Override
    public void forgetNewMetadata() {
        hadNewMetadata = false;
        if (consumer != null) {
            consumer.forgetNewMetadata();
        } else if (batches != null) {
            seenMetadataVersion = batches.metadataVersion();
        }
    }

    @Override
    public boolean isRemote() {
        return true;
    }

    @Override
    public void wakeup() {
        isWoken.set(true); // for a client that is opened meanwhile
        BatchReader openBatches = batches;
        Fetcher openConsumer = consumer;
        if (openBatches != null) {
            openBatches.wakeup();
        } else if (openConsumer != null) {
            openConsumer.wakeup();
        }
    }

    @Override
    public void close() {
        closeClient();
    }
}
