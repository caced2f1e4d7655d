package io.millrace.app.deploy;

import static java.util.Objects.requireNonNull;

import io.millrace.app.job.JobSpec;
import io.millrace.app.job.JobStart;
import io.millrace.app.job.KafkaJobLog;
import io.millrace.app.pipeline.PipelineRuntime;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.Steps;
import io.millrace.engine.job.CarriedInput;
import io.millrace.engine.job.JobPipeline;
import io.millrace.engine.job.JobPlan;
import io.millrace.engine.job.JobStatus;
import io.millrace.engine.recovery.Frontier;
import io.millrace.planner.result.PlannedScript;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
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
    private final PipelineRuntime runtime;
    private final Consumer<String> notices;
    private final Records records;
    private final BooleanSupplier isWanted;

    /** Writes the jar of a job, and returns its record. */
    @FunctionalInterface
    interface Records {
        Deployment of(JobSpec spec) throws IOException;
    }

    /** @param isWanted asked while candidates catch up; they are dropped if it says no */
    ClusterEditor(
            JobFiles files,
            JobHandover handover,
            PipelineRuntime runtime,
            Consumer<String> notices,
            Records records,
            BooleanSupplier isWanted) {
        this.isWanted = isWanted;
        this.files = files;
        this.handover = handover;
        this.folder = files.folder();
        this.runtime = runtime;
        this.notices = notices;
        this.records = records;
    }

    /**
     * Gives a job as many of the wanted versions as it can take on the cluster. Returns whether there were any.
     *
     * @param wanted by pipeline, each after those whose tables it reads
     */
    boolean apply(Deployment running, Map<String, PlannedScript> wanted) throws Exception {
        ClusterPipeline job = new ClusterPipeline(folder, running);
        JobSpec before = folder.spec(running);
        JobStatus status = files.lacksServer(running) || job.hasEnded()
                ? null
                : job.lastStatus().orElse(null);
        if (status == null || status.point() == null) {
            return false;
        }
        JobPlan oldPlan = compile(before);
        EditWays ways = new EditWays(files.pipelines(), runtime, before, oldPlan, status);
        Set<String> inFiles = files.pipelines().namesIn(Set.copyOf(running.files()));
        ClusterEdit edit = ClusterEdit.of(
                tables(before.scripts()),
                tables(wanted),
                name -> inFiles.contains(name) && !running.local().contains(name)
                        ? ways.of(name, requireNonNull(wanted.get(name)))
                        : ClusterEdit.Way.IN_SERVER);
        if (edit.isEmpty()) {
            return false;
        }
        Map<String, PlannedScript> candidates = new LinkedHashMap<>(wanted);
        candidates.keySet().retainAll(edit.rebuilt());
        JobSpec catchingUp = files.spec(before.scripts(), candidates);
        JobSpec after = files.spec(afterEdit(before, wanted, edit), Map.of());
        Switch change = new Switch(catchingUp, compile(catchingUp), after, compile(after));
        if (!change.keepsLinks()) {
            return false;
        }
        if (!candidates.isEmpty()) {
            notices.accept("Catching up on the cluster, while the present rows are served: "
                    + String.join(", ", candidates.keySet()) + ".");
            job = catchUp(job, catchingUp);
            Steps.done("versions caught up");
        }
        change.run(job, candidates.keySet());
        return true;
    }

    private JobPlan compile(JobSpec spec) {
        return spec.compile(JobStart.fromScratch("", spec.allNames(), 1), runtime.userClasses());
    }

    private Map<String, JobPipeline.Tables> tables(Map<String, PlannedScript> scripts) {
        Map<String, JobPipeline.Tables> tables = new LinkedHashMap<>();
        scripts.forEach((name, script) -> tables.put(name, files.pipelines().tables(script)));
        return tables;
    }

    private Map<String, PlannedScript> afterEdit(JobSpec before, Map<String, PlannedScript> wanted, ClusterEdit edit) {
        Map<String, PlannedScript> scripts = before.scripts();
        wanted.forEach((name, script) -> {
            if (edit.rebuilt().contains(name) || edit.continued().contains(name)) {
                scripts.put(name, script);
            }
        });
        Map<String, PlannedScript> sorted = new LinkedHashMap<>();
        ClusterEdit.inOrder(tables(scripts)).forEach(name -> sorted.put(name, scripts.get(name)));
        return sorted;
    }

    /** Also drops those that it has. */
    private ClusterPipeline addCandidates(ClusterPipeline job, JobSpec next) throws Exception {
        Deployment record = recordAfter(job, next);
        Map<String, JobStart.Origin> origins =
                new HashMap<>(handover.fetchState(job, Set.copyOf(job.now().pipelines()), Set.of()));
        int shards = job.now().start().maxParallelism();
        for (JobSpec.Pipeline candidate : next.candidates()) {
            JobStart.Origin old = origins.get(candidate.name());
            origins.put(
                    JobSpec.candidateName(candidate.name()),
                    JobStart.Origin.initial(shards, old == null ? List.of() : old.skips()));
        }
        return handover.replace(job, record, origins);
    }

    /** Files that are to join the job do so later, with their state. */
    private Deployment recordAfter(ClusterPipeline job, JobSpec next) throws IOException {
        return records.of(next).editing(job.now().files(), job.now().local());
    }

    /** Candidates that fail would keep the other pipelines from running, so they are dropped. */
    private ClusterPipeline catchUp(ClusterPipeline before, JobSpec wanted) throws Exception {
        try {
            ClusterPipeline job = folder.spec(before.now()).hasSameCandidates(wanted)
                    ? handover.resume(before)
                    : addCandidates(before, wanted);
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
                var unused = addCandidates(new ClusterPipeline(folder, now), files.spec(spec.scripts(), Map.of()));
            } catch (MillraceException also) {
                e.addSuppressed(also);
                throw e;
            }
            throw new MillraceException(
                    e.code(), "The job continues without the new versions: " + e.getMessage(), e.hint(), e);
        }
    }

    private void awaitCandidates(ClusterPipeline job) throws InterruptedException {
        MoveProgress progress = new MoveProgress(notices);
        FailureWatch failures = new FailureWatch(job);
        try (KafkaJobLog log = folder.openLog(job.now())) {
            while (!Optional.ofNullable(log.retrying(log::newestStatus))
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
                progress.waitFor("the new versions to catch up");
            }
        }
    }

    /** The step from the job with the candidates to the one in which they have taken over. */
    private final class Switch {
        private final JobSpec from;
        private final JobPlan fromPlan;
        private final JobSpec to;
        private final JobPlan toPlan;

        Switch(JobSpec from, JobPlan fromPlan, JobSpec to, JobPlan toPlan) {
            this.from = from;
            this.fromPlan = fromPlan;
            this.to = to;
            this.toPlan = toPlan;
        }

        private boolean isPromoted(int pipeline) {
            return from.allNames().contains(JobSpec.candidateName(name(pipeline)));
        }

        private String name(int pipeline) {
            return toPlan.pipeline(pipeline).name();
        }

        private String earlierName(int pipeline) {
            return isPromoted(pipeline) ? JobSpec.candidateName(name(pipeline)) : name(pipeline);
        }

        private Set<Integer> earlierLinks(int pipeline) {
            return fromPlan.linkedWriters(from.allNames().indexOf(earlierName(pipeline)))
                    .keySet();
        }

        /** Only a candidate's source can become linked. It must not have read the old rows of another candidate's table. */
        boolean keepsLinks() {
            Set<String> replacedTopics = from.candidates().stream()
                    .flatMap(candidate -> candidate.tables().written().values().stream())
                    .collect(Collectors.toSet());
            for (int pipeline = 0; pipeline < toPlan.size(); pipeline++) {
                Set<Integer> links = toPlan.linkedWriters(pipeline).keySet();
                int earlier = from.allNames().indexOf(earlierName(pipeline));
                Map<String, String> read = toPlan.pipeline(pipeline).tables().read();
                boolean fits = isPromoted(pipeline)
                        ? links.containsAll(earlierLinks(pipeline))
                                && fromPlan.externalSources(earlier).stream()
                                        .noneMatch(source -> replacedTopics.contains(read.get(source.table())))
                        : links.equals(earlierLinks(pipeline));
                if (!fits) {
                    return false;
                }
            }
            return true;
        }

        void run(ClusterPipeline job, Set<String> promoted) throws Exception {
            Deployment record = recordAfter(job, to);
            List<String> inJob = job.now().pipelines();
            Set<String> replaced = new HashSet<>(promoted);
            replaced.retainAll(inJob);
            Set<String> carried = new HashSet<>();
            for (int pipeline = 0; pipeline < toPlan.size(); pipeline++) {
                carried.add(earlierName(pipeline));
            }
            Map<String, JobStart.Origin> left = handover.fetchState(job, carried, replaced);
            Map<String, JobStart.Origin> origins = new HashMap<>();
            for (int pipeline = 0; pipeline < toPlan.size(); pipeline++) {
                String name = name(pipeline);
                origins.put(
                        name,
                        requireNonNull(left.get(earlierName(pipeline)), name)
                                .with(changes(pipeline, replaced.contains(name) ? inJob.indexOf(name) : null)));
            }
            var unused = handover.replace(job, record, origins);
        }

        /** The previous job has written its last rows. */
        private CarriedInput.Changes changes(int pipeline, @Nullable Integer predecessor) {
            Set<Integer> newLinks = new HashSet<>(toPlan.linkedWriters(pipeline).keySet());
            newLinks.removeAll(earlierLinks(pipeline));
            Map<Integer, Frontier> backlogs = new TreeMap<>();
            toPlan.linkedWriters(pipeline).forEach((source, writer) -> {
                if (isPromoted(writer) && !isPromoted(pipeline)) {
                    backlogs.put(source, toPlan.endOf(pipeline, source));
                }
            });
            return new CarriedInput.Changes(isPromoted(pipeline), predecessor, newLinks, backlogs);
        }
    }
}
