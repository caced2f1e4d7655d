package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.connect.kafka.DefaultBroker;
import io.millrace.kafka.CompactedTopic;
import io.millrace.kafka.KafkaClients;
import io.millrace.testkit.PostgresServer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The life of a project whose tables share the stream of one database. */
@Tag("slow")
@Tag("programs")
class DatabaseStreamTest {
    private static final String GRACE = "millrace.stream-grace-millis";
    private static final String SLOTS = "SELECT slot_name FROM pg_replication_slots";
    private static final String SESSIONS =
            "SELECT DISTINCT application_name FROM pg_stat_activity WHERE application_name LIKE 'Millrace %'";
    private static final String PUBLISHED =
            "SELECT string_agg(tablename, ' ' ORDER BY tablename) FROM pg_publication_tables";

    @TempDir
    private Path folder;

    private PostgresServer postgres;
    private RunningFolder up;

    @BeforeEach
    void start() throws Exception {
        System.setProperty(GRACE, "1500");
        postgres = PostgresServer.start("wal_level=logical", "max_replication_slots=1");
        postgres.execute("""
                CREATE TABLE orders (id INT PRIMARY KEY); CREATE TABLE payments (id INT PRIMARY KEY);
                CREATE TABLE accounts (id INT PRIMARY KEY, balance INT, note TEXT);
                INSERT INTO accounts SELECT n, 100, repeat('x', 900) FROM generate_series(1, 20000) n;
                CREATE TABLE prices (id INT PRIMARY KEY, cents INT); INSERT INTO prices VALUES (1, 100);
                CREATE TABLE rates (id INT PRIMARY KEY, percent INT, since TIMESTAMPTZ); INSERT INTO rates VALUES (1, 19, '2020-01-01 00:00Z')""");
    }

    @AfterEach
    void stop() throws IOException {
        System.clearProperty(GRACE);
        if (postgres != null) {
            postgres.close();
        }
    }

    @Test
    void tablesJoinAndLeaveAndReadersSeeWholeTransactions() throws Exception {
        write("orders", table("orders", "") + "CREATE TABLE ordered AS SELECT id FROM orders;");
        write("payments", table("payments", "") + "CREATE TABLE paid AS SELECT id FROM payments;");
        write(
                "unpaid",
                "CREATE TABLE unpaid AS SELECT id FROM ordered o WHERE NOT EXISTS (SELECT 1 FROM paid p WHERE p.id = o.id);");
        write(
                "money",
                table("accounts", "balance INT,")
                        + "CREATE TABLE money AS SELECT SUM(balance) AS total, MAX(balance) AS most FROM accounts;");
        try (RunningFolder running = new RunningFolder(folder, 4)) {
            up = running;
            noReaderSeesAPartOfATransaction();
            verifyRepairsAChangeThatWasNotPublished();
            healthReturnsWhenASwappedTableIsDelivered();
            temporalJoinsAdvanceWhileTheirTablesAreQuiet();
            assertThat(postgres.execute(SLOTS)).isEqualTo("millrace_postgres");

            for (String file : List.of("priced", "money", "unpaid", "payments")) {
                Files.delete(folder.resolve(file + ".sql"));
            }
            RunningFolder.until(
                    "the tables have left", () -> postgres.execute(PUBLISHED).equals("orders"));
            cleanupRemovesOnlyWhatIsNotInUse();

            Files.delete(folder.resolve("orders.sql"));
            RunningFolder.until(
                    "nothing is left",
                    () -> postgres.execute(SLOTS + " UNION SELECT pubname FROM pg_publication")
                            .isEmpty());
        }
    }

