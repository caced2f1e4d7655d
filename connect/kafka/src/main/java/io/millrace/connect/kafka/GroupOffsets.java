package io.millrace.connect.kafka;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConsumerGroupOffsetsOptions;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.RetriableException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the positions of committed epochs in a consumer group, for those who look at the group from outside and for
 * {@code scan.startup.mode = group-offsets}. The engine itself does not depend on it, so failing is a warning.
 *
 * <p>Epochs are committed every few milliseconds; the group hears of the newest one at most every
 * {@value #INTERVAL_MILLIS} ms, also when no further one comes, and never waits in the way of an epoch. Used by the commit
 * thread, and closed by any.
 */
final class GroupOffsets implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(GroupOffsets.class);
    private static final long INTERVAL_MILLIS = 500;
    private static final long CLOSE_MILLIS = 1_000;

    /** The client outlives this pipeline, and must not deliver its positions long after a successor's. */
    private static final int TIMEOUT_MILLIS = 5_000;

    private static final String TOPIC_ID = "topic-id=";

    private final SharedAdmin shared;
    private final Admin admin;
    private final String groupId;
    private Map<TopicPartition, OffsetAndMetadata> waiting = new HashMap<>();
    private @Nullable KafkaFuture<Void> underWay;
    private long lastSentNanos = System.nanoTime() - TimeUnit.MILLISECONDS.toNanos(INTERVAL_MILLIS);
    private boolean isScheduled;
    private boolean failed;
    private boolean closed;

    GroupOffsets(ClientProperties properties, String groupId) {
        this.shared = SharedAdmin.takeForLong(properties);
        this.admin = shared.admin();
        this.groupId = groupId;
    }

    /**
     * A position, with the id of the topic it is in: a topic of the same name that is made later has another.
     *
     * @param topicId null if it is not known yet
     */
    static OffsetAndMetadata position(long offset, @Nullable Uuid topicId) {
        return topicId == null ? new OffsetAndMetadata(offset) : new OffsetAndMetadata(offset, TOPIC_ID + topicId);
    }

    /** Whether the position is in this topic and not in an earlier one of its name; true if whoever kept it does not say. */
    static boolean isIn(Uuid topicId, OffsetAndMetadata position) {
        String note = position.metadata();
        return !note.startsWith(TOPIC_ID) || note.equals(TOPIC_ID + topicId);
    }

    synchronized void commit(Map<TopicPartition, OffsetAndMetadata> positions) {
        waiting.putAll(positions);
        sendWhenDue();
    }

    private synchronized void sendWhenDue() {
        if (isScheduled || closed || waiting.isEmpty()) {
            return;
        }
        long dueNanos = lastSentNanos + TimeUnit.MILLISECONDS.toNanos(INTERVAL_MILLIS) - System.nanoTime();
        if (dueNanos <= 0 && (underWay == null || underWay.isDone())) {
            send();
            return;
        }
        isScheduled = true;
        Executor later = CompletableFuture.delayedExecutor(
                Math.max(dueNanos, TimeUnit.MILLISECONDS.toNanos(INTERVAL_MILLIS / 10)), TimeUnit.NANOSECONDS);
        later.execute(() -> {
            synchronized (this) {
                isScheduled = false;
                sendWhenDue();
            }
        });
    }

    private synchronized void send() {
        if (closed || waiting.isEmpty()) {
            return;
        }
        Map<TopicPartition, OffsetAndMetadata> sent = waiting;
        waiting = new HashMap<>();
        lastSentNanos = System.nanoTime();
        var options = new AlterConsumerGroupOffsetsOptions().timeoutMs(TIMEOUT_MILLIS);
        underWay = admin.alterConsumerGroupOffsets(groupId, sent, options).all().whenComplete((done, failure) -> {
            if (failure != null) {
                sendAgain(sent, failure);
            }
        });
    }

    /** The newest positions are worth another try; the engine has no more of them while no event comes. */
    private synchronized void sendAgain(Map<TopicPartition, OffsetAndMetadata> sent, Throwable failure) {
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        if (cause instanceof RetriableException) {
            sent.forEach(waiting::putIfAbsent);
            sendWhenDue();
        } else {
            warnOnce(cause);
        }
    }

    private synchronized void warnOnce(Throwable failure) {
        if (!failed) {
            failed = true;
            LOG.warn(
                    "Offsets cannot be committed to the consumer group '{}' ({}); processing continues.",
                    groupId,
                    failure.getMessage());
        }
    }

    /** Sends what is left, and waits a little for it. */
    @Override
    public void close() {
        KafkaFuture<Void> before;
        synchronized (this) {
            if (closed) {
                return;
            }
            before = underWay;
        }
        await(before);
        KafkaFuture<Void> last;
        synchronized (this) {
            if (closed) {
                return;
            }
            send();
            closed = true;
            last = underWay;
        }
        await(last);
        shared.release();
    }

    private static void await(@Nullable KafkaFuture<Void> future) {
        if (future == null) {
            return;
        }
        try {
            future.get(CLOSE_MILLIS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            LOG.debug("Offsets were not committed at the end.", e);
        }
    }
}
