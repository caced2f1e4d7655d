package io.millrace.serve.table;

import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** For tables that their owner fills, without a broker. */
public final class NoTopics implements TableTopics {
    @Override
    public void follow(ServedTable table) {
        table.loaded();
        table.settled();
    }

    @Override
    public void unfollow(ServedTable table) {}

    @Override
    public CompletableFuture<Void> current(Collection<String> topics) {
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public Map<Integer, Long> ends(String topic, Duration timeout) {
        return Map.of();
    }
}
