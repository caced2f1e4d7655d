package io.millrace.connect.records;

import io.millrace.data.Batch;
import io.millrace.kafka.LocalLog;
import java.util.Arrays;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;

/**
 * The rows that consecutive records of one partition were encoded from. Readers in the process copy their values instead of parsing the records.
 *
 * @param rows the records are those of the batch's rows {@code rows[from..to)}, or of the rows {@code [from, to)} if this is null
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record WrittenRows(RowType type, Batch batch, int @Nullable [] rows, int from, int to, long firstOffset)
        implements LocalLog.Attachment {
    public long endOffset() {
        return firstOffset + to - from;
    }

    public boolean contains(long offset) {
        return offset >= firstOffset && offset < endOffset();
    }

    /** The row of the batch for an offset that it {@link #contains}. */
    public int rowAt(long offset) {
        int index = from + (int) (offset - firstOffset);
        return rows == null ? index : rows[index];
    }

    /** Its share of the batch's memory. */
    public long heapBytes() {
        return batch.sizeBytes() * (to - from) / Math.max(1, batch.size());
    }

    /** Given the partition of each row, returns the rows of each partition in ascending order. */
    public static int[][] byPartition(int[] partitions, int partitionCount) {
        int[] counts = new int[partitionCount];
        for (int partition : partitions) {
            counts[partition]++;
        }
        int[][] rows = new int[partitionCount][];
        Arrays.setAll(rows, partition -> new int[counts[partition]]);
        for (int row = partitions.length - 1; row >= 0; row--) {
            rows[partitions[row]][--counts[partitions[row]]] = row;
        }
        return rows;
    }
}
