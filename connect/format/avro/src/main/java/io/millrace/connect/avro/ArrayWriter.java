package io.millrace.connect.avro;

import io.millrace.connect.format.ByteSink;
import io.millrace.data.Column;
import io.millrace.data.ObjectColumn;
import java.util.Objects;
import org.apache.flink.table.data.ArrayData;
import org.apache.flink.table.types.logical.LogicalType;

/** ARRAY, in one block. */
final class ArrayWriter extends AvroWriter {
    private final Place element;
    private final ArrayData.ElementGetter getter;

    ArrayWriter(LogicalType elementType, Place element) {
        this.element = element;
        this.getter = ArrayData.createElementGetter(elementType);
    }

    @Override
    void writeValue(Column column, int row, ByteSink into) {
        writeValue(Objects.requireNonNull(((ObjectColumn) column).get(row)), into);
    }

    @Override
    void writeValue(Object value, ByteSink into) {
        ArrayData array = (ArrayData) value;
        if (array.size() > 0) {
            writeLong(array.size(), into);
            for (int i = 0; i < array.size(); i++) {
                element.write(getter.getElementOrNull(array, i), into);
            }
        }
        into.put((byte) 0);
    }
}
