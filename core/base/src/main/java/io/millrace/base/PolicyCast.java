package io.millrace.base;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoField;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A cast of a claim, a constant or the user's name in a {@link RowPolicy}. Values are text before and after it, and the time zone is UTC.
 *
 * @param type PostgreSQL's internal name, such as {@code int4}
 */
public record PolicyCast(String type, List<Integer> modifiers) {
    private static final Pattern NUMBER = Pattern.compile("-?(0|[1-9]\\d{0,99})(\\.\\d{1,99})?([eE][-+]?\\d{1,2})?");
    private static final Pattern TIMESTAMP =
            Pattern.compile("(\\d{4}-\\d\\d-\\d\\d)(?:[T ]([\\d:.]+)(Z|[-+][\\d:]+)?)?");
    private static final int MICROSECOND_DIGITS = 6;
    private static final int NANOSECOND_DIGITS = 9;

    /** Whether {@link #apply} converts to the type. It leaves a value of any other one, such as an enum, as it is. */
    public boolean converts() {
        return conversion() != null;
    }

    /** Empty if the value is not of the type. */
    public Optional<String> apply(String value) {
        UnaryOperator<String> conversion = conversion();
        try {
            return Optional.of(conversion == null ? value : conversion.apply(value));
        } catch (IllegalArgumentException | ArithmeticException | DateTimeException e) {
            return Optional.empty();
        }
    }

    private @Nullable UnaryOperator<String> conversion() {
        return switch (type) {
            case "text", "varchar", "bpchar", "name" -> this::truncated;
            case "int2" -> value -> String.valueOf(number(value).shortValueExact());
            case "int4" -> value -> String.valueOf(number(value).intValueExact());
            case "int8" -> value -> String.valueOf(number(value).longValueExact());
            case "numeric" -> this::decimal;
            case "float4" ->
                value -> new BigDecimal(Float.toString(number(value).floatValue())).toPlainString();
            case "float8" ->
                value -> BigDecimal.valueOf(number(value).doubleValue()).toPlainString();
            case "bool" -> PolicyCast::bool;
            case "date" -> value -> timestamp(value).toLocalDate().toString();
            case "time" ->
                value -> rounded(LocalTime.parse(value).atDate(LocalDate.EPOCH))
                        .toLocalTime()
                        .toString();
            case "timestamp" ->
                value -> rounded(timestamp(value).toLocalDateTime()).toString();
            case "timestamptz" ->
                value -> rounded(LocalDateTime.ofInstant(timestamp(value).toInstant(), ZoneOffset.UTC))
                        .toString();
            default -> null;
        };
    }

    private String truncated(String value) {
        return modifiers.isEmpty()
                ? value
                : value.substring(
                        0,
                        value.offsetByCodePoints(
                                0, Math.min(modifiers.get(0), value.codePointCount(0, value.length()))));
    }

    /** An integer has one spelling, so that the subject {@code 007} is not customer 7. */
    private static BigDecimal number(String value) {
        if (!NUMBER.matcher(value).matches()) {
            throw new NumberFormatException();
        }
        return new BigDecimal(value);
    }

    private String decimal(String value) {
        BigDecimal number =
                modifiers.isEmpty() ? number(value) : rounded(value, modifiers.size() > 1 ? modifiers.get(1) : 0);
        if (!modifiers.isEmpty() && number.precision() > modifiers.get(0)) {
            throw new ArithmeticException();
        }
        return number.toPlainString();
    }

    private static BigDecimal rounded(String value, int scale) {
        return number(value).setScale(scale, RoundingMode.HALF_UP);
    }

    private LocalDateTime rounded(LocalDateTime time) {
        int digits = Math.min(MICROSECOND_DIGITS, modifiers.isEmpty() ? MICROSECOND_DIGITS : modifiers.get(0));
        return time.withNano(0)
                .plusNanos(rounded(String.valueOf(time.get(ChronoField.NANO_OF_SECOND)), digits - NANOSECOND_DIGITS)
                        .longValue());
    }

    private static String bool(String value) {
        return switch (value.toLowerCase(Locale.ROOT)) {
            case "true", "t", "yes", "y", "on", "1" -> "true";
            case "false", "f", "no", "n", "off", "0" -> "false";
            default -> throw new IllegalArgumentException();
        };
    }

    private static OffsetDateTime timestamp(String value) {
        Matcher parts = TIMESTAMP.matcher(value);
        if (!parts.matches()) {
            throw new IllegalArgumentException();
        }
        return OffsetDateTime.of(
                LocalDate.parse(parts.group(1)),
                LocalTime.parse(Objects.requireNonNullElse(parts.group(2), "00:00")),
                ZoneOffset.of(Objects.requireNonNullElse(parts.group(3), "Z")));
    }
}
