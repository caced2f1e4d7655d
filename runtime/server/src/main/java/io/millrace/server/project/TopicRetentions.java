package io.millrace.server.project;

import io.millrace.backbone.BrokerException;
import io.millrace.backbone.Topics;
import io.millrace.base.AtomicFile;
import io.millrace.base.Json;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.apache.flink.util.TimeUtils;
import org.apache.kafka.common.config.TopicConfig;
import org.jspecify.annotations.Nullable;

/**
 * Gives topics the retentions that SQL states, and takes them back when it no longer does. A file lists those topics, which tells their
 * retentions from ones that were set with Kafka's tools. Its methods throw {@link BrokerException}. For one thread.
 *
 * <pre>
 * {"format":1,"topics":["orders"]}
 * </pre>
 */
public final class TopicRetentions {
    private static final String FILE = "retentions.json";
    private static final int FORMAT = 1;

    private final Path file;
    private final Consumer<String> notices;

    record Stored(int format, Set<String> topics) {}

    /** @param states the folder of the pipelines' states, beside which the file is */
    public TopicRetentions(Path states, Consumer<String> notices) {
        this.file = states.resolveSibling(FILE);
        this.notices = notices;
    }

    /**
     * @param stated by topic
     * @return whether all of these topics exist
     */
    public boolean apply(Topics broker, Map<String, Duration> stated) {
        Set<String> known = read();
        Set<String> all = new TreeSet<>(known);
        all.addAll(stated.keySet());
        Map<String, Map<String, String>> settings = broker.ownSettings(all);
        write(known, all);
        for (String topic : all) {
            Map<String, String> own = settings.get(topic);
            if (own == null) {
                continue;
            }
            Duration retention = stated.get(topic);
            String millis = own.getOrDefault(TopicConfig.RETENTION_MS_CONFIG, "-1");
            if (retention == null && !millis.equals("-1")) {
                set(broker, topic, null);
            } else if (retention != null && (!millis.equals(Long.toString(retention.toMillis())) || !deletes(own))) {
                set(broker, topic, retention);
            }
        }
        write(all, stated.keySet());
        return settings.keySet().containsAll(stated.keySet());
    }

    /** Whether a topic has a retention from SQL. */
    public boolean hasSetAny() {
        return !read().isEmpty();
    }

    private static boolean deletes(Map<String, String> settings) {
        return settings.getOrDefault(TopicConfig.CLEANUP_POLICY_CONFIG, TopicConfig.CLEANUP_POLICY_DELETE)
                .contains(TopicConfig.CLEANUP_POLICY_DELETE);
    }

    private void set(Topics broker, String topic, @Nullable Duration retention) {
        try {
            broker.setRetention(topic, retention);
        } catch (BrokerException e) {
            if (e.reason() == BrokerException.Reason.TOPIC_MISSING) {
                return; // its table is being rebuilt
            }
            throw e;
        }
        notices.accept("Topic " + topic + " keeps "
                + (retention == null
                        ? "all its events"
                        : "its events for " + TimeUtils.formatWithHighestUnit(retention))
                + " from now on.");
    }

    private Set<String> read() {
        try {
            return Files.exists(file)
                    ? Json.lenientReader()
                            .readValue(Files.readAllBytes(file), Stored.class)
                            .topics()
                    : Set.of();
        } catch (IOException e) {
            throw new UncheckedIOException(file + " cannot be read", e);
        }
    }

    private void write(Set<String> before, Set<String> topics) {
        try {
            if (!topics.equals(before)) {
                AtomicFile.write(file, Json.mapper().writeValueAsBytes(new Stored(FORMAT, new TreeSet<>(topics))));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(file + " cannot be written", e);
        }
    }
}
