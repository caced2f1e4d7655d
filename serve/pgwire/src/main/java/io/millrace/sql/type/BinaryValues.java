package io.millrace.sql.type;

import io.millrace.data.InfiniteTime;
import io.millrace.plan.postgres.Interval;
import io.millrace.plan.postgres.Network;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import java.io.ByteArrayOutputStream;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Values in PostgreSQL's binary format: big-endian, with days and microseconds counted from the year 2000. */
public final class BinaryValues {
    private static final LocalDateTime ORIGIN = LocalDateTime.of(2000, 1, 1, 0, 0);
    private static final long MICROS = 1_000_000;

    /** A decimal is a row of digits to this base. */
    private static final BigInteger BASE = BigInteger.valueOf(10_000);

    private static final int JSONB_VERSION = 1;
    private static final int NEGATIVE = 0x4000;
    private static final int MAX_DECIMAL_DIGITS = 250;

    private BinaryValues() {}

    public static byte[] write(Object value, SqlType type) {
        if (type.isArray()) {
            return array((List<?>) value, type.element());
        }
        return switch (type.base()) {
            case BOOL -> new byte[] {(byte) ((Boolean) value ? 1 : 0)};
            case INT2, INT4, INT8, OID -> number(((Number) value).longValue(), type.bytes());
            case FLOAT4 -> number(Float.floatToIntBits(((Number) value).floatValue()), 4);
            case FLOAT8 -> number(Double.doubleToLongBits(((Number) value).doubleValue()), 8);
            case NUMERIC -> decimal(new BigDecimal(value.toString()));
            case BYTEA -> (byte[]) value;
            case DATE -> number(days((LocalDate) value), 4);
            case TIME -> number(((LocalTime) value).toNanoOfDay() / 1_000, 8);
            case TIMESTAMP -> number(micros(((LocalDateTime) value).atOffset(ZoneOffset.UTC)), 8);
            case TIMESTAMPTZ -> number(micros((OffsetDateTime) value), 8);
            case INT2VECTOR -> array((List<?>) value, BaseType.INT2.single());
            case INTERVAL -> interval(value.toString());
            case INET, CIDR -> network(Network.parse(value.toString()), type);
            case UUID -> HexFormat.of().parseHex(value.toString().replace("-", ""));
            case CHAR ->
                value.toString().isEmpty() ? new byte[1] : value.toString().getBytes(StandardCharsets.UTF_8);
            case JSONB -> ((char) JSONB_VERSION + value.toString()).getBytes(StandardCharsets.UTF_8);
            case TEXT, JSON, VARCHAR, BPCHAR, NAME -> value.toString().getBytes(StandardCharsets.UTF_8);
        };
    }

    private static byte[] number(long value, int bytes) {
        return Arrays.copyOfRange(ByteBuffer.allocate(8).putLong(value).array(), 8 - bytes, 8);
    }

    private static LocalDate date(int days) {
        return switch (days) {
            case Integer.MAX_VALUE -> InfiniteTime.POSITIVE.date();
            case Integer.MIN_VALUE -> InfiniteTime.NEGATIVE.date();
            default -> ORIGIN.toLocalDate().plusDays(days);
        };
    }

    private static LocalDateTime timestamp(long micros) {
        if (micros == Long.MAX_VALUE || micros == Long.MIN_VALUE) {
            return (micros > 0 ? InfiniteTime.POSITIVE : InfiniteTime.NEGATIVE).timestamp();
        }
        return ORIGIN.plus(micros, ChronoUnit.MICROS);
    }

    private static long days(LocalDate date) {
        return switch (TextValues.infinity(date.getYear())) {
            case 1 -> Integer.MAX_VALUE;
            case -1 -> Integer.MIN_VALUE;
            default -> date.toEpochDay() - ORIGIN.toLocalDate().toEpochDay();
        };
    }

    private static long micros(OffsetDateTime moment) {
        return switch (TextValues.infinity(moment.getYear())) {
            case 1 -> Long.MAX_VALUE;
            case -1 -> Long.MIN_VALUE;
            default ->
                (moment.toEpochSecond() - ORIGIN.toEpochSecond(ZoneOffset.UTC)) * MICROS + moment.getNano() / 1_000;
        };
    }

    /** How many digits, the power of the first, the sign, the scale, the digits. */
    private static byte[] decimal(BigDecimal value) {
        int scale = Math.max(0, value.scale());
        int fractionDigits = (scale + 3) / 4;
        Deque<Short> digits = new ArrayDeque<>();
        for (BigInteger left = value.abs().movePointRight(4 * fractionDigits).toBigInteger();
                left.signum() > 0;
                left = left.divide(BASE)) {
            digits.addFirst(left.mod(BASE).shortValue());
        }
        int power = digits.isEmpty() ? 0 : digits.size() - fractionDigits - 1;
        while (!digits.isEmpty() && digits.getLast() == 0) {
            digits.removeLast();
        }
        ByteBuffer out = ByteBuffer.allocate(8 + 2 * digits.size());
        out.putShort((short) digits.size()).putShort((short) power);
        out.putShort((short) (value.signum() < 0 ? NEGATIVE : 0)).putShort((short) scale);
        digits.forEach(out::putShort);
        return out.array();
    }

    private static byte[] interval(String text) {
        Interval parts = Interval.parse(text);
        return ByteBuffer.allocate(16)
                .putLong(parts.micros())
                .putInt(parts.days())
                .putInt(parts.months())
                .array();
    }

