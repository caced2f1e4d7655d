package io.millrace.engine.run;

import io.millrace.dataflow.EpochInputs;
import io.millrace.dataflow.Source;
import io.millrace.engine.epoch.EpochRecord;
import io.millrace.engine.epoch.SplitName;
import io.millrace.engine.graph.Graph;
import io.millrace.engine.graph.GraphNode;
import io.millrace.engine.recovery.StateKeeper;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;

/** Tracks which events and epoch records of a pipeline a power failure could still take. Thread-safe. */
final class UnsyncedInputs implements EpochInputs {
    private final Graph graph;
    private final StateKeeper keeper;

    /** The positions of the splits that have advanced since they were synced. */
    private final ConcurrentMap<SplitName, Long> unsynced = new ConcurrentHashMap<>();

    /** Those of them that {@link #take} has not returned. */
    private final ConcurrentMap<SplitName, Long> untaken = new ConcurrentHashMap<>();

    private volatile long lastEpoch;
    private volatile long syncedEpoch;

    UnsyncedInputs(Graph graph, StateKeeper keeper) {
        this.graph = graph;
        this.keeper = keeper;
    }

    /** The epoch log has this record. Called in the order of epochs. */
    void add(EpochRecord epoch) {
        epoch.opened().forEach(opened -> add(opened.split(), opened.position()));
        epoch.ranges().forEach(range -> add(range.split(), range.to()));
        lastEpoch = epoch.epoch();
    }

    private void add(SplitName split, long position) {
        untaken.put(split, position);
        unsynced.put(split, position);
    }

    boolean has(long epoch) {
        return epoch <= lastEpoch;
    }

    boolean isSynced(long epoch) {
        return epoch <= syncedEpoch;
    }

    @Override
    public void sync() throws IOException {
        long epoch = lastEpoch;
        syncEvents();
        keeper.syncRecords();
        syncedEpoch = epoch;
    }

    void syncEvents() throws IOException {
        for (Map.Entry<SplitName, Long> read : unsynced.entrySet()) {
            source(read.getKey()).sync(read.getKey().split(), read.getValue());
            unsynced.remove(read.getKey(), read.getValue());
            untaken.remove(read.getKey(), read.getValue());
        }
    }

    @Override
    public Unsynced take() throws IOException {
        List<EpochInputs.Position> positions = new ArrayList<>();
        for (Map.Entry<SplitName, Long> read : untaken.entrySet()) {
            Source source = source(read.getKey());
            String split = read.getKey().split();
            String logId = source.logId(split);
            if (logId == null) {
                source.sync(split, read.getValue());
            } else {
                positions.add(new EpochInputs.Position(logId, split, read.getValue()));
            }
            untaken.remove(read.getKey(), read.getValue());
        }
        return new Unsynced(positions, keeper.takeUnsyncedRecords());
    }

    private Source source(SplitName split) {
        return ((GraphNode.SourceNode) graph.nodes().get(split.source())).source();
    }
}
