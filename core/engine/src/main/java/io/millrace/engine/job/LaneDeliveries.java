package io.millrace.engine.job;

import io.millrace.engine.graph.GraphNode;
import io.millrace.engine.run.CloseSteps;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/** Delivers the {@linkplain JobPlan#isSinkDivided divided sinks} of one task of a stage. Used by the task's thread. */
final class LaneDeliveries implements AutoCloseable {
    private final JobPlan plan;
    private final int stage;
    private final Map<Integer, PendingOutput> pending = new TreeMap<>();
    private final DeliveryThread thread = new DeliveryThread("millrace-deliver");

    /** By lane and pipeline; opened when they first get rows. */
    private final Map<List<Integer>, SinkWriters> writers = new ConcurrentHashMap<>();

    /** By checkpoint that is not known to be complete, the last round before it. */
    private final NavigableMap<Long, Tick> checkpoints = new TreeMap<>();

    private final long restoredEpoch;
    private long submittedEpoch;

    /** Begins to deliver what the restored checkpoint has. */
    LaneDeliveries(JobPlan plan, int stage, Map<Integer, Blobs> blobs, Tick restored) throws IOException {
        this.plan = plan;
        this.stage = stage;
        this.restoredEpoch = restored.epoch();
        for (Map.Entry<Integer, Blobs> lane : blobs.entrySet()) {
            pending.put(lane.getKey(), new PendingOutput(lane.getValue()));
        }
        deliver(restored);
    }

    void add(int lane, byte[] entry) {
        Objects.requireNonNull(pending.get(lane)).add(entry);
    }

    void check() throws Exception {
        thread.check();
    }

    /** Waits for the deliveries that have begun, so that a slow sink holds the job back. */
    void await() throws Exception {
        thread.await();
        for (PendingOutput lane : pending.values()) {
            lane.drop(submittedEpoch);
        }
    }

    void checkpoint(long id, Tick last) throws Exception {
        await();
        for (PendingOutput lane : pending.values()) {
            lane.seal(last.epoch());
        }
        checkpoints.put(id, last);
    }

    void checkpointCompleted(long id) {
        Map.Entry<Long, Tick> newest = checkpoints.floorEntry(id);
        if (newest != null) {
            deliver(newest.getValue());
            checkpoints.headMap(id, true).clear();
        }
    }

    private void deliver(Tick last) {
        submittedEpoch = last.epoch();
        Map<Integer, List<PendingOutput.Entry>> byLane = new TreeMap<>();
        pending.forEach((lane, output) -> byLane.put(lane, output.through(last.epoch())));
        if (byLane.values().stream().allMatch(List::isEmpty)) {
            return;
        }
        thread.submit(() -> {
            List<SinkWriters> committing = new ArrayList<>();
            byLane.forEach((lane, entries) -> entries.stream()
                    .map(PendingOutput.Entry::pipeline)
                    .distinct()
                    .forEach(pipeline -> {
                        SinkWriters own = writersOf(lane, pipeline);
                        own.commit(entries, last.epoch(), last.clockMillis(), Map.of(), false);
                        committing.add(own);
                    }));
            for (SinkWriters own : committing) {
                var unused = own.await(destination -> {});
            }
        });
    }

    private SinkWriters writersOf(int lane, int pipeline) {
        SinkWriters known = writers.get(List.of(lane, pipeline));
        if (known != null) {
            return known;
        }
        SinkWriters added = new SinkWriters(
                plan,
                pipeline,
                sink -> plan.isSinkDivided(pipeline, sink.index()) && runsHere(pipeline, sink),
                "@" + stage + "." + lane);
        writers.put(List.of(lane, pipeline), added);
        added.open(restoredEpoch, 0);
        return added;
    }

    /** The instances of a sink's splits run on level 0. */
    private boolean runsHere(int pipeline, GraphNode.SinkNode sink) {
        int level = plan.levelIn(pipeline, stage);
        return level == 0 || level == plan.graph(pipeline).level(sink.index());
    }

    @Override
    public void close() {
        List<Runnable> steps = new ArrayList<>(List.of(thread::close));
        steps.add(() -> CloseSteps.runAll(
                writers.values().stream().<Runnable>map(own -> own::close).toList()));
        pending.values().forEach(lane -> steps.add(lane::close));
        CloseSteps.runAll(steps);
    }
}
