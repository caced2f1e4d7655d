package io.millrace.connect.cdc;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.backbone.BrokerOptions;
import io.millrace.backbone.EmbeddedBroker;
import io.millrace.testkit.PostgresServer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A table of a real PostgreSQL and the log of its changes agree, whatever happens to either. */
@Timeout(value = 120, unit = TimeUnit.SECONDS)
@Tag("programs")
class PostgresCdcTest {
    private static PostgresServer postgres;
    private static EmbeddedBroker broker;

    @BeforeAll
    static void start() throws Exception {
        postgres = PostgresServer.start("wal_level=logical");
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

    private static FollowedTable follow(String table) throws Exception {
        return follow(table, Map.of());
    }

    private static FollowedTable follow(String table, Map<String, String> more) throws Exception {
        Map<String, String> options = new HashMap<>(more);
        options.put("hostname", "127.0.0.1");
        options.put("port", Integer.toString(postgres.port()));
        options.put("username", PostgresServer.USER);
        options.put("password", "any");
        options.put("database-name", "postgres");
        options.put("table-name", table);
        return FollowedTable.start(new PostgresConnector(), broker.bootstrapServers(), table, List.of("id"), options);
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
        postgres.execute("CREATE TABLE letters (id BIGINT PRIMARY KEY, seen INT, body TEXT);"
                + " ALTER TABLE letters ALTER body SET STORAGE EXTERNAL; INSERT INTO letters VALUES (1, 0, (" + text
                + "))");
        try (FollowedTable letters = follow("letters")) {
            letters.await("{\"id\":1}", row -> row != null);
            Object body = letters.row("{\"id\":1}").get("body");
            assertThat(body).asString().hasSize(64_000);
            postgres.execute("UPDATE letters SET seen = 1");
            letters.await("{\"id\":1}", row -> row != null && row.get("seen").equals(1));
            assertThat(letters.row("{\"id\":1}")).containsEntry("body", body);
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
        postgres.execute("SELECT pg_drop_replication_slot('millrace_stock')");
        postgres.execute(
                "DELETE FROM stock WHERE id = 1; UPDATE stock SET n = 20 WHERE id = 2; INSERT INTO stock VALUES (4, 4)");
        try (FollowedTable stock = follow("stock")) {
            stock.await("{\"id\":4}", row -> row != null);
            stock.await("{\"id\":1}", row -> row == null);
            assertThat(stock.keys()).containsExactlyInAnyOrder("{\"id\":2}", "{\"id\":3}", "{\"id\":4}");
            assertThat(stock.row("{\"id\":2}")).containsEntry("n", 20);
        }
        postgres.execute("SELECT pg_drop_replication_slot('millrace_stock')");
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
}
