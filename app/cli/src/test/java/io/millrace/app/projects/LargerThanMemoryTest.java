package io.millrace.app.projects;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.kafka.KafkaClients;
import io.millrace.kafka.ProducerProfile;
import io.millrace.testkit.Await;
import io.millrace.testkit.PostgresServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.ResultSet;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Kills a server with a small heap while its state and tables grow far beyond it. Needs about 15 GB of disk. */
@Tag("slow")
@Tag("extended")
@Tag("isolated")
class LargerThanMemoryTest {
    private static final long HEAP_BYTES = 512L << 20;
    private static final List<String> JVM_OPTIONS = List.of(
            "-Xmx" + HEAP_BYTES, "-Xmn128m", "-XX:-UseSerialGC", "-XX:+UseParallelGC", "-XX:TieredStopAtLevel=4");
    private static final int KILLS = Integer.getInteger("kills", 4);
    private static final Duration LIMIT = Duration.ofMinutes(10);

    /** A value that depends on a number, in the dialects of both Flink and PostgreSQL. */
    private static final String TEXT = "REPEAT(MD5(CAST(%s AS VARCHAR(20))), 32)";

    private static final int TEXT_BYTES = 1024;

    /** Compression leaves at least the digits that each text repeats. */
    private static final int COMPRESSED_TEXT_BYTES = 32;

    /** In each round, one key in so many gets a further event. */
    private static final int STRIDE = 100;

    @TempDir
    private Path folder;

    private Server server;

    @AfterEach
    void stop() throws Exception {
        if (server != null) {
            try {
                server.assertAlive();
            } finally {
                server.close();
            }
        }
    }

    @Test
    void aJoinWithTenTimesTheHeapIsExact() throws Exception {
        joinThroughKills(10 * HEAP_BYTES, KILLS);
    }

    @Test
    @Tag("gate")
    void aJoinBeyondTheHeapIsExact() throws Exception {
        joinThroughKills(5 * HEAP_BYTES / 4, 2);
    }

    /** The probes of a round find rows on disk, and wait there for the rows of later rounds. */
    private void joinThroughKills(long stateBytes, int kills) throws Exception {
        long keys = stateBytes / TEXT_BYTES;
        start(source("ids")
                + source("probes")
                + """
                CREATE TABLE results AS
                SELECT COUNT(*) AS n, SUM(CASE WHEN w.payload = %s THEN p.id END) AS total
                FROM (SELECT id, %s AS payload FROM ids) w JOIN probes p ON p.id = w.id;
                """.formatted(TEXT.formatted("p.id + w.id"), TEXT.formatted("2 * id")));
        long count = 0;
        long total = 0;
        for (int round = 0; round < kills; round++) {
            send("probes", sample(round, keys));
            sendAndKill(round, kills, keys);
            count += sample(round, keys).count();
            total += sample(round, keys).sum();
        }

        assertThat(query("SELECT n, total FROM results")).containsExactly(count, total);
        assertThat(server.get("/api/memory").path("diskBytes").asLong())
                .as("most rows are on disk")
                .isGreaterThan(keys / 2 * COMPRESSED_TEXT_BYTES);
    }

    @Test
    void aServedTableWithThreeTimesTheHeapIsExact() throws Exception {
        long keys = 3 * HEAP_BYTES / TEXT_BYTES;
        start(source("ids") + "CREATE TABLE results AS SELECT id, COUNT(*) AS n, " + TEXT.formatted("id * COUNT(*)")
                + " AS payload FROM ids GROUP BY id;");
        for (int round = 0; round < KILLS; round++) {
            send("ids", sample(round, keys));
            sendAndKill(round, KILLS, keys);
        }

        assertThat(query("""
                        SELECT count(*), sum(id) FILTER (WHERE payload = %s AND n = CASE WHEN id %% %d < %d THEN 2 ELSE 1 END)
                        FROM results""".formatted(TEXT.formatted("id * n"), STRIDE, KILLS)))
                .containsExactly(keys, LongStream.range(0, keys).sum());
        long rowsBeyondHeap = keys - HEAP_BYTES / TEXT_BYTES;
        assertThat(diskBytesOfTable("results")).isGreaterThan(rowsBeyondHeap * COMPRESSED_TEXT_BYTES);
    }

    /** The rows of one shard are more than half of the heap, so that no epoch of the fill may hold them all. */
    @Test
    void anEditIsFilledFromStateOfTenTimesTheHeap() throws Exception {
        long keys = 10 * HEAP_BYTES / TEXT_BYTES;
        String sql = source("ids") + "CREATE TABLE results AS SELECT COUNT(payload) AS n, SUM(%s) AS total"
                + " FROM (SELECT id, MAX(NULLIF(" + TEXT.formatted("id") + ", '')) AS payload FROM ids GROUP BY id);";
        start(sql.formatted("id"));
        send("ids", LongStream.range(0, keys));
        Await.until("all is read", LIMIT, () -> status().path("rowsIn").asLong() == keys);
        awaitPresent();

        Files.writeString(folder.resolve("large.sql"), sql.formatted("2 * id"));

        List<Long> expected = List.of(keys, 2 * LongStream.range(0, keys).sum());
        Await.until("the new version is shown", LIMIT, () -> {
            assertThat(server.log()).doesNotContain("error:");
            return query("SELECT n, total FROM results").equals(expected);
        });
    }

