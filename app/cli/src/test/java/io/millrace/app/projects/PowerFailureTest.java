package io.millrace.app.projects;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.backbone.TopicSpec;
import io.millrace.backbone.Topics;
import io.millrace.serve.log.ExactJson;
import io.millrace.testkit.Await;
import io.millrace.testkit.PostgresServer;
import io.millrace.testkit.RequiredProgram;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Cuts the power of a server with default settings under load, once for each seed; see {@link VolatileDisk}. Afterwards, every view and sink
 * must equal its query over the events that survived, and every acknowledged commit must be there. The seed chooses the load and the losses;
 * what is unsynced at that moment also depends on the server's threads. {@code -Doracle.seeds=N -Doracle.from=M} runs more. With {@code -Doracle.external=true}, the
 * broker is on another machine, and loses nothing.
 */
@Tag("slow")
@Tag(RequiredProgram.TAG)
@Tag("isolated")
class PowerFailureTest {
    private static final int GROUPS = 5;

    private static final String VIEWS = """
            CREATE TABLE sales (id BIGINT, g INT, cents BIGINT) WITH ('connector' = 'kafka', 'topic' = 'sales', 'format' = 'json',
              'properties.bootstrap.servers' = '${BROKER}', 'scan.startup.mode' = 'earliest-offset');
            CREATE TABLE vouchers (id BIGINT PRIMARY KEY, g INT);
            CREATE MATERIALIZED VIEW paid AS SELECT * FROM sales WHERE cents > 0;
            CREATE MATERIALIZED VIEW totals AS SELECT g, SUM(cents) AS cents FROM paid GROUP BY g;
            CREATE MATERIALIZED VIEW worth AS SELECT t.g, SUM(cents) AS cents FROM totals t JOIN vouchers v ON t.g = v.g GROUP BY t.g;
            """;

    /** They take only some groups, since each of their epochs syncs the files that the views could lose. */
    private static final Map<String, String> SINKS = Map.of("to_kafka", """
            CREATE TABLE copies (id BIGINT) WITH ('connector' = 'kafka', 'topic' = 'copies', 'format' = 'json',
              'properties.bootstrap.servers' = '${BROKER}');
            INSERT INTO copies SELECT id FROM paid WHERE g = 0;
            """, "to_postgres", """
            CREATE TABLE ledger (id BIGINT) WITH ('connector' = 'jdbc', 'url' = '$URL', 'table-name' = 'ledger', 'username' = 'postgres', 'password' = '');
            INSERT INTO ledger SELECT id FROM paid WHERE g = 1;
            """, "to_files", """
            SET 'execution.checkpointing.interval' = '1 s';
            CREATE TABLE archive (id BIGINT) WITH ('connector' = 'filesystem', 'path' = '${DATA}/archive', 'format' = 'csv',
              'sink.rolling-policy.rollover-interval' = '500 ms', 'sink.rolling-policy.check-interval' = '250 ms');
            INSERT INTO archive SELECT id FROM sales WHERE g = 2 AND cents > 0;
            """);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path folder;

    private final Set<String> acknowledged = new HashSet<>();
    private long lastId;

    @Test
    void viewsAndSinksEqualTheirQueriesOverWhatSurvives() throws Exception {
        long from = Long.getLong("oracle.from", 0);
        long end = from + Long.getLong("oracle.seeds", 1);
        VolatileDisk disk = new VolatileDisk(folder);
        try (PostgresServer postgres = PostgresServer.start()) {
            writeProject(postgres);
            List<String> losses = new ArrayList<>();
            int port = 0;
            for (long seed = from; seed <= end; seed++) {
                SplittableRandom random = new SplittableRandom(seed);
                try (Server server = new Server(folder, port, List.of(), disk.environment())) {
                    port = server.brokerPort();
                    if (Server.HAS_EXTERNAL_BROKER) {
                        try (Topics topics = new Topics(server.broker(), Server.LIMIT)) {
                            topics.create(TopicSpec.of("sales"));
                            topics.create(TopicSpec.of("copies"));
                        }
                    }
                    try {
                        // New events take the offsets of lost ones, while the pipelines start.
                        for (int i = random.nextInt(-20, 40); i > 0; i--) {
                            send(server, random, 0);
                        }
                        server.producer().flush();
                        check(server, postgres, seed);
                    } catch (Exception | AssertionError e) {
                        throw new AssertionError(
                                "after seed " + (seed - 1) + ", in " + folder + ":\n" + String.join("\n", losses) + "\n"
                                        + server.log(),
                                e);
                    }
                    if (seed == end) {
                        break;
                    }
                    load(server, random);
                }
                losses = disk.losePower(folder.resolve(".millrace"), seed);
                losses.addAll(disk.losePower(folder.resolve("archive"), seed));
                assertThat(losses).isNotEmpty();
            }
        }
    }

    private void writeProject(PostgresServer postgres) throws Exception {
        postgres.execute("CREATE TABLE ledger (id bigint)");
        Files.createDirectory(folder.resolve("archive"));
        Files.writeString(folder.resolve("shop.sql"), VIEWS);
        for (Map.Entry<String, String> sink : SINKS.entrySet()) {
            Files.writeString(
                    folder.resolve(sink.getKey() + ".sql"), sink.getValue().replace("$URL", postgres.jdbcUrl()));
        }
    }