    /** The two tables reach the join through pipelines of their own. The update is larger than what a stream keeps in memory. */
    private void noReaderSeesAPartOfATransaction() throws Exception {
        postgres.execute(IntStream.rangeClosed(1, 20)
                .mapToObj(
                        "BEGIN; INSERT INTO orders VALUES (%1$d); INSERT INTO payments VALUES (%1$d); COMMIT; SELECT pg_sleep(0.05);"
                                ::formatted)
                .collect(Collectors.joining()));
        postgres.execute(
                "UPDATE accounts SET balance = balance + CASE WHEN id <= 10000 THEN 1 ELSE -1 END; INSERT INTO orders VALUES (99)");
        RunningFolder.until(
                "both have arrived",
                () -> values("unpaid", "id").equals(List.of("99"))
                        && values("money", "most").equals(List.of("101")));
        assertThat(everyRowOf("unpaid")).allMatch(row -> row.contains("99"));
        assertThat(everyRowOf("money")).isNotEmpty().allMatch(row -> row.contains("2000000"));
    }

    /** {@link VerifyTest} has the other cases. */
    private void verifyRepairsAChangeThatWasNotPublished() throws Exception {
        postgres.execute("""
                BEGIN; ALTER PUBLICATION millrace_postgres SET (publish = ''); DELETE FROM orders WHERE id = 1;
                ALTER PUBLICATION millrace_postgres SET (publish = 'insert, update, delete, truncate'); COMMIT""");
        assertThat(CommandRun.of("verify", "--repair", "orders", "-C", folder.toString())
                        .out())
                .contains("orders was repaired", "20 rows equal, 1 extra", "extra    {\"id\":1}");
        RunningFolder.until(
                "the view follows, and equals its query",
                () -> CommandRun.of("verify", "ordered", "-C", folder.toString())
                        .out()
                        .equals("""
                        ordered equals its query: 20 rows equal.
                          The query was planned afresh, and computed from scratch.
                        """));
    }

    private void healthReturnsWhenASwappedTableIsDelivered() throws Exception {
        postgres.execute("CREATE TABLE next (id INT PRIMARY KEY); INSERT INTO next VALUES (99);"
                + " DROP TABLE payments; ALTER TABLE next RENAME TO payments");
        RunningFolder.until("the new copy is served", () -> values("paid", "id").equals(List.of("99")));
        RunningFolder.until(
                "it is healthy", () -> up.get("/health").path("status").asText().equals("ok"));
    }

    private void temporalJoinsAdvanceWhileTheirTablesAreQuiet() throws Exception {
        write(
                "priced",
                table(
                                "prices",
                                "cents INT, since TIMESTAMP_LTZ(3) METADATA FROM 'op_ts', WATERMARK FOR since AS since,")
                        + table(
                                "rates",
                                "`percent` INT, since TIMESTAMP_LTZ(3), WATERMARK FOR since AS since - INTERVAL '1' SECOND,")
                        + """
                        CREATE TABLE sales (n INT, id INT, sold TIMESTAMP_LTZ(3), WATERMARK FOR sold AS sold) WITH (
                          'connector' = 'kafka', 'properties.bootstrap.servers' = '${BROKER}', 'topic' = 'sales', 'format' = 'json',
                          'json.timestamp-format.standard' = 'ISO-8601', 'scan.startup.mode' = 'earliest-offset');
                        CREATE TABLE priced AS SELECT CONCAT_WS(' ', CAST(n AS STRING), CAST(cents AS STRING), CAST(`percent` AS STRING)) AS line
                        FROM sales s LEFT JOIN prices FOR SYSTEM_TIME AS OF s.sold p ON p.id = s.id
                                     LEFT JOIN rates FOR SYSTEM_TIME AS OF s.sold r ON r.id = s.id;""");
        RunningFolder.until(
                "it runs",
                () -> up.get("/api/pipelines/priced").path("state").asText().equals("running"));
        sell(1, Instant.parse("2024-01-01T00:00:00Z"));
        sell(2, Instant.now());
        postgres.execute("SELECT pg_sleep(0.01); UPDATE prices SET cents = 120");
        sell(3, Instant.now());
        sell(4, Instant.now().plusSeconds(60)); // takes the watermark of the sales past the others
        RunningFolder.until(
                "the sales are priced", () -> values("priced", "line").size() >= 3);
        assertThat(values("priced", "line")).containsExactlyInAnyOrder("1 100 19", "2 100 19", "3 120 19");
    }

