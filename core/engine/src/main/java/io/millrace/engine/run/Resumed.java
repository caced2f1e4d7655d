package io.millrace.engine.run;

/**
 * Where a pipeline goes on.
 *
 * @param epoch the last epoch that ran before
 * @param atMillis the clock of that epoch
 * @param stateBytes size of the snapshot that was taken over
 * @param wasFollowed whether a standby had it in memory
 */
public record Resumed(long epoch, long atMillis, long stateBytes, boolean wasFollowed) {}
