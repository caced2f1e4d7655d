package io.millrace.dataflow;

import io.millrace.data.Batch;
import java.util.List;
import org.apache.flink.table.types.logical.LogicalType;

/**
 * A model in this process that answers whole batches. All instances of a node share one and call it from their threads at the same
 * time; the calls of an epoch have returned before the first one of the next.
 */
public interface ColumnModel extends AutoCloseable {
    /** A provider of Flink's that also works on columns. The engine then does not ask it row by row. */
    interface Provider {
        /** @param features the types of the columns that the model is given, in the order of its declared input */
        ColumnModel open(List<LogicalType> features);
    }

    /**
     * One answer for each row. A model that changes does so between epochs.
     *
     * @throws RefusedRowException if there is no answer for at least one of the rows
     */
    Batch predict(long epoch, Batch features);

    @Override
    void close();

    /** The values of a row are the problem, not the model: other rows can go on. */
    final class RefusedRowException extends RuntimeException {
        public RefusedRowException(String reason) {
            super(reason, null, false, false);
        }
    }
}
