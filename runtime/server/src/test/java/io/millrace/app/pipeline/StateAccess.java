package io.millrace.app.pipeline;

import io.millrace.engine.recovery.StateFolder;
import io.millrace.engine.run.StateSettings;
import io.millrace.planner.result.PlannedScript;
import org.jspecify.annotations.Nullable;

/** Lets tests in other packages do to the version store what the start of a pipeline does. */
public final class StateAccess {
    private StateAccess() {}

    /** Null if the version keeps no state. */
    public static @Nullable StateFolder open(
            PipelineStates states, String pipeline, PlannedScript script, RestartPolicy policy, boolean isBeside) {
        StateSettings settings = states.open(pipeline, script, policy, isBeside);
        return settings == null ? null : settings.folder();
    }
}