    /** A TRUNCATE deletes every key of the feed's topic. */
    @Test
    @Tag("programs")
    void aCdcTableWhoseKeysExceedTheHeapIsTruncated() throws Exception {
        long keys = HEAP_BYTES / TEXT_BYTES;
        try (PostgresServer postgres = PostgresServer.start("wal_level=logical")) {
            postgres.execute("CREATE TABLE wide (k text PRIMARY KEY, id bigint); INSERT INTO wide SELECT "
                    + TEXT.formatted("id") + ", id FROM generate_series(1, " + keys + ") AS id");
            start("""
                    CREATE TABLE wide (k STRING, id BIGINT, PRIMARY KEY (k) NOT ENFORCED) WITH ('connector' = 'postgres-cdc',
                      'hostname' = '127.0.0.1', 'port' = '%d', 'username' = '%s', 'password' = '', 'database-name' = 'postgres',
                      'table-name' = 'wide');
                    CREATE TABLE results AS SELECT COUNT(*) AS n, SUM(id) AS total FROM wide;
                    """.formatted(postgres.port(), PostgresServer.USER));
            awaitResults(keys, keys * (keys + 1) / 2);

            postgres.execute("TRUNCATE wide; INSERT INTO wide VALUES ('new', 7)");

            awaitResults(1, 7);
            server.close();
            server = null;
        }
    }

    private void awaitResults(long count, long total) throws Exception {
        Await.until("the table has " + count + " rows", LIMIT, () -> {
            assertThat(server.log()).doesNotContain("error:", "OutOfMemoryError");
            return query("SELECT n, total FROM results").equals(List.of(count, total));
        });
    }

    private static String source(String topic) {
        return """
                CREATE TABLE %1$s (id BIGINT NOT NULL) WITH ('connector' = 'kafka', 'topic' = '%1$s', 'format' = 'json',
                  'properties.bootstrap.servers' = '${BROKER}', 'scan.startup.mode' = 'earliest-offset');
                """.formatted(topic);
    }

    private static LongStream sample(int round, long keys) {
        return LongStream.iterate(round, id -> id < keys, id -> id + STRIDE);
    }

    private void start(String sql) throws Exception {
        Files.writeString(folder.resolve("large.sql"), sql);
        server = new Server(folder, 0, JVM_OPTIONS);
        awaitPresent();
    }

    /** Sends a round's share of the keys, and kills the server when it has processed half of them. */
    private void sendAndKill(int round, int rounds, long keys) throws Exception {
        long half = status().path("rowsIn").asLong() + keys / rounds / 2;
        send("ids", LongStream.range(keys * round / rounds, keys * (round + 1) / rounds));
        Await.until("half is read", LIMIT, () -> status().path("rowsIn").asLong() >= half);
        server.close();
        server = new Server(folder, server.brokerPort(), JVM_OPTIONS);
        awaitPresent();
    }

    private void send(String topic, LongStream ids) {
        try (Producer<byte[], byte[]> producer =
                KafkaClients.of(server.broker(), "test").producer(ProducerProfile.BULK)) {
            ids.forEach(id -> {
                var unused = producer.send(new ProducerRecord<>(topic, ("{\"id\":" + id + "}").getBytes(UTF_8)));
            });
        }
    }

    private void awaitPresent() throws Exception {
        Await.until("the pipeline has caught up", LIMIT, () -> {
            JsonNode status = status();
            return status.path("state").asText().equals("running")
                    && !status.path("catchingUp").asBoolean(true)
                    && server.get("/api/tables/results?limit=1&wait=true").has("rows");
        });
    }

    private JsonNode status() throws Exception {
        JsonNode status = server.get("/api/pipelines/large");
        assertThat(status.path("restarts").asInt()).as(server.log()).isZero();
        assertThat(status.path("state").asText()).as(server.log()).isNotEqualTo("failed");
        return status;
    }

    /** Without the state of the operators that compute it. */
    private long diskBytesOfTable(String table) throws Exception {
        long bytes = 0;
        for (JsonNode owner : server.get("/api/memory").path("owners")) {
            if (owner.path("kind").asText().equals("table")
                    && owner.path("name").asText().equals(table)) {
                bytes += owner.path("diskBytes").asLong();
            }
        }
        return bytes;
    }

    private List<Long> query(String sql) throws Exception {
        try (Statement statement = server.sql().createStatement();
                ResultSet row = statement.executeQuery(sql)) {
            assertThat(row.next()).isTrue();
            return List.of(row.getLong(1), row.getLong(2));
        }
    }
}
