package io.millrace.connect.format;

import io.millrace.dataflow.Source;
import io.millrace.dataflow.SourceBatch;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A source that can also decode events that it has not read itself. Tests of SQL use this to run a table's real format. */
public interface DecodingSource extends Source {
    /**
     * An event as it would be stored.
     *
     * @param value null for a tombstone
     */
    record Event(byte @Nullable [] key, byte @Nullable [] value, long offset, long timestampMillis) {}

    /**
     * Decodes events as if they had been read one after the other. Needs no readers, and opens neither a topic nor a file.
     *
     * @return a batch for each record, in order, with its rows or its dead letter
     */
    List<SourceBatch> decode(List<Event> events);
}
