package io.millrace.app.deploy;

import io.millrace.app.job.JobSpec;
import io.millrace.app.pipeline.InputAge;
import io.millrace.app.pipeline.JobPipelineView;
import io.millrace.dataflow.SourceProblem;
import io.millrace.engine.epoch.SplitName;
import io.millrace.engine.job.JobPipeline;
import io.millrace.engine.job.JobPlan;
import io.millrace.engine.job.JobStatus;
import io.millrace.engine.job.PipelineProgress;
import io.millrace.engine.run.SplitBacklog;
import io.millrace.engine.run.SplitCounters;
import io.millrace.serve.pipeline.Freshness;
import io.millrace.serve.pipeline.PipelineStatus;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The statuses of the pipelines in a job of the native engine. Thread-safe. */
final class HostedStatuses {
    /** A job counts as stalled when it has delivered nothing for three intervals between checkpoints, and at least this long. */
    private static final long MIN_STALL_MILLIS = 30_000;

    private final JobSpec spec;
    private final JobPlan plan;
    private final Map<String, InputAge> ages = new ConcurrentHashMap<>();
    private final List<JobPipelineView> views = new ArrayList<>();

    /**
     * What the server knows about the input that it provides.
     *
     * @param failures by pipeline, why it gets none
     */
    record Input(
            @Nullable String waitingFor,
            Map<Integer, List<SourceProblem>> problems,
            Map<String, SourceProblem> failures,
            ToLongFunction<String> behindSinceMillis) {
        static final Input NOTHING = new Input(null, Map.of(), Map.of(), pipeline -> Long.MAX_VALUE);
    }

    HostedStatuses(JobSpec spec, ClassLoader userClasses) {
        this.spec = spec;
        this.plan = spec.compileWithoutState(userClasses);
        for (int index = 0; index < spec.pipelines().size(); index++) {
            JobSpec.Pipeline pipeline = spec.pipelines().get(index);
            views.add(new JobPipelineView(pipeline.name(), pipeline.script(), plan.graph(index), userClasses));
        }
    }

    JobPlan plan() {
        return plan;
    }

    static long stallMillis(JobSpec spec) {
        return Math.max(MIN_STALL_MILLIS, 3 * spec.checkpointInterval().toMillis());
    }

    /** A job of the Kubernetes operator has no cluster that could be asked, so its own status says whether it runs. */
    static PipelineStatus ofJob(
            Deployment deployment, JobSpec spec, PipelineStatus ofCluster, @Nullable JobStatus status) {
        return deployment.operator() == null
                ? ofCluster
                : OperatorJob.status(deployment, spec, ofCluster, status, System.currentTimeMillis());
    }

    /** Null unless the job is stalled. */
    static @Nullable Long stalledSinceMillis(JobSpec spec, @Nullable JobStatus status, long nowMillis) {
        JobStatus.Point point = status == null ? null : status.point();
        return point == null || point.hasEnded() || nowMillis - point.clockMillis() <= stallMillis(spec)
                ? null
                : point.clockMillis();
    }

    /** A job reports its lag at checkpoints, in events. */
    Freshness freshness(String pipeline, @Nullable JobStatus status, Input input) {
        Map<SplitName, SplitBacklog> backlogs = new HashMap<>();
        for (PipelineProgress.Split split : status == null
                ? List.<PipelineProgress.Split>of()
                : status.pipelines()
                        .getOrDefault(pipeline, PipelineProgress.NOTHING)
                        .splits()) {
            SplitCounters read = split.counters();
            backlogs.put(
                    new SplitName(read.source(), read.split()),
                    new SplitBacklog(read.rows(), read.rows() + Objects.requireNonNullElse(split.lag(), 0L)));
        }
        long now = System.currentTimeMillis();
        long oldest = ages.computeIfAbsent(pipeline, first -> new InputAge()).observe(backlogs, now);
        SourceProblem failure = input.failures().get(pipeline);
        return Freshness.of(
                Math.min(oldest, input.behindSinceMillis().applyAsLong(pipeline)),
                failure == null ? stalledSinceMillis(spec, status, now) : Long.valueOf(failure.sinceMillis()),
                stallMillis(spec),
                now);
    }

    /** @param ofCluster the status of the whole job */
    List<PipelineStatus> of(PipelineStatus ofCluster, @Nullable JobStatus status, Input input) {
        JobStatus.Point point = status == null ? null : status.point();
        PipelineStatus job = ofCluster;
        if (job.state() == PipelineStatus.State.RUNNING) {
            job = point == null
                    ? job.with(PipelineStatus.State.STARTING, null)
                    : job.catchingUp(job.isCatchingUp() || !point.hasCaughtUp());
        }
        List<PipelineStatus> statuses = new ArrayList<>();
        for (int index = 0; index < spec.pipelines().size(); index++) {
            String name = plan.pipeline(index).name();
            PipelineProgress progress = status == null
                    ? PipelineProgress.NOTHING
                    : status.pipelines().getOrDefault(name, PipelineProgress.NOTHING);
            String waitingFor = Stream.of(
                            status == null ? null : status.waitingFor(), progress.waitingFor(), input.waitingFor())
                    .filter(Objects::nonNull)
                    .findFirst()
                    .orElse(null);
            long refused = point == null
                    ? 0
                    : point.refusedRows().getOrDefault(name, Map.of()).values().stream()
                            .mapToLong(Long::longValue)
                            .sum();
            String note = job.note()
                    + (waitingFor == null ? "" : " Waiting for " + waitingFor + ".")
                    + (spec.allNames().contains(JobPipeline.candidateName(name))
                            ? " A new version is catching up there."
                            : "");
            statuses.add(views.get(index)
                    .status(
                            job.state() == PipelineStatus.State.RUNNING
                                    ? job.withProgress(false, freshness(name, status, input))
                                    : job,
                            note,
                            progress,
                            refused,
                            Stream.concat(
                                            Stream.ofNullable(input.failures().get(name)),
                                            input.problems().getOrDefault(index, List.of()).stream())
                                    .toList()));
        }
        return statuses;
    }

    /** Without their nodes, for when the job's log cannot be read. */
    static List<PipelineStatus> plain(Deployment deployment, PipelineStatus job) {
        return deployment.pipelines().stream()
                .map(name -> new PipelineStatus(
                                name,
                                job.engine(),
                                job.state(),
                                job.note(),
                                job.uptimeMillis(),
                                List.of(),
                                List.of(),
                                List.of(),
                                null,
                                null,
                                job.epochs(),
                                0,
                                0)
                        .with(job.state(), job.problem()))
                .toList();
    }
}
