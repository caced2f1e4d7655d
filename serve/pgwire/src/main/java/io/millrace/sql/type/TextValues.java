package io.millrace.sql.type;

import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import java.io.ByteArrayOutputStream;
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
                case FLOAT4 -> finite(Float.valueOf(floating(text.strip())), text, type);
                case FLOAT8 -> finite(Double.valueOf(floating(text.strip())), text, type);
                case NUMERIC -> decimal(text.strip(), type);
                case BYTEA -> text.startsWith("\\x") ? HexFormat.of().parseHex(text.substring(2)) : unescaped(text);
                case DATE, TIME, TIMESTAMP, TIMESTAMPTZ -> TimeText.read(text.strip(), type.base(), zone);
                default -> text;
            };
        } catch (IllegalArgumentException | DateTimeException e) {
            throw type.base().isWholeNumber() && text.strip().matches("[+-]?\\d+")
                    ? outOfRange(text, type)
                    : invalid(type.sqlName(), text);
        }
    }

    /** The number as Java spells it. Java alone would also take {@code 1f} and {@code 1d}. */
    private static String floating(String text) {
        char last = text.isEmpty() ? ' ' : text.charAt(text.length() - 1);
        if (Character.isDigit(last) || last == '.') {
            return text;
        } else if (text.matches("(?i)[+-]?inf(inity)?")) {
            return text.startsWith("-") ? "-Infinity" : "Infinity";
        }
        return text.equalsIgnoreCase("nan") ? "NaN" : "";
    }

    private static Number finite(Number value, String text, SqlType type) {
        if (Double.isInfinite(value.doubleValue()) && text.chars().anyMatch(Character::isDigit)) {
            throw outOfRange(text, type);
        }
        return value;
    }

    private static SqlFailure outOfRange(String text, SqlType type) {
        return new SqlFailure(
                SqlState.OUT_OF_RANGE, "value \"" + text + "\" is out of range for type " + type.sqlName());
    }

    /** The older format of {@code bytea}: a backslash precedes another one, or three octal digits. */
    private static byte[] unescaped(String text) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        int start = 0;
        for (int at = text.indexOf('\\'); at >= 0; at = text.indexOf('\\', start)) {
            bytes.writeBytes(text.substring(start, at).getBytes(StandardCharsets.UTF_8));
            start = Math.min(text.length(), at + (text.startsWith("\\\\", at) ? 2 : 4));
            String escape = text.substring(at + 1, start);
            if (!escape.matches("\\\\|[0-3][0-7][0-7]")) {
                throw invalid("bytea", text);
            }
            bytes.write(escape.length() == 1 ? '\\' : Integer.parseInt(escape, 8));
        }
        bytes.writeBytes(text.substring(start).getBytes(StandardCharsets.UTF_8));
        return bytes.toByteArray();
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
        boolean keepsDigits = type.precision() == 0
                || (type.hasFreeScale() && value.stripTrailingZeros().scale() > type.scale());
        return keepsDigits ? value : value.setScale(type.scale(), RoundingMode.HALF_UP);
    }

    static SqlFailure invalid(String type, String text) {
        return new SqlFailure(SqlState.BAD_TEXT, "invalid input syntax for type " + type + ": \"" + text + "\"");
    }
}
