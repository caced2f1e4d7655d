package io.millrace.engine.epoch;

/**
 * A split of a source.
 *
 * @param source index of the source in the graph
 * @param split its name within the source
 */
public record SplitName(int source, String split) {}
