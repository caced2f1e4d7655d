package io.millrace.serve.store;

/**
 * The record that wrote a row.
 *
 * @param sequence the number of the table's change
 */
public record RowOrigin(long timestampMillis, int partition, long offset, long sequence) {}
