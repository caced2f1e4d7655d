package io.millrace.connect.commits;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The served tables of this process, for the pipelines that commit in Kafka transactions. Thread-safe. */
public final class CommitSubscribers {
    private static final Map<String, CommitSubscriber> BY_ADDRESS = new ConcurrentHashMap<>();

    private CommitSubscribers() {}

    /** Takes the place of any earlier subscriber for that cluster; returns what ends the subscription. */
    public static Runnable subscribe(String bootstrapServers, CommitSubscriber subscriber) {
        BY_ADDRESS.put(bootstrapServers.strip(), subscriber);
        return () -> BY_ADDRESS.remove(bootstrapServers.strip(), subscriber);
    }

    /** Null if this process serves no tables of that cluster. */
    public static @Nullable CommitSubscriber at(String bootstrapServers) {
        return BY_ADDRESS.get(bootstrapServers.strip());
    }
}
