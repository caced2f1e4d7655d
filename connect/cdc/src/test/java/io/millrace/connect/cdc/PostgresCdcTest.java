package io.millrace.connect.cdc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.backbone.BrokerOptions;
import io.millrace.backbone.EmbeddedBroker;
import io.millrace.base.ProcessGauges;
import io.millrace.kafka.CompactedTopic;
import io.millrace.kafka.InternalTopics;
import io.millrace.kafka.KafkaClients;
import io.millrace.kafka.ProducerProfile;
import io.millrace.kafka.TopicAdmin;
import io.millrace.testkit.Await;
import io.millrace.testkit.PostgresServer;
import io.millrace.testkit.ServerProcess;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A table of a real PostgreSQL and the log of its changes agree, whatever happens to either. */
@Tag("programs")
class PostgresCdcTest {
    private static PostgresServer postgres;
    private static EmbeddedBroker broker;

    @BeforeAll
    static void start() throws Exception {
        postgres = PostgresServer.start("wal_level=logical", "max_replication_slots=20", "timezone=Asia/Kathmandu");
        broker = EmbeddedBroker.start(BrokerOptions.onAnyPort());
    }

    @AfterAll
    static void stop() throws Exception {
        if (broker != null) {
            broker.close();
        }
        if (postgres != null) {
            postgres.close();
        }
    }

    @AfterEach
    void restoreLagLimit() {
        System.clearProperty(ReplicationLag.MAX_LAG_PROPERTY);
    }

    private static FollowedTable follow(String table) throws Exception {
        return follow(table, Map.of());
    }

    private static FollowedTable follow(String table, Map<String, String> more) throws Exception {
        return FollowedTable.start(
                new PostgresConnector(), broker.bootstrapServers(), table, List.of("id"), options(table, more));
    }

    private static DeclaredTable declare(String table, String columns) throws Exception {
        return declare(table, columns, Map.of());
    }

    private static DeclaredTable declare(String table, String columns, Map<String, String> more) throws Exception {
        return new DeclaredTable(
                new PostgresConnector(), broker.bootstrapServers(), table, columns, options(table, more));
    }

    private static String refusal(String table, String columns, Map<String, String> more) throws Exception {
        try (DeclaredTable refused = declare(table, columns, more)) {
            return refused.awaitRefusal();
        }
    }

    private static Map<String, String> options(String table, Map<String, String> more) {
        Map<String, String> options = new HashMap<>();
        options.put("hostname", "127.0.0.1");
        options.put("port", Integer.toString(postgres.port()));
        options.put("username", PostgresServer.USER);
        options.put("password", "any");
        options.put("database-name", "postgres");
        options.put("table-name", table);
        options.putAll(more);
        return options;
    }

    @Test
    void rowsThatAreThereComeFirstThenEveryChange() throws Exception {
        postgres.execute(
                "CREATE TABLE kinds (id BIGINT PRIMARY KEY, price NUMERIC(12,2), loose NUMERIC, day DATE, clock TIME(3),"
                        + " at TIMESTAMP(6), moment TIMESTAMPTZ, raw BYTEA, tags TEXT[], doc JSONB, code UUID, flag BOOLEAN, share DOUBLE PRECISION);"
                        + " INSERT INTO kinds VALUES (1, 12345678.90, 0.1234567890123456789, '2024-02-29', '23:59:59.999',"
                        + " '2024-02-29 23:59:59.123456', '2024-02-29 12:00:00+02', '\\x00ff', ARRAY['a','ü'], '{\"a\": 1}',"
                        + " '00000000-0000-0000-0000-000000000001', true, 0.1)");
        try (FollowedTable kinds = follow("kinds")) {
            kinds.await("{\"id\":1}", row -> row != null);
            Map<String, Object> row = kinds.row("{\"id\":1}");
            assertThat(row)
                    .containsEntry("price", "12345678.90")
                    .containsEntry("loose", "0.1234567890123456789")
                    .containsEntry("day", "2024-02-29")
                    .containsEntry("clock", "23:59:59.999")
                    .containsEntry("at", "2024-02-29T23:59:59.123456")
                    .containsEntry("moment", "2024-02-29T10:00:00.000000Z")
                    .containsEntry("raw", "AP8=")
                    .containsEntry("tags", List.of("a", "ü"))
                    .containsEntry("doc", "{\"a\": 1}")
                    .containsEntry("code", "00000000-0000-0000-0000-000000000001")
                    .containsEntry("flag", true)
                    .containsEntry("share", 0.1);
            postgres.execute(
                    "INSERT INTO kinds (id, price) VALUES (2, 1), (3, 1); UPDATE kinds SET price = 7 WHERE id = 2;"
                            + " DELETE FROM kinds WHERE id = 3; UPDATE kinds SET id = 4 WHERE id = 1");
            kinds.await("{\"id\":4}", changed -> changed != null);
            assertThat(kinds.keys()).containsExactlyInAnyOrder("{\"id\":2}", "{\"id\":4}");
            assertThat(kinds.row("{\"id\":2}")).containsEntry("price", "7.00");
        }
    }

