package io.millrace.server.supervisor;

import io.millrace.app.pipeline.RunningPipeline;
import io.millrace.data.MillraceException;
import io.millrace.plan.OnChange;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.result.PlannedTable;
import io.millrace.planner.text.SqlFile;
import io.millrace.serve.pipeline.PipelineStatus;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Plans and starts pipelines for supervisors. Thread-safe. */
public interface PipelineFactory {
    /**
     * Plans a file.
     *
     * @return null if the file starts nothing: it only defines tables, or asks queries
     * @param thoroughly whether to check what would else come out at the start: worth it when a pipeline runs that has to
     *     be stopped for the new one
     * @throws io.millrace.data.MillraceException what is wrong with the file
     */
    @Nullable
    PlannedScript plan(String name, SqlFile file, boolean thoroughly);

    /** Whether a command has stopped a pipeline, also in an earlier process. */
    default boolean isStopped(String name) {
        return false;
    }

    default void setStopped(String name, boolean isStopped) {}

    /** Makes what a planned file needs and what is ours to make: topics on our own broker. */
    void prepare(String name, PlannedScript script);

    /**
     * What is to run for a file.
     *
     * @param main what readers see
     * @param next what is to take over when it has caught up; null: nothing
     * @param isUndone whether what is in the file was rolled back, and does not run
     * @param waiting why the wanted version does not take the place of {@code main} yet; null if nothing waits
     */
    record Versions(
            PlannedScript main,
            @Nullable PlannedScript next,
            boolean isUndone,
            @Nullable MillraceException waiting) {
        public Versions(PlannedScript main, @Nullable PlannedScript next, boolean isUndone) {
            this(main, next, isUndone, null);
        }
    }

    /** Has {@link #versions} follow a choice for the version that waits. */
    void choose(String name, PlannedScript newest, OnChange choice);

    /** @param newest what is in the file */
    Versions versions(String name, PlannedScript newest);

    /**
     * Starts a planned file and serves its tables. An interruption ends it.
     *
     * @param isNext whether another version runs, from which it is to take over
     * @throws io.millrace.data.MillraceException what keeps it from starting
     */
    RunningPipeline start(String name, PlannedScript script, boolean isNext);

    /** The version before has ended for this one, which is the one that runs from now on. */
    void tookOver(String name, PlannedScript script);

    /** Readers see what this version writes: its tables are served as it declares them. */
    void show(String name, PlannedScript script);

    /**
     * Has {@link #versions} say the version before what is in the file; if it does so already, what is in the file.
     *
     * @throws io.millrace.data.MillraceException if there is none
     */
    void rollBack(String name, PlannedScript newest);

    /** The state of a pipeline, which must not run, no longer fits its input: {@link #versions} drops it, or has it wait for a decision. */
    void inputChanged(String name, String cause);

    /** Has {@link #versions} discard the state of a version that is not the current one, and has been closed. */
    default void invalidate(String name, PlannedScript script) {}

    /** Why the version that readers see can give wrong rows; null if no fault of its plan is known. Does not block. */
    default PipelineStatus.@Nullable Problem fault(String name) {
        return null;
    }

    /** What a pipeline with these tables finds outside, for whoever waits for it to change. */
    DependencyProbe probe(List<PlannedTable> tables);

    /**
     * Fails if the readers of a pipeline's tables would lose history or repeat rows after {@link #clear}.
     *
     * @param resends whether the user has asked to send all rows again
     */
    default void requireResettable(String name, PlannedScript script, boolean resends) {}

    /** Removes all rows of the served tables that the pipeline writes; it must not run. */
    void clear(String name, PlannedScript script);

    /** A pipeline that runs elsewhere has these served tables. */
    void showElsewhere(String name, List<PlannedTable> tables);

    /** The pipeline's file is gone; called after {@link #forget}. */
    void end(String name);

    /** The pipeline is no more: its tables are not served, and others may write them. */
    void forget(String name);
}
