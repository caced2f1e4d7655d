package io.millrace.connect.records;

import io.millrace.connect.format.ByteSink;
import io.millrace.data.Batch;
import org.jspecify.annotations.Nullable;

/** Encodes rows as the keys and values of a topic. For one thread at a time; a result is valid until the next call of the same method. */
public interface RecordEncoder {
    /** Null in a table without a primary key. */
    @Nullable
    ByteSink encodeKey(Batch rows, int row);

    /** Null if the row deletes its key. */
    @Nullable
    ByteSink encodeValue(Batch rows, int row);

    /** The partition that Kafka's producer chooses for the key of each row. */
    int[] partitions(Batch rows, int partitionCount);
}
