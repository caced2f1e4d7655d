package io.millrace.app.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.serve.pipeline.Freshness;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class LayeredFreshnessTest {
    private static final long START = 1_000_000;

    private final LayeredFreshness layers =
            new LayeredFreshness(pipeline -> pipeline.equals("upper") ? List.of("lower") : List.of());
    private long nowMillis = START;
    private long lowerLatencyMillis;

    /** The freshness of the upper view, one second later, when each view is that far behind its direct input. */
    private Freshness tick(long lowerSeconds, long upperSeconds) {
        nowMillis += 1_000;
        return layers.observe(
                        Map.of("lower", behind(lowerSeconds, lowerLatencyMillis), "upper", behind(upperSeconds, 0)),
                        nowMillis)
                .get("upper");
    }

    private Freshness behind(long seconds, long latencyMillis) {
        return Freshness.of(
                seconds == 0 ? Long.MAX_VALUE : nowMillis - 1_000 * seconds,
                null,
                Freshness.TOLERANCE_MILLIS + latencyMillis,
                nowMillis);
    }

    @Test
    void aViewLacksWhatItsInputLacks() {
        assertThat(tick(8, 0).ageMillis()).isEqualTo(8_000);
        assertThat(tick(9, 0).isStale()).isFalse();
        assertThat(tick(10, 0).isStale()).isTrue();
        assertThat(tick(0, 0)).isEqualTo(Freshness.CURRENT);
    }

    @Test
    void theAgesOfTwoLayersAddUp() {
        for (int second = 0; second < 60; second++) {
            tick(8, Math.min(second, 8));
        }
        assertThat(tick(8, 8).ageMillis()).isBetween(16_000L, 17_000L);
        assertThat(tick(0, 8).isStale()).as("the lower view has just caught up").isTrue();
        for (int second = 0; second < 9; second++) {
            tick(0, 8);
        }
        assertThat(tick(0, 8).ageMillis()).isEqualTo(8_000);
    }

    @Test
    void layersThatFellBehindAtTheSameTimeDoNotAddUp() {
        tick(0, 0);
        for (int second = 0; second < 10_000; second++) {
            assertThat(tick(second, second).ageMillis()).isEqualTo(1_000L * second);
        }
    }

    @Test
    void theMiniBatchLatencyOfAnInputIsTolerated() {
        lowerLatencyMillis = 60_000;
        assertThat(tick(69, 0).isStale()).isFalse();
        assertThat(tick(70, 0).isStale()).isTrue();
    }
}
