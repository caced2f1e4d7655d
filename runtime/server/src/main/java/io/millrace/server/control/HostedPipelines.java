package io.millrace.server.control;

import io.millrace.app.foreign.ForeignServer;
import io.millrace.data.MillraceException;
import io.millrace.engine.align.Timeline;
import io.millrace.engine.run.Alignment;
import io.millrace.planner.catalog.ProjectCatalog;
import io.millrace.planner.catalog.ProjectFiles;
import io.millrace.planner.result.PlannedScript;
import io.millrace.serve.pipeline.PipelineStatus;
import io.millrace.server.project.JobDifference;
import io.millrace.server.project.Notices;
import io.millrace.server.project.ProjectPlans;
import io.millrace.server.project.RemotePipelines;
import io.millrace.server.running.ProjectPipelineFactory;
import io.millrace.server.supervisor.Supervisor;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The server's side of the jobs that run the native engine: it hands pipelines over to them. For the thread that follows the files. */
final class HostedPipelines implements RemotePipelines.Server {
    private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(3);

    /** After so many the pipelines are stopped all the same, and {@code millrace deploy} says what keeps their state from moving. */
    private static final int DRAIN_ATTEMPTS = 10;

    private final ProjectPipelineFactory factory;
    private final Map<String, Supervisor> supervisors;
    private final RemotePipelines elsewhere;
    private final Notices notices;
    private final FollowedChanges followed = new FollowedChanges();

    /** By path, what DDL has written since the last comparison; empty for a deleted file. */
    private final Map<String, String> writtenByDdl = new HashMap<>();

    private volatile Map<String, Found> differences = Map.of();
    private @Nullable ProjectCatalog compared;
    private String comparedDigest = "";
    private int attempts;

    private record Found(JobDifference difference, boolean isFollowed, long sinceMillis) {}

    /** @param supervisors a live view, by pipeline */
    HostedPipelines(
            ProjectPipelineFactory factory,
            Map<String, Supervisor> supervisors,
            RemotePipelines elsewhere,
            Notices notices) {
        this.elsewhere = elsewhere;
        this.notices = notices;
        this.factory = factory;
        this.supervisors = supervisors;
    }

    /** The newest catalog has these files as DDL has left them. */
    void changedByDdl(Set<String> paths) {
        if (!factory.plans().hosted().isEmpty()) {
            Map<String, String> texts = factory.plans().texts();
            paths.forEach(path -> writtenByDdl.put(path, texts.getOrDefault(path, "")));
        }
    }

    /** Finds out how the jobs differ from the files, if either have changed, and which of them are to follow. */
    void compareWithFiles() {
        ProjectCatalog catalog = factory.plans().catalog();
        if (catalog.equals(compared)) {
            return;
        }
        Map<String, JobDifference> found =
                JobDifference.of(factory.plans(), factory.project().states().addresses());
        Set<String> following = follow(found.keySet());
        Map<String, Found> next = new HashMap<>();
        found.forEach((name, difference) -> {
            Found known = differences.get(name);
            boolean isFollowed =
                    following.stream().anyMatch(job -> pipelinesOf(job).contains(name));
            if (known == null || !known.difference().equals(difference) || known.isFollowed() != isFollowed) {
                notices.say(name, name + ": " + difference.reason() + " " + JobDifference.hint(isFollowed));
                known = new Found(difference, isFollowed, System.currentTimeMillis());
            }
            next.put(name, known);
        });
        differences = next;
        compared = catalog;
    }

