package io.millrace.connect.kafka;

import io.millrace.connect.records.WrittenRows;
import io.millrace.dataflow.DeadLetter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.ObjLongConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/** What a table has of an epoch, what had to leave it, and where the last attempt has put its events. */
final class TransactionPart {
    /** A {@link Placement} takes twelve bytes for each. */
    private static final long MAX_PLACED_EVENTS =
            Math.min(1 << 28, Runtime.getRuntime().maxMemory() / 512);

    private final TransactionalTable table;
    private final long epoch;
    private final List<DeadLetter> refused = new ArrayList<>();
    private final List<ProducerRecord<byte[], byte[]>> markers = new ArrayList<>();
    private final Map<TopicPartition, Long> ends = new ConcurrentHashMap<>();
    private boolean tracksEnds;
    private List<StagedEvents> staged;
    private volatile @Nullable Placement placement;

    /** By event, its partition and offset. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Placement(int[] partitions, long[] offsets) {}

    TransactionPart(TransactionalTable table, long epoch, List<StagedEvents> staged) {
        this.table = table;
        this.epoch = epoch;
        this.staged = staged;
        staged.forEach(events -> refused.addAll(events.refused()));
        staged.forEach(events -> markers.addAll(events.markers()));
        this.tracksEnds = table.servedTopic() != null;
    }

    /** Has {@link #ends} filled, which is otherwise done only for served tables. */
    void trackEnds() {
        tracksEnds = true;
    }

    TransactionalTable table() {
        return table;
    }

    long epoch() {
        return epoch;
    }

    /** Null unless all its events are staged as columns. */
    @Nullable
    List<StagedColumns> columns() {
        List<StagedColumns> all = new ArrayList<>(staged.size());
        for (StagedEvents events : staged) {
            StagedColumns columns = events.columns();
            if (columns == null) {
                return null;
            }
            all.add(columns);
        }
        return all;
    }

    List<ProducerRecord<byte[], byte[]>> markers() {
        return markers;
    }

    List<DeadLetter> refused() {
        return refused;
    }

    /** The offset behind the last of these events in each partition. Complete once they are committed. */
    Map<TopicPartition, Long> ends() {
        return ends;
    }

    /** Complete once the events are committed. Null unless all have {@linkplain StagedEvents#columns columns}, and are stored as they were sent. */
    @Nullable
    Placement placement() {
        return placement;
    }

    long eventCount() {
        return staged.stream().mapToLong(StagedEvents::eventCount).sum();
    }

    long bytes() {
        return staged.stream().mapToLong(StagedEvents::bytes).sum();
    }

    /** An event that waits on disk is another object each time, so it is known by its index. */
    void forEachEvent(ObjLongConsumer<ProducerRecord<byte[], byte[]>> action) {
        long index = 0;
        for (StagedEvents events : staged) {
            for (ProducerRecord<byte[], byte[]> event : events) {
                action.accept(event, index++);
            }
        }
    }

    /** Forgets an attempt that was aborted. */
    void beginAttempt() {
        ends.clear();
        boolean hasColumns = columns() != null && eventCount() <= MAX_PLACED_EVENTS;
        int count = hasColumns ? Math.toIntExact(eventCount()) : 0;
        placement = hasColumns ? new Placement(new int[count], new long[count]) : null;
    }

    /** Called by the producer's thread. */
    void acknowledged(long index, ProducerRecord<byte[], byte[]> sent, RecordMetadata stored) {
        if (tracksEnds) {
            // A batch that is retried can be acknowledged after a later one.
            ends.merge(new TopicPartition(stored.topic(), stored.partition()), stored.offset() + 1, Math::max);
        }
        Placement known = placement;
        if (known != null && stored.hasOffset() && Objects.equals(sent.timestamp(), stored.timestamp())) {
            known.partitions()[(int) index] = stored.partition();
            known.offsets()[(int) index] = stored.offset();
        } else {
            placement = null;
        }
    }

    /**
     * The same for rows that were sent as columns.
     *
     * @param firstIndex that of the first row in their batch
     */
    void acknowledged(long firstIndex, TopicPartition partition, WrittenRows rows, boolean isUnchanged) {
        long end = rows.endOffset();
        ends.merge(partition, end, Math::max);
        Placement known = isUnchanged ? placement : null;
        placement = known;
        for (long offset = rows.firstOffset(); known != null && offset < end; offset++) {
            int index = (int) firstIndex + rows.rowAt(offset);
            known.partitions()[index] = partition.partition();
            known.offsets()[index] = offset;
        }
    }

    /** Continues with fewer events. */
    void replace(StagedEvents left) {
        release();
        staged = List.of(left);
    }

    /** Deletes the files of its events. */
    void release() {
        staged.forEach(StagedEvents::close);
    }
}
