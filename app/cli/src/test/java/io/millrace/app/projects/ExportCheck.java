package io.millrace.app.projects;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.kafka.ServedFormat;
import io.millrace.kafka.TopicScanner;
import io.millrace.serve.log.ExactJson;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/** Compares served tables, which take their rows in memory, with what a consumer gets by folding their topics. */
final class ExportCheck {
    private static final int MAX_ROWS = 10_000;
    private static final long SETTLE_NANOS = TimeUnit.SECONDS.toNanos(30);

    private ExportCheck() {}

    /** The first difference that lasts, among the tables whose names start with a prefix; null if there is none. */
    static @Nullable String difference(Server server, String prefix) throws Exception {
        long startNanos = System.nanoTime();
        String difference = differenceNow(server, prefix);
        while (difference != null && System.nanoTime() - startNanos < SETTLE_NANOS) {
            TimeUnit.MILLISECONDS.sleep(200);
            difference = differenceNow(server, prefix);
        }
        return difference;
    }

    private static @Nullable String differenceNow(Server server, String prefix) throws Exception {
        for (JsonNode table : server.get("/api/tables").path("tables")) {
            String name = table.path("name").asText();
            JsonNode answer = name.startsWith(prefix) ? server.get("/api/tables/" + name + "?limit=" + MAX_ROWS) : null;
            if (answer == null
                    || answer.path("total").asLong() > MAX_ROWS
                    || answer.path("state").asText().equals("pending")) {
                continue;
            }
            List<String> served = answer.path("rows")
                    .valueStream()
                    .map(JsonNode::toString)
                    .sorted()
                    .toList();
            List<String> exported = fold(server, table);
            if (!served.equals(exported)) {
                return "table " + name + " has " + served + ", and its topic " + exported;
            }
        }
        return null;
    }

    private static List<String> fold(Server server, JsonNode table) {
        String topic = table.path("topic").asText();
        List<String> nested = table.path("columns")
                .valueStream()
                .filter(column -> column.path("type").asText().contains("json"))
                .map(column -> column.path("name").asText())
                .toList();
        Map<Object, String> rows = new HashMap<>();
        try (TopicScanner scanner = new TopicScanner(server.consumer(), topic, Duration.ofMinutes(1))) {
            List<TopicPartition> partitions = scanner.partitions();
            scanner.scan(scanner.beginningOffsets(partitions), scanner.endOffsets(partitions), null, event -> {
                Object key =
                        event.key() == null ? event.partition() + " " + event.offset() : ByteBuffer.wrap(event.key());
                rows.compute(key, (same, before) -> event.value() == null ? null : visible(event.value(), nested));
                return true;
            });
        }
        return rows.values().stream().sorted().toList();
    }

    /** @param nested the columns whose JSON the topic has as text */
    private static String visible(byte[] value, List<String> nested) {
        try {
            ObjectNode row = (ObjectNode) ExactJson.MAPPER.readTree(value);
            row.properties().removeIf(column -> ServedFormat.isHidden(column.getKey()));
            for (String column : nested) {
                row.set(column, parsed(row.get(column)));
            }
            return row.toString();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static JsonNode parsed(JsonNode text) throws IOException {
        if (text instanceof ArrayNode texts) {
            for (int i = 0; i < texts.size(); i++) {
                texts.set(i, parsed(texts.get(i)));
            }
        }
        return text.isTextual() ? ExactJson.MAPPER.readTree(text.asText()) : text;
    }
}
