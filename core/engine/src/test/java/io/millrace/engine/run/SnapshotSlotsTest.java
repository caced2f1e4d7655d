package io.millrace.engine.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class SnapshotSlotsTest {
    private static final long INTERVAL_MILLIS = 10_000;

    private long nowMillis;
    private final SnapshotSlots slots = new SnapshotSlots(() -> nowMillis);

    private long[] reserve(int count) {
        return LongStream.range(0, count)
                .map(i -> slots.reserve(INTERVAL_MILLIS))
                .toArray();
    }

    @Test
    void snapshotsThatAreDueTogetherAreSpreadOnce() {
        assertThat(reserve(3)).containsExactly(0, 250, 500);

        nowMillis += INTERVAL_MILLIS;
        for (int i = 0; i < 3; i++, nowMillis += 250) {
            assertThat(reserve(1)).containsExactly(0);
        }
    }

    @Test
    void theDelayIsLimitedByThePipelinesOwnInterval() {
        assertThat(reserve(1_000)).isSorted().endsWith(5 * INTERVAL_MILLIS);

        assertThat(slots.reserve(100)).isEqualTo(500);
    }
}
