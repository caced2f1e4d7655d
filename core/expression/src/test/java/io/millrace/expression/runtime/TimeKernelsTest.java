package io.millrace.expression.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.TimeZone;
import org.apache.flink.table.data.TimestampData;
import org.apache.flink.table.utils.DateTimeUtils;
import org.apache.flink.table.utils.DateTimeUtils.TimeUnitRange;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TimeKernelsTest {
    /** The zones change their clocks at night, at midnight forward, and at one o'clock back to midnight. */
    @ParameterizedTest
    @CsvSource({
        "Europe/Paris, 2025-03-30T20:00:00Z, DAY, 2025-03-29T23:00:00Z, 2025-03-30T22:00:00Z",
        "Europe/Paris, 2025-10-26T20:00:00Z, DAY, 2025-10-25T22:00:00Z, 2025-10-26T23:00:00Z",
        "Europe/Paris, 2025-10-26T20:00:00Z, MONTH, 2025-09-30T22:00:00Z, 2025-10-31T23:00:00Z",
        "Europe/Paris, 2025-07-01T09:00:00Z, YEAR, 2024-12-31T23:00:00Z, 2025-12-31T23:00:00Z",
        "America/Santiago, 2024-09-08T12:00:00Z, DAY, 2024-09-08T04:00:00Z, 2024-09-09T03:00:00Z",
        "America/Havana, 2024-11-03T12:00:00Z, DAY, 2024-11-03T04:00:00Z, 2024-11-04T05:00:00Z",
    })
    void aDayIsOneWhateverTheClocksDo(String zoneId, Instant moment, TimeUnitRange unit, Instant floor, Instant ceil) {
        TimeZone zone = TimeZone.getTimeZone(zoneId);
        long millis = moment.toEpochMilli();

        long down = TimeKernels.startOfDay(DateTimeUtils.timestampFloor(unit, millis, zone), millis, zone);
        long up = TimeKernels.startOfDay(DateTimeUtils.timestampCeil(unit, millis, zone), millis, zone);

        assertThat(Instant.ofEpochMilli(down)).isEqualTo(floor);
        assertThat(Instant.ofEpochMilli(up)).isEqualTo(ceil);
    }

    @ParameterizedTest
    @CsvSource({
        "yyyy-MM-dd HH:mmXXX, 2025-05-04 10:00+02:00, 2025-05-04T08:00:00Z",
        "yyyy-MM-dd HH:mmXXX, 2025-05-04 10:00Z, 2025-05-04T10:00:00Z",
        "yyyy-MM-dd HH:mm Z, 2025-05-04 10:00 -0330, 2025-05-04T13:30:00Z",
        "yyyy-MM-dd HH:mm VV, 2025-05-04 10:00 Asia/Tokyo, 2025-05-04T01:00:00Z",
        "yyyy-MM-dd'Z'HH:mm, 2025-05-04Z10:00, 2025-05-04T17:00:00Z",
        "yyyy-MM-dd HH:mmXXX, yesterday, ",
    })
    void anOffsetInATextCounts(String pattern, String text, Instant moment) {
        assertThat(new ZonedPattern(pattern).parse(text, "America/Los_Angeles"))
                .isEqualTo(moment == null ? null : TimestampData.fromInstant(moment));
    }
}
