package io.millrace.server.change;

import io.millrace.app.pipeline.InputDeclarations;
import io.millrace.app.pipeline.PipelineRuntime;
import io.millrace.app.pipeline.PipelineStates;
import io.millrace.app.pipeline.PipelineStates.Versions;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.planner.result.PlannedScript;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Says which version runs for a file. One that a rollback has returned to keeps its SQL, but follows the columns of the tables it reads. */
public final class HeldVersions {
    private final PipelineStates states;
    private final PipelineRuntime runtime;

    public HeldVersions(PipelineStates states, PipelineRuntime runtime) {
        this.states = states;
        this.runtime = runtime;
    }

    /** See {@link PipelineStates#choose}. */
    public Versions choose(String pipeline, PlannedScript ofFile) {
        Versions chosen = states.choose(pipeline, ofFile);
        PlannedScript wanted = chosen.isUndone() ? onCurrentInputs(chosen.wanted(), ofFile) : chosen.wanted();
        if (wanted.equals(chosen.wanted()) || states.computeTheSame(wanted, chosen.wanted())) {
            return chosen;
        }
        boolean isRunning = states.hasOther(pipeline, wanted);
        return new Versions(isRunning ? Objects.requireNonNullElse(chosen.now(), chosen.wanted()) : null, wanted, true);
    }

    /** Null unless a rollback has left a version running on views or sources that the other files no longer have. */
    @Nullable
    MillraceException outdatedRollback(String pipeline, PlannedScript ofFile) {
        if (!states.isUndoneWithOtherDefinitions(pipeline, ofFile)) {
            return null;
        }
        return new MillraceException(
                ErrorCode.DATA,
                pipeline
                        + " waits for a decision, because it was rolled back, and a view or table that it uses has changed since",
                "Save the SQL that is to run in its file, or choose:\nmillrace rollback " + pipeline
                        + "   goes forward to the SQL that is there",
                null);
    }

    /** See {@link PipelineStates#afterRollback}. */
    public PlannedScript afterRollback(String pipeline, PlannedScript ofFile) {
        PlannedScript held = states.afterRollback(pipeline, ofFile);
        return held.equals(ofFile) ? held : onCurrentInputs(held, ofFile);
    }

    /** The version that a reset starts. It ends a rollback to another plan of the same SQL, which only served to keep state. */
    public PlannedScript forReset(String pipeline, PlannedScript ofFile) {
        PlannedScript held = afterRollback(pipeline, ofFile);
        if (held.equals(ofFile)
                || !held.sql().equals(ofFile.sql())
                || !held.sourceDigests().equals(ofFile.sourceDigests())) {
            return held;
        }
        states.rollBack(pipeline, ofFile);
        return ofFile;
    }

    private PlannedScript onCurrentInputs(PlannedScript held, PlannedScript ofFile) {
        try {
            String before = InputDeclarations.sqlWithThoseOf(held, held);
            String after = InputDeclarations.sqlWithThoseOf(held, ofFile);
            // The stored SQL is used only if it still gives the stored plan.
            return after.equals(before) || !isPlanOf(held, runtime.replan(held, before))
                    ? held
                    : runtime.replan(held, after);
        } catch (MillraceException e) {
            return held; // it needs a column that is gone, which its run reports
        }
    }

    private boolean isPlanOf(PlannedScript held, PlannedScript fresh) {
        return states.computeTheSame(held, fresh) || runtime.computeTheSame(held, fresh);
    }
}
