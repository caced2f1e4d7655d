package io.millrace.connect.format;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.Random;
import org.apache.flink.formats.common.TimeFormats;
import org.junit.jupiter.api.Test;

/** Numbers and times as bytes, beside Java's own text. */
class PrintingTest {
    private final ByteSink sink = new ByteSink();

    @Test
    void numbersOfEveryLength() {
        Random random = new Random(1);
        long power = 1;
        for (int digits = 1; digits <= 19; digits++) {
            for (long number : new long[] {power, power - 1, power + 1, power * (1 + random.nextInt(9))}) {
                assertThat(decimal(number)).isEqualTo(Long.toString(number));
                assertThat(decimal(-number)).isEqualTo(Long.toString(-number));
            }
            power *= 10;
        }
        assertThat(decimal(Long.MAX_VALUE)).isEqualTo(Long.toString(Long.MAX_VALUE));
        assertThat(decimal(Long.MIN_VALUE)).isEqualTo(Long.toString(Long.MIN_VALUE));
        assertThat(decimal(Integer.MAX_VALUE + 1L)).isEqualTo("2147483648");
    }

    private String decimal(long number) {
        sink.clear();
        sink.putDecimal(number);
        return text();
    }

    @Test
    void timestampsOneAfterTheOther() {
        TemporalPrinter printer = new TemporalPrinter(false);
        Random random = new Random(2);
        long millis = -100_000;
        for (int i = 0; i < 20_000; i++) {
            int nanos = random.nextInt(3) == 0 ? random.nextInt(1_000_000) : 0;
            LocalDateTime time = LocalDateTime.ofEpochSecond(
                    Math.floorDiv(millis, 1000L), Math.floorMod(millis, 1000) * 1_000_000 + nanos, ZoneOffset.UTC);
            sink.clear();
            printer.timestamp(millis, nanos, false, sink);
            assertThat(text()).isEqualTo(TimeFormats.SQL_TIMESTAMP_FORMAT.format(time));
            millis += switch (random.nextInt(4)) {
                case 0 -> random.nextInt(100_000) - 50_000;
                case 1 -> 1;
                case 2 -> random.nextInt();
                default -> random.nextLong() % 400_000_000_000_000L;
            };
            millis %= 400_000_000_000_000L;
        }
    }

    private String text() {
        return new String(sink.toByteArray(), StandardCharsets.US_ASCII);
    }
}
