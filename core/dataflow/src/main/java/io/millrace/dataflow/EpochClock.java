package io.millrace.dataflow;

/** What time it is in an epoch. The same for every operator, and the same again when the epoch is run again. */
public interface EpochClock {
    /** Number of the epoch that runs; the first is 1. */
    long epoch();

    /** Processing time of the epoch: milliseconds since 1970-01-01 00:00:00 UTC. Never goes back. */
    long processingTimeMillis();

    /** Whether a table that an operator {@linkplain OperatorFactory#waitsForTable waits for} has not been read to its end yet. */
    default boolean isLoadingTables() {
        return false;
    }

    /**
     * Whether idle splits hold the watermark back again for a short time, because this epoch may bring the first rows after a pause. Otherwise
     * the first split to resume would make the rows of all others late.
     */
    default boolean wakesIdleSplits() {
        return false;
    }
}
