package io.millrace.server.supervisor;

import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.text.SqlFile;
import io.millrace.serve.pipeline.PipelineStatus.Problem;
import io.millrace.serve.pipeline.PipelineStatus.State;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * All that {@link SupervisorMachine} knows about a pipeline. Times are monotonic.
 *
 * @param problem why it does not run
 * @param fileProblem why the file, as it was saved last, cannot be planned
 * @param waiting why a version waits for a decision, while the one before it runs
 * @param script the newest version that could be planned; null if the file has to be read again before a start
 * @param isPipeline false for a file that starts nothing
 * @param main the version that runs or is retried, which need not be the newest; null if that has to be decided first
 * @param isOpen whether {@code main} has been started and not closed
 * @param isTakingOver whether {@code main} has replaced another version, and readers do not see its rows yet
 * @param isBack whether what is in the file was rolled back
 * @param isPrepared whether topics were created for {@code main}. One that vanishes later is not created again
 * @param pending the call whose answer is the next event; null between orders and ticks
 */
public record SupervisorState(
        String name,
        State phase,
        @Nullable Problem problem,
        @Nullable Problem fileProblem,
        @Nullable Problem waiting,
        @Nullable Supplier<SqlFile> file,
        @Nullable PlannedScript script,
        boolean isPipeline,
        @Nullable PlannedScript main,
        boolean isOpen,
        boolean isTakingOver,
        boolean isBack,
        boolean isPrepared,
        long startedMillis,
        @Nullable NextVersion next,
        Retries retries,
        SupervisorAction.@Nullable Call pending) {

    static SupervisorState initial(String name, boolean isStopped) {
        return new SupervisorState(
                name,
                isStopped ? State.STOPPED : State.STARTING,
                null,
                null,
                null,
                null,
                null,
                true,
                null,
                false,
                false,
                false,
                false,
                0,
                null,
                new Retries(RestartBackoff.NONE, 0, null, "", false, 0, false),
                null);
    }

    /**
     * The failures of the main version.
     *
     * @param dueMillis when a waiting pipeline is started again
     * @param probedMillis when its dependencies were last checked; null if they are not watched
     * @param reported the failure that was reported last, without its numbers
     * @param hasFailed whether it failed while it ran, so that the next start counts as a restart
     * @param hasForgottenState whether its state was discarded for changed input, and no start has ended since
     */
    public record Retries(
            RestartBackoff backoff,
            long dueMillis,
            @Nullable Long probedMillis,
            String reported,
            boolean hasFailed,
            long restarts,
            boolean hasForgottenState) {
        Retries withoutBackoff() {
            return new Retries(
                    RestartBackoff.NONE, dueMillis, probedMillis, reported, hasFailed, restarts, hasForgottenState);
        }

        Retries dueAt(long millis) {
            return new Retries(backoff, millis, probedMillis, reported, hasFailed, restarts, hasForgottenState);
        }

        Retries probedAt(@Nullable Long millis) {
            return new Retries(backoff, dueMillis, millis, reported, hasFailed, restarts, hasForgottenState);
        }

        Retries afterForgettingState() {
            return new Retries(backoff, dueMillis, probedMillis, reported, hasFailed, restarts, true);
        }

        Retries afterStart() {
            return new Retries(backoff, dueMillis, probedMillis, "", false, restarts + (hasFailed ? 1 : 0), false);
        }

        Retries afterFailure(RestartBackoff newBackoff, String report, boolean hasRun) {
            return new Retries(newBackoff, dueMillis, probedMillis, report, hasFailed || hasRun, restarts, false);
        }
    }
}
