package io.millrace.engine.run;

import io.millrace.engine.graph.Graph;
import io.millrace.engine.recovery.StateFolder;
import io.millrace.spill.MemoryBudget;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * How a pipeline keeps its state.
 *
 * @param folder where; given back when the pipeline is closed
 * @param snapshotIntervalMillis from one snapshot to the next
 * @param nanoTime by which it is measured how long epochs wait for a snapshot
 * @param isSynced whether the record of an epoch is on the disk before anything of it leaves, so that a power failure does not take it
 * @param replica has followed the folder while it was another process's; ended by the pipeline
 * @param outputs null if no other version precedes or follows this one
 * @param isBeside whether another version runs, whose served tables this one may replace only when it is told to
 */
public record StateSettings(
        StateFolder folder,
        long snapshotIntervalMillis,
        LongSupplier nanoTime,
        boolean isSynced,
        @Nullable StandbyReplica replica,
        @Nullable Outputs outputs,
        MemoryBudget budget,
        boolean isBeside) {
    public StateSettings(StateFolder folder, long snapshotIntervalMillis, LongSupplier nanoTime, boolean isSynced) {
        this(folder, snapshotIntervalMillis, nanoTime, isSynced, null, null, MemoryBudget.ofProcess(), false);
    }

    public StateSettings(StateFolder folder, long snapshotIntervalMillis) {
        this(folder, snapshotIntervalMillis, System::nanoTime, false);
    }

    /** An epoch only leaves when its record is on the disk. */
    public StateSettings withSync() {
        return new StateSettings(folder, snapshotIntervalMillis, nanoTime, true, replica, outputs, budget, isBeside);
    }

    /** The pipeline goes on with the state of this replica, if that fits. */
    public StateSettings withReplica(@Nullable StandbyReplica standby) {
        return new StateSettings(
                folder, snapshotIntervalMillis, nanoTime, isSynced, standby, outputs, budget, isBeside);
    }

    public StateSettings withOutputs(Outputs newOutputs) {
        return new StateSettings(
                folder, snapshotIntervalMillis, nanoTime, isSynced, replica, newOutputs, budget, isBeside);
    }

    public StateSettings withBudget(MemoryBudget newBudget) {
        return new StateSettings(
                folder, snapshotIntervalMillis, nanoTime, isSynced, replica, outputs, newBudget, isBeside);
    }

    public StateSettings besideAnother() {
        return new StateSettings(folder, snapshotIntervalMillis, nanoTime, isSynced, replica, outputs, budget, true);
    }

    public boolean isWarmUp() {
        return outputs != null && outputs.warmUp() != null;
    }

    StandbyReplica.@Nullable Handed takeFollowed(Graph graph) {
        return replica == null ? null : replica.handOver(folder.lineage(), graph);
    }
}
