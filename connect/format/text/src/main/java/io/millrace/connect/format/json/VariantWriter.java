package io.millrace.connect.format.json;

import io.millrace.connect.format.ByteSink;
import io.millrace.data.Column;
import io.millrace.data.ObjectColumn;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import org.apache.flink.types.variant.Variant;

/** VARIANT, as the JSON that it is. */
final class VariantWriter extends JsonWriter {
    @Override
    void writeValue(Column column, int row, ByteSink into) {
        writeValue(Objects.requireNonNull(((ObjectColumn) column).get(row)), into);
    }

    @Override
    void writeValue(Object value, ByteSink into) {
        into.put(((Variant) value).toJson().getBytes(StandardCharsets.UTF_8));
    }
}
