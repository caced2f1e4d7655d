package io.millrace.serve.pipeline;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** Runs {@code millrace check} and {@code millrace test} for a command on the same machine, whose own planner would take seconds to load. */
public interface CheckControl {
    /** @param isStandardError whether the text goes there instead of to standard output */
    record Output(boolean isStandardError, String text) {}

    /** @param declined why the command has to do the work itself; null if the other fields are its result */
    record Result(@Nullable String declined, int exitCode, List<Output> output) {
        public static Result declinedBecause(String reason) {
            return new Result(reason, 0, List.of());
        }
    }

    /** @param request names a file in the project's data folder, so only a user who can write there can make one */
    Result run(String request);
}
