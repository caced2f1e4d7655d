package io.millrace.app.projects;

import io.millrace.base.AtomicFile;
import io.millrace.base.FileTrees;
import io.millrace.testkit.PostgresServer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.duckdb.DuckDBConnection;
import org.jspecify.annotations.Nullable;

/** The sources of one life, all events that they ever had, and DuckDB's answers over those. */
final class TextSources {
    /** The value of an event is its number times this, so that a row of a log shows which event it comes from. */
    static final int SPACING = 100;

    private static final List<String> GROUPS = List.of("a", "b", "c");
    private static final List<String> SLOW_ROWS = List.of("('a', 1)", "('b', 2)", "('c', 3)");

    /** Longer than anybody would wait for the first row of a source that might be empty. */
    private static final int SLOW_SECONDS = 7;

    private final String prefix;
    private final Random random;
    private final Path folder;
    private final Connection duck;
    private final @Nullable String databaseUrl;
    private final List<Source> sources = new ArrayList<>();
    private final Map<List<String>, Map<String, List<String>>> answers = new HashMap<>();
    private int events;

    private static final class Source {
        private final String id;

        /** Null for a plain topic. */
        private final @Nullable Ingredient kind;

        /** By event number, or by key if the source is compacted. */
        private final Map<String, String> rows = new TreeMap<>();

        private final Map<TopicPartition, Long> ends = new HashMap<>();
        private boolean hasExpired;

        private Source(String id, @Nullable Ingredient kind) {
            this.id = id;
            this.kind = kind;
        }

        private List<String> topics() {
            return kind == Ingredient.PATTERN
                    ? List.of(id + "_x", id + "_y")
                    : kind == null || kind == Ingredient.COMPACTED_TOPIC ? List.of(id) : List.of();
        }
    }

    /**
     * @param folder for watched folders
     * @param databaseUrl of a database that {@link #prepare} has set up; null for no JDBC table
     */
    TextSources(
            String prefix,
            Random random,
            Set<Ingredient> kinds,
            Path folder,
            Connection duck,
            @Nullable String databaseUrl) {
        this.prefix = prefix;
        this.random = random;
        this.folder = folder;
        this.duck = duck;
        this.databaseUrl = databaseUrl;
        add(kinds, Ingredient.PATTERN, Ingredient.FOLDER);
        add(kinds, Ingredient.PATTERN, Ingredient.FOLDER, Ingredient.COMPACTED_TOPIC);
        if (databaseUrl != null && random.nextInt(6) == 0) {
            Source slow = new Source(prefix + "slow", Ingredient.SLOW_JDBC);
            SLOW_ROWS.forEach(row -> slow.rows.put(row, row));
            sources.add(slow);
        }
    }

    private void add(Set<Ingredient> allowed, Ingredient... kinds) {
        int drawn = random.nextInt(kinds.length + 2);
        Ingredient kind = drawn < kinds.length && allowed.contains(kinds[drawn]) ? kinds[drawn] : null;
        sources.add(new Source(prefix + "s" + sources.size(), kind));
    }

    /** Creates the slow table that all lives share. */
    static void prepare(String databaseUrl) throws SQLException {
        try (Connection database = DriverManager.getConnection(databaseUrl, PostgresServer.USER, "");
                Statement statement = database.createStatement()) {
            statement.execute("""
                    CREATE TABLE stored (g text, v bigint); INSERT INTO stored VALUES %s;
                    CREATE FUNCTION slowly() RETURNS SETOF stored LANGUAGE plpgsql AS 'BEGIN PERFORM pg_sleep(%d); RETURN QUERY TABLE stored; END';
                    CREATE VIEW slow AS SELECT * FROM slowly()""".formatted(String.join(", ", SLOW_ROWS), SLOW_SECONDS));
        }
    }

    /** Of every name in the life. */
    String prefix() {
        return prefix;
    }

    /** The ids, which are also the names, of the sources that never end. */
    List<String> streams() {
        return sources.stream()
                .filter(source -> source.kind != Ingredient.SLOW_JDBC)
                .map(source -> source.id)
                .toList();
    }

    List<String> bounded() {
        return sources.stream()
                .filter(source -> source.kind == Ingredient.SLOW_JDBC)
                .map(source -> source.id)
                .toList();
    }

    boolean hasExpired(String id) {
        return sources.stream().anyMatch(source -> source.id.equals(id) && source.hasExpired);
    }

    boolean onlyAppends(String id) {
        return sources.stream().anyMatch(source -> source.id.equals(id) && source.kind != Ingredient.COMPACTED_TOPIC);
    }

    /** The number of the last event. */
    int lastEvent() {
        return events;
    }

    String declarations() {
        return sources.stream().map(this::declaration).collect(Collectors.joining());
    }

    private String declaration(Source source) {
        String broker = "'properties.bootstrap.servers' = '${BROKER}'";
        String kafka =
                ") WITH ('connector' = 'kafka', 'format' = 'json', 'scan.startup.mode' = 'earliest-offset', " + broker;
        String rest = source.kind == null
                ? kafka + ", 'topic' = '" + source.id + "'"
                : switch (source.kind) {
                    case PATTERN -> kafka + ", 'topic-pattern' = '" + source.id + "_.'";
                    case COMPACTED_TOPIC ->
                        ", PRIMARY KEY (g) NOT ENFORCED) WITH ('connector' = 'upsert-kafka', 'key.format' = 'json',"
                                + " 'value.format' = 'json', " + broker + ", 'topic' = '" + source.id + "'";
                    case FOLDER ->
                        ") WITH ('connector' = 'filesystem', 'format' = 'json', 'source.monitor-interval' = '1 s', 'path' = '"
                                + folder.resolve(source.id) + "'";
                    default ->
                        ") WITH ('connector' = 'jdbc', 'table-name' = 'slow', 'username' = '" + PostgresServer.USER
                                + "', 'password' = 'none', 'url' = '" + databaseUrl + "'";
                };
        return "CREATE TABLE " + source.id + " (g STRING, v BIGINT" + rest + ");\n";
    }

