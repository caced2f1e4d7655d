package io.millrace.app.sqltest;

import io.millrace.data.InfiniteTime;
import io.millrace.plan.postgres.TextType;
import io.millrace.planner.postgres.lexer.Token;
import java.math.BigDecimal;
import java.math.MathContext;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import org.apache.flink.table.data.ArrayData;
import org.apache.flink.table.data.DecimalData;
import org.apache.flink.table.data.MapData;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.data.TimestampData;
import org.apache.flink.table.types.logical.IntType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.LogicalTypeRoot;
import org.apache.flink.table.types.logical.utils.LogicalTypeChecks;
import org.apache.flink.types.variant.Variant;
import org.jspecify.annotations.Nullable;

/**
 * Writes values as literals that {@link LiteralValues} reads back. Equal values get the same text, so tests compare texts.
 *
 * @param zone the time zone in which a {@code TIMESTAMP_LTZ} is written
 * @param rounds whether floating-point numbers lose their last digits, which depend on the order in which they were summed
 */
record LiteralText(ZoneId zone, boolean rounds) {
    /** For keys. */
    static final LiteralText EXACT = new LiteralText(ZoneId.of("UTC"), false);

    private static final MathContext FLOAT_DIGITS = new MathContext(6);
    private static final MathContext DOUBLE_DIGITS = new MathContext(12);
    private static final int MAX_PLAIN_SCALE = 18;
    private static final long NANOS_PER_MILLI = 1_000_000;

    String of(@Nullable Object value, LogicalType type) {
        if (value == null) {
            return "NULL";
        }
        InfiniteTime infinite = value instanceof TimestampData time
                ? InfiniteTime.ofMillis(time.getMillisecond())
                : type.is(LogicalTypeRoot.DATE) ? InfiniteTime.ofDays((Integer) value) : null;
        if (infinite != null) {
            return Token.literal(infinite.text());
        }
        return switch (type.getTypeRoot()) {
            case BOOLEAN -> (Boolean) value ? "TRUE" : "FALSE";
            case TINYINT, SMALLINT, INTEGER, BIGINT, INTERVAL_YEAR_MONTH, INTERVAL_DAY_TIME -> value.toString();
            case FLOAT -> floating((Number) value, FLOAT_DIGITS);
            case DOUBLE -> floating((Number) value, DOUBLE_DIGITS);
            case DECIMAL -> ((DecimalData) value).toBigDecimal().toPlainString();
            case BINARY, VARBINARY -> "X'" + HexFormat.of().withUpperCase().formatHex((byte[]) value) + "'";
            case DATE -> Token.literal(LocalDate.ofEpochDay((Integer) value).toString());
            case TIME_WITHOUT_TIME_ZONE ->
                Token.literal(time(LocalTime.MIDNIGHT.plusNanos((Integer) value * NANOS_PER_MILLI)));
            case TIMESTAMP_WITHOUT_TIME_ZONE -> Token.literal(timestamp(((TimestampData) value).toLocalDateTime()));
            case TIMESTAMP_WITH_LOCAL_TIME_ZONE ->
                Token.literal(zoned(((TimestampData) value).toInstant().atZone(zone)));
            case ARRAY ->
                "ARRAY["
                        + String.join(
                                ", ",
                                elements((ArrayData) value, type.getChildren().get(0))) + "]";
            case MAP, MULTISET -> map((MapData) value, type);
            case ROW, STRUCTURED_TYPE -> row((RowData) value, type);
            case VARIANT -> Token.literal(((Variant) value).toJson());
            case VARCHAR ->
                Token.literal(TextType.of(type)
                        .map(own -> own.canonicalIfValid(value.toString()))
                        .orElse(value.toString()));
            default -> Token.literal(value.toString());
        };
    }

    /** A multiset maps its elements to their counts. */
    static LogicalType valueTypeOf(LogicalType mapOrMultiset) {
        return mapOrMultiset.is(LogicalTypeRoot.MAP)
                ? mapOrMultiset.getChildren().get(1)
                : new IntType(false);
    }

    private String floating(Number value, MathContext digits) {
        if (!Double.isFinite(value.doubleValue())) {
            return Token.literal(value.toString());
        }
        BigDecimal exact = new BigDecimal(value.toString());
        BigDecimal shown = (rounds ? exact.round(digits) : exact).stripTrailingZeros();
        return Math.abs(shown.scale()) > MAX_PLAIN_SCALE ? shown.toString() : shown.toPlainString();
    }

    private static String time(LocalTime time) {
        return DateTimeFormatter.ISO_LOCAL_TIME.format(time);
    }

    private static String timestamp(LocalDateTime time) {
        return time.toLocalDate() + " " + time(time.toLocalTime());
    }

    /** In the hour that repeats when daylight saving time ends, the second pass needs its offset. */
    private static String zoned(ZonedDateTime time) {
        String local = timestamp(time.toLocalDateTime());
        return time.equals(time.withEarlierOffsetAtOverlap()) ? local : local + time.getOffset();
    }

    private List<String> elements(ArrayData array, LogicalType type) {
        ArrayData.ElementGetter getter = ArrayData.createElementGetter(type.copy(true));
        List<String> elements = new ArrayList<>();
        for (int i = 0; i < array.size(); i++) {
            elements.add(of(getter.getElementOrNull(array, i), type));
        }
        return elements;
    }

    private String map(MapData map, LogicalType type) {
        List<String> keys = elements(map.keyArray(), type.getChildren().get(0));
        List<String> values = elements(map.valueArray(), valueTypeOf(type));
        List<String> entries = new ArrayList<>();
        for (int i = 0; i < keys.size(); i++) {
            entries.add(keys.get(i) + ", " + values.get(i));
        }
        Collections.sort(entries);
        return "MAP[" + String.join(", ", entries) + "]";
    }

    private String row(RowData row, LogicalType type) {
        List<LogicalType> types = LogicalTypeChecks.getFieldTypes(type);
        List<String> fields = new ArrayList<>();
        for (int i = 0; i < types.size(); i++) {
            fields.add(of(RowData.createFieldGetter(types.get(i).copy(true), i).getFieldOrNull(row), types.get(i)));
        }
        return "ROW(" + String.join(", ", fields) + ")";
    }
}
