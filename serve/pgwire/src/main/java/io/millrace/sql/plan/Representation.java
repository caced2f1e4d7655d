package io.millrace.sql.plan;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.base.Json;
import io.millrace.data.InfiniteTime;
import io.millrace.plan.postgres.JsonKernels;
import io.millrace.plan.postgres.KernelValues;
import io.millrace.planner.postgres.lexer.Token;
import io.millrace.sql.type.SqlType;
import java.io.IOException;
import java.math.BigDecimal;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoField;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.flink.table.data.TimestampData;
import org.apache.flink.table.types.logical.ArrayType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.LogicalTypeRoot;
import org.apache.flink.table.types.logical.utils.LogicalTypeChecks;
import org.jspecify.annotations.Nullable;

/**
 * How the values of a plan are held in DuckDB. Dates and times are the integers that {@link KernelValues} describes, so DuckDB's calendar and time zone
 * play no part. Bytes are hexadecimal text, and structs and maps the JSON of served rows.
 */
public final class Representation {
    private Representation() {}

    static String name(LogicalType type) {
        return switch (type.getTypeRoot()) {
            case BOOLEAN -> "BOOLEAN";
            case TINYINT, SMALLINT -> "SMALLINT";
            case INTEGER, DATE, TIME_WITHOUT_TIME_ZONE -> "INTEGER";
            case BIGINT,
                    TIMESTAMP_WITHOUT_TIME_ZONE,
                    TIMESTAMP_WITH_LOCAL_TIME_ZONE,
                    INTERVAL_DAY_TIME,
                    INTERVAL_YEAR_MONTH -> "BIGINT";
            case FLOAT -> "FLOAT";
            case DOUBLE -> "DOUBLE";
            case DECIMAL ->
                "DECIMAL(" + LogicalTypeChecks.getPrecision(type) + "," + LogicalTypeChecks.getScale(type) + ")";
            case ARRAY -> name(element(type)) + "[]";
            default -> "VARCHAR";
        };
    }

    static LogicalType element(LogicalType array) {
        return array.getChildren().get(0);
    }

    static String cast(String sql, LogicalType type) {
        return "CAST(" + sql + " AS " + name(type) + ")";
    }

    /** @param value as kernels take it */
    static String literal(@Nullable Object value, LogicalType type) {
        if (value == null) {
            return cast("NULL", type);
        }
        String text = toText(value);
        return fromText(
                text.indexOf(0) < 0
                        ? Token.literal(text)
                        : "(" + Token.literal(text).replace("\0", "' || chr(0) || '") + ")",
                type);
    }

    /** Java's functions take and return text, because the driver has no vectors for lists. An array is a JSON array of such texts. */
    static String asText(String sql, LogicalType type) {
        return type instanceof ArrayType
                ? "to_json(CAST(" + sql + " AS " + texts(type) + "))::VARCHAR"
                : name(type).equals("VARCHAR") ? sql : "CAST(" + sql + " AS VARCHAR)";
    }

    static String fromText(String sql, LogicalType type) {
        return cast(type instanceof ArrayType ? sql + "::JSON::" + texts(type) : sql, type);
    }

    private static String texts(LogicalType type) {
        return type instanceof ArrayType ? texts(element(type)) + "[]" : "VARCHAR";
    }

    static String toText(Object value) {
        if (value instanceof List<?> array) {
            return array.stream()
                    .map(each -> each == null
                            ? "null"
                            : each instanceof List ? toText(each) : JsonKernels.toJson(toText(each), "text", ""))
                    .collect(Collectors.joining(",", "[", "]"));
        }
        return value instanceof byte[] bytes
                ? HexFormat.of().formatHex(bytes)
                : value instanceof BigDecimal number ? number.toPlainString() : value.toString();
    }

    /** The value of a text, as kernels take it. */
    static Object parse(String text, LogicalType type) {
        return switch (type.getTypeRoot()) {
            case BOOLEAN -> Boolean.valueOf(text);
            case TINYINT, SMALLINT, INTEGER, DATE, TIME_WITHOUT_TIME_ZONE -> Integer.valueOf(text);
            case BIGINT,
                    TIMESTAMP_WITHOUT_TIME_ZONE,
                    TIMESTAMP_WITH_LOCAL_TIME_ZONE,
                    INTERVAL_DAY_TIME,
                    INTERVAL_YEAR_MONTH -> Long.valueOf(text);
            case FLOAT -> Float.valueOf(floating(text));
            case DOUBLE -> Double.valueOf(floating(text));
            case DECIMAL -> new BigDecimal(text);
            case BINARY, VARBINARY -> HexFormat.of().parseHex(text);
            case ARRAY -> array(text, type);
            default -> text;
        };
    }

    private static String floating(String text) {
        return text.replace("inf", "Infinity").replace("nan", "NaN");
    }

    private static Object array(String text, LogicalType type) {
        try {
            return elements(Json.mapper().readTree(text), element(type));
        } catch (IOException e) {
            throw new IllegalArgumentException("an array is too large", e);
        }
    }

    private static List<@Nullable Object> elements(JsonNode array, LogicalType type) {
        List<@Nullable Object> values = new ArrayList<>(array.size());
        array.forEach(each -> values.add(
                each.isNull() ? null : each.isArray() ? elements(each, element(type)) : parse(each.asText(), type)));
        return values;
    }

    /** Chooses between two expressions by whether a date or timestamp is infinite. */
    static String ifInfinite(String sql, LogicalType type, String infinite, String finite) {
        return "(CASE WHEN " + sql + " IN (" + number(InfiniteTime.NEGATIVE, type) + ", "
                + number(InfiniteTime.POSITIVE, type) + ") THEN " + infinite + " ELSE " + finite + " END)";
    }

