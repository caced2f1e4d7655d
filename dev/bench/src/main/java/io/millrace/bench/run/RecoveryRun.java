package io.millrace.bench.run;

/**
 * What a process is told to do about state that outlives it.
 *
 * @param state the state to make, or to go on with
 * @param folder where it is kept
 * @param isRestart whether another process has been killed before, so that only the first new result counts
 */
record RecoveryRun(StateRun state, String folder, boolean isRestart) {}
