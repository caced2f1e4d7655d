package io.millrace.connect.format.json;

import io.millrace.connect.format.DecodeException;
import io.millrace.connect.format.NumberText;
import io.millrace.connect.format.WrongValue;
import io.millrace.data.ColumnBuilder;
import io.millrace.data.DoubleColumnBuilder;
import io.millrace.data.FloatColumnBuilder;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.LogicalTypeRoot;

/** FLOAT and DOUBLE, from numbers and from text; the nearest value that there is. */
final class FloatingField extends JsonField {
    private final boolean isDouble;
    private final WrongValue wrong;

    FloatingField(LogicalType type, JsonOptions options) {
        super(options);
        isDouble = type.getTypeRoot() == LogicalTypeRoot.DOUBLE;
        wrong = new WrongValue(type);
    }

    @Override
    void appendValue(JsonCursor cursor, ColumnBuilder column) throws DecodeException {
        if (isDouble) {
            ((DoubleColumnBuilder) column).append(doubleValue(cursor));
        } else {
            ((FloatColumnBuilder) column).append(floatValue(cursor));
        }
    }

    @Override
    Object readValue(JsonCursor cursor) throws DecodeException {
        if (isDouble) {
            return doubleValue(cursor);
        }
        return floatValue(cursor);
    }

    private double doubleValue(JsonCursor cursor) throws DecodeException {
        scalar(cursor, wrong);
        if (!cursor.tokenEscaped) {
            double value = NumberText.exactDouble(cursor.bytes, cursor.tokenStart, cursor.tokenEnd);
            if (!Double.isNaN(value)) {
                return value;
            }
        }
        try {
            return NumberText.parseDouble(cursor.text().trim());
        } catch (NumberFormatException e) {
            throw wrong.of(cursor.text());
        }
    }

    private float floatValue(JsonCursor cursor) throws DecodeException {
        scalar(cursor, wrong);
        try {
            return NumberText.parseFloat(cursor.text().trim());
        } catch (NumberFormatException e) {
            throw wrong.of(cursor.text());
        }
    }
}
