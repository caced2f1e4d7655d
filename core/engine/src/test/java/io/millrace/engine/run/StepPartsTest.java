package io.millrace.engine.run;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class StepPartsTest {
    private static final long MAX_STEP_BYTES = 300L << 20;

    private final StepParts parts = new StepParts(MAX_STEP_BYTES);

    private int partsOfAGigabyte(long revisedRows, boolean hasSpilled) {
        int count = 0;
        for (long taken = 0; taken < 1 << 30; count++) {
            long bytes = parts.nextBytes();
            assertThat(bytes).isLessThanOrEqualTo(MAX_STEP_BYTES / 3);
            taken += bytes;
            parts.took(bytes);
            parts.ran(bytes / 100, revisedRows, hasSpilled);
        }
        parts.endStep();
        return count;
    }

    @Test
    void partsStaySmallUnlessEachRepeatsWork() {
        assertThat(partsOfAGigabyte(200_000, false)).isLessThan(15);
        assertThat(partsOfAGigabyte(0, true)).isLessThan(15);
        assertThat(partsOfAGigabyte(3, false)).isBetween(40, 80);
    }
}
