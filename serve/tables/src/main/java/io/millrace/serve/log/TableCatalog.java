package io.millrace.serve.log;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.base.Json;
import io.millrace.base.RowPolicy;
import io.millrace.data.MillraceException;
import io.millrace.kafka.CompactedTopic;
import io.millrace.kafka.InternalTopics;
import io.millrace.kafka.KafkaClients;
import io.millrace.kafka.ServedIndex;
import io.millrace.kafka.TopicFollower;
import io.millrace.serve.table.QueryException;
import io.millrace.serve.table.ServedTable;
import io.millrace.serve.table.ServedTables;
import io.millrace.serve.table.TableColumn;
import io.millrace.serve.table.TableDescriptor;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Which served tables there are, for processes that run no pipeline: a compacted topic with the table's name as key, and as value
 *
 * <pre>
 * {"topic": "millrace.served.revenue", "columns": [{"name": "country", "type": "STRING"}, …], "primaryKey": ["country"], "alert": false}
 * </pre>
 *
 * A table with indexes also has {@code "indexes"}, written as its option is, and {@code "createdIndexes"}, an array of {@link ServedIndex}.
 * One with row-level security has
 * {@code "policies"}, an array of {@link RowPolicy}. {@code "order"} is its default order, and {@code "project"} the id of the project that writes it.
 */
public final class TableCatalog {
    public static final String TOPIC = InternalTopics.TABLES;

    private static final String PROJECT = "project";
    private static final String ORDER = "order";
    private static final String POLICIES = "policies";
    private static final String CREATED_INDEXES = "createdIndexes";
    private static final Logger LOG = LoggerFactory.getLogger(TableCatalog.class);

    private final TopicFollower follower;
    private final ServedTables tables;
    private final Queue<ConsumerRecord<byte[], byte[]>> unapplied = new ConcurrentLinkedQueue<>();

    private final Map<String, String> projects = new ConcurrentHashMap<>();

    /** @param project null if an earlier release has written the entry */
    public record Entry(TableDescriptor table, @Nullable String project) {}

    public TableCatalog(TopicFollower follower, ServedTables tables) {
        this.follower = follower;
        this.tables = tables;
        follower.follow(TOPIC, unapplied::add);
    }

    public static ProducerRecord<String, String> entry(TableDescriptor table, @Nullable List<RowPolicy> policies) {
        return entry(table, policies, List.of(), null);
    }

    public static ProducerRecord<String, String> entry(
            TableDescriptor table,
            @Nullable List<RowPolicy> policies,
            List<ServedIndex> created,
            @Nullable String project) {
        ObjectNode value = Json.mapper().createObjectNode().put("topic", table.topic());
        ArrayNode columns = value.putArray("columns");
        table.storedColumns()
                .forEach(
                        column -> columns.addObject().put("name", column.name()).put("type", column.type()));
        table.primaryKey().forEach(value.putArray("primaryKey")::add);
        if (policies != null) {
            value.set(POLICIES, Json.mapper().valueToTree(policies));
        }
        if (project != null) {
            value.put(PROJECT, project);
        }
        if (!table.order().isEmpty()) {
            table.order().forEach(value.putArray(ORDER)::add);
        }
        if (!created.isEmpty()) {
            value.set(CREATED_INDEXES, Json.mapper().valueToTree(created));
        }
        if (!table.indexes().isEmpty()) {
            value.put(ServedIndex.OPTION, ServedIndex.option(table.indexes()));
        }
        return new ProducerRecord<>(
                TOPIC, table.name(), value.put("alert", table.alert()).toString());
    }

    public static ProducerRecord<String, String> removal(TableDescriptor table) {
        return new ProducerRecord<>(TOPIC, table.name(), null);
    }

    /** The tables in the topic, which must exist. */
    public static List<TableDescriptor> read(KafkaClients clients) {
        return entries(clients).stream().map(Entry::table).toList();
    }

