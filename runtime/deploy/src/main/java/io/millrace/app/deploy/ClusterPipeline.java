package io.millrace.app.deploy;

import io.millrace.app.job.JobStart;
import io.millrace.app.job.StatusLog;
import io.millrace.backbone.BrokerException;
import io.millrace.backbone.Topics;
import io.millrace.connect.kafka.ServedOptions;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.Steps;
import io.millrace.engine.job.JobStatus;
import io.millrace.flink.cluster.FlinkCluster;
import io.millrace.flink.cluster.SessionCluster;
import io.millrace.planner.result.PlannedTable;
import java.io.FileNotFoundException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BiFunction;
import org.apache.flink.configuration.CheckpointingOptions;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;

/**
 * Starts and stops a job on its cluster. Each step is recorded, so that the server resumes from it after a restart or a crash.
 */
final class ClusterPipeline {
    private static final Duration ANSWER = Duration.ofSeconds(10);
    private static final long LOOK_MILLIS = 250;
    private static final long START_MILLIS = 60_000;

    /** The last checkpoint of a lost job is the one that it has reported, or a later one. A savepoint that it has not reported may lie between. */
    private static final int LOST_JOB_ATTEMPTS = 3;

    private final Deployments folder;
    private final SessionCluster cluster;
    private Deployment now;

    ClusterPipeline(Deployments folder, Deployment now) {
        this.folder = folder;
        this.now = now;
        this.cluster = folder.site().cluster(now.address());
    }

    Deployment now() {
        return now;
    }

    SessionCluster cluster() {
        return cluster;
    }

    void become(Deployment next) {
        now = next;
        folder.save(next);
    }

    /** Goes on from where it stopped; after a failure, from its newest checkpoint. */
    void start() {
        noteUnrecordedStop();
        String place = now.savepoint();
        if (!now.isStopped()) {
            String state = stateOfJob();
            if (state == null && startFromLostJob()) {
                return;
            }
            if (state != null && !state.equals("FAILED") && !state.equals("CANCELED")) {
                return; // it runs, or has come to its end
            }
            String checkpoint = state == null ? null : cluster.newestCheckpoint(now.jobId());
            place = checkpoint == null ? place : checkpoint;
        }
        become(now.goingOnAt(place));
        submit();
    }

    /** A job cannot repeat what it has delivered, so it needs the savepoint of a stop that was interrupted. */
    private void noteUnrecordedStop() {
        if (!now.isStopped() && stateOfJob() == null) {
            noteUnrecordedRestart();
        }
        if (!now.isStopped()
                && stateOfJob() != null
                && cluster.hasFinished(now.jobId())
                && !lastStatus()
                        .map(JobStatus::point)
                        .map(JobStatus.Point::hasEnded)
                        .orElse(false)) {
            Optional.ofNullable(cluster.lastSavepoint(now.jobId()))
                    .ifPresent(savepoint -> become(now.stopped(savepoint)));
        }
    }

    /**
     * Whether a command has left it stopped or canceled, or has recorded a job without submitting it.
     *
     * @param earlierJobId the one that it had before that command
     */
    boolean isInterrupted(String earlierJobId) {
        noteUnrecordedStop();
        if (now.isStopped() || now.jobId().equals(earlierJobId)) {
            return now.isStopped();
        }
        String state = stateOfJob();
        return state == null || state.equals("CANCELED");
    }

    /** Whether all its input has ended, after which Flink keeps no state. */
    boolean hasEnded() {
        noteUnrecordedStop();
        return !now.isStopped() && "FINISHED".equals(stateOfJob());
    }

    boolean hasDelivered() {
        return lastStatus().map(JobStatus::point).isPresent();
    }

    Optional<JobStatus> lastStatus() {
        try (StatusLog log = folder.statusLog(now)) {
            return Optional.ofNullable(log.readStatus());
        }
    }

    /** A cluster that was restarted has forgotten the job, but not deleted its last checkpoint, which the job has reported or was about to. */
    private boolean startFromLostJob() {
        for (Deployment next : successorsOfLostJob()) {
            ClusterPipeline attempt = new ClusterPipeline(folder, next);
            try {
                if (attempt.stateOfJob() == null) {
                    attempt.send(Map.of());
                }
            } catch (SessionCluster.Refusal e) {
                continue; // it has no such checkpoint
            }
            if (!"FAILED".equals(attempt.stateOfJob())) {
                become(next); // only now, so that the record keeps naming the lost job's checkpoints
                return true;
            }
        }
        return false;
    }

    private void noteUnrecordedRestart() {
        for (Deployment next : successorsOfLostJob()) {
            String state = new ClusterPipeline(folder, next).stateOfJob();
            if (state != null && !state.equals("FAILED")) {
                become(next);
                return;
            }
        }
    }

