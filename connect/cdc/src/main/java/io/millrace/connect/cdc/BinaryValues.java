package io.millrace.connect.cdc;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.UUID;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.Nullable;
import org.postgresql.core.Oid;

/**
 * Decodes PostgreSQL's binary format of the common types into the values that {@link ChangeRecords} writes for the same columns of the log.
 * {@code PostgresCopyTest} compares the two.
 */
final class BinaryValues {
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;
    private static final LocalDate EPOCH = LocalDate.of(2000, 1, 1);
    private static final long EPOCH_SECONDS = EPOCH.toEpochSecond(LocalTime.MIDNIGHT, ZoneOffset.UTC);
    private static final int MICROS_PER_SECOND = 1_000_000;
    private static final int MICRO_DIGITS = 6;

    /** The type modifier of a numeric is this, plus the precision in the upper and the scale in the lower 16 bits. */
    private static final int MODIFIER_OFFSET = 4;

    private static final int NUMERIC_HEADER_BYTES = 8;
    private static final int NUMERIC_BASE = 10_000;
    private static final int NEGATIVE = 0x4000;
    private static final int NAN = 0xC000;
    private static final int INFINITY = 0xD000;
    private static final int NEGATIVE_INFINITY = 0xF000;

    /** Decodes a value that is not NULL, from the position of a heap buffer to its limit. */
    interface Decoder {
        JsonNode decode(ByteBuffer value);
    }

    private BinaryValues() {}

    /** Null for the types that {@link LogValues} has to convert. */
    static @Nullable Decoder decoder(int oid, int modifier) {
        return switch (oid) {
            case Oid.BOOL -> value -> NODES.booleanNode(value.get() != 0);
            case Oid.INT2 -> value -> NODES.numberNode(value.getShort());
            case Oid.INT4 -> value -> NODES.numberNode(value.getInt());
            case Oid.INT8 -> value -> NODES.numberNode(value.getLong());
            case Oid.FLOAT4 -> value -> NODES.numberNode(value.getFloat());
            case Oid.FLOAT8 -> value -> NODES.numberNode(value.getDouble());
            case Oid.TEXT, Oid.VARCHAR, Oid.BPCHAR, Oid.JSON -> value -> NODES.textNode(text(value));
            // A version byte precedes the text.
            case Oid.JSONB -> value -> NODES.textNode(text(value.position(value.position() + 1)));
            case Oid.UUID -> value -> NODES.textNode(new UUID(value.getLong(), value.getLong()).toString());
            case Oid.BYTEA ->
                value -> NODES.binaryNode(value.array(), value.arrayOffset() + value.position(), value.remaining());
            case Oid.DATE -> value -> NODES.textNode(PostgresValues.date(EPOCH.plusDays(value.getInt())));
            case Oid.TIMESTAMP -> value -> NODES.textNode(localTime(value.getLong()));
            case Oid.TIMESTAMPTZ ->
                value -> NODES.textNode(instant(value.getLong(), modifier < 0 ? MICRO_DIGITS : modifier));
            case Oid.NUMERIC -> hasUsualScale(modifier) ? value -> NODES.textNode(numeric(value, modifier >= 0)) : null;
            default -> null;
        };
    }

    static String text(ByteBuffer value) {
        return new String(
                value.array(), value.arrayOffset() + value.position(), value.remaining(), StandardCharsets.UTF_8);
    }

    private static String localTime(long micros) {
        return isInfinite(micros)
                ? PostgresValues.infinity(micros > 0)
                : timestamp(micros).toString();
    }

    private static LocalDateTime timestamp(long micros) {
        return LocalDateTime.ofEpochSecond(
                EPOCH_SECONDS + Math.floorDiv(micros, MICROS_PER_SECOND),
                Math.floorMod(micros, MICROS_PER_SECOND) * 1_000,
                ZoneOffset.UTC);
    }

    private static boolean isInfinite(long micros) {
        return micros == Long.MAX_VALUE || micros == Long.MIN_VALUE;
    }

    /** Debezium writes as many fractional digits as the column has. */
    private static String instant(long micros, int digits) {
        if (isInfinite(micros)) {
            return PostgresValues.infinity(micros > 0);
        }
        LocalDateTime time = timestamp(micros);
        StringBuilder text = new StringBuilder(32).append(time.toLocalDate());
        appendPadded(text.append('T'), time.getHour(), 100);
        appendPadded(text.append(':'), time.getMinute(), 100);
        appendPadded(text.append(':'), time.getSecond(), 100);
        if (digits > 0) {
            appendPadded(text.append('.'), Math.floorMod(micros, MICROS_PER_SECOND), MICROS_PER_SECOND);
            text.setLength(text.length() - MICRO_DIGITS + digits);
        }
        return text.append('Z').toString();
    }

    /** From version 15 on, a scale can be negative or exceed the precision. */
    private static boolean hasUsualScale(int modifier) {
        return modifier < 0 || ((modifier - MODIFIER_OFFSET) & 0xFFFF) <= (modifier - MODIFIER_OFFSET) >> 16;
    }

    /** The header has the number of base-10,000 digits, the exponent of the first one, the sign, and the decimal scale. */
    private static String numeric(ByteBuffer value, boolean hasPrecision) {
        int digitsStart = value.position() + NUMERIC_HEADER_BYTES;
        int count = value.getChar();
        int weight = value.getShort();
        int sign = value.getChar();
        int scale = value.getChar();
        if (sign == NAN) {
            return hasPrecision ? "NAN" : "NaN"; // Debezium's spelling, and that of PostgresValues
        } else if (sign == INFINITY || sign == NEGATIVE_INFINITY) {
            return sign == INFINITY ? "Infinity" : "-Infinity";
        }
        IntUnaryOperator digit =
                index -> index < 0 || index >= count ? 0 : value.getShort(digitsStart + Short.BYTES * index);
        StringBuilder text =
                new StringBuilder(sign == NEGATIVE ? "-" : "").append(weight < 0 ? 0 : digit.applyAsInt(0));
        for (int i = 1; i <= weight; i++) {
            appendPadded(text, digit.applyAsInt(i), NUMERIC_BASE);
        }
        if (scale > 0) {
            int end = text.append('.').length() + scale;
            for (int i = weight + 1; text.length() < end; i++) {
                appendPadded(text, digit.applyAsInt(i), NUMERIC_BASE);
            }
            text.setLength(end);
        }
        return text.toString();
    }

    /** Appends a number that is below a power of ten, with leading zeros. */
    private static void appendPadded(StringBuilder text, int number, int limit) {
        for (int unit = limit / 10; unit > 1 && unit > number; unit /= 10) {
            text.append('0');
        }
        text.append(number);
    }
}
