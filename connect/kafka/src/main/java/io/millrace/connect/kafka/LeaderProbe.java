package io.millrace.connect.kafka;

import io.millrace.base.Threads;
import io.millrace.data.MillraceException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.ListOffsetsResult;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the partitions of a source whose leaders do not respond. A reader cannot tell such a partition from one without new events, as long as
 * another broker responds. So the end offset of each partition that has not advanced is requested in the background. Thread-safe.
 */
final class LeaderProbe {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderProbe.class);
    private static final Duration INTERVAL = Duration.ofSeconds(5);
    private static final Duration INTERVAL_AFTER_FAILURE = Duration.ofSeconds(1);
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final ScheduledExecutorService TIMER = Threads.timerOnDemand("millrace-kafka-leader-probe");

    private final ClientProperties properties;
    private final Supplier<List<PartitionSplit>> splits;
    private final Runnable onFailure;

    /** The splits whose last request has timed out, with their positions before it. */
    private volatile Map<PartitionSplit, Long> unavailable = Map.of();

    private volatile @Nullable MillraceException failure;

    // Guarded by this.
    private final BrokerRetries retries;
    private Map<PartitionSplit, Long> positions = Map.of();
    private @Nullable SharedAdmin admin;
    private @Nullable Future<?> next;
    private boolean isClosed;

    /**
     * @param splits gives those that are being read, on any thread
     * @param onFailure runs when {@link #throwIfFailed} has begun to throw; it must not block
     */
    LeaderProbe(ClientProperties properties, String table, Supplier<List<PartitionSplit>> splits, Runnable onFailure) {
        this.properties = properties;
        this.splits = splits;
        this.onFailure = onFailure;
        this.retries = BrokerRetries.whileReading(properties, table);
    }

    synchronized void start() {
        if (!isClosed && admin == null) {
            admin = SharedAdmin.takeForLong(properties);
            schedule(INTERVAL);
        }
    }

    private void schedule(Duration delay) {
        next = TIMER.schedule(() -> orRetry(this::probe), delay.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Each step schedules the next, so one that fails would end the probing. */
    private synchronized void orRetry(Runnable step) {
        try {
            step.run();
        } catch (RuntimeException e) {
            if (!isClosed) {
                LOG.warn("The leaders of partitions on {} cannot be probed.", properties.bootstrapServers(), e);
                schedule(INTERVAL);
            }
        }
    }

    private synchronized void probe() {
        if (admin == null) {
            return;
        }
        Map<PartitionSplit, Long> before = positions;
        positions = new HashMap<>();
        splits.get().forEach(split -> positions.put(split, split.position()));
        Map<PartitionSplit, Long> idle = new HashMap<>(positions);
        idle.entrySet().retainAll(before.entrySet());

        Map<TopicPartition, OffsetSpec> request = new HashMap<>();
        idle.keySet().forEach(split -> request.put(split.partition(), OffsetSpec.latest()));
        ListOffsetsResult ends =
                admin.admin().listOffsets(request, new ListOffsetsOptions().timeoutMs((int) TIMEOUT.toMillis()));
        var unused =
                ends.all().whenComplete((offsets, error) -> TIMER.execute(() -> orRetry(() -> record(idle, ends))));
    }

    private synchronized void record(Map<PartitionSplit, Long> idle, ListOffsetsResult ends) {
        if (isClosed) {
            return;
        }
        idle.keySet().removeIf(split -> !hasTimedOut(ends.partitionResult(split.partition())));
        unavailable = idle;
        String partitions = unavailablePartitions();
        if (partitions == null) {
            retries.answered();
            schedule(INTERVAL);
            return;
        }
        try {
            retries.noAnswer(new TimeoutException(partitions));
            schedule(INTERVAL_AFTER_FAILURE);
        } catch (MillraceException e) {
            failure = e;
            onFailure.run();
        }
    }

    /** Readers get every other error themselves, such as a missing topic or permission. */
    private static boolean hasTimedOut(KafkaFuture<?> completed) {
        return completed
                .toCompletionStage()
                .handle((result, error) -> error instanceof TimeoutException)
                .toCompletableFuture()
                .join();
    }

    /** Leaves out those that have advanced since the request, or are no longer read. Null if none is left. */
    private @Nullable String unavailablePartitions() {
        Map<PartitionSplit, Long> timedOut = unavailable;
        if (timedOut.isEmpty()) {
            return null;
        }
        List<String> names = splits.get().stream()
                .filter(split -> Objects.equals(timedOut.get(split), split.position()))
                .map(PartitionSplit::name)
                .sorted()
                .toList();
        if (names.isEmpty()) {
            return null;
        }
        return "no leader responds for partition " + names.get(0)
                + (names.size() == 1 ? "" : " and " + (names.size() - 1) + " more");
    }

    /** The cluster, since when, and the partitions; null if all leaders respond. */
    @Nullable
    String waitingFor() {
        String cluster = retries.waitingFor();
        String partitions = unavailablePartitions();
        return cluster == null || partitions == null ? null : cluster + ": " + partitions;
    }

    /** @throws MillraceException if a partition has been unavailable for longer than the table's {@code default.api.timeout.ms} */
    void throwIfFailed() {
        MillraceException known = failure;
        if (known != null) {
            throw known;
        }
    }

    void close() {
        SharedAdmin taken;
        synchronized (this) {
            isClosed = true;
            taken = admin;
            admin = null;
            if (next != null) {
                next.cancel(false);
            }
        }
        if (taken != null) {
            taken.release();
        }
    }
}
