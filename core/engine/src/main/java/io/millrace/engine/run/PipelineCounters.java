package io.millrace.engine.run;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What a pipeline has done so far.
 *
 * @param rowsIn rows that sources gave to epochs
 * @param rowsOut rows that sinks have delivered
 * @param deadLetters events that could not be decoded
 * @param epochs epochs that were delivered
 * @param isCatchingUp whether it still works through events that were there when it started
 * @param isDelivering whether an epoch is on its way to the sinks
 * @param nodes counters by node of the graph
 * @param splits counters by split of every source
 * @param lag events whose results are not delivered yet, by source (index in the graph) and split
 * @param recentLatency of about the last ten seconds; null if nothing was delivered then
 */
public record PipelineCounters(
        long rowsIn,
        long rowsOut,
        long deadLetters,
        long epochs,
        boolean isCatchingUp,
        boolean isDelivering,
        List<NodeCounters> nodes,
        List<SplitCounters> splits,
        Map<Integer, Map<String, Long>> lag,
        @Nullable Latency recentLatency) {}
