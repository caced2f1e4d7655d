package io.millrace.expression.runtime;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.zone.ZoneOffsetTransition;
import java.time.zone.ZoneRules;
import java.util.TimeZone;
import org.apache.flink.table.data.TimestampData;
import org.apache.flink.table.utils.DateTimeUtils;

/**
 * {@code DATE_FORMAT} of timestamps by one pattern, done by Flink's {@link DateTimeUtils}. Keeps the text of the last
 * timestamp together with the times around it that give the same one: the day, hour, minute or second that the pattern's
 * finest field names. Rows that are near each other in time then cost a comparison each. Not thread-safe.
 */
public final class TimestampFormat {
    private static final long SECOND_MILLIS = 1_000;
    private static final long MINUTE_MILLIS = 60 * SECOND_MILLIS;
    private static final long HOUR_MILLIS = 60 * MINUTE_MILLIS;
    private static final long DAY_MILLIS = 24 * HOUR_MILLIS;

    private final String pattern;
    private final TimeZone zone;
    private final ZoneRules rules;

    /** How long a text holds at least, in milliseconds and local time; 0 if texts are not kept. */
    private final long periodMillis;

    /** The text holds for the times {@code [from, until)}; for none at first. */
    private long fromMillis;

    private long untilMillis;
    private byte[] text = {};

    /** @param zone in which the times are shown */
    public TimestampFormat(String pattern, TimeZone zone) {
        this.pattern = pattern;
        this.zone = zone;
        this.rules = zone.toZoneId().getRules();
        this.periodMillis = periodMillis(pattern);
    }

    /** The finest unit that a field of the pattern can tell apart; letters as {@link java.time.format.DateTimeFormatter} has them. */
    static long periodMillis(String pattern) {
        long period = DAY_MILLIS;
        boolean isQuoted = false;
        for (int i = 0; i < pattern.length(); i++) {
            char letter = pattern.charAt(i);
            if (letter == '\'') {
                isQuoted = !isQuoted;
            } else if (!isQuoted && Character.isLetter(letter)) {
                period = Math.min(period, periodMillis(letter));
            }
        }
        return period;
    }

    private static long periodMillis(char field) {
        return switch (field) {
            case 'G', 'u', 'y', 'Y', 'D', 'M', 'L', 'd', 'Q', 'q', 'w', 'W', 'E', 'e', 'c', 'F', 'g', 'p' -> DAY_MILLIS;
            case 'a', 'H', 'h', 'K', 'k' -> HOUR_MILLIS;
            case 'm', 'B' -> MINUTE_MILLIS;
            case 's' -> SECOND_MILLIS;
            default -> 0;
        };
    }

    /** The UTF-8 bytes of a time's text, which nobody may change. */
    public byte[] format(long millis) {
        return millis >= fromMillis && millis < untilMillis ? text : formatAnew(TimestampData.fromEpochMillis(millis));
    }

    /** As {@link #format(long)}, for times of any precision. */
    public byte[] format(TimestampData time) {
        long millis = time.getMillisecond();
        return millis >= fromMillis && millis < untilMillis ? text : formatAnew(time);
    }

    private byte[] formatAnew(TimestampData time) {
        byte[] formatted = DateTimeUtils.formatTimestamp(time, pattern, zone).getBytes(StandardCharsets.UTF_8);
        if (periodMillis > 0) {
            keep(formatted, time.getMillisecond());
        }
        return formatted;
    }

    /** At the ends of the range of long the sums below wrap around; the text then holds for no time. */
    private void keep(byte[] formatted, long millis) {
        Instant instant = Instant.ofEpochMilli(millis);
        long offsetMillis = rules.getOffset(instant).getTotalSeconds() * SECOND_MILLIS;
        fromMillis = millis - Math.floorMod(millis + offsetMillis, periodMillis);
        untilMillis = fromMillis + periodMillis;
        text = formatted;
        if (!rules.isFixedOffset()) {
            ZoneOffsetTransition last = rules.previousTransition(instant.plusMillis(1));
            if (last != null) {
                fromMillis = Math.max(fromMillis, last.getInstant().toEpochMilli());
            }
            ZoneOffsetTransition next = rules.nextTransition(instant);
            if (next != null) {
                untilMillis = Math.min(untilMillis, next.getInstant().toEpochMilli());
            }
        }
    }
}