    /** PostgreSQL leaves a long value out of its log when an update does not touch it. */
    @Test
    void aLongValueThatWasNotTouchedStays() throws Exception {
        String text = "SELECT string_agg(md5(n::text), '') FROM generate_series(1, 2000) n";
        postgres.execute(
                "CREATE TABLE letters (\"sentOn\" DATE PRIMARY KEY, seen INT, body TEXT, numbers FLOAT8[] NOT NULL, scan TEXT);"
                        + " ALTER TABLE letters ALTER body SET STORAGE EXTERNAL, ALTER numbers SET STORAGE EXTERNAL;"
                        + " INSERT INTO letters VALUES ('2024-02-29', 0, (" + text
                        + "), ARRAY(SELECT generate_series(1, 2000)))");
        String body = postgres.execute(text);
        String numbers =
                IntStream.rangeClosed(1, 2000).mapToObj(n -> n + ".0").collect(Collectors.joining(",", "[", "]"));
        try (DeclaredTable letters = declare("letters", "sentOn DATE, seen INT, body STRING, numbers STRING")) {
            letters.await("2024-02-29, 0, " + body + ", " + numbers);
            postgres.execute("UPDATE letters SET seen = 1");
            letters.await("2024-02-29, 1, " + body + ", " + numbers);
            // Larger than any event, in a column that is not declared.
            postgres.execute("UPDATE letters SET seen = 2, body = repeat('b', 1200000), scan = repeat('s', 17000000)");
            letters.await("2024-02-29, 2, " + "b".repeat(1_200_000) + ", " + numbers);
        }
    }

    @Test
    void nothingIsMissingWhenEitherSideCrashes() throws Exception {
        postgres.execute(
                "CREATE TABLE moves (id BIGINT PRIMARY KEY, n INT); INSERT INTO moves SELECT n, 0 FROM generate_series(1, 500) n");
        try (FollowedTable moves = follow("moves")) {
            moves.await("{\"id\":500}", row -> row != null);
            postgres.execute("UPDATE moves SET n = 1");
            postgres.restart();
            postgres.execute("DELETE FROM moves WHERE id <= 100");
            moves.await("{\"id\":100}", row -> row == null);
            postgres.execute("CREATE TABLE unfollowed AS SELECT 1"); // the slot's position is not the end of the log
            postgres.restartCleanly(); // it waits for the readers of its log
        }
        postgres.execute(
                "UPDATE moves SET n = 2 WHERE id > 400; DELETE FROM moves WHERE id = 101; INSERT INTO moves VALUES (0, 9)");
        try (FollowedTable moves = follow("moves")) {
            moves.await("{\"id\":0}", row -> row != null);
            assertThat(moves.keys()).hasSize(400);
            assertThat(moves.row("{\"id\":500}")).containsEntry("n", 2);
            assertThat(moves.row("{\"id\":102}")).containsEntry("n", 1);
            postgres.execute("TRUNCATE moves; INSERT INTO moves VALUES (7, 7)");
            moves.await("{\"id\":7}", row -> row != null && row.get("n").equals(7));
            assertThat(moves.keys()).containsExactly("{\"id\":7}");
        }
    }

