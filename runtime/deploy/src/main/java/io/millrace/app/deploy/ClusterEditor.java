package io.millrace.app.deploy;

import static java.util.Objects.requireNonNull;

import io.millrace.app.job.JobSpec;
import io.millrace.app.job.JobStart;
import io.millrace.app.job.StatusLog;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.Steps;
import io.millrace.engine.job.CarriedInput;
import io.millrace.engine.job.JobPipeline;
import io.millrace.engine.job.JobStatus;
import io.millrace.planner.result.PlannedScript;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Applies a {@link ClusterEdit}. The job is replaced by one that also runs the new versions, as candidates. When these have caught up, a
 * further job takes their state and switches their tables. Each job is complete in itself, so an interrupted edit can be continued or given up.
 */
final class ClusterEditor {
    private final JobFiles files;
    private final JobHandover handover;
    private final Deployments folder;
    private final JobPlace place;
    private final Wishes wishes;
    private final Consumer<String> notices;
    private final BooleanSupplier isWanted;

    /** @param isWanted asked while candidates catch up; they are dropped if it says no */
    ClusterEditor(
            JobFiles files,
            JobHandover handover,
            JobPlace place,
            Wishes wishes,
            Consumer<String> notices,
            BooleanSupplier isWanted) {
        this.files = files;
        this.handover = handover;
        this.folder = files.folder();
        this.place = place;
        this.wishes = wishes;
        this.notices = notices;
        this.isWanted = isWanted;
    }

    /**
     * Gives a job as many of the wanted versions as it can take on the cluster. Returns whether there were any.
     *
     * @param wanted by pipeline, each after those whose tables it reads
     */
    boolean apply(Deployment running, Map<String, PlannedScript> wanted) throws Exception {
        ClusterPipeline job = new ClusterPipeline(folder, running);
        JobStatus status = files.lacksServer(running) || job.hasEnded()
                ? null
                : job.lastStatus().orElse(null);
        PlannedEdit edit = status == null || status.point() == null
                ? null
                : files.planner().planEdit(running, folder.spec(running), status, wanted);
        if (edit == null) {
            return false;
        }
        List<String> candidates = edit.catchingUp().candidates().stream()
                .map(JobSpec.Pipeline::name)
                .toList();
        if (!candidates.isEmpty()) {
            notices.accept("Catching up on the cluster, while the present rows are served: "
                    + String.join(", ", candidates) + ".");
            job = catchUp(job, edit);
            Steps.done("versions caught up");
        }
        switchTo(job, edit, candidates);
        return true;
    }

    /**
     * Also drops those that it has.
     *
     * @param forks see {@link PlannedEdit#forkOf}
     */
    private ClusterPipeline addCandidates(
            ClusterPipeline job, JobSpec next, Function<String, CarriedInput.@Nullable Changes> forks)
            throws Exception {
        Deployment record = recordAfter(job, next);
        Map<String, JobStart.Origin> origins =
                new HashMap<>(handover.fetchState(job, Set.copyOf(job.now().pipelines()), Set.of()));
        int shards = job.now().start().maxParallelism();
        for (JobSpec.Pipeline candidate : next.candidates()) {
            JobStart.Origin old = origins.get(candidate.name());
            CarriedInput.Changes fork = forks.apply(candidate.name());
            origins.put(
                    JobPipeline.candidateName(candidate.name()),
                    fork == null
                            ? JobStart.Origin.initial(shards, old == null ? List.of() : old.skips())
                            : requireNonNull(old).fork(fork));
        }
        return handover.replace(job, record, origins);
    }

    /** Files that are to join the job do so later, with their state. */
    private Deployment recordAfter(ClusterPipeline job, JobSpec next) throws IOException {
        return files.record(next, place, wishes)
                .editing(job.now().files(), job.now().local());
    }

    /** Candidates that fail would keep the other pipelines from running, so they are dropped. */
    private ClusterPipeline catchUp(ClusterPipeline before, PlannedEdit edit) throws Exception {
        try {
            boolean hasBegun = folder.spec(before.now()).hasSameCandidates(edit.catchingUp())
                    && files.hasPresentCode(before.now(), place.libraries());
            ClusterPipeline job =
                    hasBegun ? handover.resume(before) : addCandidates(before, edit.catchingUp(), edit::forkOf);
            awaitCandidates(job);
            return job;
        } catch (MillraceException e) {
            Deployment now = folder.find(before.now().name()).orElseThrow(() -> e);
            JobSpec spec = folder.spec(now);
            if (spec.candidates().isEmpty()
                    || files.lacksServer(now)
                    || Thread.currentThread().isInterrupted()) {
                throw e;
            }
            try {
                var unused =
                        addCandidates(new ClusterPipeline(folder, now), spec.with(List.of(), Map.of()), any -> null);
            } catch (MillraceException also) {
                e.addSuppressed(also);
                throw e;
            }
            throw new MillraceException(
                    e.code(), "The job continues without the new versions: " + e.getMessage(), e.hint(), e);
        }
    }

    private void awaitCandidates(ClusterPipeline job) throws InterruptedException {
        MoveProgress progress = new MoveProgress(folder.site(), notices);
        FailureWatch failures = new FailureWatch(job, folder.site());
        try (StatusLog log = folder.statusLog(job.now())) {
            while (!Optional.ofNullable(log.followStatus())
                    .map(JobStatus::point)
                    .map(JobStatus.Point::haveCandidatesCaughtUp)
                    .orElse(false)) {
                failures.check();
                if (!isWanted.getAsBoolean()) {
                    throw new MillraceException(ErrorCode.USAGE, "its files were edited again");
                } else if (files.lacksServer(job.now())) {
                    throw new MillraceException(
                            ErrorCode.UNAVAILABLE,
                            "The new versions cannot catch up, because 'millrace up' has stopped",
                            "Start it, and deploy again.",
                            null);
                }
                progress.waitFor(Optional.ofNullable(log.followStatus())
                        .map(JobStatus::waitingFor)
                        .orElse("the new versions to catch up"));
            }
        }
    }

    /** Replaces the job by one in which the new versions have taken over. */
    private void switchTo(ClusterPipeline job, PlannedEdit edit, List<String> promoted) throws Exception {
        Deployment record = recordAfter(job, edit.after());
        List<String> inJob = job.now().pipelines();
        Set<String> replaced = new HashSet<>(promoted);
        replaced.retainAll(inJob);
        UnaryOperator<String> earlierName = name -> promoted.contains(name) ? JobPipeline.candidateName(name) : name;
        Map<String, JobStart.Origin> left = handover.fetchState(
                job, record.pipelines().stream().map(earlierName).collect(Collectors.toSet()), replaced);
        Map<String, JobStart.Origin> origins = new HashMap<>();
        for (String name : record.pipelines()) {
            origins.put(
                    name,
                    requireNonNull(left.get(earlierName.apply(name)), name)
                            .with(edit.switchOf(name, replaced.contains(name) ? inJob.indexOf(name) : null)));
        }
        var unused = handover.replace(job, record.with(record.progress().replacing(edit.replacing())), origins);
    }
}
