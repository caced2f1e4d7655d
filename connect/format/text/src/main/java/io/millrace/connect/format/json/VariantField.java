package io.millrace.connect.format.json;

import io.millrace.connect.format.DecodeException;
import io.millrace.data.ColumnBuilder;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.apache.flink.types.variant.BinaryVariantInternalBuilder;
import org.apache.flink.types.variant.VariantTypeException;

/** VARIANT, from any value; as everywhere in the format, the last of two fields of one name counts. */
final class VariantField extends JsonField {
    VariantField(JsonOptions options) {
        super(options);
    }

    @Override
    void appendValue(JsonCursor cursor, ColumnBuilder column) throws DecodeException {
        column.appendInternal(readValue(cursor));
    }

    @Override
    Object readValue(JsonCursor cursor) throws DecodeException {
        cursor.peek();
        int start = cursor.position;
        cursor.skipValue();
        String text = new String(cursor.bytes, start, cursor.position - start, StandardCharsets.UTF_8);
        try {
            return BinaryVariantInternalBuilder.parseJson(text, true);
        } catch (IOException | VariantTypeException e) {
            throw cursor.failAt(start, String.valueOf(e.getMessage()));
        }
    }
}
