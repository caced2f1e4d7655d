package io.millrace.server.decision;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;

/** How a pipeline gets to the version that is wanted. {@code millrace plan} prints this, and {@code millrace up} carries it out. */
public sealed interface StartDecision {
    /** @param isBeside whether the current version runs until the new one has caught up */
    record Go(Way way, boolean isBeside) implements StartDecision {}

    /**
     * The user has to decide.
     *
     * @param harms what a rebuild would cost; none if it waits for another reason
     */
    record Wait(MillraceException reason, Harms harms, Meanwhile meanwhile) implements StartDecision {
        Wait(String message, String hint, Harms harms) {
            this(new MillraceException(ErrorCode.DATA, message, hint, null), harms, Meanwhile.DOES_NOT_START);
        }

        Wait with(Meanwhile other) {
            return new Wait(reason, harms, other);
        }
    }

    enum Way {
        /** From its own state, or from nothing. */
        START,
        /** It was removed, and returns unchanged to the state that it has left. */
        RETURN,
        /** It takes its tables over from other pipelines. */
        SUCCEED,
        /** Its input was replaced, so it drops its state. */
        RESTART,
        /** With the state of the old version, where that stops. */
        KEEP_STATE,
        /** The same although the code of its functions has changed. */
        KEEP_STATE_FOR_NEW_CODE,
        /** The same in the copies of renamed tables. */
        FOLLOW_RENAME,
        /** The same, and the rows of its keyed tables get new column names without a change event. */
        RENAME_COLUMNS,
        /** The same after it has found one of its inputs in a new topic. */
        FOLLOW_COPY,
        /** With state that the new version has from an earlier run. */
        RESUME,
        /** With what is still valid in the old state, or without state. */
        REBUILD,
        /** The same when both its inputs and its tables have been renamed. */
        REBUILD_OVER_RENAMES
    }

    /** What the last version does during a {@link Wait}. */
    enum Meanwhile {
        RUNS_IF_IT_CAN,
        SERVES_LAST_ROWS,
        DOES_NOT_START
    }
}
