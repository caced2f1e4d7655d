package io.millrace.connect.cdc;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.millrace.base.Json;
import io.millrace.connect.format.ByteSink;
import io.millrace.connect.format.JsonText;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.postgresql.core.Oid;

/**
 * Decodes PostgreSQL's binary format of the common types into the values that {@link ChangeRecords} writes for the same columns of the log.
 * {@code PostgresCopyTest} compares the two.
 */
final class BinaryValues {
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;
    private static final LocalDate EPOCH = LocalDate.of(2000, 1, 1);
    private static final long EPOCH_DAY = EPOCH.toEpochDay();
    private static final long EPOCH_SECONDS = EPOCH.toEpochSecond(LocalTime.MIDNIGHT, ZoneOffset.UTC);
    private static final int MICROS_PER_SECOND = 1_000_000;
    private static final int MICRO_DIGITS = 6;
    private static final byte QUOTE = '"';

    /** The type modifier of a numeric is this, plus the precision in the upper and the scale in the lower 16 bits. */
    private static final int MODIFIER_OFFSET = 4;

    private static final int NUMERIC_HEADER_BYTES = 8;

    private static final int NEGATIVE = 0x4000;
    private static final int NAN = 0xC000;
    private static final int INFINITY = 0xD000;
    private static final int NEGATIVE_INFINITY = 0xF000;

    /** Decodes a value that is not NULL, from the position of a heap buffer to its limit. */
    interface Decoder {
        JsonNode decode(ByteBuffer value) throws IOException;

        default void write(ByteBuffer value, ByteSink json) throws IOException {
            NodeBytes.write(decode(value), json);
        }
    }

    /** For the most common types, which are written without an object for each value. */
    private interface Writer extends Decoder {
        @Override
        void write(ByteBuffer value, ByteSink json);

        @Override
        default JsonNode decode(ByteBuffer value) throws IOException {
            ByteSink json = new ByteSink();
            write(value, json);
            return Json.mapper().readTree(json.toByteArray());
        }
    }

    private BinaryValues() {}

    /** Null for the types that {@link LogValues} has to convert. */
    static @Nullable Decoder decoder(int oid, int modifier) {
        return switch (oid) {
            case Oid.BOOL -> (Writer) (value, json) -> json.putAscii(value.get() != 0 ? "true" : "false");
            case Oid.INT2 -> (Writer) (value, json) -> json.putDecimal(value.getShort());
            case Oid.INT4 -> (Writer) (value, json) -> json.putDecimal(value.getInt());
            case Oid.INT8 -> (Writer) (value, json) -> json.putDecimal(value.getLong());
            case Oid.FLOAT4 -> value -> NODES.numberNode(value.getFloat());
            case Oid.FLOAT8 -> value -> NODES.numberNode(value.getDouble());
            case Oid.TEXT, Oid.VARCHAR, Oid.BPCHAR, Oid.JSON -> (Writer) BinaryValues::writeText;
            // A version byte precedes the text.
            case Oid.JSONB -> (Writer) (value, json) -> writeText(value.position(value.position() + 1), json);
            case Oid.UUID -> value -> NODES.textNode(new UUID(value.getLong(), value.getLong()).toString());
            case Oid.BYTEA ->
                value -> NODES.binaryNode(value.array(), value.arrayOffset() + value.position(), value.remaining());
            case Oid.DATE -> (Writer) BinaryValues::writeDate;
            case Oid.TIMESTAMP -> value -> NODES.textNode(localTime(value.getLong()));
            case Oid.TIMESTAMPTZ ->
                (Writer) (value, json) -> writeInstant(value.getLong(), modifier < 0 ? MICRO_DIGITS : modifier, json);
            case Oid.NUMERIC ->
                hasUsualScale(modifier) ? (Writer) (value, json) -> writeNumeric(value, modifier >= 0, json) : null;
            default -> null;
        };
    }

    static String text(ByteBuffer value) {
        return new String(
                value.array(), value.arrayOffset() + value.position(), value.remaining(), StandardCharsets.UTF_8);
    }

    private static void writeText(ByteBuffer value, ByteSink json) {
        JsonText.write(
                value.array(), value.arrayOffset() + value.position(), value.arrayOffset() + value.limit(), json);
    }

    private static void writeDate(ByteBuffer value, ByteSink json) {
        json.put(QUOTE);
        putDate(LocalDate.ofEpochDay(EPOCH_DAY + value.getInt()), json);
        json.put(QUOTE);
    }

    private static void putDate(LocalDate date, ByteSink json) {
        if (date.getYear() < 0 || date.getYear() > 9_999) {
            json.putAscii(Objects.requireNonNull(PostgresValues.date(date)));
            return;
        }
        putFourDigits(date.getYear(), json);
        putField('-', date.getMonthValue(), json);
        putField('-', date.getDayOfMonth(), json);
    }

    private static void putField(char separator, int twoDigits, ByteSink json) {
        json.put((byte) separator);
        json.putTwoDigits(twoDigits);
    }

    private static void putFourDigits(int number, ByteSink json) {
        json.putTwoDigits(number / 100);
        json.putTwoDigits(number % 100);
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
    private static void writeInstant(long micros, int digits, ByteSink json) {
        if (isInfinite(micros)) {
            JsonText.write(PostgresValues.infinity(micros > 0), json);
            return;
        }
        LocalDateTime time = timestamp(micros);
        json.put(QUOTE);
        putDate(time.toLocalDate(), json);
        putField('T', time.getHour(), json);
        putField(':', time.getMinute(), json);
        putField(':', time.getSecond(), json);
        if (digits > 0) {
            int fraction = Math.floorMod(micros, MICROS_PER_SECOND);
            putField('.', fraction / 10_000, json);
            putFourDigits(fraction % 10_000, json);
            json.truncate(json.size() - MICRO_DIGITS + digits);
        }
        json.putAscii("Z\"");
    }

    /** From version 15 on, a scale can be negative or exceed the precision. */
    private static boolean hasUsualScale(int modifier) {
        return modifier < 0 || ((modifier - MODIFIER_OFFSET) & 0xFFFF) <= (modifier - MODIFIER_OFFSET) >> 16;
    }

    /** The header has the number of base-10,000 digits, the exponent of the first one, the sign, and the decimal scale. */
    private static void writeNumeric(ByteBuffer value, boolean hasPrecision, ByteSink json) {
        int digitsStart = value.position() + NUMERIC_HEADER_BYTES;
        int count = value.getChar();
        int weight = value.getShort();
        int sign = value.getChar();
        int scale = value.getChar();
        json.put(QUOTE);
        if (sign == NAN) {
            json.putAscii(hasPrecision ? "NAN" : "NaN"); // Debezium's spelling, and that of PostgresValues
        } else if (sign == INFINITY || sign == NEGATIVE_INFINITY) {
            json.putAscii(sign == INFINITY ? "Infinity" : "-Infinity");
        } else {
            json.putAscii(sign == NEGATIVE ? "-" : "");
            json.putDecimal(weight < 0 ? 0 : digit(value, digitsStart, count, 0));
            for (int i = 1; i <= weight; i++) {
                putFourDigits(digit(value, digitsStart, count, i), json);
            }
            if (scale > 0) {
                json.put((byte) '.');
                int end = json.size() + scale;
                for (int i = weight + 1; json.size() < end; i++) {
                    putFourDigits(digit(value, digitsStart, count, i), json);
                }
                json.truncate(end);
            }
        }
        json.put(QUOTE);
    }

    private static int digit(ByteBuffer value, int start, int count, int index) {
        return index < 0 || index >= count ? 0 : value.getShort(start + Short.BYTES * index);
    }
}