    /** The family, the length of the mask, whether it is a cidr, the length of the address, and the address. */
    private static byte[] network(Network value, SqlType type) {
        int bytes = value.width() / Byte.SIZE;
        return ByteBuffer.allocate(4 + bytes)
                .put(new byte[] {
                    (byte) (bytes == 4 ? 2 : 3),
                    (byte) value.mask(),
                    (byte) (type.base() == BaseType.CIDR ? 1 : 0),
                    (byte) bytes
                })
                .put(value.address().setBit(value.width()).toByteArray(), 1, bytes)
                .array();
    }

    private static String readNetwork(ByteBuffer in, SqlType type) {
        int mask = in.getShort() & 0xff;
        byte[] address = new byte[in.getShort() & 0xff];
        in.get(address);
        if (address.length != 4 && address.length != 16) {
            throw invalid(type);
        }
        return new Network(new BigInteger(1, address), Byte.SIZE * address.length, mask).withMask();
    }

    /** Dimensions, whether there are nulls, the type; length and first index of the dimension; each element after its length. */
    private static byte[] array(List<?> elements, SqlType type) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        int hasNulls = elements.stream().anyMatch(Objects::isNull) ? 1 : 0;
        for (int head :
                elements.isEmpty() ? List.of(0, 0, type.oid()) : List.of(1, hasNulls, type.oid(), elements.size(), 1)) {
            out.writeBytes(number(head, 4));
        }
        for (Object element : elements) {
            byte[] bytes = element == null ? new byte[0] : write(element, type);
            out.writeBytes(number(element == null ? -1 : bytes.length, 4));
            out.writeBytes(bytes);
        }
        return out.toByteArray();
    }

    public static Object read(ByteBuffer in, SqlType type) {
        try {
            Object value = type.isArray() ? readArray(in, type.element()) : readSingle(in, type);
            if (in.hasRemaining()) {
                throw invalid(type);
            }
            return value;
        } catch (BufferUnderflowException | IndexOutOfBoundsException | DateTimeException e) {
            throw invalid(type);
        }
    }

    private static Object readSingle(ByteBuffer in, SqlType type) {
        return switch (type.base()) {
            case BOOL -> in.get() != 0;
            case INT2 -> in.getShort();
            case INT4 -> in.getInt();
            case OID -> Integer.toUnsignedLong(in.getInt());
            case INT8 -> in.getLong();
            case FLOAT4 -> in.getFloat();
            case FLOAT8 -> in.getDouble();
            case NUMERIC -> readDecimal(in, type);
            case BYTEA -> {
                byte[] bytes = new byte[in.remaining()];
                in.get(bytes);
                yield bytes;
            }
            case DATE -> date(in.getInt());
            case TIME -> LocalTime.ofNanoOfDay(in.getLong() * 1_000);
            case TIMESTAMP -> timestamp(in.getLong());
            case TIMESTAMPTZ -> timestamp(in.getLong()).atOffset(ZoneOffset.UTC);
            case INTERVAL -> in.getLong() + " microseconds " + in.getInt() + " days " + in.getInt() + " months";
            case INT2VECTOR -> throw invalid(type);
            case INET, CIDR -> readNetwork(in, type);
            case UUID -> new UUID(in.getLong(), in.getLong()).toString();
            case CHAR -> utf8(in).replace("\0", "");
            case JSONB -> {
                if (in.get() != JSONB_VERSION) {
                    throw invalid(type);
                }
                yield utf8(in);
            }
            case TEXT, JSON, VARCHAR, BPCHAR, NAME -> utf8(in);
        };
    }

    /** All that is left, as text. */
    public static String utf8(ByteBuffer in) {
        try {
            return StandardCharsets.UTF_8.newDecoder().decode(in).toString();
        } catch (CharacterCodingException e) {
            throw new SqlFailure(SqlState.BAD_TEXT, "the text is not valid UTF-8");
        }
    }

    private static BigDecimal readDecimal(ByteBuffer in, SqlType type) {
        int count = in.getShort();
        int power = in.getShort();
        int sign = in.getShort();
        int scale = in.getShort();
        if ((sign != 0 && sign != NEGATIVE)
                || IntStream.of(count, power, scale).anyMatch(n -> Math.abs(n) > MAX_DECIMAL_DIGITS)) {
            throw invalid(type);
        }
        BigInteger digits = BigInteger.ZERO;
        for (int i = 0; i < count; i++) {
            digits = digits.multiply(BASE).add(BigInteger.valueOf(in.getShort()));
        }
        return new BigDecimal(sign == 0 ? digits : digits.negate(), 4 * (count - power - 1))
                .setScale(scale, RoundingMode.DOWN);
    }

    private static List<@Nullable Object> readArray(ByteBuffer in, SqlType type) {
        int dimensions = in.getInt();
        in.getLong(); // nulls and type
        if (dimensions > 1) {
            throw new SqlFailure(SqlState.NOT_SUPPORTED, "arrays have one dimension only");
        }
        List<@Nullable Object> elements = new ArrayList<>();
        for (long left = dimensions == 0 ? 0 : in.getLong() >> 32; left > 0; left--) {
            int length = in.getInt();
            elements.add(length < 0 ? null : read(in.slice(in.position(), length), type));
            in.position(in.position() + Math.max(0, length));
        }
        return elements;
    }

    private static SqlFailure invalid(SqlType type) {
        return new SqlFailure(SqlState.BAD_BINARY, "the bytes of a value are not of type " + type.sqlName());
    }
}
