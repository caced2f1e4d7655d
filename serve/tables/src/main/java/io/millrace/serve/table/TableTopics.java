package io.millrace.serve.table;

import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Where the tables' rows come from. */
public interface TableTopics {

    /** Applies every record of the table's topic to it, from the first one on. */
    void follow(ServedTable table);

    void unfollow(ServedTable table);

    /** Done when everything has been applied that is in these topics now. */
    CompletableFuture<Void> current(Collection<String> topics);

    /** See {@link ServedTable#momentAt}. */
    default CompletableFuture<TableMoment> momentAt(ServedTable table, Map<Integer, Long> endOffsets) {
        return CompletableFuture.failedFuture(new UnsupportedOperationException("These tables have no offsets."));
    }

    /** See {@link ServedTable#pauseChanges}. */
    default Runnable pause(ServedTable table) {
        return () -> {};
    }

    /** The end of each partition of a topic, none if there is no such topic; null if the log does not say in time. */
    @Nullable
    Map<Integer, Long> ends(String topic, Duration timeout);

    /** How far the reading of a topic is behind its end. */
    default Duration lag(String topic) {
        return Duration.ZERO;
    }
}
