package io.millrace.server.supervisor;

import io.millrace.base.Futures;
import io.millrace.data.MillraceException;
import io.millrace.data.Secrets;
import io.millrace.kafka.KafkaClients;
import io.millrace.planner.result.PlannedTable;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.configuration.ConfigurationUtils;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TopicListing;
import org.apache.kafka.common.KafkaException;

/** Checks which of a pipeline's brokers answer, and which of its topics and files exist. */
public final class BrokerAndFileProbe implements DependencyProbe {
    private static final int ANSWER_MILLIS = 1_500;
    private static final String PROPERTIES = "properties.";
    private static final String SERVERS = "bootstrap.servers";

    private final List<Admin> admins = new ArrayList<>();
    private final List<Supplier<Object>> parts = new ArrayList<>();
    private List<Object> seen;

    /** @param other something else that counts, such as which pipeline writes a table; compared by its value */
    public BrokerAndFileProbe(List<PlannedTable> tables, Supplier<Object> other) {
        Map<Map<String, String>, List<PlannedTable>> byBroker = new LinkedHashMap<>();
        for (PlannedTable table : tables) {
            Map<String, String> properties = clientProperties(table);
            if (properties.containsKey(SERVERS)) {
                byBroker.computeIfAbsent(properties, broker -> new ArrayList<>())
                        .add(table);
            }
            String path = table.options().get("path");
            if (path != null) {
                parts.add(() -> exists(path));
            }
        }
        byBroker.forEach(this::watch);
        parts.add(other);
        seen = look();
    }

    /** The settings of Kafka's clients among a table's options. */
    public static Map<String, String> clientProperties(PlannedTable table) {
        return ConfigurationUtils.getPrefixedKeyValuePairs(PROPERTIES, Configuration.fromMap(table.options()));
    }

    private void watch(Map<String, String> properties, List<PlannedTable> tables) {
        try {
            Admin admin = KafkaClients.of(Secrets.resolve(properties), "millrace-waiting")
                    .admin(Duration.ofMillis(ANSWER_MILLIS));
            admins.add(admin);
            boolean isOpen = tables.stream().anyMatch(table -> table.options().containsKey("topic-pattern"));
            Set<String> topics = Set.copyOf(tables.stream()
                    .flatMap(table ->
                            List.of(table.options().getOrDefault("topic", "").split(";")).stream())
                    .toList());
            parts.add(() -> topics(admin, topics, isOpen));
        } catch (KafkaException | MillraceException e) {
            // Settings that Kafka refuses, or that have no value, are the table's problem; there is nothing to watch.
        }
    }

    /** The ids of these topics, so that one that was made anew is another one; or that the broker does not answer. */
    private static Object topics(Admin admin, Set<String> names, boolean isOpen) {
        Collection<TopicListing> all =
                Futures.tryGetQuietly(admin.listTopics().listings(), Duration.ofMillis(2L * ANSWER_MILLIS));
        if (all == null) {
            return "away";
        }
        Map<String, String> ids = new TreeMap<>();
        for (TopicListing topic : all) {
            if (isOpen || names.contains(topic.name())) {
                ids.put(topic.name(), topic.topicId().toString());
            }
        }
        return ids;
    }

    private static boolean exists(String path) {
        try {
            return Files.exists(Path.of(path.startsWith("file:") ? path.replaceFirst("^file:/*", "/") : path));
        } catch (InvalidPathException e) {
            return false;
        }
    }

    private List<Object> look() {
        return parts.stream().map(Supplier::get).toList();
    }

    @Override
    public boolean hasChanged() {
        List<Object> now = look();
        boolean changed = !now.equals(seen);
        seen = now;
        return changed;
    }

    @Override
    public void close() {
        admins.forEach(admin -> admin.close(Duration.ofMillis(200)));
    }
}
