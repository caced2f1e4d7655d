package io.millrace.engine.job;

import io.millrace.engine.align.SplitState;
import io.millrace.engine.graph.GraphNode;
import io.millrace.engine.run.CloseSteps;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/**
 * Delivers checkpoints to the sinks of the tail, and then publishes the job's status. The status is also the record of what has arrived at
 * the destinations that do not remember. Used by the {@link DeliveryThread}, except for {@link #close}.
 */
final class TailDeliveries implements AutoCloseable {
    private final JobPlan plan;
    private final JobLog log;
    private final List<SinkWriters> writers = new CopyOnWriteArrayList<>();
    private final List<TailJournals> journals;
    private final Map<String, Map<String, Long>> refusedRows = new TreeMap<>();
    private JobStatus.@Nullable Point point;
    private long lastCheckpoint;
    private boolean hasCaughtUp;
    private boolean hasFinished;

    /** @param journals by pipeline */
    TailDeliveries(JobPlan plan, JobLog log, List<TailJournals> journals) {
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
            int index = pipeline;
            SinkWriters own = new SinkWriters(
                    plan,
                    index,
                    sink -> !plan.pipeline(index).isCandidate() && !plan.isSinkDivided(index, sink.index()),
                    "");
            writers.add(own);
            own.open(restoredEpoch, arrived());
        }
    }

    private long arrived() {
        return point == null ? 0 : point.epoch();
    }

    /** @param id 0 for the checkpoint that was restored */
    void deliver(long id, TailCheckpoint checkpoint, List<PendingOutput.Entry> entries) throws Exception {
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
        Map<String, JobStatus.Table> tables = new TreeMap<>();
        Map<String, Set<String>> journaled = new TreeMap<>();
        for (int pipeline = 0; pipeline < plan.size(); pipeline++) {
            SinkWriters own = writers.get(pipeline);
            String name = plan.pipeline(pipeline).name();
            own.await(destination -> publish(id, checkpoint, destination)).forEach((table, count) -> refusedRows
                    .computeIfAbsent(name, first -> new TreeMap<>())
                    .merge(table, count, Long::sum));
            if (checkpoint.hasCaughtUp() && !hasCaughtUp) {
                own.caughtUp();
            }
            if (checkpoint.hasEnded() && !hasFinished) {
                own.finish();
            }
            own.addTables(checkpoint.epoch(), tables);
            if (!journals.get(pipeline).tables().isEmpty()) {
                journaled.put(name, journals.get(pipeline).tables());
            }
        }
        hasCaughtUp |= checkpoint.hasCaughtUp();
        hasFinished |= checkpoint.hasEnded();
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
        Map<String, PipelineProgress> byName = new TreeMap<>();
        checkpoint
                .pipelines()
                .forEach((pipeline, progress) ->
                        byName.put(plan.pipeline(pipeline).name(), progress));
        lastCheckpoint = id == 0 ? lastCheckpoint : id;
        log.publish(new JobStatus(
                lastCheckpoint, System.currentTimeMillis(), checkpoint.epoch(), byName, waitingFor, point));
    }

    @Override
    public void close() {
        CloseSteps.runAll(writers.stream().<Runnable>map(own -> own::close).toList());
    }
}
