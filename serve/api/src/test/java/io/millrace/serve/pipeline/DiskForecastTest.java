package io.millrace.serve.pipeline;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.millrace.base.DiskSpace;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class DiskForecastTest {
    private static final long GB = 1L << 30;
    private static final long HOUR_SECONDS = 3600;

    private final DiskForecast forecast = new DiskForecast();
    private long seconds;
    private long freeBytes = 101 * GB;

    @Test
    void extrapolatesToTheReserveOnceItHasATrend() {
        assertThat(fill(10, GB).fullInSeconds()).isNull();
        assertThat(fill(60, GB).urgent()).isFalse();

        DiskForecast.Report report = fill(10 * HOUR_SECONDS, GB);

        assertThat(report.growthBytesPerDay()).isCloseTo(24 * GB, withinPercentage(1));
        assertThat(report.fullInSeconds()).isCloseTo(90 * HOUR_SECONDS, withinPercentage(1));
        assertThat(report.urgent()).isTrue();
    }

    @Test
    void noticesANewLoadWithinAnHourAndRemembersItForADay() {
        assertThat(fill(30 * HOUR_SECONDS, 0).fullInSeconds()).isNull();
        assertThat(fill(HOUR_SECONDS, 10 * GB).fullInSeconds()).isCloseTo(9 * HOUR_SECONDS, withinPercentage(2));
        assertThat(fill(8 * HOUR_SECONDS, 0).fullInSeconds()).isNotNull();
        assertThat(fill(17 * HOUR_SECONDS, 0).fullInSeconds()).isNull();
    }

    @Test
    void aDiskIsFullAtItsReserveAndNotWhileItEmpties() {
        freeBytes = GB / 2;
        assertThat(fill(10, 0).fullInSeconds()).isZero();
        assertThat(fill(HOUR_SECONDS, -GB).fullInSeconds()).isNull();
    }

    private DiskForecast.Report fill(long forSeconds, long bytesPerHour) {
        for (long end = seconds + forSeconds; seconds < end; seconds += 10) {
            freeBytes -= bytesPerHour * 10 / HOUR_SECONDS;
            var unused = observe();
        }
        return observe();
    }

    private DiskForecast.Report observe() {
        return forecast.observe(
                new DiskSpace(Path.of("disk"), freeBytes, 200 * GB, GB),
                Duration.ofSeconds(seconds).toNanos());
    }
}
