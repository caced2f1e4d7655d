package io.millrace.app.control;

import com.fasterxml.jackson.databind.JsonNode;
import java.net.URI;
import org.jspecify.annotations.Nullable;

/** The pipelines that a command is about, wherever they run. */
interface PipelineAccess {
    /** The query with which a reset accepts the loss of rows. */
    String ACCEPT_LOSS = "accept-loss=true";

    /** A reset was not carried out, because it would discard rows that cannot be computed again. */
    final class LossException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        LossException(String message) {
            super(message);
        }
    }

    /** Of the page and API; null if there is none, since all run elsewhere. */
    @Nullable
    URI address();

    /** All pipelines, as {@code GET /api/pipelines} gives them. */
    JsonNode pipelines() throws InterruptedException;

    /**
     * Starts, stops, restarts, resets or rolls back a pipeline, and waits until it has got there or failed.
     *
     * @return its name, state and problem
     */
    JsonNode control(String pipeline, String action) throws InterruptedException;
}
