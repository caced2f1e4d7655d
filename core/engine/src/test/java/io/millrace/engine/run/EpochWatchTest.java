package io.millrace.engine.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.base.DiskSpace;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class EpochWatchTest {
    private final AtomicLong clock = new AtomicLong();
    private final AtomicLong freeMegabytes = new AtomicLong(1_100);
    private final EpochWatch watch = new EpochWatch(
            List.of("Source", "Join"),
            () -> List.of(new DiskSpace(Path.of("data"), freeMegabytes.get() << 20, 1L << 40, 100 << 20)),
            () -> {},
            clock::get);

    /** Each second takes 100 MB of the disk. */
    private void work(int seconds, int rowsIn, int rowsOut) {
        for (int i = 0; i < seconds; i++) {
            clock.addAndGet(1_000_000_000L);
            watch.took(1, rowsIn);
            watch.emitted(1, rowsOut);
            freeMegabytes.addAndGet(-100);
        }
    }

    @Test
    void anExplodingEpochEndsAtHalfOfTheFreeSpace() {
        watch.beginEpoch();
        work(6, 10, 1_000_000);
        assertThat(watch.describe()).isEqualTo("One epoch has been running for 6 seconds, mostly in Join.");

        assertThatThrownBy(() -> work(1, 10, 1_000_000))
                .hasMessageContainingAll("Join has produced", "500 MB are free");
    }

    @Test
    void anOrdinaryEpochIsNotBlamedForTheDisk() {
        watch.beginEpoch();
        work(11, 1_000_000, 1_000_000);
        watch.endEpoch();

        assertThat(watch.describe()).isNull();
    }
}
