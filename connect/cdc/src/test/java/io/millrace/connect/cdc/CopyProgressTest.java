package io.millrace.connect.cdc;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class CopyProgressTest {
    private static final long SECOND = 1_000_000_000;

    @Test
    void theEstimateCountsOnlyTheRowsOfThisRun() {
        CopyProgress resumed = new CopyProgress(10_000, 4_000, 0);
        assertThat(resumed.text(4_000, 10 * SECOND)).isEqualTo("4,000 of about 10,000 rows");
        assertThat(resumed.text(5_000, 10 * SECOND)).isEqualTo("5,000 of about 10,000 rows, about 50 s left");
        assertThat(resumed.text(5_000, 60 * SECOND)).endsWith("about 5 min left");
    }

    @Test
    void aMissingOrOutdatedTotalIsLeftOut() {
        assertThat(new CopyProgress(0, 0, 0).text(0, SECOND)).isEqualTo("0 rows so far");
        assertThat(new CopyProgress(1_000, 0, 0).text(1_200, 10 * SECOND)).isEqualTo("1,200 rows so far");
    }
}