    /** Records and returns the jobs that the leader is to deploy. */
    private Set<String> follow(Set<String> differing) {
        ProjectPlans plans = factory.plans();
        boolean hasJobs = !plans.hosted().isEmpty();
        Map<String, String> texts = hasJobs ? plans.texts() : Map.of();
        String digest = hasJobs ? plans.digestOfFiles() : "";
        Map<String, FollowedChanges.Job> jobs = new HashMap<>();
        for (RemotePipelines.Hosted each : plans.hosted().values()) {
            jobs.computeIfAbsent(each.job(), job -> describe(job, differing, digest));
        }
        Set<String> following = followed.update(
                texts,
                jobs,
                path -> texts.getOrDefault(path, "").equals(writtenByDdl.get(path))
                        || ForeignServer.of(plans.catalog()).stream()
                                .anyMatch(server -> server.file().equals(path)));
        elsewhere.follow(following, digest);
        comparedDigest = digest;
        writtenByDdl.clear();
        return following;
    }

    /** Those of a job, and those in its files. */
    private Set<String> pipelinesOf(String job) {
        Set<String> files = new HashSet<>();
        Set<String> names = new TreeSet<>();
        factory.plans().hosted().forEach((name, each) -> {
            if (each.job().equals(job)) {
                files.addAll(each.files());
                names.add(name);
            }
        });
        factory.plans().catalog().pipelines().stream()
                .filter(pipeline -> !pipeline.statements().isEmpty()
                        && files.contains(
                                ProjectFiles.pipelineName(pipeline.file().path())))
                .forEach(pipeline -> names.add(pipeline.name()));
        return names;
    }

    private FollowedChanges.Job describe(String job, Set<String> differing, String digest) {
        Set<String> pipelines = pipelinesOf(job);
        Map<String, String> running = new HashMap<>();
        Map<String, String> wanted = new HashMap<>();
        for (String name : pipelines) {
            Optional.ofNullable(factory.plans().hosted().get(name))
                    .ifPresent(each -> running.put(name, each.script().sql()));
            try {
                Optional.ofNullable(factory.plans().plan(name))
                        .ifPresent(script -> wanted.put(name, script.sql() + script.sourceDigests()));
            } catch (MillraceException e) {
                wanted.put(name, String.valueOf(e.getMessage()));
            }
        }
        // A pipeline that is applying an edit here has yet to join its job.
        boolean differs =
                !Collections.disjoint(pipelines, differing) || !running.keySet().equals(pipelines);
        return new FollowedChanges.Job(
                differs, running, wanted, elsewhere.follows(job, comparedDigest), elsewhere.follows(job, digest));
    }

    /** From any thread. */
    PipelineStatus withDifference(PipelineStatus status) {
        Found found = differences.get(status.name());
        return found == null ? status : found.difference().addTo(status, found.isFollowed(), found.sinceMillis());
    }

    /**
     * Stops the pipelines whose state a job is about to take over, at a point at which each has read all that the others have written.
     *
     * @return those that cannot be stopped yet
     */
    Set<String> stopLeaving() {
        Map<String, Supervisor> leaving = new HashMap<>(supervisors);
        Map<String, RemotePipelines.Hosted> hosted = factory.plans().hosted();
        leaving.keySet()
                .removeIf(name -> !hosted.containsKey(name) || !hosted.get(name).takesState());
        if (!leaving.isEmpty()
                && (leaving.values().stream().anyMatch(Supervisor::isChanging) || !drain(leaving.keySet()))) {
            return leaving.keySet();
        }
        attempts = 0;
        leaving.values().forEach(Supervisor::settleOnClose);
        leaving.values().forEach(Supervisor::end);
        return Set.of();
    }

    private boolean drain(Set<String> pipelines) {
        try {
            return timeline().drain(pipelines, DRAIN_TIMEOUT) || ++attempts >= DRAIN_ATTEMPTS;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    @Override
    public Timeline timeline() {
        return factory.graph().timeline();
    }

    @Override
    public ClassLoader userClasses() {
        return factory.plans().runtime().userClasses();
    }

    @Override
    public boolean runs(String pipeline) {
        return supervisors.containsKey(pipeline);
    }

    @Override
    public @Nullable Alignment add(String pipeline, PlannedScript script) {
        return factory.addHosted(pipeline, script);
    }
}
