package io.millrace.expression.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Random;
import java.util.TimeZone;
import org.apache.flink.table.data.TimestampData;
import org.apache.flink.table.utils.DateTimeUtils;
import org.junit.jupiter.api.Test;

class TimestampFormatTest {
    private static final String[] PATTERNS = {
        "yyyy-MM-dd", "HH:mm", "yyyy-MM-dd HH:mm:ss", "EEE 'is' h a", "B", "ss.SSS", "A", "'no field'", "''yyyy"
    };

    /** Lord Howe moves its clocks by half an hour, Monrovia left an offset with seconds in 1972. */
    private static final String[] ZONES = {"UTC", "Europe/Berlin", "Australia/Lord_Howe", "Africa/Monrovia", "GMT+05:30"
    };

    @Test
    void isThatOfFlinkForEveryRowOfAWalkThroughTime() {
        for (String zoneName : ZONES) {
            TimeZone zone = TimeZone.getTimeZone(zoneName);
            for (String pattern : PATTERNS) {
                check(pattern, zone, "1972-01-06T23:00:00Z");
                check(pattern, zone, "2024-03-31T00:30:00Z");
                check(pattern, zone, "2024-10-27T00:30:00Z");
                check(pattern, zone, "2024-04-06T14:30:00Z");
                check(pattern, zone, "1969-12-31T23:59:59Z");
                check(pattern, zone, "0000-12-31T23:59:59Z");
            }
        }
    }

    private static void check(String pattern, TimeZone zone, String start) {
        TimestampFormat format = new TimestampFormat(pattern, zone);
        Random random = new Random(7);
        long millis = Instant.parse(start).toEpochMilli();
        for (int i = 0; i < 200; i++) {
            long step = i % 10 == 0 ? 3_600_000 : i % 3 == 0 ? 60_000 : 500;
            millis += Math.round((random.nextDouble() * 1.4 - 0.4) * step);
            assertSame(format, pattern, zone, TimestampData.fromEpochMillis(millis));
            assertSame(format, pattern, zone, TimestampData.fromEpochMillis(millis, 999_999));
        }
    }

    private static void assertSame(TimestampFormat format, String pattern, TimeZone zone, TimestampData time) {
        String expected = DateTimeUtils.formatTimestamp(time, pattern, zone);
        assertThat(new String(format.format(time), StandardCharsets.UTF_8))
                .as("%s in %s of %s", pattern, zone.getID(), time)
                .isEqualTo(expected);
        if (time.getNanoOfMillisecond() == 0) {
            assertThat(new String(format.format(time.getMillisecond()), StandardCharsets.UTF_8))
                    .isEqualTo(expected);
        }
    }

    @Test
    void theEndsOfTimeAreFormattedToo() {
        TimestampFormat format = new TimestampFormat("yyyy-MM-dd", TimeZone.getTimeZone("UTC"));
        for (long millis : new long[] {Long.MIN_VALUE, Long.MAX_VALUE, 0, Long.MAX_VALUE - 1, Long.MIN_VALUE + 1}) {
            assertSame(format, "yyyy-MM-dd", TimeZone.getTimeZone("UTC"), TimestampData.fromEpochMillis(millis));
        }
    }

    @Test
    void aTextIsKeptForTheFinestFieldOfItsPattern() {
        assertThat(TimestampFormat.periodMillis("yyyy-MM-dd")).isEqualTo(86_400_000);
        assertThat(TimestampFormat.periodMillis("yyyy-MM-dd'Thms'")).isEqualTo(86_400_000);
        assertThat(TimestampFormat.periodMillis("HH")).isEqualTo(3_600_000);
        assertThat(TimestampFormat.periodMillis("HH:mm")).isEqualTo(60_000);
        assertThat(TimestampFormat.periodMillis("ss")).isEqualTo(1_000);
        assertThat(TimestampFormat.periodMillis("ss.SSS")).isZero();
    }
}
