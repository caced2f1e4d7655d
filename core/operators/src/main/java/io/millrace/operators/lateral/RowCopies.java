package io.millrace.operators.lateral;

import io.millrace.data.Batch;
import io.millrace.data.BatchRow;
import java.util.Arrays;
import org.apache.flink.table.data.binary.BinaryRowData;
import org.apache.flink.table.data.utils.ProjectedRowData;
import org.apache.flink.table.runtime.typeutils.RowDataSerializer;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.types.RowKind;

/** Copies columns of rows out of batches: as inserts, to be kept, and equal where the values are. */
public final class RowCopies {
    private final ProjectedRowData projected;
    private final RowDataSerializer serializer;

    public RowCopies(RowType type, int[] columns) {
        this.projected = ProjectedRowData.from(columns);
        this.serializer = new RowDataSerializer(
                Arrays.stream(columns).mapToObj(type::getTypeAt).toArray(LogicalType[]::new));
    }

    public BinaryRowData of(Batch batch, int row) {
        BinaryRowData copy = serializer
                .toBinaryRow(projected.replaceRow(new BatchRow(batch).at(row)))
                .copy();
        copy.setRowKind(RowKind.INSERT);
        return copy;
    }
}
