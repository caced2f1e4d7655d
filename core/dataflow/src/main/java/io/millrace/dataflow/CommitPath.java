package io.millrace.dataflow;

/**
 * How a sink commits its epochs, if it has a choice.
 *
 * @param backend such as {@code commit log}
 * @param reason a clause for people that can follow "because"
 */
public record CommitPath(String backend, String reason) {}
