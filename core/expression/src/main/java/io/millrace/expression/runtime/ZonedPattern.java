package io.millrace.expression.runtime;

import java.time.DateTimeException;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.temporal.TemporalQueries;
import java.util.Locale;
import org.apache.flink.table.data.TimestampData;
import org.apache.flink.table.utils.DateTimeUtils;
import org.jspecify.annotations.Nullable;

/** Reads moments by a pattern. A zone or an offset in the text counts, which Flink's library reads and forgets. */
public final class ZonedPattern {
    /** The letters of {@link DateTimeFormatter} for zones and offsets. */
    private static final String ZONES = "VvzOXxZ";

    private final String pattern;
    /** Digits of a second that it has, three at least. */
    private final int precision;

    private final @Nullable DateTimeFormatter formatter;

    public ZonedPattern(String pattern) {
        this.pattern = pattern;
        this.precision = Math.max(3, DateTimeUtils.precisionFromFormat(pattern));
        this.formatter = hasZone(pattern) ? formatter(pattern) : null;
    }

    private static boolean hasZone(String pattern) {
        boolean isQuoted = false;
        for (int i = 0; i < pattern.length(); i++) {
            isQuoted ^= pattern.charAt(i) == '\'';
            if (!isQuoted && ZONES.indexOf(pattern.charAt(i)) >= 0) {
                return true;
            }
        }
        return false;
    }

    private static DateTimeFormatter formatter(String pattern) {
        return new DateTimeFormatterBuilder()
                .parseLenient()
                .parseCaseInsensitive()
                .appendPattern(pattern)
                .toFormatter(Locale.ENGLISH);
    }

    /**
     * The moment that a text says; null if it is not of the pattern.
     *
     * @param zone of texts that name none
     */
    public @Nullable TimestampData parse(String text, String zone) {
        TimestampData local = DateTimeUtils.parseTimestampData(text, pattern, precision);
        return local == null
                ? null
                : TimestampData.fromInstant(
                        local.toLocalDateTime().atZone(zone(text, zone)).toInstant());
    }

    private ZoneId zone(String text, String otherwise) {
        if (formatter != null) {
            try {
                ZoneId zone = formatter.parse(text).query(TemporalQueries.zone());
                return zone == null ? ZoneId.of(otherwise) : zone;
            } catch (DateTimeException e) {
                return ZoneId.of(otherwise); // Flink reads some texts by other patterns than the one given.
            }
        }
        return ZoneId.of(otherwise);
    }
}
