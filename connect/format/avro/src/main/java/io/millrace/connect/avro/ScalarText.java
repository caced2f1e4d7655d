package io.millrace.connect.avro;

import io.millrace.connect.format.BinaryCursor;
import io.millrace.connect.format.DecodeException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import org.apache.avro.Schema;
import org.jspecify.annotations.Nullable;

/** Reads a scalar as the text that JSON would have for it. */
@FunctionalInterface
interface ScalarText {
    /** PostgreSQL's largest scale. Beyond it a decimal gets an exponent, so that an event cannot demand gigabytes of zeros. */
    int MAX_PLAIN_SCALE = 16_383;

    String read(BinaryCursor in) throws DecodeException;

    /** Null if the schema is not a scalar with a text form. */
    static @Nullable ScalarText of(Schema writer) {
        return switch (writer.getType()) {
            case STRING -> in -> TextField.value(in).toString();
            case BOOLEAN -> in -> new BooleanField().read(in).toString();
            case INT, LONG -> ofInteger(writer);
            case FLOAT -> in -> Float.toString(Float.intBitsToFloat(in.fixedInt()));
            case DOUBLE -> in -> Double.toString(Double.longBitsToDouble(in.fixedLong()));
            case BYTES, FIXED -> {
                int scale = AvroSchemas.scale(writer, 0);
                int length = BinaryField.length(writer);
                yield AvroSchemas.isDecimal(writer) ? in -> decimal(in, length, scale) : null;
            }
            case RECORD ->
                AvroSchemas.isVariableScaleDecimal(writer)
                        ? in -> decimal(in, BinaryField.WITH_LENGTH, (int) in.zigzag())
                        : null;
            default -> null;
        };
    }

    private static ScalarText ofInteger(Schema writer) {
        long perSecond = AvroSchemas.perMilli(writer) * 1_000;
        return switch (AvroSchemas.temporal(writer)) {
            case DATE -> ScalarText::date;
            case TIME ->
                in -> LocalTime.ofInstant(instant(in.zigzag(), perSecond), ZoneOffset.UTC)
                        .format(DateTimeFormatter.ISO_LOCAL_TIME);
            case LOCAL_TIMESTAMP ->
                in -> instant(in.zigzag(), perSecond)
                        .atOffset(ZoneOffset.UTC)
                        .format(DateTimeFormatter.ISO_LOCAL_DATE_TIME);
            case INSTANT -> in -> instant(in.zigzag(), perSecond).toString();
            case NONE -> in -> Long.toString(in.zigzag());
        };
    }

    private static String date(BinaryCursor in) throws DecodeException {
        long days = in.zigzag();
        if (days != (int) days) {
            throw in.fail("a date that is not an int");
        }
        return LocalDate.ofEpochDay(days).toString();
    }

    private static Instant instant(long count, long perSecond) {
        return Instant.ofEpochSecond(
                Math.floorDiv(count, perSecond), Math.floorMod(count, perSecond) * (1_000_000_000 / perSecond));
    }

    private static String decimal(BinaryCursor in, int length, int scale) throws DecodeException {
        int from = BinaryField.step(in, length);
        if (from == in.position()) {
            throw in.fail("a decimal without a byte");
        }
        BigDecimal value = new BigDecimal(new BigInteger(in.bytes(), from, in.position() - from), scale);
        return Math.abs((long) scale) > MAX_PLAIN_SCALE ? value.toString() : value.toPlainString();
    }
}
