package io.millrace.engine.change;

import java.util.List;

/**
 * A node of a new version that takes the state of a node of the old one. See {@link StateMapping}.
 *
 * @param from the index of the old node
 * @param calls for each aggregate call, the old one whose accumulators it takes; -1 if it starts empty
 * @param hasSameCalls whether its state needs no conversion
 * @param hasSameTypes false if a sum takes the state of one with another type
 */
public record NodeMatch(
        int from, int to, boolean isExact, List<Integer> calls, boolean hasSameCalls, boolean hasSameTypes) {}
