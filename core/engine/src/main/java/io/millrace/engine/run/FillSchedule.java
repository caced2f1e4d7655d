package io.millrace.engine.run;

import io.millrace.data.Limits;
import io.millrace.engine.graph.Graph;
import io.millrace.engine.recovery.Transition;

/** Tells the instances of a forked dataflow which part they take in its copied epochs and in its {@link Transition.Fill fill}. */
public final class FillSchedule {
    private final Graph graph;
    private final long forkedAt;
    private final Transition.Fill fill;

    FillSchedule(Graph graph, long forkedAt, Transition.Fill fill) {
        this.graph = graph;
        this.forkedAt = forkedAt;
        this.fill = fill;
    }

    /** Shards emit their results in {@link Limits#SHARDS} turns, and the instances of splits in the first. */
    public static int turnOf(int shard) {
        return Math.max(0, shard) % Limits.SHARDS;
    }

    /** Returns whether a later epoch needs this, too. */
    boolean assign(long epoch, Instance[] instances) {
        int part = fill.epochs().indexOf(epoch);
        int chunks = Math.max(1, fill.chunksPerShard());
        for (Instance instance : instances) {
            String key = graph.keys().get(instance.node().index());
            if (part == 0 && !fill.idle().contains(key) && !instance.hasSeenEpoch()) {
                instance.leftOut().reset();
            }
            if (part >= 0
                    && fill.emitting().contains(key)
                    && turnOf(instance.id().shard()) == part / chunks) {
                instance.assignResult(part % chunks, chunks);
            } else if (part >= 0
                    ? fill.idle().contains(key)
                    : epoch <= forkedAt && fill.empty().contains(key)) {
                instance.assign(Instance.Role.IDLE);
            } else {
                instance.assign(Instance.Role.ORDINARY);
            }
        }
        return epoch <= Math.max(forkedAt, fill.lastEpoch());
    }
}
