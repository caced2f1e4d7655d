package io.millrace.engine.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.data.Limits;
import org.junit.jupiter.api.Test;

class OutputSizeTest {
    private static final long HEAP = 512L << 20;
    private static final int ROWS = Limits.EPOCH_ROWS;

    @Test
    void narrowRowsLeaveEpochsAtTheirFullSize() {
        assertThat(new OutputSize(ROWS, 100L * ROWS).nextEpochRows(ROWS, ROWS, HEAP))
                .isEqualTo(ROWS);
        assertThat(new OutputSize(1, 100).nextEpochRows(1, ROWS, HEAP)).isEqualTo(ROWS);
        assertThat(new OutputSize(ROWS, 0).nextEpochRows(ROWS, ROWS, HEAP)).isEqualTo(ROWS);
    }

    @Test
    void wideRowsThatWaitForASinkTakeATenthOfTheHeapAtMost() {
        for (long width : new long[] {500, 1_000, 20_000, 1_000_000}) {
            int rows = new OutputSize(ROWS, ROWS * width).nextEpochRows(ROWS, ROWS, HEAP);
            long permits = new OutputSize(rows, rows * width).permits(HEAP);
            long epochs = (Limits.COMMITS_IN_FLIGHT + permits - 1) / permits;
            assertThat(epochs * rows * width).as("rows of %d bytes", width).isBetween(HEAP / 32, HEAP / 10);
        }
    }
}
