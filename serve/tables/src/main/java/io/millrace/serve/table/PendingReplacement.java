package io.millrace.serve.table;

import io.millrace.serve.store.RowKey;
import io.millrace.spill.SpillingMap;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.function.Consumer;

/**
 * What has been written to a table while readers still see it as it was before, the newest change of each key: since a pipeline on
 * Flink started again. Called under the table's lock only.
 */
final class PendingReplacement {

    private final String pipeline;
    private final long sinceMillis;
    private final Map<Integer, Long> ends;
    private final SpillingMap changes;

    /** Whether it lasts until {@link ServedTables#holdOnly} ends it. */
    private boolean isHeld;

    /**
     * @param pipeline what fills the table
     * @param ends the end of each partition when the pipeline started: what comes behind is written by it
     */
    PendingReplacement(String pipeline, long sinceMillis, Map<Integer, Long> ends, SpillingMap changes) {
        this.pipeline = pipeline;
        this.sinceMillis = sinceMillis;
        this.ends = Map.copyOf(ends);
        this.changes = changes;
    }

    /** The pipeline has started once more before it was done; what it wrote until then is still not for readers. */
    PendingReplacement again(String newPipeline, long nowMillis) {
        PendingReplacement next = new PendingReplacement(newPipeline, nowMillis, ends, changes);
        next.isHeld = isHeld;
        return next;
    }

    void hold() {
        isHeld = true;
    }

    boolean isHeld() {
        return isHeld;
    }

    boolean holds(TableRecord record) {
        return record.offset() >= ends.getOrDefault(record.partition(), 0L);
    }

    void put(RowKey key, TableRecord record) {
        changes.put(key.bytes(), record.encode());
    }

    /** Hands over the newest record of each key, and forgets them. */
    void drain(Consumer<TableRecord> action) {
        try (changes) {
            changes.forEach((key, record) -> action.accept(TableRecord.decode(ByteBuffer.wrap(record))));
        }
    }

    void discard() {
        changes.close();
    }

    /** What fills the table. */
    String pipeline() {
        return pipeline;
    }

    long sinceMillis() {
        return sinceMillis;
    }
}
