package io.millrace.engine.run;

import io.millrace.data.Limits;
import io.millrace.engine.graph.Graph;

/**
 * Which instances of a graph a dataflow runs: all of them, or those of a {@link GraphSlice}.
 *
 * <p>The instances of a split depend on nothing but that split, so they all count as level 0, whatever the levels of their nodes.
 */
record Placement(int level, Lanes lanes) {
    private static final int EVERY_LEVEL = -1;

    static final Placement WHOLE = new Placement(EVERY_LEVEL, Lanes.all(Limits.MAX_SHARDS));

    static int levelOf(Graph graph, int node, InstanceId id) {
        return id.shard() < 0 ? 0 : graph.level(node);
    }

    /** Whether the instances of a shard exist. Those that do not {@linkplain #runs run} only carry what forward edges need. */
    boolean hasShard(int shard, int shards) {
        return level != 0 && lanes.contains(lanes.ofShard(shard, shards));
    }

    boolean runs(Graph graph, int node, InstanceId id) {
        return runs(levelOf(graph, node, id));
    }

    boolean runs(int otherLevel) {
        return level == EVERY_LEVEL || level == otherLevel;
    }
}
