package io.millrace.connect.cdc;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.backbone.BrokerOptions;
import io.millrace.backbone.EmbeddedBroker;
import io.millrace.testkit.Await;
import io.millrace.testkit.PostgresServer;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** While a table is copied for a further column, its other readers continue, and see only states that the database had. */
@Tag("programs")
class WideningTest {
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

    private static Map<String, String> options(String table) {
        return new HashMap<>(Map.of(
                "hostname", "127.0.0.1",
                "port", Integer.toString(postgres.port()),
                "username", PostgresServer.USER,
                "password", "any",
                "database-name", "postgres",
                "schema-name", "public",
                "table-name", table,
                "slot.name", table,
                "scan.columns", "read"));
    }

    /** Its copies fail while it may not connect, and its stream keeps the connections that it has. */
    private static Map<String, String> optionsOfOwner(String table) throws Exception {
        postgres.execute(
                "CREATE USER %1$s REPLICATION; GRANT CREATE ON DATABASE postgres TO %1$s; ALTER TABLE %1$s OWNER TO %1$s"
                        .formatted(table));
        Map<String, String> options = options(table);
        options.put("username", table);
        return options;
    }

    private static DeclaredTable declare(String columns, Map<String, String> options) throws Exception {
        return new DeclaredTable(
                new PostgresConnector(), broker.bootstrapServers(), options.get("table-name"), columns, options);
    }

    private static FollowedTable follow(Map<String, String> options) throws Exception {
        return FollowedTable.start(
                new PostgresConnector(), broker.bootstrapServers(), options.get("table-name"), List.of("id"), options);
    }

    /** The copy waits for a lock, and then sees a transaction that takes the log much longer to deliver. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCopiedRowIsNotAheadOfTheLog(boolean isByDebezium) throws Exception {
        String table = "accounts_" + isByDebezium;
        postgres.execute(
                "CREATE TABLE %1$s (id int PRIMARY KEY, n int, owner text); INSERT INTO %1$s VALUES (1, 1, 'a'), (2, 1, 'b')"
                        .formatted(table));
        Map<String, String> options = options(table);
        if (isByDebezium) {
            options.put("debezium.column.mask.with.3.chars", "public.other.secret");
        }
        try (DeclaredTable amounts = declare("id INT, n INT", options);
                FollowedTable feed = follow(options);
                Connection connection = DriverManager.getConnection(postgres.jdbcUrl(), PostgresServer.USER, "any");
                Statement transaction = connection.createStatement()) {
            amounts.await("1, 1", "2, 1");
            feed.await("{\"id\":2}", row -> row != null);
            transaction.execute("BEGIN; LOCK " + table);
            try (DeclaredTable owners = declare("id INT, owner STRING", options)) {
                Await.until(
                        "the copy waits",
                        () -> !postgres.execute(
                                        "SELECT count(*) FROM pg_stat_activity WHERE wait_event_type = 'Lock' AND query NOT ILIKE '%pg\\_%'")
                                .equals("0"));
                transaction.execute("""
                        INSERT INTO %1$s SELECT i, 0 FROM generate_series(10, 3000) i; DELETE FROM %1$s WHERE id > 1;
                        UPDATE %1$s SET n = 2; COMMIT""".formatted(table));

                feed.await("{\"id\":2}", row -> row == null);
                Await.until("the new reader starts", owners::isOpen);
                owners.await("1, a");
                assertThat(feed.sums()).containsExactly(2);
            }
        }
    }

    @Test
    void onlyTheNewReaderWaitsAlsoAfterARestart() throws Exception {
        postgres.execute(
                "CREATE TABLE notes (id int PRIMARY KEY, n int, title text); INSERT INTO notes VALUES (1, 0, 'a'), (2, 0, 'b')");
        Map<String, String> options = optionsOfOwner("notes");
        try (DeclaredTable counts = declare("id INT, n INT", options);
                FollowedTable feed = follow(options)) {
            counts.awaitProblem(problem -> problem == null);
            postgres.execute("ALTER USER notes CONNECTION LIMIT 0");
            try (DeclaredTable titles = declare("id INT, title STRING", options)) {
                titles.awaitProblem(problem -> String.valueOf(problem).contains("could not be copied"));
                postgres.execute("UPDATE notes SET n = 1 WHERE id = 1");

                feed.await("{\"id\":1}", row -> row != null && row.get("n").equals(1));
                assertThat(counts.problem()).isNull();
                assertThat(titles.isOpen()).isFalse();
            }
        }
        try (DeclaredTable titles = declare("id INT, title STRING", options);
                DeclaredTable counts = declare("id INT, n INT", options)) {
            Await.until("the reader of complete columns starts without the database", counts::isOpen);
            counts.await("1, 1", "2, 0");
            counts.awaitBoundary();
            assertThat(titles.isOpen()).isFalse();

            postgres.execute("ALTER USER notes CONNECTION LIMIT -1");
            Await.until("the new reader starts", titles::isOpen);
            titles.await("1, a", "2, b");
        }
    }

    /** PostgreSQL leaves the large value out of the update, and no longer has it. */
    @Test
    void aChangeReachesTheOtherReadersWithoutTheNewValue() throws Exception {
        postgres.execute("""
                CREATE TABLE letters (id int PRIMARY KEY, n int, body text); ALTER TABLE letters ALTER body SET STORAGE EXTERNAL;
                INSERT INTO letters VALUES (1, 0, repeat('a', 9000)), (2, 0, repeat('b', 9000))""");
        Map<String, String> options = optionsOfOwner("letters");
        try (DeclaredTable counts = declare("id INT, n INT", options)) {
            counts.awaitProblem(problem -> problem == null);
            postgres.execute("ALTER USER letters CONNECTION LIMIT 0");
            try (DeclaredTable bodies = declare("id INT, body STRING", options)) {
                bodies.awaitProblem(problem -> String.valueOf(problem).contains("could not be copied"));
                postgres.execute("UPDATE letters SET n = 1; DELETE FROM letters WHERE id = 1");
                counts.await("2, 1");
                assertThat(counts.history()).contains("1, 1");

                postgres.execute("ALTER USER letters CONNECTION LIMIT -1");
                Await.until("the new reader starts", bodies::isOpen);
                bodies.await("2, " + "b".repeat(9000));
            }
        }
    }
}
