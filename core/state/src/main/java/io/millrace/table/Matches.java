package io.millrace.table;

import io.millrace.data.Batch;

/**
 * Pairs of a probe and a row that was found for it. The arrays may be longer than {@code count}, which is at least 1.
 *
 * @param rows may also have rows that are in no pair
 * @param probes by pair
 * @param matched by pair, the index in {@code rows}
 */
@SuppressWarnings("ArrayRecordComponent") // handed over, never compared
public record Matches(Batch rows, int[] probes, int[] matched, int count) {}