    private void cleanupRemovesOnlyWhatIsNotInUse() throws Exception {
        String session = postgres.execute(SESSIONS + " AND application_name <> 'Millrace types'");
        CommandRun inUse = cleanup(folder.toString());
        assertThat(inUse.exitCode()).isEqualTo(1);
        assertThat(inUse.out()).contains("millrace_postgres", "it is in use");
        assertThat(CommandRun.of("stop", "orders", "-C", folder.toString()).exitCode())
                .isZero();
        awaitIdleSlot();
        try (Connection restarting = DriverManager.getConnection(postgres.jdbcUrl(), PostgresServer.USER, "any")) {
            restarting.setClientInfo("ApplicationName", session);
            assertThat(cleanup(folder.toString()).out()).contains("it is in use");
        }
        awaitIdleSlot();
        postgres.execute("CREATE PUBLICATION millrace_other FOR TABLE rates; DELETE FROM orders WHERE id < 99");
        assertThat(cleanup(folder.toString(), "--dry-run").out()).contains("Would remove");
        assertThat(cleanup(folder.toString()).out())
                .contains(
                        "Removed the replication slot and publication millrace_postgres", "add --slot millrace_other");
        String database = "postgresql://" + PostgresServer.USER + "@127.0.0.1:" + postgres.port() + "/postgres";
        assertThat(cleanup("--database", database, "--slot", "millrace_other").exitCode())
                .isZero();
        assertThat(postgres.execute(SLOTS + " UNION SELECT pubname FROM pg_publication"))
                .isEmpty();

        assertThat(CommandRun.of("start", "orders", "-C", folder.toString()).exitCode())
                .isZero();
        RunningFolder.until(
                "the table is copied again", () -> values("ordered", "id").equals(List.of("99")));
    }

    private void awaitIdleSlot() throws Exception {
        RunningFolder.until(
                "the slot is idle",
                () -> postgres.execute(SLOTS + " WHERE active UNION " + SESSIONS)
                        .isEmpty());
    }

    /** The command sets the default broker of this JVM, which it shares with the server. */
    private static CommandRun cleanup(String... arguments) {
        String broker = System.getProperty(DefaultBroker.PROPERTY);
        try {
            return CommandRun.of(
                    Stream.concat(Stream.of("cleanup"), Stream.of(arguments)).toArray(String[]::new));
        } finally {
            System.setProperty(DefaultBroker.PROPERTY, broker);
        }
    }

    private String table(String name, String columns) {
        return """
                CREATE TABLE %1$s (id INT, %2$s PRIMARY KEY (id) NOT ENFORCED) WITH ('connector' = 'postgres-cdc', 'hostname' = '127.0.0.1',
                  'port' = '%3$d', 'username' = '%4$s', 'password' = 'any', 'database-name' = 'postgres', 'table-name' = '%1$s',
                  'heartbeat.interval' = '500 ms');
                """.formatted(name, columns, postgres.port(), PostgresServer.USER);
    }

    private void write(String name, String sql) throws IOException {
        Files.writeString(folder.resolve(name + ".sql"), sql);
    }

    private void sell(int number, Instant time) {
        String event = "{\"n\": " + number + ", \"id\": 1, \"sold\": \"" + time + "\"}";
        assertThat(CommandRun.of("send", "--broker", up.place().broker(), "sales", event)
                        .exitCode())
                .isZero();
    }

    private List<String> values(String table, String column) throws Exception {
        return up.get("/api/tables/" + table).path("rows").findValues(column).stream()
                .map(JsonNode::asText)
                .toList();
    }

    /** All rows that a served table has ever had. */
    private List<String> everyRowOf(String table) {
        List<String> rows = new ArrayList<>();
        CompactedTopic.readAll(
                KafkaClients.of(up.place().broker(), "test"),
                "millrace.served." + table,
                (ConsumerRecord<byte[], byte[]> record) ->
                        rows.add(new String(record.value(), StandardCharsets.UTF_8)));
        return rows;
    }
}
