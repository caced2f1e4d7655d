package io.millrace.server.supervisor;

import io.millrace.app.pipeline.RunningPipeline;
import io.millrace.dataflow.ChangedInputException;
import io.millrace.planner.result.PlannedScript;
import io.millrace.serve.pipeline.PipelineStatus;
import io.millrace.serve.pipeline.PipelineStatus.Problem;
import io.millrace.server.project.Failures;
import io.millrace.server.supervisor.SupervisorMachine.Facts;
import org.jspecify.annotations.Nullable;

/**
 * A version of a pipeline that works through its input while the one before runs on. If it fails, that one does not notice.
 *
 * @param sinceMillis when it was first wanted, by the wall clock
 * @param isOpen whether it has been started and not closed
 * @param isUndecided whether the factory has to be asked again what is to run, in place of starting this script
 * @param attemptMillis when its last attempt began; after a failure, when the next one is due. Monotonic
 */
public record NextVersion(
        PlannedScript script,
        long sinceMillis,
        boolean isOpen,
        boolean isUndecided,
        @Nullable Problem problem,
        RestartBackoff backoff,
        long attemptMillis) {

    static NextVersion of(PlannedScript script, Facts facts) {
        return new NextVersion(
                script, facts.wallMillis(), false, false, null, RestartBackoff.NONE, facts.monotonicMillis());
    }

    boolean isDue(Facts facts) {
        return !isOpen
                && (problem == null || problem.retryAtMillis() != null)
                && facts.monotonicMillis() >= attemptMillis;
    }

    /** The same, with an attempt that begins now. */
    NextVersion attempted(Facts facts) {
        return new NextVersion(script, sinceMillis, false, isUndecided, problem, backoff, facts.monotonicMillis());
    }

    /** The same, to be tried at once. */
    NextVersion withoutFailures(Facts facts) {
        return new NextVersion(
                script, sinceMillis, false, isUndecided, null, RestartBackoff.NONE, facts.monotonicMillis());
    }

    /** The factory was asked again. The failures still count. */
    NextVersion decided(PlannedScript wanted) {
        return new NextVersion(wanted, sinceMillis, false, false, problem, backoff, attemptMillis);
    }

    NextVersion started() {
        return new NextVersion(script, sinceMillis, true, false, null, backoff, attemptMillis);
    }

    /** @param wasDeciding whether it is the factory's decision that has failed */
    NextVersion failed(String name, RuntimeException failure, boolean wasDeciding, Facts facts) {
        boolean hasChangedInput = failure instanceof ChangedInputException;
        RestartBackoff longer = backoff.afterFailure(facts.monotonicMillis() - attemptMillis);
        Long retryAt =
                hasChangedInput || Failures.isRetriable(failure) ? facts.wallMillis() + longer.delayMillis() : null;
        return new NextVersion(
                script,
                sinceMillis,
                false,
                wasDeciding || hasChangedInput,
                Failures.problem(name, failure, facts.wallMillis(), retryAt),
                longer,
                facts.monotonicMillis() + longer.delayMillis());
    }

    /** @param run null if it is not open */
    PipelineStatus.Next status(@Nullable RunningPipeline run) {
        if (run == null) {
            return new PipelineStatus.Next(sinceMillis, 0, null, problem);
        }
        PipelineStatus status = run.status();
        long rowsIn = status.nodes().stream()
                .filter(node -> node.kind() == PipelineStatus.Kind.SOURCE)
                .mapToLong(PipelineStatus.Node::rowsOut)
                .sum();
        boolean isKnown = status.sources().stream().allMatch(split -> split.lag() != null);
        Long left = isKnown
                ? status.sources().stream().mapToLong(PipelineStatus.Split::lag).sum()
                : null;
        return new PipelineStatus.Next(sinceMillis, rowsIn, left, null);
    }
}
