package io.millrace.connect.kafka;

import io.millrace.dataflow.DeadLetter;
import io.millrace.dataflow.StagedOutput;
import io.millrace.spill.SpillingList;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.jspecify.annotations.Nullable;

/**
 * What one writer has for Kafka in one epoch: encoded events, to be sent in this order, and the rows that cannot be events. Beyond a share
 * of the heap the events wait in a temporary file, which {@link #close} deletes.
 */
final class StagedEvents implements StagedOutput, Iterable<ProducerRecord<byte[], byte[]>>, AutoCloseable {
    /** An epoch has a writer for each of the sixteen shards. */
    static final long MAX_MEMORY_BYTES = Math.max(1 << 20, Runtime.getRuntime().maxMemory() / 128);

    /** The objects of an event, beside its bytes. */
    private static final int EVENT_OVERHEAD_BYTES = 128;

    private final SpillingList<ProducerRecord<byte[], byte[]>> events =
            new SpillingList<>(new EventCodec(), MAX_MEMORY_BYTES);
    private final List<DeadLetter> refused = new ArrayList<>();
    private final List<ProducerRecord<byte[], byte[]>> markers = new ArrayList<>();
    private long bytes;
    private @Nullable StagedColumns columns;

    /** The events of these rows. No others may be added. */
    static StagedEvents of(StagedColumns columns) {
        StagedEvents staged = new StagedEvents();
        staged.columns = columns;
        staged.bytes = columns.bytes();
        return staged;
    }

    void add(ProducerRecord<byte[], byte[]> event) {
        bytes += size(event);
        events.add(event, heapBytes(event));
    }

    void refuse(List<DeadLetter> letters) {
        refused.addAll(letters);
    }

    List<DeadLetter> refused() {
        return refused;
    }

    /** Adds a record for the topic of {@link EpochMarkers}, which is committed together with the events. */
    void addMarker(ProducerRecord<byte[], byte[]> marker) {
        markers.add(marker);
    }

    List<ProducerRecord<byte[], byte[]>> markers() {
        return markers;
    }

    /** Null if the events are encoded already. */
    @Nullable
    StagedColumns columns() {
        return columns;
    }

    long eventCount() {
        return columns == null ? events.size() : columns.rows();
    }

    @Override
    public Iterator<ProducerRecord<byte[], byte[]>> iterator() {
        return columns == null ? events.iterator() : columns.events();
    }

    @Override
    public long rows() {
        return eventCount() + refused.size();
    }

    @Override
    public long bytes() {
        return bytes;
    }

    /** The bytes of key and value. */
    static int size(ProducerRecord<byte[], byte[]> event) {
        return length(event.key()) + length(event.value());
    }

    static long heapBytes(ProducerRecord<byte[], byte[]> event) {
        return (long) EVENT_OVERHEAD_BYTES + size(event);
    }

    private static int length(byte @Nullable [] bytes) {
        return bytes == null ? 0 : bytes.length;
    }

    @Override
    public void close() {
        events.close();
        if (columns != null) {
            columns.release().run();
        }
    }
}
