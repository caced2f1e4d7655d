package io.millrace.server.image;

import org.jspecify.annotations.Nullable;

/** The running project, for those who tell replicas about it. */
public interface ImageSource {
    /** Tells the project from others on its broker, also after a restart. */
    String projectId();

    /** For one thread. Null until there is a committed state. */
    @Nullable
    ReadImage capture();

    /** Is equal for as long as only the statuses of the image change. It costs far less than a capture. */
    Object version();

    /** Waits for what a replica asks for. Thread-safe. */
    ImageLog.Answer answer(ImageLog.Request request) throws InterruptedException;
}