    /** Somebody has removed the slot, to save the disk of the database: what changed meanwhile is in no log. */
    @Test
    void aTableIsReadAgainWhenItsChangesAreLost() throws Exception {
        postgres.execute(
                "CREATE TABLE stock (id BIGINT PRIMARY KEY, n INT); INSERT INTO stock VALUES (1, 1), (2, 2), (3, 3)");
        try (FollowedTable stock = follow("stock")) {
            stock.await("{\"id\":3}", row -> row != null);
        }
        postgres.execute("SELECT pg_drop_replication_slot('millrace_postgres')");
        postgres.execute(
                "DELETE FROM stock WHERE id = 1; UPDATE stock SET n = 20 WHERE id = 2; INSERT INTO stock VALUES (4, 4)");
        try (FollowedTable stock = follow("stock")) {
            stock.await("{\"id\":4}", row -> row != null);
            stock.await("{\"id\":1}", row -> row == null);
            assertThat(stock.keys()).containsExactlyInAnyOrder("{\"id\":2}", "{\"id\":3}", "{\"id\":4}");
            assertThat(stock.row("{\"id\":2}")).containsEntry("n", 20);
        }
        postgres.execute("SELECT pg_drop_replication_slot('millrace_postgres')");
        postgres.execute("DELETE FROM stock");
        try (FollowedTable stock = follow("stock")) {
            stock.await("{\"id\":4}", row -> row != null); // from before
            stock.await("{\"id\":4}", row -> row == null);
            assertThat(stock.keys()).isEmpty();
        }
    }

    /** What changes between the two runs is partly in the rows that the second one copies, and in the log of the database as well. */
    @Test
    void aCopyThatIsInterruptedGoesOnBehindItsLastRow() throws Exception {
        postgres.execute("CREATE TABLE many (id BIGINT PRIMARY KEY, n INT NOT NULL, words TEXT);"
                + " INSERT INTO many SELECT id, 0, md5(id::text) FROM generate_series(1, 20000) id");
        Map<String, String> inSmallSteps = Map.of("debezium.max.batch.size", "500", "debezium.max.queue.size", "1000");
        try (FollowedTable many = follow("many", inSmallSteps)) {
            many.awaitEvents(2_000);
        }
        postgres.execute("UPDATE many SET n = 1 WHERE id IN (5, 19995); UPDATE many SET n = 2 WHERE id IN (5, 19995);"
                + " DELETE FROM many WHERE id IN (6, 19996); INSERT INTO many VALUES (0, 1, 'new'), (20001, 1, 'new')");
        try (FollowedTable many = follow("many")) {
            many.await("{\"id\":0}", row -> row != null);
            many.await("{\"id\":6}", row -> row == null);
            assertThat(many.keys()).hasSize(20_000).contains("{\"id\":20001}").doesNotContain("{\"id\":19996}");
            assertThat(many.row("{\"id\":5}")).containsEntry("n", 2);
            assertThat(many.row("{\"id\":19995}")).containsEntry("n", 2);
            assertThat(many.wentBack()).isEmpty();
            assertThat(many.events()).as("rows and changes, none of them twice").isLessThan(20_010);
            postgres.execute("UPDATE many SET n = 3 WHERE id = 7");
            many.await("{\"id\":7}", row -> row.get("n").equals(3));
        }
    }

    @Test
    void nothingIsCreatedForATableThatCannotBeCopiedFaithfully() throws Exception {
        postgres.execute("""
                CREATE TABLE no_key (id INT); CREATE TABLE no_log (id INT PRIMARY KEY); ALTER TABLE no_log SET UNLOGGED;
                CREATE TABLE no_now (id INT PRIMARY KEY DEFERRABLE); CREATE USER guest;
                CREATE TABLE no_fit (id INT PRIMARY KEY, email TEXT UNIQUE, "totalCents" INT, twice INT GENERATED ALWAYS AS (2 * id) STORED)""");
        assertThat(refusal("no_key", "id INT", Map.of())).contains("ALTER TABLE public.no_key REPLICA IDENTITY FULL;");
        assertThat(refusal("no_now", "id INT", Map.of())).contains("has no replica identity");
        assertThat(refusal("no_log", "id INT", Map.of())).contains("ALTER TABLE public.no_log SET LOGGED;");
        assertThat(refusal("no_fitt", "id INT", Map.of())).contains("Did you mean public.no_fit?");
        assertThat(refusal("no_fit", "email STRING", Map.of())).contains("Declare PRIMARY KEY (id)");
        assertThat(refusal("no_fit", "id INT, total_cents INT, twice INT, email BYTES", Map.of()))
                .contains("Did you mean `totalCents`?", "twice AS <its expression>", "Declare email as STRING");
        assertThat(refusal("no_fit", "id INT", Map.of("username", "guest")))
                .contains("GRANT SELECT ON public.no_fit TO guest;", " PUBLICATION \"millrace_postgres\" ");
        assertThat(postgres.execute(
                        "SELECT pubname FROM pg_publication UNION SELECT slot_name FROM pg_replication_slots"))
                .doesNotContain("_no_");
    }

