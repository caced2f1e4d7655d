package io.millrace.engine.run;

import io.millrace.data.Limits;
import org.jspecify.annotations.NullMarked;

/**
 * Decides how much input each epoch of a divided step takes. The rows of a small part die in the young generation. But each part may revise the
 * results of the earlier ones, as a rank does, and reads spilled state again; then parts grow quickly.
 */
@NullMarked
final class StepParts {
    private static final long FIRST_BYTES = StepAdmission.SMALL_STEP_BYTES + Limits.BATCH_BYTES;

    /** Each part writes files, so parts grow to this fraction of what the step has taken. */
    private static final int GROWTH_DIVISOR = 16;

    /** A revised row costs about as much as so many new ones. */
    private static final int ROWS_PER_REVISION = 8;

    private static final int MAX_GROWTH = 8;

    /** An epoch takes several times the memory of its input. */
    private static final int MAX_PART_DIVISOR = 3;

    private final long maxStepBytes;
    private long nextBytes;
    private long takenBytes;

    /** @param maxStepBytes a step with more input is divided */
    StepParts(long maxStepBytes) {
        this.maxStepBytes = maxStepBytes;
        this.nextBytes = firstBytes();
    }

    /** It is more than a small step, so that it needs its turn. */
    long firstBytes() {
        return Math.min(maxStepBytes, FIRST_BYTES);
    }

    long nextBytes() {
        return nextBytes;
    }

    void took(long bytes) {
        takenBytes += bytes;
        growTo(takenBytes / GROWTH_DIVISOR);
    }

    /** @param revisedRows the updates and deletions that operators have emitted for the last part */
    void ran(long inputRows, long revisedRows, boolean hasSpilled) {
        double growth = hasSpilled ? MAX_GROWTH : (double) ROWS_PER_REVISION * revisedRows / Math.max(1, inputRows);
        growTo((long) (nextBytes * Math.min(MAX_GROWTH, growth)));
    }

    private void growTo(long bytes) {
        nextBytes = Math.max(nextBytes, Math.min(maxStepBytes / MAX_PART_DIVISOR, bytes));
    }

    void endStep() {
        takenBytes = 0;
        nextBytes = firstBytes();
    }
}