    /** The same with their projects. */
    public static List<Entry> entries(KafkaClients clients) {
        List<Entry> all = new ArrayList<>();
        CompactedTopic.readAll(clients, TOPIC, ConsumerRecord::value).forEach((key, value) -> {
            String name = StandardCharsets.UTF_8.decode(key.duplicate()).toString();
            try {
                JsonNode entry = Json.mapper().readTree(value);
                all.add(new Entry(descriptor(name, entry), entry.path(PROJECT).textValue()));
            } catch (IOException | IllegalArgumentException | MillraceException | QueryException e) {
                LOG.warn("The entry of table '{}' in topic {} is not valid: {}", name, TOPIC, e.getMessage());
            }
        });
        return all;
    }

    /** Done when all that is in the topic now has been read. */
    public CompletableFuture<Void> current() {
        return follower.current(List.of(TOPIC));
    }

    /** A live view of the project that writes each table, by name. It lacks the tables of earlier releases. Thread-safe. */
    public Map<String, String> projects() {
        return Collections.unmodifiableMap(projects);
    }

    /** Serves the tables as the topic has them by now. A table that is as it was keeps its rows. */
    public void apply() {
        Map<String, byte[]> newest = new LinkedHashMap<>();
        for (ConsumerRecord<byte[], byte[]> event = unapplied.poll(); event != null; event = unapplied.poll()) {
            String name = event.key() == null ? "" : new String(event.key(), StandardCharsets.UTF_8);
            newest.remove(name);
            if (event.value() == null) {
                tables.remove(name);
                projects.remove(name);
            } else {
                newest.put(name, event.value());
            }
        }
        newest.forEach((name, value) -> {
            try {
                JsonNode entry = Json.mapper().readTree(value);
                TableDescriptor table = descriptor(name, entry);
                tables.setPolicies(tables.policies().with(table, policies(name, entry)));
                projects.compute(name, (same, earlier) -> entry.path(PROJECT).textValue());
                serve(table);
                List<ServedIndex> created = createdIndexes(entry);
                Map<String, List<ServedIndex>> all = new HashMap<>(tables.createdIndexes());
                if (!created.equals(Objects.requireNonNullElse(all.put(name, created), List.of()))) {
                    tables.setCreatedIndexes(all);
                }
            } catch (IOException | IllegalArgumentException | MillraceException | QueryException e) {
                LOG.warn("Table '{}' is not served as topic {} describes it: {}", name, TOPIC, e.getMessage());
            }
        });
    }

    static List<ServedIndex> createdIndexes(JsonNode entry) throws IOException {
        return entry.has(CREATED_INDEXES)
                ? List.of(Json.mapper().treeToValue(entry.get(CREATED_INDEXES), ServedIndex[].class))
                : List.of();
    }

    /** Policies that this release cannot read leave the table to operators. */
    static @Nullable List<RowPolicy> policies(String name, JsonNode entry) {
        try {
            return entry.has(POLICIES)
                    ? List.of(Json.mapper().treeToValue(entry.get(POLICIES), RowPolicy[].class))
                    : null;
        } catch (IOException e) {
            LOG.warn(
                    "Only operators can read table '{}' here, because its policies are not valid: {}",
                    name,
                    e.getMessage());
            return List.of();
        }
    }

    private void serve(TableDescriptor wanted) {
        for (ServedTable table : tables.all()) {
            TableDescriptor other = table.descriptor();
            if (!other.equals(wanted)
                    && (other.name().equals(wanted.name()) || other.topic().equals(wanted.topic()))) {
                tables.remove(other.name());
                if (!other.name().equals(wanted.name())) {
                    projects.remove(other.name());
                }
            }
        }
        tables.register(wanted);
    }

    private static TableDescriptor descriptor(String name, JsonNode value) {
        List<TableColumn> columns = value.path("columns")
                .valueStream()
                .map(column -> new TableColumn(
                        column.path("name").asText(), column.path("type").asText()))
                .toList();
        List<String> key =
                value.path("primaryKey").valueStream().map(JsonNode::asText).toList();
        String topic = value.path("topic").asText();
        TableDescriptor table = key.isEmpty()
                ? TableDescriptor.appendOnly(name, columns, topic)
                : TableDescriptor.keyed(name, columns, key, topic);
        table = table.indexedBy(value.path(ServedIndex.OPTION).asText())
                .orderedBy(value.path(ORDER).valueStream().map(JsonNode::asText).toArray(String[]::new));
        return value.path("alert").asBoolean() ? table.asAlerts() : table;
    }
}