    /** From each checkpoint that may be its last, the newest first. Their ids are always the same, so that one is found that was started but not recorded. */
    private List<Deployment> successorsOfLostJob() {
        long reported = lastStatus().map(JobStatus::checkpoint).orElse(0L);
        String root = folder.spec(now)
                .configuration()
                .getOrDefault(CheckpointingOptions.CHECKPOINTS_DIRECTORY.key(), cluster.checkpointFolder());
        List<Deployment> successors = new ArrayList<>();
        for (int ahead = LOST_JOB_ATTEMPTS - 1; root != null && ahead >= 0 && reported + ahead > 0; ahead--) {
            UUID id = UUID.nameUUIDFromBytes((now.jobId() + "+" + ahead).getBytes(StandardCharsets.UTF_8));
            successors.add(
                    now.goingOnAt(root.replaceFirst("/+$", "") + "/" + now.jobId() + "/chk-" + (reported + ahead))
                            .started(id.toString().replace("-", "")));
        }
        return successors;
    }

    /** Flink's word for it; null if the cluster does not know the job any more. */
    @Nullable
    String stateOfJob() {
        try {
            return cluster.state(now.jobId());
        } catch (MillraceException e) {
            if (e.code() == ErrorCode.NOT_FOUND) {
                return null;
            }
            throw e;
        }
    }

    private void submit() {
        endExport();
        become(now.started(newJobId()));
        send(Map.of());
    }

    private static String newJobId() {
        return UUID.randomUUID().toString().replace("-", "");
    }

    /** Starts a job that writes the state of this stopped one to a topic, or to a shared folder. {@link #endExport} has to follow. */
    void export(String topic, JobStart.@Nullable Carry carry, @Nullable TransferFolder returns) {
        endExport();
        become(now.exporting(newJobId()));
        Map<String, String> options = new HashMap<>();
        options.put(JobStart.EXPORT_OPTION, topic);
        options.put(JobStart.AWAIT_CANCEL_OPTION, "true");
        options.put("pipeline.name", now.name() + (carry == null ? " (returning its state)" : " (saving its state)"));
        Optional.ofNullable(carry).ifPresent(some -> options.put(JobStart.CARRY_OPTION, some.toOption()));
        Optional.ofNullable(returns).ifPresent(some -> options.put(JobStart.RETURN_OPTION, some.location()));
        send(options);
    }

    /** Where it leaves state for its successor. A further attempt replaces what an earlier one has written. */
    String carryFolder() {
        return savepointFolder(now, cluster) + "/millrace-state-"
                + now.progress().run();
    }

    /** Without a slash at its end. */
    static String savepointFolder(Deployment job, SessionCluster cluster) {
        String savepoints = job.savepoints() == null ? cluster.describe().savepoints() : job.savepoints();
        return Objects.requireNonNull(savepoints, "checked when it was deployed")
                .replaceFirst("/+$", "");
    }

    /** An export job that is left keeps its slots, and fences the sinks' next writer when it starts. */
    void endExport() {
        if (!now.isStopped() || now.awaitsFirstJob()) {
            return;
        }
        try {
            cluster.cancel(now.jobId());
        } catch (MillraceException e) {
            String state = stateOfJob();
            if (state != null && !state.equals("FAILED") && !cluster.hasFinished(now.jobId())) {
                throw e;
            }
        }
    }

    /** The same if the cluster answers. */
    void tryToEndExport() {
        try {
            endExport();
        } catch (MillraceException e) {
            // The next start tries again.
        }
    }

    private void send(Map<String, String> overrides) {
        Map<String, String> options = new HashMap<>();
        options.put("pipeline.name", now.name());
        options.put(JobStart.OPTION, now.start().toOption());
        options.putAll(overrides);
        if (now.parallelism() != null) {
            options.put("parallelism.default", now.parallelism().toString());
        }
        Steps.done("job recorded");
        try {
            cluster.start(folder.jar(now.jar()), new FlinkCluster.Start(now.jobId(), now.savepoint(), options));
            Steps.done("job submitted");
        } catch (FileNotFoundException e) {
            throw new MillraceException(
                    ErrorCode.IO,
                    "The jar of " + now.name() + " is gone: " + e.getMessage(),
                    "Build it again with 'millrace deploy'.",
                    e);
        }
    }

    /** Stops it with a savepoint, or at its last checkpoint if it is failing. Does nothing if it does not run. */
    void stop() {
        stop(true);
    }

    /** @param needsState whether to refuse if the state of a failing job would be lost */
    void stop(boolean needsState) {
        stop(needsState, cluster::stop);
    }

    /** Like {@link #stop()}, but the job ends as canceled. {@link JobOperation#expectCancel} has to precede it. */
    void suspend() {
        stop(true, cluster::cancelWithSavepoint);
    }

    private void stop(boolean needsState, BiFunction<String, @Nullable String, String> withSavepoint) {
        noteUnrecordedStop();
        if (now.isStopped()) {
            return;
        }
        String state = stateOfJob();
        if ("FINISHED".equals(state)) {
            return;
        }
        boolean hasEnded = state == null || state.equals("FAILED") || state.equals("CANCELED");
        if (hasEnded) {
            start(); // what was computed is in its newest checkpoint, and only a job can make a savepoint of it
        }
        String savepoint;
        List<FlinkCluster.JobException> overcome = List.of();
        try {
            awaitRunning(); // an interrupted move may just have submitted it
            overcome = cluster.exceptions(now.jobId());
            savepoint = withSavepoint.apply(now.jobId(), now.savepoints());
            Steps.done("job stopped");
        } catch (MillraceException e) {
            noteUnrecordedStop(); // an interrupted stop may have ended only now
            if (now.isStopped()) {
                return;
            }
            // A job may complete a checkpoint between two failures.
            boolean hasFailedAgain = !overcome.containsAll(cluster.exceptions(now.jobId()));
            if (!hasFailedAgain && !cluster.isFailing(now.jobId())) {
                throw e;
            }
            stopAtCheckpoint(needsState);
            return;
        }
        become(now.stopped(savepoint));
    }

