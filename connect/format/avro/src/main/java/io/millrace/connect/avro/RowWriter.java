package io.millrace.connect.avro;

import io.millrace.connect.format.ByteSink;
import io.millrace.data.Batch;
import io.millrace.data.Column;
import io.millrace.data.ObjectColumn;
import io.millrace.data.RowColumn;
import java.util.List;
import java.util.Objects;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.types.logical.RowType;

/** ROW, as a {@code record}. */
final class RowWriter extends AvroWriter {
    private final Place[] fields;
    private final RowData.FieldGetter[] getters;

    RowWriter(RowType type, List<Place> fields) {
        this.fields = fields.toArray(Place[]::new);
        this.getters = new RowData.FieldGetter[fields.size()];
        for (int i = 0; i < getters.length; i++) {
            getters[i] = RowData.createFieldGetter(type.getTypeAt(i), i);
        }
    }

    /** By field, the index of its column. */
    void writeRow(Batch batch, int row, int[] columns, ByteSink into) {
        for (int i = 0; i < fields.length; i++) {
            fields[i].write(batch.column(columns[i]), row, into);
        }
    }

    @Override
    void writeValue(Column column, int row, ByteSink into) {
        if (column instanceof RowColumn rows) {
            for (int i = 0; i < fields.length; i++) {
                fields[i].write(rows.field(i), row, into);
            }
        } else {
            writeValue(Objects.requireNonNull(((ObjectColumn) column).get(row)), into);
        }
    }

    @Override
    void writeValue(Object value, ByteSink into) {
        for (int i = 0; i < fields.length; i++) {
            fields[i].write(getters[i].getFieldOrNull((RowData) value), into);
        }
    }
}
