package io.millrace.sql.type;

import io.millrace.data.InfiniteTime;
import io.millrace.plan.postgres.ArrayText;
import io.millrace.plan.postgres.ConversionKernels;
import io.millrace.plan.postgres.DateKernels;
import io.millrace.plan.postgres.TimeText;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoField;
import java.time.temporal.ChronoUnit;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** Values in PostgreSQL's text format. */
public final class TextValues {
    private static final int MAX_DIGITS = 1_000;

    /** DuckDB's infinite values arrive as its first and last days. */
    private static final int INFINITE_YEAR = 290_000;

    private TextValues() {}

    /** @param zone in which a moment is shown */
    public static String write(Object value, SqlType type, ZoneId zone) {
        if (type.isArray()) {
            return ArrayText.print((List<?>) value, element -> write(element, type.element(), zone));
        }
        return switch (type.base()) {
            case BOOL -> (Boolean) value ? "t" : "f";
            case BYTEA -> "\\x" + HexFormat.of().formatHex((byte[]) value);
            case FLOAT4, FLOAT8 -> floating((Number) value);
            case INT2VECTOR -> ((List<?>) value).stream().map(String::valueOf).collect(Collectors.joining(" "));
            case NUMERIC -> value instanceof BigDecimal decimal ? decimal.toPlainString() : value.toString();
            case DATE, TIME, TIMESTAMP, TIMESTAMPTZ -> writeTime(value, zone);
            default -> value.toString();
        };
    }

    public static String ofParameter(Object value, SqlType type) {
        String text = write(value, type, ZoneOffset.UTC);
        if (text.indexOf(0) >= 0) {
            throw new SqlFailure(SqlState.BAD_TEXT, "a parameter cannot have the character 0x00");
        }
        return text;
    }

    private static String writeTime(Object value, ZoneId zone) {
        return switch (value) {
            case LocalTime time -> TimeText.time(time.getLong(ChronoField.MICRO_OF_DAY));
            case LocalDate date -> writeDate(date, "");
            case LocalDateTime local -> writeDate(local.toLocalDate(), " " + writeTime(local.toLocalTime(), zone));
            default -> {
                ZonedDateTime moment = ((OffsetDateTime) value).atZoneSameInstant(zone);
                yield writeDate(
                        moment.toLocalDate(),
                        " " + writeTime(moment.toLocalTime(), zone)
                                + TimeText.offset(moment.getOffset().getTotalSeconds() * 1_000_000L, false));
            }
        };
    }

    private static String writeDate(LocalDate date, String rest) {
        return infinity(date.getYear()) == 0
                ? TimeText.date(date, rest)
                : date.getYear() > 0 ? "infinity" : "-infinity";
    }

    /** 1 for infinity, -1 for its opposite, else 0. */
    static int infinity(int year) {
        return Integer.signum(InfiniteTime.ofYear(year) != null ? year : year / INFINITE_YEAR);
    }

    private static Object readTime(String text, BaseType type, ZoneId zone) {
        if (type == BaseType.TIME) {
            return LocalTime.ofNanoOfDay(TimeText.parseTimeInMicros(text) * 1000);
        }
        InfiniteTime infinite = InfiniteTime.parse(text);
        TimeText.Parts parts =
                infinite == null ? TimeText.parts(text) : new TimeText.Parts(infinite.date(), 0, 0L, null);
        LocalDateTime local = parts.date().atStartOfDay().plus(parts.time(), ChronoUnit.MICROS);
        Long offset = parts.offset();
        String name = parts.zone();
        if (type != BaseType.TIMESTAMPTZ) {
            return type == BaseType.DATE ? parts.date() : local;
        } else if (offset != null) {
            return local.atOffset(ZoneOffset.ofTotalSeconds((int) (offset / 1_000_000)));
        } else if (name != null) {
            return name.equals("Z")
                    ? local.atOffset(ZoneOffset.UTC)
                    : Instant.EPOCH
                            .plus(DateKernels.toInstant(parts.local(), name), ChronoUnit.MICROS)
                            .atOffset(ZoneOffset.UTC);
        }
        return local.atZone(zone).withLaterOffsetAtOverlap().toOffsetDateTime(); // as in PostgreSQL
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
            try {
                return ArrayText.parse(text, element -> read(element, type.element(), zone));
            } catch (IllegalArgumentException e) {
                throw text.matches("(?s)\\s*\\{\\s*\\{.*")
                        ? new SqlFailure(SqlState.NOT_SUPPORTED, "arrays have one dimension only")
                        : invalid("array", text);
            }
        }
        try {
            return switch (type.base()) {
                case BOOL -> ConversionKernels.textToBoolean(text);
                case INT2 -> Short.valueOf(text.strip());
                case INT4 -> Integer.valueOf(text.strip());
                case INT8, OID -> Long.valueOf(text.strip());
                case FLOAT4 -> finite(Float.valueOf(floating(text.strip())), text, type);
                case FLOAT8 -> finite(Double.valueOf(floating(text.strip())), text, type);
                case NUMERIC -> decimal(text.strip(), type);
                case BYTEA -> ConversionKernels.parseValue(text, "bytea", "");
                case DATE, TIME, TIMESTAMP, TIMESTAMPTZ -> readTime(text, type.base(), zone);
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

    public static boolean bool(String text) {
        return (Boolean) read(text, BaseType.BOOL.single(), ZoneOffset.UTC);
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
