package io.millrace.conformance.database;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.data.InfiniteTime;
import io.millrace.plan.postgres.TextType;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.flink.types.Row;
import org.jspecify.annotations.Nullable;

/** The engine's values and types beside PostgreSQL's, which come as JSON. */
final class PostgresValues {
    /** The one type whose last digits may differ: {@code numeric} without a scale. */
    static final String FREE = "DECIMAL(38, 18)";

    private PostgresValues() {}

    /** The engine's value for the text of a value of PostgreSQL's type. */
    static @Nullable Object parse(String type, @Nullable String text) {
        if (text == null) {
            return null;
        } else if (type.endsWith("[]")) {
            Stream<String> elements = text.isEmpty()
                    ? Stream.of()
                    : Stream.of(text.split(",", -1)).map(each -> each.equals("NULL") ? null : each);
            if (type.startsWith("float8")) {
                return elements.map(each -> parse("float8", each)).toArray(Double[]::new);
            }
            return type.equals("int[]")
                    ? elements.map(each -> parse("int", each)).toArray(Integer[]::new)
                    : elements.toArray(String[]::new);
        }
        InfiniteTime infinite = InfiniteTime.parse(text);
        return switch (type.replaceFirst("\\(.*", "")) {
            case "boolean" -> Boolean.valueOf(text);
            case "smallint" -> Short.valueOf(text);
            case "int" -> Integer.valueOf(text);
            case "bigint" -> Long.valueOf(text);
            case "numeric" ->
                new BigDecimal(text)
                        .setScale(
                                type.contains(",") ? Integer.parseInt(type.replaceAll(".*, *|\\)", "")) : 18,
                                RoundingMode.UNNECESSARY);
            case "real" -> Float.valueOf(text);
            case "float8" -> Double.valueOf(text);
            case "date" -> infinite != null ? infinite.date() : LocalDate.parse(text);
            case "time" -> LocalTime.parse(text);
            case "timestamp" -> infinite != null ? infinite.timestamp() : LocalDateTime.parse(text);
            case "timestamptz" ->
                (infinite != null ? infinite.timestamp() : LocalDateTime.parse(text)).toInstant(ZoneOffset.UTC);
            case "bytea" -> HexFormat.of().parseHex(text);
            default -> text;
        };
    }

    /** A literal without a type. */
    static String literal(@Nullable Object value) {
        if (value == null) {
            return "NULL";
        } else if (infinite(value) != null) {
            return "'" + infinite(value) + "'";
        }
        String text = value instanceof Object[] array
                ? Stream.of(array)
                        .map(each ->
                                each == null ? "NULL" : '"' + each.toString().replaceAll("[\"\\\\]", "\\\\$0") + '"')
                        .collect(Collectors.joining(",", "{", "}"))
                : value instanceof byte[] bytes
                        ? "\\x" + HexFormat.of().formatHex(bytes)
                        : value instanceof BigDecimal number ? number.toPlainString() : value.toString();
        // The way to the server need not keep characters beyond ASCII.
        String escaped = text.replace("\\", "\\\\")
                .replace("'", "''")
                .codePoints()
                .mapToObj(code -> code < 128 ? Character.toString(code) : String.format(Locale.ROOT, "\\U%08X", code))
                .collect(Collectors.joining());
        return "E'" + escaped + "'";
    }

    /** The name that PostgreSQL has for a type of a planned column. */
    static String typeName(String flinkType) {
        String type = flinkType.replace(" NOT NULL", "");
        if (type.startsWith("ARRAY<")) {
            return typeName(type.substring("ARRAY<".length(), type.length() - 1)) + "[]";
        }
        TextType own = TextType.parse(type).orElse(null);
        if (own != null) {
            return switch (own.family()) {
                case CITEXT, ENUM, OPAQUE, XML -> "text";
                case BPCHAR -> "character";
                default -> own.code();
            };
        }
        return switch (type.replaceAll("\\(.*?\\)", "")) {
            case "INT" -> "integer";
            case "DECIMAL" -> "numeric";
            case "FLOAT" -> "real";
            case "DOUBLE" -> "double precision";
            case "STRING", "VARCHAR" -> "text";
            case "BYTES", "VARBINARY" -> "bytea";
            case "TIME" -> "time without time zone";
            case "TIMESTAMP" -> "timestamp without time zone";
            case "TIMESTAMP_LTZ", "TIMESTAMP WITH LOCAL TIME ZONE" -> "timestamp with time zone";
            default -> type.toLowerCase(Locale.ROOT);
        };
    }

