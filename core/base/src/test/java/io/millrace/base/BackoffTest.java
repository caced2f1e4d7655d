package io.millrace.base;

import static java.time.Duration.ZERO;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BackoffTest {
    private static final Backoff BACKOFF = Backoff.exponential(ofMillis(200), ofSeconds(1));

    private static List<Long> firstDelaysMillis(Backoff backoff) {
        return LongStream.rangeClosed(1, 5)
                .mapToObj(failures -> backoff.delay(failures).toMillis())
                .toList();
    }

    @Test
    void doublesUpToTheMaximum() {
        assertThat(firstDelaysMillis(BACKOFF.withoutJitter())).containsExactly(200L, 400L, 800L, 1_000L, 1_000L);
    }

    @Test
    void neverOverflows() {
        for (long failures : new long[] {36, 37, 63, 64, 65, 66, Integer.MAX_VALUE, Long.MAX_VALUE}) {
            assertThat(BACKOFF.withoutJitter().delay(failures)).isEqualTo(ofSeconds(1));
        }
        Backoff unlimited = Backoff.exponential(ofSeconds(1), ofSeconds(Long.MAX_VALUE));
        assertThat(unlimited.delay(100)).isGreaterThan(Duration.ofDays(100 * 365));
    }

    @Test
    void theMaximumAlsoLimitsTheFirstDelay() {
        assertThat(Backoff.exponential(ofSeconds(9), ofSeconds(2))
                        .withoutJitter()
                        .delay(1))
                .isEqualTo(ofSeconds(2));
        assertThat(Backoff.exponential(ZERO, ofSeconds(2)).delay(100)).isZero();
    }

    @Test
    void jitterSpreadsDelaysOverTheUpperHalf() {
        LongSummaryStatistics millis =
                LongStream.range(0, 2_000).map(i -> BACKOFF.delay(9).toMillis()).summaryStatistics();
        assertThat(millis.getMin()).isBetween(500L, 550L);
        assertThat(millis.getMax()).isBetween(950L, 1_000L);
    }

    @Test
    void aSeedDeterminesTheJitter() {
        assertThat(firstDelaysMillis(BACKOFF.withRandom(new Random(1))))
                .isEqualTo(firstDelaysMillis(BACKOFF.withRandom(new Random(1))))
                .isNotEqualTo(firstDelaysMillis(BACKOFF.withRandom(new Random(2))));
    }

    @Test
    void retryAfterIsALowerBound() {
        assertThat(BACKOFF.delay(1, ofSeconds(30))).isEqualTo(ofSeconds(30));
        assertThat(BACKOFF.withoutJitter().delay(2, ofMillis(10))).isEqualTo(ofMillis(400));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            120                           | 120000
            ' 7 '                         | 7000
            0.25                          | 250
            Wed, 21 Oct 2015 07:28:30 GMT | 30000
            Wed, 21 Oct 2015 07:00:00 GMT | 0
            Fri, 31 Dec 9999 23:59:59 GMT | 86400000
            99999999999999999999999999    | 86400000
            -5                            | 0
            soon                          | 0
            ''                            | 0
                                          | 0
            """)
    void parsesRetryAfter(String header, long millis) {
        assertThat(Backoff.retryAfter(header, Instant.parse("2015-10-21T07:28:00Z")))
                .isEqualTo(ofMillis(millis));
    }

    @Test
    void rejectsInvalidArguments() {
        assertThatIllegalArgumentException().isThrownBy(() -> BACKOFF.delay(0));
        assertThatIllegalArgumentException().isThrownBy(() -> Backoff.exponential(ofMillis(-1), ZERO));
    }
}