    @Test
    void aQuietSlotAdvancesAndATableThatLosesItsKeyIsUnpublished() throws Exception {
        postgres.execute(
                "CREATE TABLE quiet (id INT PRIMARY KEY); INSERT INTO quiet VALUES (1); CREATE TABLE busy (v TEXT)");
        try (DeclaredTable quiet = declare("quiet", "id INT")) {
            quiet.await("1");
            postgres.execute("INSERT INTO busy SELECT repeat('x', 500) FROM generate_series(1, 2000)");
            String end = postgres.execute("SELECT pg_current_wal_lsn()");
            Await.until(
                    "the slot has advanced",
                    () -> postgres.execute("SELECT confirmed_flush_lsn >= '" + end
                                    + "' FROM pg_replication_slots WHERE slot_name = 'millrace_postgres'")
                            .equals("t"));
            assertThat(ProcessGauges.read())
                    .anyMatch(gauge -> gauge.name().equals("millrace.cdc.retained.wal.bytes")
                            && gauge.tags().containsValue("millrace_postgres"));
        }
        postgres.execute("INSERT INTO quiet VALUES (2)");
        try (DeclaredTable quiet = declare("quiet", "id INT")) {
            quiet.await("1", "2");
            assertThat(quiet.history()).as("no second copy").containsExactly("1", "2");
            postgres.execute("ALTER TABLE quiet DROP CONSTRAINT quiet_pkey");
            assertThat(quiet.awaitRefusal()).contains("REPLICA IDENTITY FULL");
            postgres.execute("UPDATE quiet SET id = 3");
        }
    }

    /** Debezium's heartbeats continue, since they do not come from the server. */
    @Test
    @Tag("extended")
    void aStalledStreamIsUnhealthyAndAQuietOneIsNot() throws Exception {
        DeclaredTable.shortenLagLimit();
        postgres.execute("CREATE USER modest REPLICATION; GRANT CREATE ON DATABASE postgres TO modest;"
                + " CREATE TABLE stalled (id INT PRIMARY KEY); CREATE TABLE calm (id INT PRIMARY KEY);"
                + " ALTER TABLE calm OWNER TO modest");
        try (DeclaredTable stalled = declare("stalled", "id INT", Map.of("slot.name", "stalled"));
                DeclaredTable calm = declare("calm", "id INT", Map.of("username", "modest", "slot.name", "calm"))) {
            stalled.awaitProblem(problem -> problem == null);
            calm.awaitProblem(problem -> problem == null || !problem.isStarting());
            String sender = postgres.execute("SELECT active_pid FROM pg_replication_slots WHERE slot_name = 'stalled'");
            ServerProcess.run(List.of("sh", "-c", "kill -STOP " + sender));
            try {
                postgres.execute("INSERT INTO stalled VALUES (1)");
                stalled.awaitProblem(problem -> String.valueOf(problem).contains("a minute behind"));
                calm.assertNoLastingLag();
            } finally {
                ServerProcess.run(List.of("sh", "-c", "kill -CONT " + sender));
            }
            stalled.await("1");
            stalled.awaitProblem(problem -> problem == null);
        }
    }

    @Test
    void theInactiveSlotOfARestartingStreamIsNotTakenOver() throws Exception {
        postgres.execute("CREATE DATABASE twice");
        try (Connection other = DriverManager.getConnection(
                        "jdbc:postgresql://127.0.0.1:" + postgres.port() + "/twice", PostgresServer.USER, "any");
                Statement statement = other.createStatement()) {
            statement.execute("CREATE TABLE wanted (id INT PRIMARY KEY); INSERT INTO wanted VALUES (1)");
            statement.execute("SELECT pg_create_logical_replication_slot('millrace_twice', 'pgoutput')");
            statement.execute("SET application_name = 'Millrace millrace_twice'");
            try (DeclaredTable wanted = declare("wanted", "id INT", Map.of("database-name", "twice"))) {
                wanted.await("1");
                assertThat(postgres.execute("SELECT slot_name FROM pg_replication_slots WHERE database = 'twice'")
                                .lines())
                        .containsExactlyInAnyOrder("millrace_twice", "millrace_twice_2");
            }
            // Now the stream is like a restored copy, whose original has read on from the same slot.
            String isActive = "SELECT active FROM pg_replication_slots WHERE slot_name = 'millrace_twice_2'";
            Await.until("the slot is free", () -> postgres.execute(isActive).equals("f"));
            statement.execute("SET application_name = 'Millrace millrace_twice_2'; INSERT INTO wanted VALUES (2)");
            statement.execute("SELECT pg_replication_slot_advance('millrace_twice_2', pg_current_wal_lsn())");
            try (DeclaredTable wanted = declare("wanted", "id INT", Map.of("database-name", "twice"))) {
                wanted.await("1", "2");
                assertThat(postgres.execute(isActive)).isEqualTo("f");
            }
        }
    }

