package io.millrace.connect.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Timestamps one after the other by one reader: what it keeps of the one before must not show. */
class TemporalTextTest {
    private final TemporalText text = new TemporalText();

    @Test
    void theMinuteBeforeDoesNotShow() {
        Random random = new Random(7);
        LocalDateTime time = LocalDateTime.of(1969, 12, 31, 23, 58, 57, 998_000_000);
        for (int i = 0; i < 20_000; i++) {
            String written = String.format(
                    "%04d-%02d-%02d %02d:%02d:%02d.%03d",
                    time.getYear(),
                    time.getMonthValue(),
                    time.getDayOfMonth(),
                    time.getHour(),
                    time.getMinute(),
                    time.getSecond(),
                    time.getNano() / 1_000_000);
            assertThat(millis(written))
                    .as(written)
                    .isEqualTo(time.toInstant(ZoneOffset.UTC).toEpochMilli());
            assertThat(text.timestamp().getNanoOfMillisecond()).isZero();
            long step = switch (random.nextInt(4)) {
                case 0 -> random.nextInt(100_000);
                case 1 -> -random.nextInt(100_000);
                case 2 -> 1;
                default -> random.nextInt(2_000_000_000);
            };
            time = time.plusNanos(step * 1_000_000);
        }
    }

    @Test
    void fractionsOfOtherLengthsBetweenTimestampsOfOneMinute() {
        assertThat(millis("2024-05-06 07:08:09.100")).isEqualTo(millis("2024-05-06 07:08:09.1"));
        assertThat(millis("2024-05-06 07:08:59.123456789") - millis("2024-05-06 07:08:00.000"))
                .isEqualTo(59_123);
        millis("2024-05-06 07:08:59.123456789");
        assertThat(text.timestamp().getNanoOfMillisecond()).isEqualTo(456_789);
        millis("2024-05-06 07:08:59.124");
        assertThat(text.timestamp().getNanoOfMillisecond()).isZero();
        assertThat(millis("2024-05-06 07:08:09")).isEqualTo(millis("2024-05-06 07:08:09.000"));
    }

    @Test
    void whatIsNoTimestampIsNoneInAMinuteThatIsKnown() {
        millis("2024-05-06 07:08:09.100");
        for (String wrong : List.of(
                "2024-05-06 07:08:60.000",
                "2024-05-06 07:08:99.000",
                "2024-05-06 07:08:0a.000",
                "2024-05-06 07:08:09.0:0",
                "2024-05-06 07:08:09:000",
                "2024-05-06 07:08.09.000",
                "2024-05-06 07:08:09.00 ",
                "2024-05-06 07:08:09.00Z",
                "2024-02-30 07:08:09.000",
                "2024-13-06 07:08:09",
                "06/05/2024 07:08:09")) {
            assertThatThrownBy(() -> millis(wrong)).as(wrong).isInstanceOf(DateTimeException.class);
        }
    }

    @Test
    void timestampsWithAZoneAndThoseWithoutShareTheMinute() {
        byte[] zoned = "2024-05-06 07:08:09.250Z".getBytes(StandardCharsets.US_ASCII);
        text.readTimestamp(zoned, 0, zoned.length, true);
        assertThat(text.millis()).isEqualTo(millis("2024-05-06 07:08:09.250"));
        assertThatThrownBy(() -> text.readTimestamp(zoned, 0, zoned.length - 1, true))
                .isInstanceOf(DateTimeException.class);
    }

    @Test
    void theFormsOfOtherPrograms() {
        long expected = millis("2024-05-06 07:08:09.250");
        assertThat(millis("2024-05-06T07:08:09.25")).isEqualTo(expected);
        assertThat(millis("2024-05-06 07:08:09,250")).isEqualTo(expected);
        assertThat(millis("2024-5-6 07:08")).isEqualTo(millis("2024-05-06 07:08:00.000"));
        assertThat(millis("2024-05-06")).isEqualTo(millis("2024-05-06 00:00:00"));
    }

    @Test
    void offsetsAreTakenOff() {
        long expected = millis("2024-05-06 07:08:09.250");
        for (String written : List.of(
                "2024-05-06T07:08:09.250Z",
                "2024-05-06 09:08:09.250+02:00",
                "2024-05-06T09:08:09.250+0200",
                "2024-05-06T09:08:09.250+02",
                "2024-05-06 09:08:09.25 +02:00",
                "2024-05-06T01:38:09.250-05:30",
                "2024-05-05T21:08:09.250-10:00",
                "2024-05-06t07:08:09.250z")) {
            byte[] bytes = written.getBytes(StandardCharsets.US_ASCII);
            text.readTimestamp(bytes, 0, bytes.length, true);
            assertThat(text.millis()).as(written).isEqualTo(expected);
            assertThatThrownBy(() -> millis(written)).as(written).isInstanceOf(DateTimeException.class);
        }
        assertThatThrownBy(() ->
                        text.readTimestamp("2024-05-06 07:08:09".getBytes(StandardCharsets.US_ASCII), 0, 19, true))
                .isInstanceOf(DateTimeException.class);
    }

    private long millis(String timestamp) {
        byte[] bytes = timestamp.getBytes(StandardCharsets.US_ASCII);
        text.readTimestamp(bytes, 0, bytes.length, false);
        return text.millis();
    }
}
