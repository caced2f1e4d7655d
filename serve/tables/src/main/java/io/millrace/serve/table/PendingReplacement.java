package io.millrace.serve.table;

import io.millrace.serve.store.RowKey;
import io.millrace.spill.SpillingMap;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.function.Consumer;

/**
 * What has been written to a table while readers still see it as it was before, the newest change of each key: since a job on
 * a cluster started from scratch. Called under the table's lock only.
 */
final class PendingReplacement {

    private final String pipeline;
    private final long sinceMillis;
    private final Map<Integer, Long> ends;
    private final SpillingMap changes;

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
