package io.millrace.serve.log;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.base.Json;
import io.millrace.base.RowPolicy;
import io.millrace.base.privileges.Acl;
import io.millrace.base.privileges.Privileges;
import io.millrace.base.privileges.RelationPrivileges;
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
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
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
 * {@code "policies"}, an array of {@link RowPolicy}, and one that a statement about privileges concerns has {@code "privileges"},
 * its {@link RelationPrivileges}. {@code "order"} is its default order, and {@code "project"} the id of the project that writes it.
 */
public final class TableCatalog {
    public static final String TOPIC = InternalTopics.TABLES;

    private static final String PROJECT = "project";
    private static final String ORDER = "order";
    private static final String POLICIES = "policies";
    private static final String PRIVILEGES = "privileges";
    private static final String CREATED_INDEXES = "createdIndexes";
    private static final Logger LOG = LoggerFactory.getLogger(TableCatalog.class);

    private final TopicFollower follower;
    private final ServedTables tables;
    private final Queue<ConsumerRecord<byte[], byte[]>> unapplied = new ConcurrentLinkedQueue<>();

    private final Map<String, String> projects = new ConcurrentHashMap<>();

    // Of the thread that applies.
    private final Map<String, TableDescriptor> described = new HashMap<>();
    private final Map<String, RelationPrivileges> privileges = new HashMap<>();
    private UnaryOperator<Set<String>> refusedAmong = topics -> Set.of();
    private @Nullable Privileges ofProjects;
    private volatile Set<String> refused = Set.of();

    /**
     * @param project null if an earlier release has written the entry
     * @param policies null without row-level security
     */
    public record Entry(
            TableDescriptor table,
            @Nullable String project,
            @Nullable List<RowPolicy> policies,
            RelationPrivileges privileges) {
        public Entry(TableDescriptor table, @Nullable String project) {
            this(table, project, null, RelationPrivileges.CLOSED);
        }
    }

    public TableCatalog(TopicFollower follower, ServedTables tables) {
        this.follower = follower;
        this.tables = tables;
        follower.follow(TOPIC, unapplied::add);
    }

    public static ProducerRecord<String, String> entry(TableDescriptor table, @Nullable List<RowPolicy> policies) {
        return entry(table, policies, RelationPrivileges.CLOSED, List.of(), null);
    }

    public static ProducerRecord<String, String> entry(
            TableDescriptor table,
            @Nullable List<RowPolicy> policies,
            RelationPrivileges privileges,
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
        value.set(PRIVILEGES, Json.mapper().valueToTree(privileges));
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
                all.add(new Entry(
                        descriptor(name, entry),
                        entry.path(PROJECT).textValue(),
                        policies(name, entry),
                        privileges(name, entry)));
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
                described.remove(name);
                privileges.remove(name);
                projects.remove(name);
            } else {
                newest.put(name, event.value());
            }
        }
        List<TableDescriptor> arrived = new ArrayList<>();
        newest.forEach((name, value) -> {
            try {
                JsonNode entry = Json.mapper().readTree(value);
                TableDescriptor table = descriptor(name, entry);
                tables.setPolicies(tables.policies().with(table, policies(name, entry)));
                projects.compute(name, (same, earlier) -> entry.path(PROJECT).textValue());
                described.values().removeIf(other -> other.topic().equals(table.topic()));
                described.put(name, table);
                privileges.put(name, privileges(name, entry));
                arrived.add(table);
                List<ServedIndex> created = createdIndexes(entry);
                Map<String, List<ServedIndex>> all = new HashMap<>(tables.createdIndexes());
                if (!created.equals(Objects.requireNonNullElse(all.put(name, created), List.of()))) {
                    tables.setCreatedIndexes(all);
                }
            } catch (IOException | IllegalArgumentException | MillraceException | QueryException e) {
                LOG.warn("Table '{}' is not served as topic {} describes it: {}", name, TOPIC, e.getMessage());
            }
        });
        if (!arrived.isEmpty()) {
            enforce();
            serveReadable(arrived);
        }
    }

    /** Has tables left out if this finds that their topics may not be read. */
    public void leaveOut(UnaryOperator<Set<String>> refusedTopics) {
        refusedAmong = refusedTopics;
    }

    /** Follows changes of the right to read the tables' topics. */
    public void checkRights() {
        serveReadable(List.copyOf(described.values()));
    }

    private void serveReadable(List<TableDescriptor> wanted) {
        Set<String> topics =
                refusedAmong.apply(wanted.stream().map(TableDescriptor::topic).collect(Collectors.toSet()));
        Set<String> names = new TreeSet<>(refused);
        for (TableDescriptor table : wanted) {
            if (!table.equals(described.get(table.name()))) {
                continue; // a later entry has taken its topic
            }
            if (!topics.contains(table.topic())) {
                names.remove(table.name());
                serve(table);
            } else if (names.add(table.name())) {
                LOG.warn(
                        "Table '{}' is not served, because this replica's login may not read topic {}. Give it the role replica, or the right to read that topic.",
                        table.name(),
                        table.topic());
                tables.remove(table.name());
            }
        }
        names.retainAll(described.keySet());
        refused = Collections.unmodifiableSet(names);
    }

    /** The names of the tables that are left out. Thread-safe. */
    public Set<String> refused() {
        return refused;
    }

    /** @param ofAll those of the tables' projects; null if some are not known, so that only the entries tell what is open */
    public void enforce(@Nullable Privileges ofAll) {
        ofProjects = ofAll;
        enforce();
    }

    private void enforce() {
        Privileges all = ofProjects != null ? ofProjects.restrictedBy(privileges) : Privileges.onlyFor(privileges);
        if (!all.equals(tables.policies().privileges())) {
            tables.setPolicies(tables.policies().withPrivileges(all));
        }
    }

    /** Privileges that this release cannot read leave the table to operators. */
    static RelationPrivileges privileges(String name, JsonNode entry) {
        try {
            return entry.has(PRIVILEGES)
                    ? Json.mapper().treeToValue(entry.get(PRIVILEGES), RelationPrivileges.class)
                    : RelationPrivileges.CLOSED;
        } catch (IOException e) {
            LOG.warn(
                    "Only operators can read table '{}' here, because its privileges are not valid: {}",
                    name,
                    e.getMessage());
            return new RelationPrivileges(Acl.EMPTY, Acl.EMPTY, Set.of());
        }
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
        try {
            tables.register(wanted);
        } catch (IllegalArgumentException | MillraceException | QueryException e) {
            LOG.warn("Table '{}' is not served as topic {} describes it: {}", wanted.name(), TOPIC, e.getMessage());
        }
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
