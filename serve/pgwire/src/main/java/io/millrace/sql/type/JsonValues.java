package io.millrace.sql.type;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.RawValue;
import io.millrace.data.InfiniteTime;
import java.math.BigDecimal;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoField;
import java.time.temporal.Temporal;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Values as the rows of the HTTP API have them: times in ISO 8601, bytes in base64. */
public final class JsonValues {
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

    private JsonValues() {}

    public static JsonNode write(@Nullable Object value) {
        if (value == null) {
            return NODES.nullNode();
        } else if (value instanceof Boolean bool) {
            return NODES.booleanNode(bool);
        } else if (value instanceof Number number && Double.isFinite(number.doubleValue())) {
            return NODES.rawValueNode(new RawValue(text(value)));
        } else if (value instanceof RawValue json) {
            return NODES.rawValueNode(json);
        } else if (value instanceof List<?> list) {
            return NODES.arrayNode().addAll(list.stream().map(JsonValues::write).toList());
        } else if (value instanceof Map<?, ?> map) {
            ObjectNode object = NODES.objectNode();
            map.forEach((key, field) -> object.set(text(key), write(field)));
            return object;
        }
        return NODES.textNode(text(value));
    }

    /** A single value, without quotes. */
    public static String text(Object value) {
        InfiniteTime infinite = value instanceof Temporal time && time.isSupported(ChronoField.YEAR)
                ? InfiniteTime.ofYear(time.get(ChronoField.YEAR))
                : null;
        if (infinite != null) {
            return infinite.text();
        } else if (value instanceof byte[] bytes) {
            return Base64.getEncoder().encodeToString(bytes);
        } else if (value instanceof LocalTime time) {
            return DateTimeFormatter.ISO_LOCAL_TIME.format(time);
        } else if (value instanceof LocalDateTime local) {
            return DateTimeFormatter.ISO_LOCAL_DATE_TIME.format(local);
        } else if (value instanceof OffsetDateTime moment) {
            return DateTimeFormatter.ISO_OFFSET_DATE_TIME.format(moment.withOffsetSameInstant(ZoneOffset.UTC));
        }
        return value instanceof BigDecimal decimal ? decimal.toPlainString() : value.toString();
    }
}