    void stopAtCheckpoint(boolean needsState) {
        boolean isRetained = cluster.retainsCheckpoint(now.jobId());
        if (needsState && !isRetained) {
            throw new MillraceException(
                    ErrorCode.UNAVAILABLE,
                    now.name()
                            + " is failing, so it cannot write a savepoint, and the cluster does not retain its checkpoints",
                    "Remove the cause that 'millrace logs " + now.name()
                            + "' shows, or discard the state with 'millrace deploy --begin-anew'.",
                    null);
        }
        String checkpoint = cluster.stopAtCheckpoint(now.jobId());
        // Without a checkpoint it has committed nothing, and continues from where it started.
        become(checkpoint == null || !isRetained ? now.stopped(now.savepoint()) : now.stopped(checkpoint));
    }

    /** Throws its state away, and what it wrote to served tables. */
    void reset() {
        discard();
        clear(now.tables());
        submit();
    }

    /** Deletes what a run that has ended for good has left at its broker, and the state from which it was to start. */
    static void deleteLog(Deployments folder, Deployment ended) {

        TransferFolder.deleteImport(ended, folder.site().cluster(ended.address()));
        try (StatusLog log = folder.statusLog(ended)) {
            log.delete();
        } catch (KafkaException | MillraceException e) {
            // Two small records stay, and a transfer expires.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Ends its job, and records that the next one starts from scratch. */
    void discard() {
        Deployment before = now;
        tryToEndExport();
        String state = now.isStopped() ? null : stateOfJob();
        if (state != null && !state.equals("FAILED") && !state.equals("CANCELED") && !state.equals("FINISHED")) {
            cluster.cancel(now.jobId());
        }
        become(folder.fromScratch(now.stopped(null)));
        deleteLog(folder, before);
    }

    /** Removes all rows of served tables. */
    static void clear(List<PlannedTable> tables) {
        for (PlannedTable table : tables) {
            String brokers = ServedOptions.bootstrapServers(table.options()).orElseThrow();
            try (Topics topics = new Topics(brokers, ANSWER)) {
                topics.delete(ServedOptions.topic(table.name(), table.options()));
            } catch (BrokerException e) {
                if (e.reason() != BrokerException.Reason.TOPIC_MISSING) {
                    throw e;
                }
            }
        }
    }

    /** Throws the first thing that has gone wrong in its job, if anything has. */
    void requireNoFailure() {
        requireNone(cluster.exceptions(now.jobId()));
    }

    private void requireNone(List<FlinkCluster.JobException> exceptions) {
        if (!exceptions.isEmpty()) {
            throw new MillraceException(
                    ErrorCode.UNAVAILABLE,
                    exceptions.get(0).text(),
                    "See also 'millrace logs " + now.pipelines().get(0) + "' and " + cluster.address() + ".",
                    null);
        }
    }

    /**
     * Waits until all tasks of the job run, which needs room on the cluster and state that fits. Loading the state may take any time.
     *
     * @throws MillraceException if they do not, with the first thing that went wrong
     */
    void awaitRunning() {
        long deadline =
                folder.site().nanoTime() + Duration.ofMillis(START_MILLIS).toNanos();
        while (true) {
            List<FlinkCluster.JobException> exceptions = List.of();
            try {
                var job = cluster.job(now.jobId());
                if (job.state().equals("FINISHED") || (job.state().equals("RUNNING") && !job.isWaiting())) {
                    return;
                } else if (!job.state().equals("INITIALIZING")) {
                    exceptions = cluster.exceptions(now.jobId());
                }
            } catch (MillraceException e) {
                // A failed request says nothing about the job, and the caller would cancel it.
                if (e.code() != ErrorCode.UNAVAILABLE || folder.site().nanoTime() > deadline) {
                    throw e;
                }
            }
            requireNone(exceptions);
            if (folder.site().nanoTime() > deadline && cluster.isRestoring(now.jobId())) {
                deadline = folder.site().nanoTime()
                        + Duration.ofMillis(START_MILLIS).toNanos();
            } else if (folder.site().nanoTime() > deadline) {
                throw new MillraceException(
                        ErrorCode.EXHAUSTED,
                        "The cluster has not started all tasks of " + now.name() + " within a minute",
                        "It may have no free task slots: see " + cluster.address() + ".",
                        null);
            }
            try {
                folder.site().pause(LOOK_MILLIS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new MillraceException(ErrorCode.UNAVAILABLE, "Interrupted while a job started", null, e);
            }
        }
    }
}
