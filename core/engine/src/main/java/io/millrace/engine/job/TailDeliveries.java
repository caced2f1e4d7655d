package io.millrace.engine.job;

import io.millrace.engine.align.SplitState;
import io.millrace.engine.graph.GraphNode;
import io.millrace.engine.run.CloseSteps;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/**
 * Delivers checkpoints to the sinks of the tail, and then publishes the job's status. The status is also the record of what has arrived at
 * the destinations that do not remember. Used by the {@link DeliveryThread}, except for {@link #point} and {@link #close}.
 */
final class TailDeliveries implements AutoCloseable {
    private final JobPlan plan;
    private final JobLog log;
    private final List<SinkWriters> writers = new CopyOnWriteArrayList<>();
    private final List<JobJournals> journals;
    private final Map<String, Map<String, Long>> refusedRows = new TreeMap<>();
    private volatile JobStatus.@Nullable Point point;
    private long lastCheckpoint;

    /** The newest that it has published; the writers may finish an older one afterwards. */
    private TailCheckpoint newest = TailCheckpoint.INITIAL;

    private long newestId;
    private boolean hasCaughtUp;

    /** @param journals by pipeline */
    TailDeliveries(JobPlan plan, JobLog log, List<JobJournals> journals) {
        this.journals = journals;
        this.plan = plan;
        this.log = log;
    }

    void open(long restoredEpoch) throws InterruptedException {
        JobStatus last = log.lastStatus();
        point = last == null ? null : last.point();
        lastCheckpoint = last == null ? 0 : last.checkpoint();
        SinkWriters.requireNotAhead("its output", arrived(), restoredEpoch);
        if (point != null) {
            point.refusedRows().forEach((pipeline, tables) -> refusedRows.put(pipeline, new TreeMap<>(tables)));
        }
        for (int pipeline = 0; pipeline < plan.size(); pipeline++) {
            boolean isOwn = !plan.pipeline(pipeline).isCandidate()
                    && plan.pipeline(pipeline).writers() == 1;
            SinkWriters own = new SinkWriters(plan, pipeline, isOwn ? plan.collectedSinks(pipeline) : List.of(), "");
            writers.add(own);
            own.open(restoredEpoch, arrived());
        }
    }

    JobStatus.@Nullable Point point() {
        return point;
    }

    /** The last epoch that all destinations are known to have. */
    long arrived() {
        return point == null ? 0 : point.epoch();
    }

    /**
     * @param id 0 for the checkpoint that was restored
     * @param written what the writers have reported of it
     */
    void deliver(long id, TailCheckpoint checkpoint, List<PendingOutput.Entry> entries, WriteOrder.Receipt written)
            throws Exception {
        for (int pipeline = 0; pipeline < plan.size(); pipeline++) {
            writers.get(pipeline).sendDeadLetters(entries, arrived());
            journals.get(pipeline).append(entries, checkpoint.epoch());
            writers.get(pipeline)
                    .commit(
                            plan.pipeline(pipeline).isCandidate() ? List.of() : entries,
                            checkpoint.epoch(),
                            checkpoint.clockMillis(),
                            checkpoint.of(pipeline).sinkTimes(),
                            checkpoint.hasEnded());
        }
        Map<String, JobStatus.Table> tables = new TreeMap<>(written.tables());
        Map<String, Set<String>> journaled = new TreeMap<>();
        for (int pipeline = 0; pipeline < plan.size(); pipeline++) {
            SinkWriters own = writers.get(pipeline);
            String name = plan.pipeline(pipeline).name();
            countRefused(name, own.await(destination -> publish(id, checkpoint, destination)));
            countRefused(name, written.refusedRows().getOrDefault(pipeline, Map.of()));
            own.reached(checkpoint).forEach((topic, table) -> tables.merge(topic, table, JobStatus.Table::and));
            Set<String> known = new TreeSet<>(
                    plan.pipeline(pipeline).writers() == 1
                            ? journals.get(pipeline).tables()
                            : plan.journaledTables(pipeline));
            known.removeAll(written.lackingJournals().getOrDefault(pipeline, Set.of()));
            if (!known.isEmpty()) {
                journaled.put(name, known);
            }
        }
        hasCaughtUp |= checkpoint.hasCaughtUp();
        point = new JobStatus.Point(
                checkpoint.epoch(),
                checkpoint.clockMillis(),
                hasCaughtUp,
                checkpoint.isAligned(),
                checkpoint.hasEnded(),
                checkpoint.cut(),
                offsets(checkpoint),
                tables,
                refusedRows,
                checkpoint.haveCandidatesCaughtUp(),
                journaled);
        publish(id, checkpoint, null);
    }

    private void countRefused(String pipeline, Map<String, Long> counts) {
        counts.forEach((table, count) ->
                refusedRows.computeIfAbsent(pipeline, first -> new TreeMap<>()).merge(table, count, Long::sum));
    }

    private Map<String, Long> offsets(TailCheckpoint checkpoint) {
        Map<String, Long> offsets = new TreeMap<>();
        checkpoint.pipelines().forEach((pipeline, progress) -> {
            List<Integer> gated =
                    plan.gatedSources(pipeline).stream().map(GraphNode::index).toList();
            for (PipelineProgress.Split split : progress.splits()) {
                String logId = split.logId();
                if (logId != null
                        && !plan.pipeline(pipeline).isCandidate()
                        && !gated.contains(split.counters().source())) {
                    offsets.merge(SplitState.keyOf(logId, split.counters().split()), split.position(), Math::min);
                }
            }
        });
        return offsets;
    }

    /** Publishes the progress of a checkpoint, with the last point that was delivered. */
    void publish(long id, TailCheckpoint checkpoint, @Nullable String waitingFor) throws InterruptedException {
        if (id >= newestId) {
            newestId = id;
            newest = checkpoint;
        }
        Map<String, PipelineProgress> byName = new TreeMap<>();
        newest.pipelines()
                .forEach((pipeline, progress) ->
                        byName.put(plan.pipeline(pipeline).name(), progress));
        lastCheckpoint = newestId == 0 ? lastCheckpoint : newestId;
        log.publish(
                new JobStatus(lastCheckpoint, System.currentTimeMillis(), newest.epoch(), byName, waitingFor, point));
    }

    @Override
    public void close() {
        CloseSteps.runAll(writers.stream().<Runnable>map(own -> own::close).toList());
    }
}
