package io.millrace.server.change;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.server.change.DeliveredEpochs.Marker;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** How much a state that ends at epoch 100, and was last written at time 0, may have lost. */
class StateCheckTest {
    private static final long LATER = Duration.ofDays(3).toMillis();

    @Test
    void oldStateIsNoPowerFailureWhenCompactionHasLeftOnlyRecentMarkers() {
        assertThat(lost(marker(900_000, LATER - 20_000), marker(900_100, LATER)))
                .isEqualTo(LATER);
        assertThat(lost(marker(900_100, LATER))).isEqualTo(LATER);
    }

    @Test
    void idleTimeBeforeAPowerFailureDoesNotCount() {
        assertThat(lost(marker(98, 0), marker(105, LATER - 5_000), marker(110, LATER)))
                .isEqualTo(5_000);
        assertThat(lost(marker(101, LATER - 5_000), marker(110, LATER))).isEqualTo(5_000);
    }

    @Test
    void compactionJustBeforeAPowerFailureDoesNotHideIt() {
        assertThat(lost(marker(150, 25_000), marker(160, 30_000))).isEqualTo(30_000);
    }

    private static long lost(Marker... markers) {
        return StateCheck.lostMillis(100, 0, List.of(markers));
    }

    private static Marker marker(long epoch, long atMillis) {
        return new Marker("lineage", epoch, atMillis);
    }
}
