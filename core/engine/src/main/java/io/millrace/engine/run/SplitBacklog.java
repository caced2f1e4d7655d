package io.millrace.engine.run;

/** The input of a split that has arrived and is not in the results: the positions from one up to another. */
public record SplitBacklog(long from, long to) {}