    /** The SQL port reports these as {@code text}, and a domain as its base type. */
    static String typeName(JsonNode postgresType) {
        return postgresType
                .asText()
                .replaceFirst("character varying|citext|stage|point|xml|caseless|german", "text")
                .replace("amount", "numeric");
    }

    /** @param tolerance the relative difference that floating-point numbers and a {@code numeric} without a scale may have */
    static boolean agree(@Nullable Object value, String flinkType, JsonNode expected, double tolerance) {
        if (value == null || expected.isNull()) {
            return value == null && expected.isNull();
        } else if (value instanceof Object[] array) {
            return expected.size() == array.length
                    && IntStream.range(0, array.length)
                            .allMatch(i -> agree(array[i], flinkType, expected.get(i), tolerance));
        } else if (value instanceof Row row) {
            List<JsonNode> fields = expected.valueStream().toList();
            return fields.size() == row.getArity()
                    && IntStream.range(0, fields.size())
                            .allMatch(i -> agree(row.getField(i), flinkType, fields.get(i), tolerance));
        } else if (value instanceof Float real) {
            return real == (float) expected.asDouble()
                    || Math.abs(real - expected.asDouble()) <= 1e-6 * Math.abs(real)
                    || real.toString().equals(expected.asText());
        } else if (value instanceof Double number) {
            return number.toString().equals(expected.asText())
                    || Math.abs(number - expected.asDouble()) <= tolerance * Math.abs(expected.asDouble());
        } else if (value instanceof Number) {
            BigDecimal difference = new BigDecimal(value.toString())
                    .subtract(expected.decimalValue())
                    .abs();
            double allowed = flinkType.contains(FREE) ? tolerance * Math.max(1, Math.abs(expected.asDouble())) : 0;
            return expected.isNumber() && difference.doubleValue() <= allowed;
        }
        return shown(value)
                .equals(
                        expected.isBoolean() || !(value instanceof Instant)
                                ? expected.asText()
                                : instant(expected.asText()));
    }

    private static String instant(String text) {
        return text.matches("\\d{4}-.*\\d")
                ? OffsetDateTime.parse(text).toInstant().toString()
                : text;
    }

    /** As PostgreSQL's JSON has it. */
    static String shown(@Nullable Object value) {
        if (infinite(value) != null) {
            return Objects.requireNonNull(infinite(value));
        } else if (value instanceof LocalDateTime timestamp) {
            return timestamp.toLocalDate() + "T" + shown(timestamp.toLocalTime());
        } else if (value instanceof LocalTime time) {
            return java.time.format.DateTimeFormatter.ISO_LOCAL_TIME.format(time);
        } else if (value instanceof Object[] array) {
            return Stream.of(array).map(PostgresValues::shown).toList().toString();
        }
        return value instanceof byte[] bytes ? "\\x" + HexFormat.of().formatHex(bytes) : String.valueOf(value);
    }

    /** The text of an infinite date or timestamp, as the engine or JDBC has it; null for any other value. */
    private static @Nullable String infinite(@Nullable Object value) {
        long days = value instanceof LocalDate date
                ? date.toEpochDay()
                : value instanceof LocalDateTime time
                        ? time.toLocalDate().toEpochDay()
                        : value instanceof Instant instant ? Math.floorDiv(instant.getEpochSecond(), 86_400) : 0;
        boolean isOfJdbc = Math.abs(days) > Integer.MAX_VALUE;
        return isOfJdbc || InfiniteTime.ofDays(days) != null ? (days > 0 ? "infinity" : "-infinity") : null;
    }
}
