package io.millrace.sql.type;

import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.ZoneId;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** Values in PostgreSQL's text format. */
public final class TextValues {
    private static final int MAX_DIGITS = 1_000;
    private static final Set<String> TRUE = Set.of("t", "true", "y", "yes", "on", "1");
    private static final Set<String> FALSE = Set.of("f", "false", "n", "no", "off", "0");

    private TextValues() {}

    /** @param zone in which a moment is shown */
    public static String write(Object value, SqlType type, ZoneId zone) {
        if (type.isArray()) {
            return ArrayText.write(((List<?>) value)
                    .stream()
                            .map(element -> element == null ? null : write(element, type.element(), zone))
                            .toList());
        }
        return switch (type.base()) {
            case BOOL -> (Boolean) value ? "t" : "f";
            case BYTEA -> "\\x" + HexFormat.of().formatHex((byte[]) value);
            case FLOAT4, FLOAT8 -> floating((Number) value);
            case NUMERIC -> value instanceof BigDecimal decimal ? decimal.toPlainString() : value.toString();
            case DATE, TIME, TIMESTAMP, TIMESTAMPTZ -> TimeText.write(value, zone);
            default -> value.toString();
        };
    }

    private static String floating(Number value) {
        if (!Double.isFinite(value.doubleValue())) {
            return value.toString();
        }
        BigDecimal digits = new BigDecimal(value.toString()).stripTrailingZeros();
        int exponent = digits.precision() - digits.scale() - 1;
        return exponent >= -4 && exponent < 15
                ? digits.toPlainString()
                : String.format(
                        Locale.ROOT,
                        "%se%+03d",
                        digits.scaleByPowerOfTen(-exponent).toPlainString(),
                        exponent);
    }

    /** @param zone of a moment that names none */
    public static Object read(String text, SqlType type, ZoneId zone) {
        if (type.isArray()) {
            return ArrayText.read(text).stream()
                    .map(element -> element == null ? null : read(element, type.element(), zone))
                    .toList();
        }
        try {
            return switch (type.base()) {
                case BOOL -> bool(text);
                case INT2 -> Short.valueOf(text.strip());
                case INT4 -> Integer.valueOf(text.strip());
                case INT8, OID -> Long.valueOf(text.strip());
                case FLOAT4 -> Float.valueOf(text);
                case FLOAT8 -> Double.valueOf(text);
                case NUMERIC -> decimal(text.strip(), type);
                case BYTEA ->
                    text.startsWith("\\x")
                            ? HexFormat.of().parseHex(text.substring(2))
                            : text.getBytes(StandardCharsets.UTF_8);
                case DATE, TIME, TIMESTAMP, TIMESTAMPTZ -> TimeText.read(text.strip(), type.base(), zone);
                default -> text;
            };
        } catch (IllegalArgumentException | DateTimeException e) {
            throw invalid(type.sqlName(), text);
        }
    }

    public static boolean bool(String text) {
        String word = text.strip().toLowerCase(Locale.ROOT);
        if (!TRUE.contains(word) && !FALSE.contains(word)) {
            throw invalid("boolean", text);
        }
        return TRUE.contains(word);
    }

    private static BigDecimal decimal(String text, SqlType type) {
        BigDecimal value = text.length() > MAX_DIGITS ? null : new BigDecimal(text);
        if (value == null || Math.abs((long) value.scale()) > MAX_DIGITS) {
            throw new SqlFailure(SqlState.OUT_OF_RANGE, "a number has more than " + MAX_DIGITS + " digits");
        }
        return type.precision() == 0 ? value : value.setScale(type.scale(), RoundingMode.HALF_UP);
    }

    static SqlFailure invalid(String type, String text) {
        return new SqlFailure(SqlState.BAD_TEXT, "invalid input syntax for type " + type + ": \"" + text + "\"");
    }
}
