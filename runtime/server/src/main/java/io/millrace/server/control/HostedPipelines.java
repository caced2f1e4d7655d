package io.millrace.server.control;

import io.millrace.engine.align.Timeline;
import io.millrace.engine.run.Alignment;
import io.millrace.planner.catalog.ProjectCatalog;
import io.millrace.planner.result.PlannedScript;
import io.millrace.serve.pipeline.PipelineStatus;
import io.millrace.server.project.JobDifference;
import io.millrace.server.project.Notices;
import io.millrace.server.project.RemotePipelines;
import io.millrace.server.running.ProjectPipelineFactory;
import io.millrace.server.supervisor.Supervisor;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The server's side of the jobs that run the native engine: it hands pipelines over to them. For the thread that follows the files. */
final class HostedPipelines implements RemotePipelines.Server {
    private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(3);

    /** After so many the pipelines are stopped all the same, and {@code millrace deploy} says what keeps their state from moving. */
    private static final int DRAIN_ATTEMPTS = 10;

    private final ProjectPipelineFactory factory;
    private final Map<String, Supervisor> supervisors;
    private final Notices notices;
    private volatile Map<String, Found> differences = Map.of();
    private @Nullable ProjectCatalog compared;
    private int attempts;

    private record Found(JobDifference difference, long sinceMillis) {}

    /** @param supervisors a live view, by pipeline */
    HostedPipelines(ProjectPipelineFactory factory, Map<String, Supervisor> supervisors, Notices notices) {
        this.notices = notices;
        this.factory = factory;
        this.supervisors = supervisors;
    }

    /** Finds out how the jobs differ from the files, if either have changed. */
    void compareWithFiles() {
        ProjectCatalog catalog = factory.plans().catalog();
        if (catalog.equals(compared)) {
            return;
        }
        Map<String, Found> next = new HashMap<>();
        JobDifference.of(factory.plans(), factory.project().states().addresses())
                .forEach((name, difference) -> {
                    Found known = differences.get(name);
                    if (known == null || !known.difference().equals(difference)) {
                        notices.say(name, name + ": " + difference.reason() + " " + JobDifference.HINT);
                        known = new Found(difference, System.currentTimeMillis());
                    }
                    next.put(name, known);
                });
        differences = next;
        compared = catalog;
    }

    /** From any thread. */
    PipelineStatus withDifference(PipelineStatus status) {
        Found found = differences.get(status.name());
        return found == null ? status : found.difference().addTo(status, found.sinceMillis());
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
