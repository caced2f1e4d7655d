package io.millrace.server.project;

import io.millrace.app.pipeline.Addresses;
import io.millrace.app.pipeline.PipelineRuntime;
import io.millrace.engine.align.Timeline;
import io.millrace.engine.job.JobPlan;
import io.millrace.engine.job.JobStatus;
import io.millrace.engine.run.Alignment;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.result.PlannedTable;
import io.millrace.serve.pipeline.Freshness;
import io.millrace.serve.pipeline.PipelineControl;
import io.millrace.serve.pipeline.PipelineStatus;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Pipelines of a folder that run on other machines. They are shown and controlled like those of this process. */
public interface RemotePipelines extends AutoCloseable {
    /** All run here. */
    RemotePipelines NOTHING = new RemotePipelines() {
        @Override
        public boolean has(String name) {
            return false;
        }

        @Override
        public List<PipelineStatus> statuses() {
            return List.of();
        }

        @Override
        public Map<String, List<PlannedTable>> tables() {
            return Map.of();
        }

        @Override
        public @Nullable PipelineStatus apply(String name, PipelineControl.Action action) {
            return null;
        }
    };

    /** Whether the pipeline or job of this name runs elsewhere, and so not here. */
    boolean has(String name);

    /** Whether all pipelines run here. */
    default boolean isEmpty() {
        return tables().isEmpty() && statuses().isEmpty();
    }

    /** As {@link #has}, for a SQL file, by the name that its pipeline would have. */
    default boolean hasFile(String name) {
        return has(name);
    }

    /**
     * A pipeline that runs on the native engine, within a job.
     *
     * @param addresses those in its script
     * @param files those of its job, named as for {@link #hasFile}
     * @param local the pipelines of those files that run here, while an edit is applied to them
     * @param takesState whether its job is about to take over the state that it has here
     * @param isSwitching whether its tables may still have the rows of the previous job's SQL
     */
    record Hosted(
            String job,
            PlannedScript script,
            Addresses addresses,
            List<String> files,
            List<String> local,
            boolean takesState,
            boolean isSwitching) {}

    /** By name. */
    default Map<String, Hosted> hosted() {
        return Map.of();
    }

    /** What the server offers to the jobs that run the native engine. */
    interface Server {
        Timeline timeline();

        ClassLoader userClasses();

        /** Whether a pipeline has yet to end here. */
        boolean runs(String pipeline);

        /** Adds a hosted pipeline to the project's graph. Null if it has nothing to do with served tables. */
        @Nullable
        Alignment add(String pipeline, PlannedScript script);
    }

    /** Has the jobs that exist now take part in the timeline, and no others. Called again and again, by one thread at a time. */
    default void link(Server server) {}

    /** See {@link io.millrace.app.pipeline.RunningPipeline#freshness}; for a hosted pipeline. */
    default Freshness freshness(String pipeline) {
        return Freshness.CURRENT;
    }

    /** See {@link io.millrace.app.pipeline.RunningPipeline#leftOutRows}; for a hosted pipeline. */
    default Map<String, Long> leftOutRows(String pipeline) {
        return Map.of();
    }

    /** By table, how many events it lacks because they are dead letters. */
    default Map<String, Long> lostEvents(String pipeline) {
        return Map.of();
    }

    /** See {@link io.millrace.dataflow.Source#caveats}; for a hosted pipeline. */
    default List<String> caveats(String pipeline) {
        return List.of();
    }

    /** What a job has published last, with the plan whose nodes it describes. */
    record Published(JobPlan plan, JobStatus status) {}

    /** That of the job of a hosted pipeline; null if there is none yet. */
    default @Nullable Published published(String pipeline) {
        return null;
    }

    /** As they were last. Never waits for another machine. */
    List<PipelineStatus> statuses();

    /** The served tables of each. */
    Map<String, List<PlannedTable>> tables();

    /** See {@link PipelineControl#apply}. */
    @Nullable
    PipelineStatus apply(String name, PipelineControl.Action action);

    /** Tells {@code millrace deploy} that this process runs the project. It ends interrupted commands from now on, and has jobs {@link #follow}. */
    default void lead(Project project, PipelineRuntime runtime, Consumer<String> notices) {}

    /**
     * Records that some jobs are to be deployed again by the leader, and that the others are not.
     *
     * @param digest see {@link ProjectPlans#digestOfFiles}; with any other files, nothing is deployed
     */
    default void follow(Set<String> jobs, String digest) {}

    /**
     * Brings some hosted pipelines and their readers to this process with their state, so that DDL can change their tables. It may take minutes.
     *
     * @param successors for some of them, the pipelines that will take their place, each with its file
     * @return to be run when the DDL has ended. The pipelines that exist then return to their jobs
     */
    default Runnable recall(Set<String> pipelines, Map<String, Map<String, String>> successors) {
        return () -> {};
    }

    /** Whether that is recorded for a job. */
    default boolean follows(String job, String digest) {
        return false;
    }

    /** Why an interrupted command cannot be ended; null if there is none. */
    default @Nullable String problem() {
        return null;
    }

    /**
     * The work of a job on the events from before it started, during which its tables have partial results.
     *
     * @param id differs from that of any other rebuild
     */
    record Rebuild(String id, boolean isFinished) {}

    /** By pipeline, the last rebuild, if it had one. */
    default Map<String, Rebuild> rebuilds() {
        return Map.of();
    }

    /**
     * A job starts only when this process has stopped its own pipelines for the file, and holds the tables.
     *
     * @return confirms that for the deployments that exist now
     */
    default Runnable acknowledgement() {
        return () -> {};
    }

    /** By pipeline, the topics that its job reads. */
    default Map<String, Set<String>> topicsRead() {
        return Map.of();
    }

    @Override
    default void close() {}
}
