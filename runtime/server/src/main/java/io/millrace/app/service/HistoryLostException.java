package io.millrace.app.service;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.planner.PlannedScript;

/** A new version would have to rebuild a table from a source that has lost events, so it waits for a reset. */
final class HistoryLostException extends MillraceException {
    private static final long serialVersionUID = 1;

    private final transient PlannedScript script;

    HistoryLostException(String pipeline, PlannedScript script, String table, String reason) {
        super(
                ErrorCode.DATA,
                "This version of " + pipeline + " has to rebuild the table " + table + ", but " + reason
                        + ", so rows would be lost",
                "Undo the change, or run 'millrace reset " + pipeline + "' to rebuild from the events that are left.",
                null);
        this.script = script;
    }

    /** The version that waits. */
    PlannedScript script() {
        return script;
    }
}