    private void load(Server server, SplittableRandom random) throws Exception {
        int steps = random.nextInt(40, 200);
        int withSinks = random.nextBoolean() ? steps : random.nextInt(steps);
        try (Statement statement = server.sql().createStatement()) {
            for (int left = steps; left > 0; left--) {
                send(server, random, steps - left < withSinks ? 0 : SINKS.size());
                if (random.nextInt(left == 1 ? 2 : 40) == 0) {
                    long id = ++lastId;
                    statement.execute("INSERT INTO vouchers VALUES (" + id + ", " + id % GROUPS + ")");
                    acknowledged.add(Long.toString(id));
                } else {
                    TimeUnit.MILLISECONDS.sleep(random.nextInt(15));
                }
            }
        }
    }

    private void send(Server server, SplittableRandom random, int firstGroup) {
        String event = "{\"id\":%d,\"g\":%d,\"cents\":%d}"
                .formatted(++lastId, random.nextInt(firstGroup, GROUPS), random.nextInt(-20, 100));
        var unused = server.producer().send(new ProducerRecord<>("sales", event.getBytes(UTF_8)));
    }

    private void check(Server server, PostgresServer postgres, long seed) throws Exception {
        Await.until(
                "the server is healthy",
                Server.LIMIT,
                () -> server.statusOf("/ready") == 200 && server.statusOf("/health") == 200);
        List<JsonNode> events = events(server, "sales");
        List<JsonNode> paid = events.stream()
                .filter(event -> event.path("cents").asLong() > 0)
                .toList();
        awaitRows("paid", ids(paid.stream()), () -> query(server, "SELECT id FROM paid"));
        List<String> vouchers = query(server, "SELECT id FROM vouchers");
        assertThat(vouchers).as("acknowledged commits").containsExactlyInAnyOrderElementsOf(acknowledged);

        Map<Long, Long> totals = new HashMap<>();
        paid.forEach(event ->
                totals.merge(event.path("g").asLong(), event.path("cents").asLong(), Long::sum));
        Map<Long, Long> worth = new HashMap<>();
        vouchers.stream()
                .map(id -> Long.parseLong(id) % GROUPS)
                .filter(totals::containsKey)
                .forEach(g -> worth.merge(g, totals.get(g), Long::sum));
        awaitRows("totals", pairs(totals), () -> query(server, "SELECT concat(g, '=', cents) FROM totals"));
        awaitRows("worth", pairs(worth), () -> query(server, "SELECT concat(g, '=', cents) FROM worth"));

        awaitRows("copies", idsOfGroup(paid, 0), () -> ids(events(server, "copies").stream()));
        awaitRows(
                "ledger",
                idsOfGroup(paid, 1),
                () -> postgres.execute("SELECT id FROM ledger").lines().toList());
        awaitRows("archive", idsOfGroup(paid, 2), this::archived);
        JsonNode health = server.get("/health");
        assertThat(health.path("status").asText()).as("%s", health).isEqualTo("ok");
        System.out.printf(
                "before seed %d: right over %d events; %d are lost so far%n",
                seed, events.size(), lastId - acknowledged.size() - events.size());
    }

    /** A row that is there twice fails at once. */
    private static void awaitRows(String table, List<String> expected, Callable<List<String>> rows) throws Exception {
        try {
            Await.until(table + " has its rows", Server.LIMIT, () -> {
                List<String> found = rows.call();
                Set<String> distinct = new HashSet<>(found);
                return distinct.size() < found.size() || distinct.containsAll(expected);
            });
        } finally {
            assertThat(rows.call()).as(table).doesNotHaveDuplicates().containsExactlyInAnyOrderElementsOf(expected);
        }
    }

    private static List<String> ids(Stream<JsonNode> events) {
        return events.map(event -> event.path("id").asText()).toList();
    }

    private static List<String> idsOfGroup(List<JsonNode> events, int group) {
        return ids(events.stream().filter(event -> event.path("g").asInt() == group));
    }

    private static List<String> pairs(Map<Long, Long> sums) {
        return sums.entrySet().stream().map(Object::toString).toList();
    }

    private static List<String> query(Server server, String sql) throws SQLException {
        List<String> rows = new ArrayList<>();
        try (Statement statement = server.sql().createStatement();
                ResultSet result = statement.executeQuery(sql)) {
            while (result.next()) {
                rows.add(result.getString(1));
            }
        }
        return rows;
    }

    private static List<JsonNode> events(Server server, String topic) throws IOException {
        List<JsonNode> events = new ArrayList<>();
        Consumer<byte[], byte[]> consumer = server.consumer();
        try {
            List<TopicPartition> partitions = consumer.partitionsFor(topic).stream()
                    .map(each -> new TopicPartition(topic, each.partition()))
                    .toList();
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
            while (ends.entrySet().stream().anyMatch(end -> consumer.position(end.getKey()) < end.getValue())) {
                for (ConsumerRecord<byte[], byte[]> event : consumer.poll(Duration.ofMillis(20))) {
                    events.add(ExactJson.MAPPER.readTree(event.value()));
                }
            }
        } finally {
            consumer.close(CloseOptions.timeout(Duration.ZERO));
        }
        return events;
    }

    private List<String> archived() throws IOException {
        List<String> rows = new ArrayList<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(folder.resolve("archive"), "part-*")) {
            for (Path file : files) {
                rows.addAll(Files.readAllLines(file));
            }
        }
        return rows;
    }
}
