package io.millrace.connect.commits;

import io.millrace.data.Batch;
import io.millrace.data.BytesColumn;
import io.millrace.data.IntColumn;
import io.millrace.kafka.BatchHeaders;
import org.apache.flink.table.types.logical.IntType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.VarBinaryType;

/** The rows of {@link TableLayout#BATCHES}. A chunk has one, which is a whole record batch and takes an offset for each of its records. */
final class BatchRows {
    static final RowType TYPE = RowType.of(
            new LogicalType[] {new VarBinaryType(VarBinaryType.MAX_LENGTH), new IntType()},
            new String[] {"$batch", "$partition"});

    private BatchRows() {}

    static Batch of(byte[] batch, int partition) {
        return Batch.of(
                1,
                new BytesColumn(batch, new int[] {0, batch.length}, null, 1),
                new IntColumn(new int[] {partition}, null, 1));
    }

    static int partition(Batch row) {
        return ((IntColumn) row.column(1)).get(0);
    }

    static int recordCount(Batch row) {
        BytesColumn batch = (BytesColumn) row.column(0);
        return BatchHeaders.recordCount(batch.bytes(), batch.start(0));
    }

    /** A copy of the record batch, as its topic gets it. */
    static byte[] at(Batch row, long offset, int leaderEpoch) {
        byte[] batch = ((BytesColumn) row.column(0)).copy(0);
        BatchHeaders.setPosition(batch, offset, leaderEpoch);
        return batch;
    }
}
