package io.millrace.server.change;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.base.Json;
import io.millrace.engine.recovery.StoredProgress.LastEpoch;
import io.millrace.kafka.CompactedTopic;
import io.millrace.kafka.InternalTopics;
import io.millrace.kafka.KafkaClients;
import io.millrace.kafka.ProducerProfile;
import io.millrace.kafka.TopicAdmin;
import io.millrace.planner.result.PlannedTable;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * What the topic {@code millrace.epochs} says that a pipeline has delivered. Sinks that write in transactions leave a marker there with each
 * commit. For a pipeline without such a sink, the server leaves one at each start.
 *
 * @param bySink the markers of the script's sinks, each list oldest first and of one lineage
 * @param lineages those in all markers that may be the pipeline's, also for sinks that it no longer has
 */
record DeliveredEpochs(Map<PlannedTable, List<DeliveredEpochs.Marker>> bySink, Set<String> lineages) {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final Pattern SECRET = Pattern.compile("(?i)passw|secret|token|key|header|jaas");

    record Marker(String lineage, long epoch, long atMillis) {}

    /** @param byWriter from {@link MarkerReader#of} */
    static DeliveredEpochs of(Map<String, List<Marker>> byWriter, String pipeline, List<PlannedTable> sinks) {
        Map<PlannedTable, List<Marker>> bySink = new LinkedHashMap<>();
        Set<String> lineages = new TreeSet<>();
        byWriter.forEach((writer, markers) -> {
            lineages.add(markers.get(0).lineage());
            for (PlannedTable sink : sinks) {
                boolean hasRows = markers.get(markers.size() - 1).epoch() > 0;
                if ((hasRows && isWriter(writer, pipeline, sink)) || writer.equals(startWriter(pipeline, sink))) {
                    bySink.put(sink, markers);
                }
            }
        });
        return new DeliveredEpochs(bySink, lineages);
    }

    /** The Kafka sink names a writer PREFIX-PIPELINE-TABLE, and numbers further INSERTs into one table. */
    private static boolean isWriter(String writer, String pipeline, PlannedTable sink) {
        String prefix = sink.options().getOrDefault("sink.transactional-id-prefix", "millrace");
        return writer.matches(Pattern.quote(prefix + "-" + pipeline) + "(#\\d+)?" + Pattern.quote("-" + sink.name()));
    }

    /** With a digest of the sink's options, because other projects on the broker may use the same names for other destinations. */
    private static String startWriter(String pipeline, PlannedTable sink) {
        Map<String, String> options = new TreeMap<>(sink.options());
        options.keySet().removeIf(key -> SECRET.matcher(key).find());
        return "millrace-" + pipeline + "@" + sink.name() + "@"
                + Integer.toHexString(options.toString().hashCode());
    }

    /** Leaves the marker of a start for each sink. */
    static void writeStart(String broker, String pipeline, List<PlannedTable> sinks, LastEpoch progress)
            throws InterruptedException {
        try (Admin admin = clients(broker).admin(TIMEOUT);
                Producer<byte[], byte[]> producer = clients(broker).producer(ProducerProfile.INTERACTIVE)) {
            TopicAdmin topics = new TopicAdmin(admin, TIMEOUT);
            var unused = topics.createIfMissing(CompactedTopic.newMarkerTopic(InternalTopics.EPOCHS));
            byte[] value = bytes(Json.mapper()
                    .createObjectNode()
                    .put("lineage", progress.lineage())
                    .put("epoch", progress.epoch()));
            for (PlannedTable sink : sinks) {
                byte[] key = bytes(Json.mapper().createObjectNode().put("writer", startWriter(pipeline, sink)));
                var unusedToo = topics.await(producer.send(new ProducerRecord<>(InternalTopics.EPOCHS, 0, key, value)));
            }
        }
    }

    private static byte[] bytes(JsonNode json) {
        return json.toString().getBytes(StandardCharsets.UTF_8);
    }

    static KafkaClients clients(String broker) {
        return KafkaClients.of(broker, "millrace-state-check");
    }
}
