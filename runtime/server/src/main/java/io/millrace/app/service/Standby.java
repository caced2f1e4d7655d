package io.millrace.app.service;

import io.millrace.app.pipeline.PipelineRuntime;
import io.millrace.base.Liveness;
import io.millrace.base.Threads;
import io.millrace.data.MillraceException;
import io.millrace.engine.recovery.StateFolder;
import io.millrace.engine.run.StandbyReplica;
import io.millrace.planner.result.PlannedScript;
import io.millrace.server.plan.ProjectWatcher;
import io.millrace.server.project.Holds;
import io.millrace.server.project.Notices;
import io.millrace.server.project.Project;
import io.millrace.server.project.RemotePipelines;
import io.millrace.server.running.ProjectPipelineFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * While another process runs the pipelines of a folder: has their files planned, their served tables in memory, and a {@link StandbyReplica}
 * for the state of each. What goes wrong here only makes a take-over slower.
 */
public final class Standby implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Standby.class);
    private static final long LOOK_MILLIS = 500;
    private static final long POLL_MILLIS = 20;

    private final Liveness.Watch liveness = new Liveness.Watch("follows the other process");
    private final Project project;
    private final PipelineRuntime runtime;
    private final ProjectPipelineFactory factory;
    private final RemotePipelines elsewhere;
    private final Notices notices;
    private final ProjectWatcher files;
    private final Map<String, Followed> pipelines = new TreeMap<>();
    private boolean isOver;

    /** The pipeline of one file. */
    private static final class Followed {
        private @Nullable Path folder;
        private @Nullable StandbyReplica replica;
        private String told = "";
        private boolean isPlanned;

        private void end() {
            if (replica != null) {
                replica.close();
            }
            replica = null;
        }
    }

    Standby(
            Project project,
            PipelineRuntime runtime,
            ProjectPipelineFactory factory,
            RemotePipelines elsewhere,
            Notices notices) {
        this.project = project;
        this.runtime = runtime;
        this.factory = factory;
        this.elsewhere = elsewhere;
        this.notices = notices;
        this.files = new ProjectWatcher(project, elsewhere, factory.plans(), change -> {});
        look(files.first());
        Threads.startDaemon("standby", liveness.vital(this::watch));
    }

    private synchronized void watch() {
        try {
            while (!isOver) {
                look(files.look());
                wait(LOOK_MILLIS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void look(List<ProjectWatcher.Change> changes) {
        factory.servedTables().holdOnly(Holds.read(project.folder()).writers());
        changes.forEach(this::take);
        pipelines.forEach((name, pipeline) -> {
            try {
                follow(name, pipeline);
            } catch (IOException | RuntimeException e) {
                tell(
                        name,
                        pipeline,
                        name + " cannot be followed, and would start from its snapshot: " + e.getMessage());
            }
        });
        try {
            elsewhere.tables().forEach(factory::showFollowed);
        } catch (MillraceException e) {
            LOG.debug("A deployment to a cluster is being changed.", e);
        }
    }

    private void take(ProjectWatcher.Change change) {
        String name = change.pipeline().name();
        if (change.isGone()) {
            Optional.ofNullable(pipelines.remove(name)).ifPresent(Followed::end);
            factory.forget(name);
            return;
        }
        Followed pipeline = pipelines.computeIfAbsent(name, added -> new Followed());
        pipeline.isPlanned = false;
        try {
            factory.plans().plan(name);
            pipeline.isPlanned = true;
        } catch (RuntimeException e) {
            tell(name, pipeline, name + " would not run in this process: " + e.getMessage());
        }
    }

    private void follow(String name, Followed pipeline) throws IOException {
        Path folder = project.states().folderOf(name).orElse(null);
        StandbyReplica before = pipeline.replica;
        if (before != null && Objects.equals(folder, pipeline.folder) && !before.isOutdated()) {
            if (before.rest() != null && before.epoch() > 0) {
                tell(name, pipeline, name + " is followed from snapshot to snapshot: " + before.rest());
            }
            return;
        }
        pipeline.end();
        pipeline.folder = folder;
        PlannedScript script = folder == null ? null : project.states().scriptOf(name, folder);
        if (script != null) {
            factory.showFollowed(name, script.tables());
            if (Files.exists(folder.resolve(StateFolder.LINEAGE))) { // else it has not started yet
                pipeline.replica = runtime.follow(name, script, folder, project.workers());
            }
        }
    }

    private void tell(String name, Followed pipeline, String text) {
        if (!text.equals(pipeline.told)) {
            pipeline.told = text;
            notices.say(name, text);
        }
    }

    /** Waits until every state is as far as it can get, at most the time given; whether it is. */
    public synchronized boolean awaitReady(Duration limit) throws InterruptedException {
        long deadline = System.nanoTime() + limit.toNanos();
        while (!pipelines.values().stream().allMatch(each -> each.replica == null || each.replica.isReady())) {
            if (System.nanoTime() - deadline > 0) {
                return false;
            }
            wait(POLL_MILLIS);
        }
        return true;
    }

    /** Pipelines with state whose files cannot be planned in this process. */
    public synchronized List<String> unplanned() {
        return pipelines.entrySet().stream()
                .filter(each -> each.getValue().folder != null && !each.getValue().isPlanned)
                .map(Map.Entry::getKey)
                .toList();
    }

    /** The folder is this process's now: pipelines that the factory starts go on with what was followed. */
    synchronized ProjectPipelineFactory handOver() {
        isOver = true;
        for (Followed pipeline : pipelines.values()) {
            if (pipeline.folder != null && pipeline.replica != null) {
                project.states().offer(pipeline.folder, pipeline.replica);
            }
        }
        pipelines.clear();
        return factory;
    }

    /** Lets go of all state that no pipeline has taken. */
    @Override
    public synchronized void close() {
        liveness.close();
        handOver();
        project.states().withdrawOffers();
    }
}
