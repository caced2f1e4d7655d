package io.millrace.app.backup;

import java.io.IOException;
import java.util.List;
import java.util.function.Predicate;

/** Gives a backup the state of the pipelines that run on clusters. */
@FunctionalInterface
public interface JobStates {
    /** Leaves the jobs alone. The backup has their records, but not their state. */
    JobStates SKIP = () -> new Paused(List.of(), file -> false, () -> {});

    /** Stops the jobs, and copies their state into the state folders. It then matches the log until they resume. */
    Paused pause() throws IOException;

    /**
     * @param effects a line for each job, for those who restore the backup
     * @param isRecord by name, the files in {@code .millrace/deployed} that belong to these jobs. Without them, a restored project runs the pipelines itself
     */
    record Paused(List<String> effects, Predicate<String> isRecord, Runnable resume) implements AutoCloseable {
        @Override
        public void close() {
            resume.run();
        }
    }
}
