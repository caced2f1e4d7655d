package io.millrace.app.demo;

import java.io.IOException;
import java.util.List;

/** What a use case has beside its SQL and its events, for one run. The methods are called in this order. */
public interface Companion extends AutoCloseable {
    /** Whether an event is in the topic before anything starts. Those that are come first. */
    default boolean isHistory(Event event) {
        return false;
    }

    /** The history is written, and the pipeline has not started. */
    default void prepare(UseCaseRun run) throws IOException, InterruptedException {}

    /** The pipeline has read the history, and the replay is about to begin. */
    default void watch(UseCaseRun run) {}

    /** Lines that say how good the results are, when the pipeline has ended. */
    default List<String> report(UseCaseRun run) throws IOException {
        return List.of();
    }

    @Override
    default void close() {}
}
