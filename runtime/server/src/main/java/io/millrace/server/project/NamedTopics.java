package io.millrace.server.project;

import io.millrace.app.pipeline.TableTraits;
import io.millrace.backbone.TopicSpec;
import io.millrace.connect.kafka.KafkaBackedConnector.NamedTopic;
import io.millrace.planner.result.PlannedTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** The Kafka topics that tables name. */
public final class NamedTopics {
    private static final Set<String> LOOPBACK = Set.of("localhost", "127.0.0.1", "[::1]");

    private NamedTopics() {}

    /**
     * The topics of tables on one broker of this machine. Those that hold upserts only keep the newest event of each key,
     * however old it is.
     *
     * @param broker {@code host:port}
     */
    static List<TopicSpec> on(String broker, List<PlannedTable> tables, TableTraits traits) {
        Map<String, Boolean> holdsUpsertsOnly = new TreeMap<>();
        for (PlannedTable table : tables) {
            String servers = table.options().getOrDefault("properties.bootstrap.servers", "");
            if (isSame(broker, servers)) {
                for (NamedTopic topic : traits.namedTopics(table)) {
                    holdsUpsertsOnly.merge(topic.name(), topic.holdsUpserts(), Boolean::logicalAnd);
                }
            }
        }
        List<TopicSpec> topics = new ArrayList<>();
        holdsUpsertsOnly.forEach(
                (topic, isUpserts) -> topics.add(isUpserts ? TopicSpec.of(topic).compacted() : TopicSpec.of(topic)));
        return topics;
    }

    /** Whether a table's {@code bootstrap.servers} name a broker. */
    public static boolean isSame(String broker, String servers) {
        if (servers.equals(broker)) {
            return true;
        }
        String port = broker.substring(broker.lastIndexOf(':') + 1);
        for (String server : servers.split(",")) {
            int colon = server.lastIndexOf(':');
            String host = server.substring(0, Math.max(0, colon)).strip();
            boolean isSamePort = server.substring(colon + 1).strip().equals(port);
            if (server.strip().equals(broker) || (LOOPBACK.contains(host) && isSamePort)) {
                return true;
            }
        }
        return false;
    }
}