    @Test
    void rowsThatChangeWithoutTheLogAreCopiedAgain() throws Exception {
        postgres.execute("""
                CREATE TABLE sales (id INT PRIMARY KEY, n INT) PARTITION BY RANGE (id);
                CREATE TABLE sales_low PARTITION OF sales FOR VALUES FROM (0) TO (10);
                CREATE TABLE sales_high PARTITION OF sales FOR VALUES FROM (10) TO (20);
                INSERT INTO sales VALUES (1, 1)""");
        try (DeclaredTable sales = declare("sales", "id INT, n INT")) {
            sales.await("1, 1");
            postgres.execute("INSERT INTO sales VALUES (11, 2)");
            sales.await("1, 1", "11, 2");
            postgres.execute("TRUNCATE sales_low");
            sales.await("11, 2");
            postgres.execute("CREATE TABLE next (id INT PRIMARY KEY, n INT); INSERT INTO next VALUES (5, 5);"
                    + " DROP TABLE sales; ALTER TABLE next RENAME TO sales");
            sales.await("5, 5");
            postgres.execute("ALTER TABLE sales ADD tier TEXT DEFAULT 'basic'");
            try (DeclaredTable wider = declare("sales", "id INT, tier STRING")) {
                wider.await("5, basic");
                postgres.execute("ALTER TABLE sales RENAME n TO m; INSERT INTO sales VALUES (6, 6)");
                assertThat(sales.awaitRefusal()).contains("public.sales has no column n");
                wider.await("5, basic", "6, basic");
            }
        }
    }

    @Test
    void migrationsThatRewriteValuesLeadToACopyAndOthersDoNot() throws Exception {
        postgres.execute("""
                CREATE TYPE stage AS ENUM ('new', 'payed'); CREATE DOMAIN stages AS stage[];
                CREATE TABLE prices (id INT PRIMARY KEY, v INT, s stage, past stages); INSERT INTO prices VALUES (1, 12, 'payed', '{new}')""");
        try (DeclaredTable prices = declare("prices", "id INT, v BIGINT, s STRING")) {
            prices.await("1, 12, payed");
            postgres.execute("VACUUM FULL prices");
            postgres.execute("ALTER TYPE stage ADD VALUE 'sent' BEFORE 'new'");
            postgres.execute("INSERT INTO prices VALUES (2, 3, 'sent')");
            prices.await("1, 12, payed", "2, 3, sent");
            prices.awaitProblem(problem -> problem == null);
            assertThat(prices.history()).as("no second copy").hasSize(2);
            postgres.execute("ALTER TABLE prices ALTER v TYPE INT USING v * 100");
            prices.await("1, 1200, payed", "2, 300, sent");
            postgres.execute("ALTER TYPE stage RENAME VALUE 'payed' TO 'paid'");
            prices.await("1, 1200, paid", "2, 300, sent");
        }
    }

    /** The same statements follow the snapshot twice, so the new log has commits at or near the positions of the old one. */
    @Test
    @Tag("extended")
    void aRestoredDatabaseIsCopiedAgainAndOneThatCrashedIsNot() throws Exception {
        postgres.execute("CREATE TABLE undone (id INT PRIMARY KEY); INSERT INTO undone VALUES (1)");
        try (DeclaredTable undone = declare("undone", "id INT")) {
            undone.await("1");
            postgres.execute("INSERT INTO undone VALUES (2)");
            undone.await("1", "2");
        }
        postgres.restart(); // the slot forgets what was confirmed
        postgres.takeSnapshot();
        try (DeclaredTable undone = declare("undone", "id INT")) {
            undone.awaitProblem(problem -> problem == null);
            postgres.execute("INSERT INTO undone VALUES (3)");
            undone.await("1", "2", "3");
            assertThat(undone.history()).as("no second copy").hasSize(3);
        }
        postgres.restoreSnapshot();
        postgres.execute("INSERT INTO undone VALUES (4)");
        postgres.execute("CREATE TABLE filler AS SELECT generate_series(1, 20000)");
        try (DeclaredTable undone = declare("undone", "id INT")) {
            undone.await("1", "2", "4");
        }
    }