    List<NewTopic> topics() {
        Map<String, String> compacted =
                Map.of("cleanup.policy", "compact", "segment.ms", "2000", "min.cleanable.dirty.ratio", "0.01");
        return sources.stream()
                .flatMap(source -> source.topics().stream()
                        .map(topic -> new NewTopic(topic, 1, (short) 1)
                                .configs(source.kind == Ingredient.COMPACTED_TOPIC ? compacted : Map.of())))
                .toList();
    }

    /** Gives each stream a few events. */
    void send(Server server) throws Exception {
        answers.clear();
        for (Source source : sources) {
            StringBuilder lines = new StringBuilder();
            for (int left = source.kind == Ingredient.SLOW_JDBC ? 0 : 2 + random.nextInt(3); left > 0; left--) {
                String group = GROUPS.get(random.nextInt(GROUPS.size()));
                int value = ++events * SPACING;
                String key = "{\"g\":\"" + group + "\"";
                String json = key + ",\"v\":" + value + "}";
                boolean isUpsert = source.kind == Ingredient.COMPACTED_TOPIC;
                source.rows.put(isUpsert ? group : "#" + events, "('" + group + "', " + value + ")");
                if (source.kind == Ingredient.FOLDER) {
                    lines.append(json).append('\n');
                } else if (isUpsert && random.nextInt(5) == 0) {
                    source.rows.remove(group);
                    produce(server, source, key + "}", null);
                } else {
                    produce(server, source, isUpsert ? key + "}" : null, json);
                }
            }
            if (source.kind == Ingredient.FOLDER) {
                Path staged = Files.createDirectories(folder).resolve(source.id + ".json");
                AtomicFile.write(staged, lines.toString());
                Files.move(
                        staged,
                        Files.createDirectories(folder.resolve(source.id)).resolve(events + ".json"));
            }
        }
    }

    private void produce(Server server, Source source, @Nullable String key, @Nullable String value) throws Exception {
        String topic = source.topics().get(events % source.topics().size());
        long offset = server.producer()
                .send(new ProducerRecord<>(topic, bytes(key), bytes(value)))
                .get()
                .offset();
        source.ends.put(new TopicPartition(topic, 0), offset + 1);
    }

    private static byte @Nullable [] bytes(@Nullable String text) {
        return text == null ? null : text.getBytes(StandardCharsets.UTF_8);
    }

    /** Deletes all events so far of one source, and returns its id. A compacted topic loses its old values by itself. */
    String expire(Server server) throws Exception {
        List<Source> expiring = sources.stream()
                .filter(source -> source.kind != Ingredient.COMPACTED_TOPIC && source.kind != Ingredient.SLOW_JDBC)
                .toList();
        Source source = expiring.get(random.nextInt(expiring.size()));
        source.hasExpired = true;
        if (source.kind == Ingredient.FOLDER) {
            try (Stream<Path> files = Files.list(folder.resolve(source.id))) {
                files.forEach(FileTrees::deleteQuietly);
            }
        } else {
            Map<TopicPartition, RecordsToDelete> ends = new HashMap<>();
            source.ends.forEach((partition, end) -> ends.put(partition, RecordsToDelete.beforeOffset(end)));
            server.admin().deleteRecords(ends).all().get();
        }
        return source.id;
    }

    /** The sorted rows of a table over all events ever, each as {@code g|v}. */
    List<String> answer(ProjectText text, String id) throws SQLException {
        List<String> definitions = text.definitions();
        if (!answers.containsKey(definitions)) {
            answers.put(definitions, ask(text));
        }
        return Objects.requireNonNull(answers.get(definitions)).getOrDefault(id, List.of());
    }

    private Map<String, List<String>> ask(ProjectText text) throws SQLException {
        Stream<String> inputs = sources.stream()
                .map(source -> source.id + " AS (SELECT g, v::BIGINT AS v FROM (VALUES ('', 0)"
                        + source.rows.values().stream().map(row -> ", " + row).collect(Collectors.joining())
                        + ") AS events(g, v) WHERE g <> '')");
        String sql = Stream.concat(inputs, text.definitions().stream()).collect(Collectors.joining(", ", "WITH ", " "))
                + text.tables().stream()
                        .map(table -> "SELECT '" + table.id() + "', g || '|' || v FROM " + table.id())
                        .collect(Collectors.joining(" UNION ALL "));
        Map<String, List<String>> rows = new HashMap<>();
        try (Connection own = duck.unwrap(DuckDBConnection.class).duplicate();
                Statement statement = own.createStatement();
                ResultSet result = statement.executeQuery(sql)) {
            while (result.next()) {
                rows.computeIfAbsent(result.getString(1), added -> new ArrayList<>())
                        .add(result.getString(2));
            }
        }
        rows.values().forEach(list -> list.sort(null));
        return rows;
    }

    @Override
    public String toString() {
        return sources.stream()
                .map(source -> source.id + (source.hasExpired ? " (expired): " : ": ") + source.rows.values())
                .collect(Collectors.joining("\n"));
    }
}
