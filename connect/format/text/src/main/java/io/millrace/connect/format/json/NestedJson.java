package io.millrace.connect.format.json;

import io.millrace.connect.format.ByteSink;
import io.millrace.connect.format.DecodeException;
import io.millrace.data.BytesColumn;
import io.millrace.data.BytesColumnBuilder;
import io.millrace.data.Column;
import io.millrace.data.ColumnBuilder;
import io.millrace.plan.postgres.TextType;
import java.nio.charset.StandardCharsets;
import org.apache.flink.table.data.StringData;
import org.apache.flink.table.types.logical.LogicalType;

/** A column of type {@code json} or {@code jsonb} as the JSON value that it is, unless its table is one of the {@link JsonStrings}. */
final class NestedJson {
    private NestedJson() {}

    static boolean appliesTo(LogicalType type, JsonOptions options) {
        return options.nestsJson() && TextType.of(type).filter(TextType::isJson).isPresent();
    }

    /** A string keeps its quotes, and a number all its digits. */
    static final class Reader extends JsonField {
        private final TextType type;

        Reader(LogicalType type, JsonOptions options) {
            super(options);
            this.type = TextType.of(type).orElseThrow();
        }

        @Override
        void appendValue(JsonCursor cursor, ColumnBuilder column) throws DecodeException {
            byte[] text = readValue(cursor).toBytes();
            ((BytesColumnBuilder) column).append(text, 0, text.length);
        }

        @Override
        StringData readValue(JsonCursor cursor) throws DecodeException {
            cursor.peek();
            int start = cursor.position;
            cursor.skipValue();
            try {
                return StringData.fromString(type.canonical(
                        new String(cursor.bytes, start, cursor.position - start, StandardCharsets.UTF_8)));
            } catch (IllegalArgumentException | ArithmeticException e) {
                throw DecodeException.ofValue("is not a valid " + type + ": " + e.getMessage());
            }
        }
    }

    static final class Writer extends JsonWriter {
        @Override
        void writeValue(Column column, int row, ByteSink into) {
            BytesColumn texts = (BytesColumn) column;
            writeValue(
                    new String(
                            texts.bytes(), texts.start(row), texts.end(row) - texts.start(row), StandardCharsets.UTF_8),
                    into);
        }

        @Override
        void writeValue(Object value, ByteSink into) {
            into.put(TextType.asJson(value.toString()).getBytes(StandardCharsets.UTF_8));
        }
    }
}
