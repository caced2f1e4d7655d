package io.millrace.server.change;

import io.millrace.data.MillraceException;
import io.millrace.server.change.Predecessors.Predecessor;
import org.jspecify.annotations.Nullable;

/** How a pipeline gets to the version that is wanted. {@code millrace plan} prints this, and {@code millrace up} carries it out. */
public sealed interface StartDecision {
    /** It starts from its own state, or from nothing. */
    record Start() implements StartDecision {}

    /** It was removed, and returns unchanged to the state that it has left. */
    record Return(Predecessor from) implements StartDecision {}

    /** It takes its tables over from others. */
    record Succeed(VersionChanges.Inherit verdict) implements StartDecision {}

    /** @param isBeside whether the current version runs until the new one has caught up */
    record Edit(VersionChange change, VersionChanges.Verdict verdict, boolean isBeside) implements StartDecision {}

    /** Its input was replaced, so it drops its state. */
    record Restart(String cause) implements StartDecision {}

    /**
     * The user has to decide.
     *
     * @param change the edit that waits, if that is the reason
     */
    record Wait(
            MillraceException reason,
            Meanwhile meanwhile,
            @Nullable VersionChange change) implements StartDecision {}

    /** What the last version does during a {@link Wait}. */
    enum Meanwhile {
        RUNS_IF_IT_CAN,
        SERVES_LAST_ROWS,
        DOES_NOT_START
    }
}
