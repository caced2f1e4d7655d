package io.millrace.bench.run;

/**
 * What it costs that state of some size outlives its process.
 *
 * @param stateBytes its size in a snapshot
 * @param pauseMillis the longest time for which an epoch had to wait for a snapshot
 * @param snapshotMillis how long one took while the pipeline went on
 * @param changedBytes bytes of the next one, when one key in a hundred had changed
 * @param restartMillis from the kill to the first new result, the start of the JVM included
 */
public record RecoveryResult(
        long keys, long stateBytes, double pauseMillis, long snapshotMillis, long changedBytes, long restartMillis) {
    RecoveryResult restartedAfter(long millis) {
        return new RecoveryResult(keys, stateBytes, pauseMillis, snapshotMillis, changedBytes, millis);
    }
}
