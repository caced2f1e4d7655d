package io.millrace.connect.format.json;

import com.fasterxml.jackson.core.Base64Variants;
import io.millrace.connect.format.DecodeException;
import io.millrace.connect.format.WrongValue;
import io.millrace.data.BytesColumnBuilder;
import io.millrace.data.ColumnBuilder;
import org.apache.flink.table.types.logical.LogicalType;

/** BINARY and VARBINARY: text in Base64. */
final class BinaryField extends JsonField {
    private final WrongValue wrong;

    BinaryField(LogicalType type, JsonOptions options) {
        super(options);
        wrong = new WrongValue(type);
    }

    @Override
    void appendValue(JsonCursor cursor, ColumnBuilder column) throws DecodeException {
        byte[] value = value(cursor);
        ((BytesColumnBuilder) column).append(value, 0, value.length);
    }

    @Override
    Object readValue(JsonCursor cursor) throws DecodeException {
        return value(cursor);
    }

    private byte[] value(JsonCursor cursor) throws DecodeException {
        if (cursor.peek() != '"') {
            throw otherKind(wrong, cursor);
        }
        cursor.string();
        try {
            return Base64Variants.MIME_NO_LINEFEEDS.decode(cursor.text());
        } catch (IllegalArgumentException e) {
            throw wrong.of(cursor.text());
        }
    }
}
