package io.millrace.serve.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.apache.flink.table.types.logical.utils.LogicalTypeChecks.getPrecision;
import static org.apache.flink.table.types.logical.utils.LogicalTypeChecks.getScale;

import com.fasterxml.jackson.core.JsonParser;
import io.millrace.base.Json;
import io.millrace.data.InfiniteTime;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoField;
import java.util.Arrays;
import java.util.Locale;
import org.apache.flink.table.types.logical.LogicalType;
import org.jspecify.annotations.Nullable;

/**
 * How the values of a column are stored. A stored value, a <i>cell</i>, is a {@code Long} or a {@code byte[]}. Both sort as the values
 * do: numbers as signed numbers, bytes as unsigned bytes.
 *
 * @param precision digits of a decimal, bits of an integer, or digits of a timestamp's fraction
 */
public record ValueType(Kind kind, int precision, int scale) {
    /** The cell of a value that does not fit its column's type. It sorts and filters like NULL. */
    static final Object INVALID = new Object();

    private static final int LONG_DIGITS = 18;
    private static final int MICRO_DIGITS = 6;
    private static final int MAX_EXPONENT = 1000;
    private static final long MICROS_PER_SECOND = 1_000_000;
    private static final BigInteger NANOS_PER_SECOND = BigInteger.valueOf(1_000_000_000);

    /** The cell of -0.0, which is stored as it is but equals 0.0. */
    private static final long NEGATIVE_ZERO = -1;

    /** What a cell holds. */
    public enum Kind {
        BOOLEAN,
        INTEGER,
        FLOAT,
        DOUBLE,
        /** The unscaled value. */
        DECIMAL,
        /** Days since 1970. */
        DATE,
        /** Microseconds since midnight. */
        TIME,
        /** Microseconds since 1970; nanoseconds, as bytes, if the precision is higher. */
        TIMESTAMP,
        TIMESTAMP_LTZ,
        /** UTF-8. Binary values stay in Base64. */
        TEXT,
        /** Nested values stay JSON. */
        JSON
    }

    public static ValueType of(LogicalType type) {
        return switch (type.getTypeRoot()) {
            case BOOLEAN -> new ValueType(Kind.BOOLEAN, 0, 0);
            case TINYINT, SMALLINT -> new ValueType(Kind.INTEGER, Short.SIZE, 0);
            case INTEGER -> new ValueType(Kind.INTEGER, Integer.SIZE, 0);
            case BIGINT, INTERVAL_DAY_TIME, INTERVAL_YEAR_MONTH -> new ValueType(Kind.INTEGER, Long.SIZE, 0);
            case FLOAT -> new ValueType(Kind.FLOAT, 0, 0);
            case DOUBLE -> new ValueType(Kind.DOUBLE, 0, 0);
            case DECIMAL -> new ValueType(Kind.DECIMAL, getPrecision(type), getScale(type));
            case DATE -> new ValueType(Kind.DATE, 0, 0);
            case TIME_WITHOUT_TIME_ZONE -> new ValueType(Kind.TIME, 0, 0);
            case TIMESTAMP_WITHOUT_TIME_ZONE, TIMESTAMP_WITH_TIME_ZONE ->
                new ValueType(Kind.TIMESTAMP, getPrecision(type), 0);
            case TIMESTAMP_WITH_LOCAL_TIME_ZONE -> new ValueType(Kind.TIMESTAMP_LTZ, getPrecision(type), 0);
            case CHAR, VARCHAR, BINARY, VARBINARY -> new ValueType(Kind.TEXT, 0, 0);
            default -> new ValueType(Kind.JSON, 0, 0);
        };
    }

    /** Whether its cells are {@code byte[]}. */
    public boolean hasBytes() {
        return switch (kind) {
            case TEXT, JSON -> true;
            case DECIMAL -> precision > LONG_DIGITS;
            case TIMESTAMP, TIMESTAMP_LTZ -> precision > MICRO_DIGITS;
            default -> false;
        };
    }

    /** The cell for a value's text, rounded to the type if necessary; null if it is no value of this type. */
    public @Nullable Object parse(String text) {
        try {
            return switch (kind) {
                case BOOLEAN -> parseBoolean(text);
                case INTEGER -> parseInteger(text);
                case FLOAT -> doubleCell(Float.parseFloat(text));
                case DOUBLE -> doubleCell(Double.parseDouble(text));
                case DECIMAL -> parseDecimal(text);
                case DATE ->
                    (long) Math.toIntExact(
                            IsoTimes.timestamp(text).toLocalDate().toEpochDay());
                case TIME -> IsoTimes.time(text).toNanoOfDay() / 1000;
                case TIMESTAMP, TIMESTAMP_LTZ -> timestampCell(IsoTimes.timestamp(text));
                case TEXT, JSON -> text.getBytes(UTF_8);
            };
        } catch (NumberFormatException | ArithmeticException | DateTimeException e) {
            return null;
        }
    }

