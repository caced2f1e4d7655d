package io.millrace.app.deploy;

import io.millrace.app.job.JobSpec;
import io.millrace.app.job.JobStart;
import io.millrace.app.job.KafkaJobLog;
import io.millrace.app.pipeline.PipelineRuntime;
import io.millrace.app.pipeline.PipelineStates;
import io.millrace.app.pipeline.RestartPolicy;
import io.millrace.base.FileTrees;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.ChangedInputException;
import io.millrace.engine.change.TableCopies;
import io.millrace.engine.graph.Graph;
import io.millrace.engine.job.JobPlan;
import io.millrace.engine.job.StateExport;
import io.millrace.engine.job.StateImport;
import io.millrace.engine.recovery.SettledState;
import io.millrace.engine.recovery.StateFolder;
import io.millrace.engine.run.DataflowPosition;
import io.millrace.planner.result.PlannedScript;
import io.millrace.spill.MemoryBudget;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Copies the state of pipelines from their folders into a job of the native engine, and back. Both leave their origin as it is. */
final class StateMoves implements LocalStates {
    private final Deployments folder;
    private final PipelineStates states;
    private final PipelineRuntime runtime;
    private final Consumer<String> notices;

    StateMoves(Deployments folder, PipelineStates states, PipelineRuntime runtime, Consumer<String> notices) {
        this.folder = folder;
        this.states = states;
        this.runtime = runtime;
        this.notices = notices;
    }

    /** Whether {@code millrace up} keeps a state folder for a script. */
    private boolean keepsState(PlannedScript script) {
        RestartPolicy policy = RestartPolicy.of(script, runtime.traits());
        return policy.resumes() || policy.writesVersionedTables();
    }

    @Override
    public boolean hasRun(String pipeline) {
        return states.pipelines().contains(pipeline);
    }

    @Override
    public boolean lacksState(String pipeline, PlannedScript script) {
        return keepsState(script)
                && !(states.has(pipeline, script)
                        && states.folderOf(pipeline)
                                .filter(StateFolder::hasSnapshot)
                                .isPresent());
    }

    @Override
    public boolean isPreparing(String pipeline, PlannedScript script) {
        return states.isNext(pipeline, script);
    }

    @Override
    public void forget(String pipeline) {
        states.forget(pipeline);
    }

    @Override
    public JobStart upload(Deployment deployment, Map<String, JobStart.Origin> carried) throws Exception {
        JobSpec spec = folder.spec(deployment);
        String run = deployment.progress().run();
        int workers = spec.maxParallelism(deployment.parallelism());
        Map<String, JobStart.Origin> origins = new TreeMap<>(
                JobStart.fromScratch(run, spec.allNames(), workers).pipelines());
        origins.putAll(carried);
        JobPlan plan = spec.compile(new JobStart(run, 0, origins), runtime.userClasses());
        Map<Integer, SettledState> opened = new TreeMap<>();
        Path converting = states.root().resolveSibling("leaving-" + deployment.name());
        FileTrees.delete(converting);
        try (KafkaJobLog log = folder.openLog(deployment)) {
            for (int index = 0; index < spec.pipelines().size(); index++) {
                if (!carried.containsKey(plan.pipeline(index).name())
                        && keepsState(spec.pipelines().get(index).script())) {
                    Path converted = converting.resolve(String.valueOf(index));
                    opened.put(index, openForJob(spec.pipelines().get(index), plan.graph(index), converted));
                }
            }
            // Only now have all writers stopped.
            for (Map.Entry<Integer, SettledState> each : opened.entrySet()) {
                SettledState state = each.getValue();
                String name = plan.pipeline(each.getKey()).name();
                DataflowPosition position = positionInJob(name, new StateImport(plan, each.getKey(), state), workers);
                origins.put(
                        name,
                        new JobStart.Origin(
                                state.lineage().id(),
                                position,
                                state.transition().skips(),
                                null));
            }
            requireRoom(deployment, new JobStart(run, 0, origins), workers);
            requireSameLanes(deployment, new JobStart(run, 0, origins));
            JobPlan target = plan.from(spec.allNames().stream()
                    .map(name -> Objects.requireNonNull(origins.get(name)).position())
                    .toList());
            StateUpload upload = new StateUpload(
                    log,
                    deployment.name(),
                    () -> TransferFolder.forImport(deployment, folder.jar(deployment.jar())),
                    notices);
            for (Map.Entry<Integer, SettledState> each : opened.entrySet()) {
                new StateImport(target, each.getKey(), each.getValue()).write(upload);
            }
            return new JobStart(run, upload.finish(), origins, upload.location(), null);
        } finally {
            opened.values().forEach(SettledState::close);
            FileTrees.deleteQuietly(converting);
        }
    }

    /** With enough shards for the workers, if the state can be split. */
    private DataflowPosition positionInJob(String pipeline, StateImport state, int workers) throws Exception {
        String obstacle = state.obstacle();
        if (obstacle != null) {
            throw cannotMove(pipeline, obstacle);
        }
        DataflowPosition position = state.position();
        if (position.shards() >= workers) {
            return position;
        }
        String reason = state.obstacleToSplit();
        if (reason != null) {
            notices.accept("Warning: at most " + position.shards() + " workers can share the state of " + pipeline
                    + ", because " + reason + ".");
        }
        return reason == null ? position.withShards(JobStart.shardsFor(workers)) : position;
    }

