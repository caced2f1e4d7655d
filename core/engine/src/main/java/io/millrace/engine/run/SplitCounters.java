package io.millrace.engine.run;

/**
 * What has come from a split so far.
 *
 * @param source index of the source in the graph
 * @param rows rows that epochs have taken from it
 * @param watermarkMillis watermark that was made from its rows; {@link io.millrace.engine.epoch.Watermarks#UNKNOWN} if none
 * @param isIdle whether nothing has come for so long that its watermark does not count
 */
public record SplitCounters(int source, String split, long rows, long watermarkMillis, boolean isIdle) {}
