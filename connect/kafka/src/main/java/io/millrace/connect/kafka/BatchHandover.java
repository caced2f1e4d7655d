package io.millrace.connect.kafka;

import io.millrace.connect.records.WrittenRows;
import io.millrace.kafka.BatchHeaders;
import io.millrace.kafka.ProduceClient;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Gives the record batches of a transaction to the readers in this process, exactly as a fetch would return them.
 *
 * <p>{@link Fingerprints} include the leader epoch, which a producer is not told. Leader epochs never decrease, so if the same one is reported before the
 * write, and afterwards with a stable offset beyond the batches, that leader has appended them. The stable offset also shows that a replay could fetch
 * them now. In every other case, the readers fetch the partition. Used by the producer's thread.
 */
final class BatchHandover {
    /** The markers of a transaction reach its partitions a moment after its commit. */
    private static final long MAX_WAIT_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long MIN_PAUSE_NANOS = TimeUnit.MICROSECONDS.toNanos(250);
    private static final long MAX_FIRST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(8);

    private final ProduceClient client;
    private final ClientProperties properties;
    private final Map<TopicPartition, Written> written = new HashMap<>();
    private long bytes;

    /** Adapts to the cluster, so that the first request usually finds the markers. */
    private long firstPauseNanos = MIN_PAUSE_NANOS;

    private static final class Written {
        private final FetchedTail tail;
        private final int leaderEpoch;
        private final List<FetchedTail.WrittenBatch> batches = new ArrayList<>();
        private long start;
        private long end;

        Written(FetchedTail tail) {
            this.tail = tail;
            this.leaderEpoch = tail.leaderEpoch();
        }
    }

    BatchHandover(ProduceClient client, ClientProperties properties) {
        this.client = client;
        this.properties = properties;
    }

    /** Called before the transaction's first batch for a partition is sent. */
    void beforeWriting(TopicPartition partition) {
        FetchedTail tail = SharedConsumer.tailOf(properties, partition);
        if (tail == null) {
            return;
        }
        if (tail.leaderEpoch() == Events.NO_LEADER_EPOCH) {
            client.stableEnds(Set.of(partition), System.nanoTime() + MAX_WAIT_NANOS)
                    .values()
                    .forEach(end -> tail.setLeaderEpoch(end.leaderEpoch()));
        }
        written.put(partition, new Written(tail));
    }

    /** @param isUnchanged false if the broker has replaced the timestamps */
    void addBatch(TopicPartition partition, byte[] batch, long offset, boolean isUnchanged) {
        Written own = written.get(partition);
        if (own == null) {
            return;
        }
        if (own.batches.isEmpty()) {
            own.start = offset;
            own.end = offset;
        }
        bytes += batch.length;
        if (!isUnchanged
                || offset != own.end
                || own.leaderEpoch == Events.NO_LEADER_EPOCH
                || bytes > FetchedTail.MAX_BYTES_OF_ALL) {
            drop(partition);
            return;
        }
        BatchHeaders.setPosition(batch, offset, own.leaderEpoch);
        own.end += BatchHeaders.recordCount(batch);
        own.batches.add(new FetchedTail.WrittenBatch(partition, ByteBuffer.wrap(batch), own.end, new ArrayList<>()));
    }

    /** The rows of some records in the batch that was added last. */
    void addRows(TopicPartition partition, WrittenRows rows) {
        Written own = written.get(partition);
        if (own != null) {
            bytes += rows.heapBytes();
            own.batches.get(own.batches.size() - 1).rows().add(rows);
        }
    }

    /** Stops the fetching of the partitions before the batches become visible. */
    void beforeCommit() {
        written.values().removeIf(own -> !own.tail.expectWritten(own.start));
    }

    void afterCommit() {
        long deadline = System.nanoTime() + MAX_WAIT_NANOS;
        for (long pause = firstPauseNanos; !written.isEmpty() && System.nanoTime() + pause - deadline < 0; pause *= 2) {
            LockSupport.parkNanos(pause);
            firstPauseNanos = Math.max(MIN_PAUSE_NANOS, Math.min(pause * 3 / 4, MAX_FIRST_PAUSE_NANOS));
            Set<TopicPartition> asked = Set.copyOf(written.keySet());
            Map<TopicPartition, ProduceClient.StableEnd> ends = client.stableEnds(asked, deadline);
            asked.forEach(partition -> settle(partition, ends.get(partition)));
        }
        cancel();
    }

    private void settle(TopicPartition partition, ProduceClient.@Nullable StableEnd stable) {
        Written own = Objects.requireNonNull(written.get(partition));
        if (stable == null || stable.leaderEpoch() != own.leaderEpoch || stable.offset() > own.end + 1) {
            own.tail.setLeaderEpoch(Events.NO_LEADER_EPOCH);
            drop(partition);
        } else if (stable.offset() == own.end + 1) { // only the transaction's marker follows the batches
            own.tail.appendWritten(own.start, own.batches, stable.offset());
            written.remove(partition);
        }
    }

    private void drop(TopicPartition partition) {
        Objects.requireNonNull(written.remove(partition)).tail.requireFetch();
    }

    /** Leaves what was not handed over to be fetched. */
    void cancel() {
        Set.copyOf(written.keySet()).forEach(this::drop);
        bytes = 0;
    }
}
