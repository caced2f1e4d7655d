package io.millrace.app.command;

import io.millrace.data.ErrorCode;
import io.millrace.data.Limits;
import io.millrace.data.MillraceException;
import picocli.CommandLine.Option;

/** The option {@code --workers}. */
final class WorkersOption {
    @Option(names = "--workers", paramLabel = "N", description = "Number of worker threads. Default: one per core.")
    private int workers = Math.min(Runtime.getRuntime().availableProcessors(), Limits.MAX_WORKERS);

    int count() {
        if (workers < 1 || workers > Limits.MAX_WORKERS) {
            throw new MillraceException(
                    ErrorCode.USAGE,
                    "--workers must be from 1 to " + Limits.MAX_WORKERS + ", not " + workers,
                    null,
                    null);
        }
        return workers;
    }
}
