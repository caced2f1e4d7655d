package io.millrace.app.control;

import com.fasterxml.jackson.databind.JsonNode;
import java.net.URI;
import org.jspecify.annotations.Nullable;

/** The pipelines that a command is about, wherever they run. */
interface PipelineAccess {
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