    @Test
    void rowsMayShareAKeyWithinATransaction() throws Exception {
        postgres.execute("""
                CREATE TABLE places (id INT PRIMARY KEY DEFERRABLE, v TEXT); ALTER TABLE places REPLICA IDENTITY FULL;
                INSERT INTO places VALUES (1, 'a'), (2, 'a'), (3, 'c');
                CREATE TABLE places_old (id INT PRIMARY KEY, v TEXT); INSERT INTO places_old VALUES (9, 'z')""");
        try (DeclaredTable places = declare("places", "id INT, v STRING", Map.of("table-name", "places|places_old"))) {
            places.await("1, a", "2, a", "3, c", "9, z");
            places.awaitProblem(problem -> problem == null);
            postgres.execute("UPDATE places SET id = id + 1");
            places.await("2, a", "3, a", "4, c", "9, z");
            postgres.execute("""
                    SET CONSTRAINTS ALL DEFERRED;
                    INSERT INTO places VALUES (2, 'new'), (3, 'brief'); DELETE FROM places WHERE (id, v) IN ((2, 'a'), (3, 'brief'));
                    INSERT INTO places_old VALUES (4, 'moved'); DELETE FROM places WHERE id = 4; UPDATE places_old SET v = 'y' WHERE id = 9""");
            places.await("2, new", "3, a", "4, moved", "9, y");
        }
    }

    @Test
    void aTableThatIsCopiedAgainIsUnhealthyUntilTheCopyIsDelivered() throws Exception {
        postgres.execute("CREATE TABLE swapped (id INT PRIMARY KEY); INSERT INTO swapped VALUES (1)");
        try (DeclaredTable swapped = declare("swapped", "id INT")) {
            swapped.await("1");
            swapped.awaitProblem(problem -> problem == null);
            swapped.holdCommits();

            postgres.execute("CREATE TABLE successor (id INT PRIMARY KEY); INSERT INTO successor VALUES (2);"
                    + " DROP TABLE swapped; ALTER TABLE successor RENAME TO swapped");
            swapped.await("2");
            assertThat(swapped.problem()).as("the copy is in the topic").isNotNull();
            swapped.awaitBoundary();
            assertThat(swapped.problem()).as("the pipeline may take the copy").isNotNull();

            swapped.releaseCommits();
            swapped.awaitProblem(problem -> problem == null);
        }
    }

    @Test
    void edgeValuesAreTheSameInTheCopyAndInChangesAndTruncateEmptiesOneTable() throws Exception {
        postgres.execute("""
                CREATE TYPE pair AS (a INT, b TEXT);
                CREATE TABLE edge_1 (id INT PRIMARY KEY, d DATE NOT NULL, old DATE, t TIME, ts TIMESTAMP, tz TIMESTAMPTZ, utc TIMESTAMPTZ,
                    span INTERVAL, grid INT[] NOT NULL, words TEXT[], spans INTERVAL[], p pair, n NUMERIC);
                CREATE TABLE edge_2 (LIKE edge_1 INCLUDING ALL)""");
        String values = """
                'infinity', '0044-03-15 BC', '24:00', '-infinity', 'infinity', '2024-05-01 10:00+02', '1 day 2 hours', '{{1,2},{3,NULL}}',
                ARRAY['a,b', 'NULL', '"'], '{1 day}', (1, 'x'), 'NaN')""";
        String row = ", +100000-07-01, -0043-03-15, 24:00:00, -4750-07-01T00:00, +100000-07-01T00:00, 2024-05-01T08:00,"
                + " P0Y0M1DT2H0M0S, [[1,2],[3,null]], [\"a,b\",\"NULL\",\"\\\"\"], [\"1 day\"], (1,x)";
        postgres.execute("INSERT INTO edge_1 VALUES (1, " + values);
        try (DeclaredTable edge = declare(
                "edge",
                "id INT, d DATE, `old` DATE, t STRING, ts TIMESTAMP(6), tz TIMESTAMP_LTZ(6), utc TIMESTAMP(6), span STRING, grid STRING,"
                        + " words STRING, spans STRING, p STRING",
                Map.of("table-name", "edge_1|edge_2"))) {
            edge.await(1 + row);
            postgres.execute("INSERT INTO edge_2 VALUES (2, " + values);
            edge.await(1 + row, 2 + row);
            postgres.execute("TRUNCATE edge_1; INSERT INTO edge_1 VALUES (3, " + values);
            edge.await(2 + row, 3 + row);
        }
    }