    private static void requireRoom(Deployment deployment, JobStart start, int workers) {
        if (start.maxParallelism() < workers) {
            throw new MillraceException(
                    ErrorCode.USAGE,
                    "The state of " + deployment.name() + " cannot be split for " + workers + " workers",
                    "It stays here. Ask for at most " + start.maxParallelism()
                            + ", or compute it again with --begin-anew.",
                    null);
        }
    }

    /** Carried state is stored by lane, and the pipeline with the most shards decides their number. */
    private static void requireSameLanes(Deployment deployment, JobStart start) {
        if (start.carriedPipelines().stream()
                .anyMatch(name -> start.of(name).position().shards() != start.maxParallelism())) {
            throw new MillraceException(
                    ErrorCode.USAGE,
                    "A pipeline that is to join " + deployment.name() + " has more shards than that job",
                    "It stays here. Deploy again with --parallelism " + start.maxParallelism()
                            + ", or deploy its file as a job of its own.",
                    null);
        }
    }

    /**
     * The state of a pipeline for the graph that a job runs.
     *
     * @param converted gets it if the pipeline shares tables here
     */
    private SettledState openForJob(JobSpec.Pipeline pipeline, Graph inJob, Path converted) throws Exception {
        Graph here = runtime.link(pipeline.script());
        try {
            if (!here.sharesTables()) {
                return open(pipeline, path -> inJob);
            }
            SettledState state = open(pipeline, path -> TableCopies.areIn(path, here) ? inJob : here);
            if (!state.isOf(here.keys())) {
                return state; // it has not run here since it came back, or since an upgrade
            }
            try (state) {
                copyTables(pipeline.name(), state, here, inJob, converted);
            }
            return SettledState.open(converted, pipeline.name(), inJob.keys());
        } finally {
            here.close();
        }
    }

    private void copyTables(String pipeline, SettledState state, Graph here, Graph inJob, Path target)
            throws Exception {
        String obstacle = state.obstacle();
        if (obstacle != null) {
            throw cannotMove(pipeline, obstacle);
        }
        notices.accept("Copying the rows of the tables that " + pipeline
                + " reads into its state, because a job shares no tables.");
        try {
            TableCopies.write(state, here, inJob, MemoryBudget.ofProcess(), target);
        } catch (TableCopies.Obstacle | ChangedInputException e) {
            throw cannotMove(pipeline, String.valueOf(e.getMessage()));
        }
    }

    /**
     * A pipeline keeps its folder until its last snapshot is written.
     *
     * @param graphOf gives the graph whose state a folder has
     */
    private SettledState open(JobSpec.Pipeline pipeline, Function<Path, Graph> graphOf)
            throws IOException, InterruptedException {
        MoveProgress progress = new MoveProgress(JobSite.REAL, notices);
        while (true) {
            Path path = states.folderOf(pipeline.name())
                    .filter(StateFolder::hasSnapshot)
                    .orElse(null);
            if (path == null || !states.has(pipeline.name(), pipeline.script())) {
                throw cannotMove(pipeline.name(), "it has no state for this SQL");
            }
            try {
                return SettledState.open(
                        path, pipeline.name(), graphOf.apply(path).keys());
            } catch (MillraceException e) {
                if (e.code() != ErrorCode.IN_USE) {
                    throw e;
                }
            }
            progress.waitFor("the last snapshot of " + pipeline.name());
        }
    }

    private static MillraceException cannotMove(String pipeline, String reason) {
        return new MillraceException(
                ErrorCode.UNAVAILABLE,
                "The state of " + pipeline + " cannot move now, because " + reason,
                "It stays here. Deploy again when 'millrace up' runs it and it has caught up, or leave the state behind with --begin-anew.",
                null);
    }

    @Override
    public Download beginDownload(Deployment stopped, boolean returnsAny) throws IOException, InterruptedException {
        String attempt = UUID.randomUUID().toString().substring(0, 8);
        return openDownload(stopped, attempt, "", returnsAny ? TransferFolder.forReturn(stopped) : null);
    }

    /**
     * Creates the topic for an attempt to hand the state back, unless it exists.
     *
     * @param spoolSuffix keeps the files of downloads apart that are open at the same time
     * @param attempts has a folder for each attempt, and is deleted with this one; null if the job is to use the topic
     */
    StateDownload openDownload(Deployment job, String attempt, String spoolSuffix, @Nullable TransferFolder attempts)
            throws IOException, InterruptedException {
        JobSpec spec = folder.spec(job);
        JobStart start;
        try (KafkaJobLog keys = folder.openLog(job)) {
            start = job.start().completedFrom(keys);
        }
        JobPlan plan = spec.compile(start, runtime.userClasses());
        KafkaJobLog log = folder.openLog(job);
        String topic = log.createExport(attempt); // this leaves no connection open
        Path spool = states.root().resolveSibling("returning-" + job.name() + spoolSuffix);
        TransferFolder shared = attempts == null ? null : attempts.child(attempt);
        StateDownload.Route route = new StateDownload.Route(log, topic, shared, () -> {
            if (attempts != null && !attempts.delete()) {
                notices.accept("Warning: " + attempts + " is no longer needed, but this user cannot delete it.");
            }
        });
        return new StateDownload(
                spec, start, plan, route, new StateExport(plan, spool, shared), states, this::keepsState);
    }
}
