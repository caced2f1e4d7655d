package io.millrace.serve.pipeline;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Starts and stops pipelines for those who ask over HTTP. */
@FunctionalInterface
public interface PipelineControl {
    /** For processes that run what they were started with. */
    PipelineControl NONE = (name, action) -> null;

    /** For a replica, which has no pipelines; see {@link #leaderProblem}. */
    static PipelineControl ofReplica(
            Supplier<@Nullable String> leaderProblem, Supplier<@Nullable String> refusedTables) {
        return new PipelineControl() {
            @Override
            public @Nullable PipelineStatus apply(String name, Action action) {
                return null;
            }

            @Override
            public @Nullable String leaderProblem() {
                return leaderProblem.get();
            }

            @Override
            public @Nullable String refusedTables() {
                return refusedTables.get();
            }
        };
    }

    /** What can be asked for. */
    enum Action {
        START,
        STOP,
        RESTART,
        /** Start from nothing: what the pipeline wrote to served tables is removed. */
        RESET,
        /** Go back to the version before, or forward again. */
        ROLLBACK,
        /** Start the version that waits for a decision, with the state that fits it. */
        KEEP_STATE,
        /** Start the version that waits for a decision, from the input that is left. */
        REBUILD
    }

    /**
     * Does it, and waits until the pipeline has got there or failed, for some seconds at most.
     *
     * @return the pipeline afterwards; null if there is none of that name
     */
    @Nullable
    PipelineStatus apply(String name, Action action);

    /** Why the tables that the project had at the start are not all served yet; null if they are, or their pipelines have failed. */
    default @Nullable String startup() {
        return null;
    }

    /** Whether the statuses include every pipeline that the project had at the start. Once true, it stays true. */
    default boolean hasLoadedPipelines() {
        return true;
    }

    /** Why changes of the project's files do not take effect; null if they do. */
    default @Nullable String problem() {
        return null;
    }

    /** On a replica: why it does not know whether its tables are current; null if it does. */
    default @Nullable String leaderProblem() {
        return null;
    }

    /** Which tables a replica lacks because its login may not read them; null if there are none. */
    default @Nullable String refusedTables() {
        return null;
    }

    /** Null for a process that does not run a project. */
    default @Nullable ChangeControl changes() {
        return null;
    }
}