    /** Earlier releases had a slot for each table. The first stored Debezium's offset alone, and later ones what was copied too. */
    @Test
    void slotsOfAnEarlierReleaseBecomeOneWithoutACopy() throws Exception {
        postgres.execute("CREATE USER earlier SUPERUSER"); // and so these tables have a stream of their own
        Map<String, String> user = Map.of("username", "earlier");
        storeEarlierFeed("kept", "");
        storeEarlierFeed(
                "drained",
                ",[{\"millrace\":\"schema\"},{\"version\":1,\"tables\":{\"public.drained\":\"%s\"},"
                        + "\"partitions\":[],\"columns\":{\"id\":\""
                        + UUID.nameUUIDFromBytes("1 INTEGER".getBytes(UTF_8))
                                .toString()
                                .substring(0, 8) + "\"}}]");
        postgres.execute("INSERT INTO kept VALUES (2); INSERT INTO drained VALUES (2), (3)");
        try (DeclaredTable kept = declare("kept", "id INT", user)) {
            kept.await("2");
            postgres.execute("DELETE FROM drained WHERE id = 3");
            try (DeclaredTable drained = declare("drained", "id INT", user)) {
                drained.awaitProblem(problem -> problem == null);
                postgres.execute("INSERT INTO drained VALUES (4)");
                drained.await("2", "4"); // a copy would have brought row 1
                Await.until(
                        "one slot is left",
                        () -> postgres.execute(
                                        "SELECT slot_name FROM pg_replication_slots UNION ALL SELECT pubname FROM pg_publication")
                                .lines()
                                .filter(name -> name.matches("millrace_(kept|drained)"))
                                .toList()
                                .equals(List.of("millrace_kept", "millrace_kept")));
            }
        }
    }

    /** @param more further entries of the position, in which {@code %s} is the id of the table */
    private static void storeEarlierFeed(String table, String more) throws Exception {
        postgres.execute(
                "CREATE TABLE T (id INT PRIMARY KEY); INSERT INTO T VALUES (1); CREATE PUBLICATION millrace_T FOR TABLE T"
                        .replaceAll("(?<![A-Z])T\\b", table));
        String lsn = postgres.execute(
                "SELECT lsn - '0/0' FROM pg_create_logical_replication_slot('millrace_" + table + "', 'pgoutput')");
        String id = postgres.execute(
                "SELECT prrelid || '/' || oid FROM pg_publication_rel WHERE prrelid = '" + table + "'::regclass");
        String position = "[[{\"server\":\"millrace\"},{\"lsn\":" + lsn + ",\"txId\":700,\"ts_usec\":1768000000000000}]"
                + more.formatted(id) + "]";
        KafkaClients clients = KafkaClients.of(broker.bootstrapServers(), "test");
        try (Admin admin = clients.admin();
                Producer<byte[], byte[]> producer = clients.producer(ProducerProfile.BULK)) {
            TopicAdmin topics = new TopicAdmin(admin, Await.LIMIT);
            topics.createIfMissing(CompactedTopic.newTopic("millrace.feed." + table, Map.of()));
            topics.createIfMissing(CompactedTopic.newMarkerTopic(InternalTopics.FEEDS));
            producer.send(new ProducerRecord<>(
                            InternalTopics.FEEDS, ("millrace.feed." + table).getBytes(UTF_8), position.getBytes(UTF_8)))
                    .get();
        }
    }

    /** What a transaction wrote before its table was published is in no log, and in no copy that began before its commit. */
    @Test
    void aJoiningTableWaitsForItsOpenTransactionsWhileOthersRun() throws Exception {
        postgres.execute(
                "CREATE TABLE running (id INT PRIMARY KEY); CREATE TABLE joining (id INT PRIMARY KEY, span INTERVAL)");
        try (DeclaredTable running = declare("running", "id INT");
                Connection open = DriverManager.getConnection(postgres.jdbcUrl(), PostgresServer.USER, "any");
                Statement statement = open.createStatement()) {
            running.awaitProblem(problem -> problem == null);
            open.setAutoCommit(false);
            statement.execute("INSERT INTO joining VALUES (1, '1 day 0.5 s')");
            try (DeclaredTable joining = declare("joining", "id INT, span BIGINT")) {
                joining.awaitProblem(
                        problem -> problem != null && problem.message().contains("open transactions"));
                postgres.execute("INSERT INTO running VALUES (1)");
                running.await("1");
                open.commit();
                joining.await("1, 86400500000");
            }
        }
    }

