package io.millrace.server.project;

import org.jspecify.annotations.Nullable;

/** Told what a person wants to know about the pipelines. Called from several threads. */
@FunctionalInterface
public interface Notices {
    /**
     * @param pipeline whom it is about; null for all
     * @param text one or more lines
     */
    void say(@Nullable String pipeline, String text);
}
