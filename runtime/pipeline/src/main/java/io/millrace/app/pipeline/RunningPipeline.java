package io.millrace.app.pipeline;

import io.millrace.engine.run.Resumed;
import io.millrace.planner.result.PlannedScript;
import io.millrace.serve.pipeline.Freshness;
import io.millrace.serve.pipeline.PipelineStatus;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A pipeline that runs, on either engine. */
public interface RunningPipeline extends AutoCloseable {
    PipelineStatus status();

    /** Its files have been planned again. If they have the same statements, {@link #status} shows their new places. */
    default void follow(PlannedScript script) {}

    /** Cheaper than {@link #status}. */
    default Freshness freshness() {
        return Freshness.CURRENT;
    }

    /** By table, how many rows an error leaves out of it at present; only tables that have such rows. Cheaper than {@link #status}. */
    default Map<String, Long> leftOutRows() {
        return Map.of();
    }

    /** By table, how many events it lacks because they are dead letters. */
    default Map<String, Long> lostEvents() {
        return Map.of();
    }

    /** Where it has gone on after a restart; null if it has begun anew. */
    default @Nullable Resumed resumed() {
        return null;
    }

    /**
     * Whether it has caught up with the version that readers see, and waits for that one's end; or needs not wait. Then {@link
     * #takeOver} makes its rows what readers see.
     */
    default boolean isReadyToTakeOver() {
        return true;
    }

    /** The version before has ended. */
    default void takeOver() {}

    /** Whether readers see what it writes. */
    default boolean isShown() {
        return true;
    }

    /** Has a snapshot taken of all that is committed, and waits for it unless the pipeline is stalled. */
    default void awaitSnapshot() throws InterruptedException {}

    /** Has {@link #close} leave a state that can move to a cluster, however long that takes. */
    default void settleOnClose() {}

    /**
     * Asks for an action to be run when {@link #await} has something to report, in place of any earlier one. It must not block.
     *
     * @return false if the caller has to keep asking
     */
    default boolean whenEnded(Runnable action) {
        return false;
    }

    /** What it has done so far; final once it has ended. */
    RunSummary summary();

    /**
     * Waits for the end, at most the time given.
     *
     * @return whether it has ended
     * @throws io.millrace.data.MillraceException what made it fail
     */
    boolean await(long timeoutMillis) throws InterruptedException;

    /** Stops reading, delivers what is on its way, and closes; within five seconds. Safe to call twice. */
    @Override
    void close();
}
