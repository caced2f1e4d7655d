package io.millrace.server.project;

import io.millrace.backbone.BrokerException;
import io.millrace.data.MillraceException;
import io.millrace.engine.recovery.UnusableStateException;
import io.millrace.planner.text.SqlError;
import io.millrace.serve.pipeline.PipelineStatus.Problem;
import org.jspecify.annotations.Nullable;

/** What a failure means for a pipeline that should run. */
public final class Failures {
    private Failures() {}

    /** Whether the same pipeline may run later: not with a mistake in its SQL, nor with data that it cannot take. */
    public static boolean isRetriable(RuntimeException failure) {
        if (failure instanceof BrokerException broker) {
            return broker.reason() != BrokerException.Reason.TOPIC_REFUSED
                    && broker.reason() != BrokerException.Reason.BAD_OPTION;
        }
        if (!(failure instanceof MillraceException known)) {
            return true;
        }
        return switch (known.code()) {
            case SQL, USAGE, OPTION, DATA -> false;
            case NOT_FOUND, UNAVAILABLE, IN_USE, EXHAUSTED, IO, INTERNAL -> true;
        };
    }

    /**
     * @param pipeline its name, for commands
     * @param retryAtMillis when the pipeline is tried again; null if it is not
     */
    public static Problem problem(
            String pipeline, RuntimeException failure, long nowMillis, @Nullable Long retryAtMillis) {
        String hint = hint(failure);
        if (failure instanceof UnusableStateException) {
            hint = (hint == null ? "" : hint + "\n") + """
                    millrace start %1$s   tries again, for example with files that were put back
                    millrace reset %1$s   discards its state and restarts from scratch, with the input that is left""".formatted(pipeline);
        }
        return new Problem(message(failure), hint, nowMillis, retryAtMillis);
    }

    private static String message(RuntimeException failure) {
        if (failure instanceof SqlError error) {
            String text = error.render();
            String hint = hint(failure);
            return hint == null ? text : text.substring(0, text.length() - hint.length() - "\nhint: ".length());
        }
        boolean isKnown = failure instanceof MillraceException || failure instanceof BrokerException;
        return isKnown ? String.valueOf(failure.getMessage()) : "A bug in Millrace: " + failure;
    }

    private static @Nullable String hint(RuntimeException failure) {
        String hint = failure instanceof MillraceException known ? known.hint() : null;
        return hint == null || hint.isEmpty() ? null : hint;
    }
}