    private static long number(InfiniteTime infinite, LogicalType type) {
        return type.is(LogicalTypeRoot.DATE) ? infinite.days() : infinite.micros();
    }

    /** DuckDB reads the word as an infinite value of its own. */
    private static String ofTimeText(String sql, LogicalType type, String finite) {
        return Stream.of(InfiniteTime.values())
                .map(each -> " WHEN '" + each.text() + "' THEN " + number(each, type))
                .collect(Collectors.joining("", "(CASE " + sql, " ELSE " + finite + " END)"));
    }

    private static String days(String sql) {
        return sql + "::DATE - DATE '1970-01-01'";
    }

    /** A column as the scan of a served table gives it. */
    static String ofStored(String sql, LogicalType type) {
        return switch (type.getTypeRoot()) {
            case DATE -> cast(days(sql), type);
            case TIME_WITHOUT_TIME_ZONE -> cast(sql + " // 1000", type);
            case TIMESTAMP_WITHOUT_TIME_ZONE, TIMESTAMP_WITH_LOCAL_TIME_ZONE -> "epoch_us(" + sql + ")";
            default -> ofJson(sql, type);
        };
    }

    /** A value of DuckDB as a scan would give it, for the types that the catalog has. */
    public static String asStored(String sql, LogicalType type) {
        return switch (type.getTypeRoot()) {
            case ARRAY -> "to_json(" + cast(sql, type) + ")::VARCHAR";
            case TIMESTAMP_WITH_LOCAL_TIME_ZONE -> sql + "::TIMESTAMPTZ";
            default -> cast(sql, type);
        };
    }

    /** @param sql a value in the JSON of served rows, without the quotes of a string */
    static String ofJson(String sql, LogicalType type) {
        return switch (type.getTypeRoot()) {
            case DATE -> cast(ofTimeText(sql, type, days(sql)), type);
            case TIME_WITHOUT_TIME_ZONE -> cast("epoch_ms(" + sql + "::TIME)", type);
            case TIMESTAMP_WITHOUT_TIME_ZONE, TIMESTAMP_WITH_LOCAL_TIME_ZONE ->
                ofTimeText(sql, type, "epoch_us(" + sql + "::TIMESTAMP)");
            case BINARY, VARBINARY -> "lower(hex(from_base64(" + sql + ")))";
            case ARRAY ->
                "list_transform(json_extract_string(" + sql + ", '$[*]'), lambda e: " + ofJson("e", element(type))
                        + ")";
            case VARCHAR -> sql;
            default -> cast(sql, type);
        };
    }

    /** The reverse of {@link #ofJson}, as a value of type JSON. */
    static String asJson(String sql, LogicalType type) {
        String timestamp = "replace(make_timestamp(" + sql + ")::VARCHAR, ' ', 'T')";
        return switch (type.getTypeRoot()) {
            case DATE -> "to_json(DATE '1970-01-01' + " + sql + ")";
            case TIME_WITHOUT_TIME_ZONE -> "to_json(TIME '00:00:00' + to_milliseconds(" + sql + "))";
            case TIMESTAMP_WITHOUT_TIME_ZONE -> "to_json(" + timestamp + ")";
            case TIMESTAMP_WITH_LOCAL_TIME_ZONE -> "to_json(" + timestamp + " || 'Z')";
            case BINARY, VARBINARY -> "to_json(to_base64(unhex(" + sql + ")))";
            case ARRAY -> "to_json(list_transform(" + sql + ", lambda e: " + asJson("e", element(type)) + "))";
            case ROW, MAP, MULTISET -> "CAST(" + sql + " AS JSON)";
            default -> "to_json(" + sql + ")";
        };
    }

    /** The reverse of {@link #forClient}. */
    public static @Nullable Object ofClient(@Nullable Object value) {
        return switch (value) {
            case null -> null;
            case Short number -> number.intValue();
            case LocalDate date -> Math.toIntExact(date.toEpochDay());
            case LocalTime time -> time.get(ChronoField.MILLI_OF_DAY);
            case LocalDateTime local -> KernelValues.micros(TimestampData.fromLocalDateTime(local));
            case OffsetDateTime moment -> KernelValues.micros(TimestampData.fromInstant(moment.toInstant()));
            case List<?> elements ->
                elements.stream().map(Representation::ofClient).toList();
            default -> value;
        };
    }

    /** A value of a kernel as {@link BaseType} describes it. */
    public static @Nullable Object forClient(@Nullable Object value, LogicalType type) {
        if (value == null) {
            return null;
        }
        return switch (type.getTypeRoot()) {
            case DATE -> LocalDate.ofEpochDay((Integer) value);
            case TIME_WITHOUT_TIME_ZONE -> LocalTime.ofNanoOfDay((Integer) value * 1_000_000L);
            case TIMESTAMP_WITHOUT_TIME_ZONE ->
                KernelValues.timestamp((Long) value).toLocalDateTime();
            case TIMESTAMP_WITH_LOCAL_TIME_ZONE ->
                KernelValues.timestamp((Long) value).toLocalDateTime().atOffset(ZoneOffset.UTC);
            case DECIMAL ->
                SqlType.isFreeNumeric(LogicalTypeChecks.getPrecision(type), LogicalTypeChecks.getScale(type))
                        ? SqlType.shortest((BigDecimal) value)
                        : value;
            case ARRAY -> {
                List<@Nullable Object> elements = new ArrayList<>();
                ((List<?>) value).forEach(each -> elements.add(forClient(each, element(type))));
                yield elements;
            }
            default -> value;
        };
    }
}