    /** Such a user can neither add a table to a publication nor mark a position in the log. */
    @Test
    void aUserWithoutRightsKeepsItsOwnPublicationAndIsToldOfMissedChanges() throws Exception {
        postgres.execute(
                "CREATE USER reader REPLICATION; CREATE TABLE granted (id INT PRIMARY KEY); INSERT INTO granted VALUES (1);"
                        + " GRANT SELECT ON granted TO reader; CREATE PUBLICATION millrace_granted FOR TABLE granted;"
                        + " CREATE PUBLICATION millrace_news FOR TABLE granted;"
                        + " DO $$ DECLARE f regprocedure; BEGIN FOR f IN SELECT oid FROM pg_proc WHERE proname = 'pg_logical_emit_message'"
                        + " LOOP EXECUTE 'REVOKE EXECUTE ON FUNCTION ' || f || ' FROM PUBLIC'; END LOOP; END $$");
        Map<String, String> changesOnly =
                Map.of("username", "reader", "table-name", "granted", "scan.startup.mode", "latest-offset");
        try (DeclaredTable granted = declare("granted", "id INT", Map.of("username", "reader"));
                DeclaredTable news = declare("news", "id INT", changesOnly)) {
            granted.await("1");
            news.awaitProblem(problem -> problem == null);
            postgres.execute("INSERT INTO granted VALUES (2)");
            granted.awaitProblem(problem -> problem == null || !problem.isStarting());
            granted.await("1", "2");
            news.await("2");
        }
        // The slot delivers no commit after this one, so only the sender's progress can end the new copy.
        postgres.execute("ALTER TABLE granted ADD COLUMN note TEXT DEFAULT 'n'");
        try (DeclaredTable granted = declare("granted", "id INT, note STRING", Map.of("username", "reader"))) {
            granted.await("1, n", "2, n");
        }
        postgres.execute("SELECT pg_drop_replication_slot('millrace_news')");
        assertThat(refusal("news", "id INT", changesOnly))
                .contains("changes of public.granted were missed", "Start the pipeline again");
        try (DeclaredTable news = declare("news", "id INT", changesOnly)) {
            news.awaitProblem(problem -> problem == null || !problem.isStarting());
        }
    }

    @Test
    void rarerTypesAreTheSameInTheCopyAndInChanges() throws Exception {
        postgres.execute("""
                CREATE TYPE mood AS ENUM ('ok'); CREATE DOMAIN day AS DATE; CREATE DOMAIN cents AS NUMERIC(9, 2);
                CREATE TABLE rare (id INT PRIMARY KEY, e mood, es mood[], d day, c cents, m MONEY, tz TIMETZ, b BIT(9), vb VARBIT, x XML,
                    v TSVECTOR, ip INET, r INT4RANGE, mr INT4MULTIRANGE, p POINT, ch CHAR(3), nm NAME, f REAL, nan FLOAT8, inf NUMERIC,
                    ns NUMERIC[], bs BYTEA[], tss TIMESTAMPTZ[], flags BOOL[], old TIMESTAMP, oldtz TIMESTAMPTZ, neg INTERVAL, lsn PG_LSN)""");
        String insert = """
                INSERT INTO rare VALUES (%d, 'ok', '{ok}', '2024-02-29', 1.5, -1234.5, '10:00+02', B'100000001', B'101', '<a/>', 'a b',
                    '10.0.0.0/8', '[1,3)', '{[1,3)}', '(1,2)', 'c', 'n', 1234567, 'NaN', 'Infinity', '{1.50}', ARRAY['a'::bytea],
                    '{2024-05-01 10:00Z}', '{t,f}', '1000-01-01 10:00', '1800-01-01 10:00Z', '-1 year 1.000001 s', '0/1')""";
        postgres.execute(insert.formatted(1));
        try (FollowedTable rare = follow("rare")) {
            rare.await("{\"id\":1}", row -> row != null);
            postgres.execute(insert.formatted(2));
            rare.assertRowsAgree();
        }
    }
}
