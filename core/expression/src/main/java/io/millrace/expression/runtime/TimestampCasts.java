package io.millrace.expression.runtime;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.ResolverStyle;
import java.time.temporal.ChronoField;
import java.util.Locale;
import java.util.TimeZone;
import org.apache.flink.table.data.TimestampData;
import org.apache.flink.table.data.binary.BinaryStringDataUtil;
import org.jspecify.annotations.Nullable;

/** Casts from strings to timestamps. Text that ends in a UTC offset, which Flink rejects, is parsed here; Flink parses the rest. */
public final class TimestampCasts {
    private static final int NANO_DIGITS = 9;

    private static final DateTimeFormatter WITH_OFFSET = new DateTimeFormatterBuilder()
            .parseCaseInsensitive()
            .appendPattern("uuuu-M-d['T'][ ]H:m[:s")
            .appendFraction(ChronoField.NANO_OF_SECOND, 0, NANO_DIGITS, true)
            .optionalEnd()
            .appendPattern("[ ][XXXXX][XXXX][X]")
            .optionalStart()
            .appendOffset("+HH", "UTC")
            .toFormatter(Locale.ROOT)
            .withResolverStyle(ResolverStyle.STRICT);

    private TimestampCasts() {}

    /** With an offset, the result is the local time of that instant in the session's zone. */
    public static TimestampData toTimestamp(Slice text, int precision, TimeZone zone) {
        Instant instant = withOffset(text, precision);
        return instant == null
                ? BinaryStringDataUtil.toTimestamp(text.toBinaryString(), precision)
                : TimestampData.fromLocalDateTime(LocalDateTime.ofInstant(instant, zone.toZoneId()));
    }

    /** Without an offset, the text is a local time in the session's zone. */
    public static TimestampData toTimestampLtz(Slice text, int precision, TimeZone zone) {
        Instant instant = withOffset(text, precision);
        return instant == null
                ? BinaryStringDataUtil.toTimestamp(text.toBinaryString(), precision, zone)
                : TimestampData.fromInstant(instant);
    }

    /** Null unless the text is a valid timestamp with an offset. */
    private static @Nullable Instant withOffset(Slice text, int precision) {
        if (!mayHaveOffset(text)) {
            return null;
        }
        try {
            OffsetDateTime parsed = OffsetDateTime.parse(text.toString().strip(), WITH_OFFSET);
            int unit = (int) Math.pow(10, NANO_DIGITS - precision);
            return parsed.withNano(parsed.getNano() / unit * unit).toInstant();
        } catch (DateTimeException e) {
            return null; // Flink's parser reports the error
        }
    }

    /** Whether a sign or a letter follows the first colon. This spares other text the cost of a failed parse. */
    private static boolean mayHaveOffset(Slice text) {
        boolean inTime = false;
        for (int i = text.start(); i < text.end(); i++) {
            byte next = text.bytes()[i];
            if (inTime && (next == '+' || next == '-' || next >= 'A')) {
                return true;
            }
            inTime |= next == ':';
        }
        return false;
    }
}