    /** A date, time or timestamp in any spelling, in UTC and not rounded; null if it is none. A time of day is on the first day of 1970. */
    public @Nullable LocalDateTime parseTime(String text) {
        try {
            return kind == Kind.TIME ? IsoTimes.time(text).atDate(LocalDate.EPOCH) : IsoTimes.timestamp(text);
        } catch (DateTimeException e) {
            return null;
        }
    }

    private static @Nullable Long parseBoolean(String text) {
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "true", "1" -> 1L;
            case "false", "0" -> 0L;
            default -> null;
        };
    }

    private @Nullable Long parseInteger(String text) {
        long value;
        try {
            value = Long.parseLong(text);
        } catch (NumberFormatException e) {
            value = rounded(text).longValueExact();
        }
        return fit(value);
    }

    /** The cell of an integer; null if the type is too narrow for it. */
    @Nullable
    Long fit(long value) {
        return fits(value) ? value : null;
    }

    boolean fits(long value) {
        long sign = value >> (precision - 1);
        return sign == 0 || sign == -1;
    }

    private BigDecimal rounded(String text) {
        BigDecimal value = new BigDecimal(text);
        if (Math.abs((long) value.scale()) > MAX_EXPONENT) {
            throw new ArithmeticException("the exponent is too large");
        }
        return value.setScale(scale, RoundingMode.HALF_UP);
    }

    private @Nullable Object parseDecimal(String text) {
        BigDecimal value = rounded(text);
        if (value.precision() > precision) {
            return null;
        }
        return hasBytes()
                ? wide(value.unscaledValue())
                : (Object) value.scaleByPowerOfTen(scale).longValueExact();
    }

    Object decimalCell(long unscaled) {
        return hasBytes() ? wide(BigInteger.valueOf(unscaled)) : (Object) unscaled;
    }

    private Object timestampCell(LocalDateTime time) {
        long seconds = time.toEpochSecond(ZoneOffset.UTC);
        int nanos = time.get(ChronoField.NANO_OF_SECOND);
        if (hasBytes()) {
            return wide(BigInteger.valueOf(seconds).multiply(NANOS_PER_SECOND).add(BigInteger.valueOf(nanos)));
        }
        return Math.addExact(Math.multiplyExact(seconds, MICROS_PER_SECOND), nanos / 1000);
    }

    public static long doubleCell(double value) {
        return sortable(Double.doubleToLongBits(value));
    }

    /** Maps the bits of a double to a number that sorts as the double does, and back. */
    private static long sortable(long bits) {
        return bits ^ ((bits >> 63) & Long.MAX_VALUE);
    }

    /** Two's complement behind a byte for sign and length, which makes the bytes sort as the number does. */
    public static byte[] wide(BigInteger value) {
        byte[] digits = value.toByteArray();
        byte[] cell = new byte[digits.length + 1];
        cell[0] = (byte) (value.signum() < 0 ? 0x80 - digits.length : 0x80 + digits.length);
        System.arraycopy(digits, 0, cell, 1, digits.length);
        return cell;
    }

    /** Writes the bytes that {@link #wide} gives. */
    static void writeWide(long value, JsonOutput out) {
        int length = (Long.SIZE - Long.numberOfLeadingZeros(value < 0 ? ~value : value)) / Byte.SIZE + 1;
        out.put((char) (value < 0 ? 0x80 - length : 0x80 + length));
        for (int shift = Byte.SIZE * (length - 1); shift >= 0; shift -= Byte.SIZE) {
            out.put((char) ((value >> shift) & 0xFF));
        }
    }

    private static BigInteger ofWide(byte[] cell) {
        return new BigInteger(cell, 1, cell.length - 1);
    }

    public static double toDouble(long cell) {
        return Double.longBitsToDouble(sortable(cell));
    }

    public BigDecimal toDecimal(Object cell) {
        return cell instanceof byte[] bytes
                ? new BigDecimal(ofWide(bytes), scale)
                : BigDecimal.valueOf((Long) cell, scale);
    }

    /** In UTC, if the type has a zone. */
    public static LocalDateTime toTimestamp(Object cell) {
        if (cell instanceof byte[] bytes) {
            BigInteger[] parts = ofWide(bytes).divideAndRemainder(NANOS_PER_SECOND);
            return LocalDateTime.ofEpochSecond(parts[0].longValue(), 0, ZoneOffset.UTC)
                    .plusNanos(parts[1].longValue());
        }
        return ofMicros((Long) cell);
    }

    private static LocalDateTime ofMicros(long micros) {
        return LocalDateTime.ofEpochSecond(
                Math.floorDiv(micros, MICROS_PER_SECOND),
                (int) Math.floorMod(micros, MICROS_PER_SECOND) * 1000,
                ZoneOffset.UTC);
    }

    /** Compares two cells that are not null. */
    public int compare(Object left, Object right) {
        return left instanceof byte[] bytes
                ? Arrays.compareUnsigned(bytes, (byte[]) right)
                : compareNumbers((Long) left, (Long) right);
    }

    public boolean isFloatingPoint() {
        return kind == Kind.FLOAT || kind == Kind.DOUBLE;
    }

    int compareNumbers(long left, long right) {
        return isFloatingPoint()
                ? Long.compare(left == NEGATIVE_ZERO ? 0 : left, right == NEGATIVE_ZERO ? 0 : right)
                : Long.compare(left, right);
    }

    /** The value as it stands in JSON, without quotes and escapes. */
    public String text(Object cell) {
        byte[] text = utf8(cell);
        if (kind == Kind.JSON && text[0] == '"') {
            try (JsonParser parser = Json.factory().createParser(text)) {
                parser.nextToken();
                return parser.getText();
            } catch (IOException e) {
                throw new IllegalStateException("A stored value is not JSON although it was checked when stored.", e);
            }
        }
        return new String(text, UTF_8);
    }

    byte[] utf8(Object cell) {
        if (kind == Kind.TEXT || kind == Kind.JSON) {
            return (byte[]) cell;
        }
        JsonOutput out = new JsonOutput(32);
        writeText(cell, out);
        return out.toByteArray();
    }

    void writeJson(Object cell, JsonOutput out) {
        boolean isQuoted = switch (kind) {
            case DATE, TIME, TIMESTAMP, TIMESTAMP_LTZ -> true;
            case FLOAT, DOUBLE -> !Double.isFinite(toDouble((Long) cell));
            default -> false;
        };
        if (kind == Kind.TEXT) {
            out.quoted((byte[]) cell);
        } else if (isQuoted) {
            writeText(cell, out.put('"'));
            out.put('"');
        } else {
            writeText(cell, out);
        }
    }

    private void writeText(Object cell, JsonOutput out) {
        if (cell instanceof Long number) {
            writeNumber(number, out);
        } else if (kind == Kind.DECIMAL) {
            out.ascii(toDecimal(cell).toPlainString());
        } else if (kind == Kind.TEXT || kind == Kind.JSON) {
            out.put((byte[]) cell);
        } else {
            writeTimestamp(toTimestamp(cell), out);
        }
    }

    /** The text of a cell, in a type without {@linkplain #hasBytes bytes}. */
    void writeNumber(long cell, JsonOutput out) {
        switch (kind) {
            case BOOLEAN -> out.ascii(cell == 0 ? "false" : "true");
            case INTEGER -> out.number(cell);
            case FLOAT -> out.ascii(Float.toString((float) toDouble(cell)));
            case DOUBLE -> out.ascii(Double.toString(toDouble(cell)));
            case DECIMAL -> out.decimal(cell, scale);
            case DATE -> IsoTimes.write(LocalDate.ofEpochDay(cell), out);
            case TIME -> IsoTimes.write(LocalTime.ofNanoOfDay(cell * 1000), out);
            case TIMESTAMP, TIMESTAMP_LTZ -> writeTimestamp(ofMicros(cell), out);
            case TEXT, JSON -> throw new IllegalStateException("The cells of this type are bytes: kind=" + kind);
        }
    }

    private void writeTimestamp(LocalDateTime time, JsonOutput out) {
        IsoTimes.write(time.toLocalDate(), out);
        if (InfiniteTime.ofDays(time.toLocalDate().toEpochDay()) != null) {
            return; // it has no time
        }
        IsoTimes.write(time.toLocalTime(), out.put('T'));
        if (kind == Kind.TIMESTAMP_LTZ) {
            out.put('Z');
        }
    }
}
