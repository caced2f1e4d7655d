package io.millrace.engine.job;

import io.millrace.engine.graph.GraphNode;
import io.millrace.engine.run.CloseSteps;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/** Delivers the {@linkplain JobPlan#isSinkDivided divided sinks} of one task of a stage. Used by the task's thread. */
final class LaneDeliveries implements AutoCloseable {
    /** Encoded rows wait on the heap, so a checkpoint with more than this for a lane is several commits, each of whole epochs. */
    private static final long COMMIT_BYTES = 2 << 20;

    private static final long MAX_UNACKNOWLEDGED_BYTES = 3 << 20;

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

    private record Commit(SinkWriters sinks, List<PendingOutput.Entry> entries, long epoch, long bytes) {
        void await() throws Exception {
            var unused = sinks.await(destination -> {});
        }
    }

    /** Begins to deliver what the restored checkpoint has. */
    LaneDeliveries(JobPlan plan, int stage, Map<Integer, Blobs> blobs, Tick restored) {
        this.plan = plan;
        this.stage = stage;
        this.restoredEpoch = restored.epoch();
        for (Map.Entry<Integer, Blobs> lane : blobs.entrySet()) {
            pending.put(lane.getKey(), new PendingOutput(lane.getValue()));
        }
        deliver(restored);
    }

    void add(int lane, ByteBuffer entry) {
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
        pending.values().forEach(PendingOutput::seal);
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
            List<Commit> commits = new ArrayList<>();
            byLane.forEach((lane, entries) -> entries.stream()
                    .collect(Collectors.groupingBy(PendingOutput.Entry::pipeline, TreeMap::new, Collectors.toList()))
                    .forEach((pipeline, own) -> divide(writersOf(lane, pipeline), own, commits)));
            commits.sort(Comparator.comparingLong(Commit::epoch));
            commit(commits, last.clockMillis());
        });
    }

    private static void divide(SinkWriters sinks, List<PendingOutput.Entry> entries, List<Commit> commits) {
        int start = 0;
        long bytes = 0;
        for (int end = 1; end <= entries.size(); end++) {
            PendingOutput.Entry last = entries.get(end - 1);
            bytes += last.block().length();
            if (end == entries.size()
                    || (bytes >= COMMIT_BYTES && entries.get(end).epoch() > last.epoch())) {
                commits.add(new Commit(sinks, entries.subList(start, end), last.epoch(), bytes));
                start = end;
                bytes = 0;
            }
        }
    }

    private static void commit(List<Commit> commits, long clockMillis) throws Exception {
        int acknowledged = 0;
        long bytes = 0;
        for (Commit next : commits) {
            while (bytes > MAX_UNACKNOWLEDGED_BYTES) {
                bytes -= commits.get(acknowledged).bytes();
                commits.get(acknowledged++).await();
            }
            next.sinks().commit(next.entries(), next.epoch(), clockMillis, Map.of(), false);
            bytes += next.bytes();
        }
        for (Commit begun : commits.subList(acknowledged, commits.size())) {
            begun.await();
        }
    }

    private SinkWriters writersOf(int lane, int pipeline) {
        SinkWriters known = writers.get(List.of(lane, pipeline));
        if (known != null) {
            return known;
        }
        SinkWriters added = new SinkWriters(
                plan,
                pipeline,
                plan.graph(pipeline).sinks().stream()
                        .filter(sink -> plan.isSinkDivided(pipeline, sink.index()) && runsHere(pipeline, sink))
                        .toList(),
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

        CloseSteps.runAll(steps);
    }
}
