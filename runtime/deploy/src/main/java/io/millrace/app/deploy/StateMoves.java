package io.millrace.app.deploy;

import io.millrace.app.job.JobSpec;
import io.millrace.app.job.JobStart;
import io.millrace.app.job.KafkaJobLog;
import io.millrace.app.pipeline.PipelineRuntime;
import io.millrace.app.pipeline.PipelineStates;
import io.millrace.app.pipeline.RestartPolicy;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.engine.graph.Graph;
import io.millrace.engine.job.JobPlan;
import io.millrace.engine.job.StateExport;
import io.millrace.engine.job.StateImport;
import io.millrace.engine.recovery.SettledState;
import io.millrace.engine.recovery.StateFolder;
import io.millrace.engine.run.DataflowPosition;
import io.millrace.planner.result.PlannedScript;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Copies the state of pipelines from their folders into a job of the native engine, and back. Both leave their origin as it is. */
final class StateMoves {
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
    boolean keepsState(PlannedScript script) {
        RestartPolicy policy = RestartPolicy.of(script, runtime.traits());
        return policy.resumes() || policy.writesVersionedTables();
    }

    /**
     * Writes the state of released pipelines to the broker or to shared storage, and returns how their job starts from it.
     *
     * @param carried the pipelines whose state is on the cluster already, and the candidates
     */
    JobStart upload(Deployment deployment, Map<String, JobStart.Origin> carried) throws Exception {
        JobSpec spec = folder.spec(deployment);
        String run = deployment.progress().run();
        int workers = spec.maxParallelism(deployment.parallelism());
        Map<String, JobStart.Origin> origins = new TreeMap<>(
                JobStart.fromScratch(run, spec.allNames(), workers).pipelines());
        origins.putAll(carried);
        JobPlan plan = spec.compile(new JobStart(run, 0, origins), runtime.userClasses());
        Map<Integer, SettledState> opened = new TreeMap<>();
        try (KafkaJobLog log = folder.openLog(deployment)) {
            for (int index = 0; index < spec.pipelines().size(); index++) {
                if (!carried.containsKey(plan.pipeline(index).name())
                        && keepsState(spec.pipelines().get(index).script())) {
                    opened.put(index, open(spec.pipelines().get(index), plan.graph(index)));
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
            return new JobStart(run, upload.finish(), origins, upload.location());
        } finally {
            opened.values().forEach(SettledState::close);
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

    /** A pipeline keeps its folder until its last snapshot is written. */
    private SettledState open(JobSpec.Pipeline pipeline, Graph graph) throws IOException, InterruptedException {
        MoveProgress progress = new MoveProgress(notices);
        while (true) {
            Path path = states.folderOf(pipeline.name())
                    .filter(StateFolder::hasSnapshot)
                    .orElse(null);
            if (path == null || !states.has(pipeline.name(), pipeline.script())) {
                throw cannotMove(pipeline.name(), "it has no state for this SQL");
            }
            try {
                return SettledState.open(path, pipeline.name(), graph.keys());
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

    /**
     * Replaces the state folders of a stopped job's pipelines with its state. It can be repeated, and the job can still be started.
     *
     * @param staying the pipelines whose state is left on the cluster instead
     * @param replaced those whose state is given up, except for their journals
     * @return how a successor takes them over. If the job has not run, it lacks those whose state is still here
     */
    Map<String, JobStart.Origin> download(ClusterPipeline job, Set<String> staying, Set<String> replaced)
            throws IOException, InterruptedException {
        Deployment stopped = job.now();
        if (stopped.start().importCount() == 0
                && stopped.start().carriedPipelines().isEmpty()) {
            stopped.pipelines().forEach(states::forget); // from before a reset of the job
        }
        if (stopped.savepoint() == null) {
            requireNothingDelivered(job);
            if (stopped.start().carriedPipelines().isEmpty()) {
                return Map.of();
            }
        }
        JobStart.Carry carry = staying.isEmpty() ? null : new JobStart.Carry(job.carryFolder(), staying, replaced);
        String attempt = UUID.randomUUID().toString().substring(0, 8);
        boolean returnsAny =
                stopped.pipelines().stream().anyMatch(each -> !staying.contains(each) && !replaced.contains(each));
        TransferFolder attempts = returnsAny ? TransferFolder.forReturn(stopped) : null;
        TransferFolder shared = attempts == null ? null : attempts.child(attempt);
        try (StateDownload download = openDownload(stopped, attempt, "", shared)) {
            job.export(download.topic(), carry, shared);
            job.awaitRunning();
            read(job, download);
            install(download, Stream.concat(staying.stream(), replaced.stream()).collect(Collectors.toSet()));
            job.cancelExport();
            return carry == null ? Map.of() : download.origins(carry);
        } finally {
            if (attempts != null && !attempts.delete()) {
                notices.accept("Warning: " + attempts + " is no longer needed, but this user cannot delete it.");
            }
        }
    }

    /**
     * Creates the topic for an attempt to hand the state back, unless it exists.
     *
     * @param spoolSuffix keeps the files of downloads apart that are open at the same time
     * @param shared where the job is told to write the state; null if it is to use the topic
     */
    StateDownload openDownload(Deployment job, String attempt, String spoolSuffix, @Nullable TransferFolder shared)
            throws IOException, InterruptedException {
        JobSpec spec = folder.spec(job);
        JobPlan plan = spec.compile(job.start(), runtime.userClasses());
        KafkaJobLog log = folder.openLog(job);
        String topic = log.createExport(attempt); // this leaves no connection open
        Path spool = states.root().resolveSibling("returning-" + job.name() + spoolSuffix);
        return new StateDownload(spec, job.start(), plan, log, topic, new StateExport(plan, spool, shared));
    }

    void install(StateDownload complete, Set<String> staying) {
        complete.install(states, pipeline -> !staying.contains(pipeline.name()) && keepsState(pipeline.script()));
    }

    /** A job without a checkpoint has delivered nothing, so what is here is still right. */
    private static void requireNothingDelivered(ClusterPipeline job) {
        if (job.hasDelivered()) {
            throw new MillraceException(
                    ErrorCode.DATA,
                    "The cluster has no checkpoint of " + job.now().name() + " any more",
                    "Its state is lost. Add --begin-anew to compute its tables from the input that is left.",
                    null);
        }
    }

    private void read(ClusterPipeline job, StateDownload download) throws IOException, InterruptedException {
        MoveProgress progress = new MoveProgress(notices);
        String name = job.now().name();
        boolean hasEnded = false;
        while (!download.isComplete() || !hasEnded) {
            if (!download.readSome(progress)) {
                String state = job.stateOfJob();
                hasEnded = "FINISHED".equals(state);
                if (state == null || state.equals("FAILED") || state.equals("CANCELED")) {
                    job.requireNoFailure();
                    throw new MillraceException(
                            ErrorCode.UNAVAILABLE,
                            "The job that returns the state of " + name + " has been canceled",
                            "Try again.",
                            null);
                }
                progress.waitFor("the cluster to return the state of " + name);
            }
        }
    }
}
