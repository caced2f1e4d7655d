package io.millrace.expression.runtime;

import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.TimeZone;

/** Functions over moments in a time zone. */
public final class TimeKernels {
    private static final long MILLIS_PER_SECOND = 1000;

    private TimeKernels() {}

    /**
     * A moment at which a day of a zone begins. Flink's library rounds moments as if the offset at the moment had held since,
     * or would hold until then, so that a day on which clocks change is two.
     *
     * @param rounded what Flink's library gives for {@code millis}
     */
    public static long startOfDay(long rounded, long millis, TimeZone zone) {
        int offset = zone.getOffset(millis);
        if (zone.getOffset(rounded) == offset && zone.getOffset(rounded - 1) == offset) {
            return rounded;
        }
        long localSeconds = Math.floorDiv(rounded + offset, MILLIS_PER_SECOND);
        return LocalDateTime.ofEpochSecond(localSeconds, 0, ZoneOffset.UTC)
                .atZone(zone.toZoneId())
                .toInstant()
                .toEpochMilli();
    }

    /** Rounds down to a unit shorter than an hour, which begins at the same moment in all zones. */
    public static long floor(long millis, long unitMillis) {
        return Math.floorDiv(millis, unitMillis) * unitMillis;
    }

    /** Rounds up to a unit shorter than an hour. */
    public static long ceil(long millis, long unitMillis) {
        return -Math.floorDiv(-millis, unitMillis) * unitMillis;
    }
}
