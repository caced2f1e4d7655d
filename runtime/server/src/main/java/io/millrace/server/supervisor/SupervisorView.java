package io.millrace.server.supervisor;

import io.millrace.app.pipeline.RunningPipeline;
import io.millrace.serve.pipeline.PipelineStatus;
import io.millrace.serve.pipeline.PipelineStatus.Problem;
import io.millrace.serve.pipeline.PipelineStatus.State;
import org.jspecify.annotations.Nullable;

/**
 * What other threads see of a supervisor. A pipeline that does not run is shown as it was last.
 *
 * @param isClosing whether the main version is being closed on the way to the next state
 */
record SupervisorView(
        SupervisorState state,
        boolean isClosing,
        @Nullable RunningPipeline main,
        @Nullable RunningPipeline next,
        @Nullable PipelineStatus last) {

    /** Never waits for the pipeline. */
    PipelineStatus status() {
        return ofMain().restarted(state.retries().restarts())
                .followedBy(state.next() == null ? null : state.next().status(next));
    }

    private PipelineStatus ofMain() {
        Problem shown = state.problem() != null
                ? state.problem()
                : state.fileProblem() != null ? state.fileProblem() : state.waiting();
        if (main == null || isClosing) {
            return (last != null ? last : PipelineStatus.notStarted(state.name()))
                    .with(isClosing ? State.STOPPING : state.phase(), shown);
        }
        PipelineStatus status = main.status();
        return shown == null
                ? status
                : status.with(state.fileProblem() == null ? status.state() : state.phase(), shown);
    }
}
