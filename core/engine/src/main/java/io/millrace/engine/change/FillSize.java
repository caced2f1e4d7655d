package io.millrace.engine.change;

import io.millrace.data.Limits;
import io.millrace.engine.recovery.Transition;
import io.millrace.engine.run.FillSchedule;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/** Measures the state of a fork, to decide into how many epochs its fill is divided. The rows of one epoch are held in memory. */
final class FillSize {
    /** Rows that are encoded for a sink take many times the bytes that they have in the state. */
    private static final int HEAP_SHARE = 256;

    private final long maxEpochBytes =
            Long.getLong("millrace.max-fill-bytes", Runtime.getRuntime().maxMemory() / HEAP_SHARE);

    /** By the key of a node, then by the turn in which a shard emits. */
    private final Map<String, long[]> stateBytes = new HashMap<>();

    void addInstance(String node, int shard, long bytes) {
        stateBytes.computeIfAbsent(node, key -> new long[Limits.SHARDS])[FillSchedule.turnOf(shard)] += bytes;
    }

    /** @param emitting the keys of the nodes that emit their results */
    int chunksPerShard(Set<String> emitting) {
        long largest = 0;
        for (int shard = 0; shard < Limits.SHARDS; shard++) {
            long bytes = 0;
            for (String node : emitting) {
                long[] byShard = stateBytes.get(node);
                bytes += byShard == null ? 0 : byShard[shard];
            }
            largest = Math.max(largest, bytes);
        }
        return (int) Math.min(Transition.Fill.MAX_CHUNKS, 1 + largest / maxEpochBytes);
    }
}
