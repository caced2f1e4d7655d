package io.millrace.connect.format.json;

import io.millrace.connect.format.DecodeException;
import io.millrace.connect.format.NumberText;
import io.millrace.connect.format.WrongValue;
import io.millrace.data.BooleanColumnBuilder;
import io.millrace.data.ColumnBuilder;
import org.apache.flink.table.types.logical.LogicalType;

/** BOOLEAN, from true and false and from the texts and numbers that {@code CAST} takes for them. */
final class BooleanField extends JsonField {
    private final WrongValue wrong;

    BooleanField(LogicalType type, JsonOptions options) {
        super(options);
        wrong = new WrongValue(type);
    }

    @Override
    void appendValue(JsonCursor cursor, ColumnBuilder column) throws DecodeException {
        ((BooleanColumnBuilder) column).append(value(cursor));
    }

    @Override
    Object readValue(JsonCursor cursor) throws DecodeException {
        return value(cursor);
    }

    private boolean value(JsonCursor cursor) throws DecodeException {
        if (cursor.peek() == 't') {
            cursor.literal("true");
            return true;
        }
        scalar(cursor, wrong);
        try {
            return NumberText.truth(cursor.text().trim());
        } catch (IllegalArgumentException e) {
            throw wrong.of(cursor.text());
        }
    }
}
