package io.millrace.connect.avro;

import io.millrace.connect.format.BinaryCursor;
import io.millrace.connect.format.DecodeException;
import io.millrace.data.ColumnBuilder;
import io.millrace.data.RowColumnBuilder;
import org.apache.flink.table.data.GenericRowData;

/** ROW inside a row, from a {@code record}. */
final class RowField extends AvroField {
    private final RecordSteps steps;
    private final int fieldCount;

    RowField(RecordSteps steps, int fieldCount) {
        this.steps = steps;
        this.fieldCount = fieldCount;
    }

    @Override
    void append(BinaryCursor in, ColumnBuilder column) throws DecodeException {
        RowColumnBuilder rows = (RowColumnBuilder) column;
        steps.append(in, rows);
        rows.endRow();
    }

    @Override
    Object read(BinaryCursor in) throws DecodeException {
        GenericRowData row = new GenericRowData(fieldCount);
        steps.read(in, row);
        return row;
    }
}
