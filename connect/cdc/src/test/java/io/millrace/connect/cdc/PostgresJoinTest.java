package io.millrace.connect.cdc;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.backbone.BrokerOptions;
import io.millrace.backbone.EmbeddedBroker;
import io.millrace.testkit.Await;
import io.millrace.testkit.PostgresServer;
import io.millrace.verify.RowPace;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tables join a stream at the moments at which PostgreSQL would go on taking them for unpublished. */
@Tag("programs")
class PostgresJoinTest {
    private PostgresServer postgres;

    /** It is created in steps, each of which waits for the transactions that are open. */
    @Test
    void aTableThatJoinsWhileTheSlotIsCreatedGetsItsChanges() throws Exception {
        try (PostgresServer started = PostgresServer.start("wal_level=logical");
                EmbeddedBroker broker = EmbeddedBroker.start(BrokerOptions.onAnyPort());
                Connection one = connect(started);
                Connection other = connect(started)) {
            postgres = started;
            postgres.execute("CREATE TABLE early (id INT PRIMARY KEY); CREATE TABLE late (id INT PRIMARY KEY)");
            String first = query(one, "SELECT txid_current()");
            try (DeclaredTable early = declare(broker, "early")) {
                awaitSlotWaitsFor(first);
                String second = query(other, "SELECT txid_current()");
                try (DeclaredTable late = declare(broker, "late")) {
                    Await.until(
                            "it waits, or is published",
                            () -> String.valueOf(late.problem()).contains("publication")
                                    || postgres.execute("SELECT count(*) FROM pg_publication_tables")
                                            .equals("2"));
                    one.commit();
                    awaitSlotWaitsFor(second);
                    // This makes the server build its view of the catalog, without what was committed during the first
                    // step.
                    assertThat(query(one, "INSERT INTO late VALUES (1) RETURNING id"))
                            .isEqualTo("1");
                    other.commit();
                    early.awaitProblem(problem -> problem == null);
                    one.commit();
                    assertFollows(late);
                }
            }
        }
    }

    /** It can fail only with a release that {@link PostgresCatalog#remembersUnpublished}. */
    @Test
    @Tag("extended")
    void aTableThatJoinsDuringAWriteGetsItsChanges() throws Exception {
        try (PostgresServer started = PostgresServer.start("wal_level=logical");
                EmbeddedBroker broker = EmbeddedBroker.start(BrokerOptions.onAnyPort());
                Connection open = connect(started)) {
            postgres = started;
            postgres.execute("CREATE TABLE early (id INT PRIMARY KEY); CREATE TABLE late (id INT PRIMARY KEY)");
            try (DeclaredTable early = declare(broker, "early")) {
                early.awaitProblem(problem -> problem == null);
                assertThat(query(open, "INSERT INTO late VALUES (1) RETURNING id"))
                        .isEqualTo("1");
                try (DeclaredTable late = declare(broker, "late")) {
                    late.awaitProblem(problem -> String.valueOf(problem).contains("open transactions"));
                    open.commit();
                    assertFollows(late);
                }
            }
        }
    }

    private void assertFollows(DeclaredTable late) throws Exception {
        late.await("1");
        late.awaitProblem(problem -> problem == null);
        postgres.execute("INSERT INTO late VALUES (2)");
        assertThat(late.compare(new RowPace(0)).samples()).isEmpty();
        late.await("1", "2");
    }

    private static Connection connect(PostgresServer server) throws SQLException {
        Connection connection = DriverManager.getConnection(server.jdbcUrl(), PostgresServer.USER, "any");
        connection.setAutoCommit(false);
        return connection;
    }

    private static String query(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet result = statement.executeQuery(sql)) {
            return result.next() ? result.getString(1) : "";
        }
    }

    private void awaitSlotWaitsFor(String transaction) throws Exception {
        Await.until(
                "the slot waits",
                () -> postgres.execute("SELECT transactionid FROM pg_locks WHERE NOT granted")
                        .equals(transaction));
    }

    private DeclaredTable declare(EmbeddedBroker broker, String table) throws Exception {

        return new DeclaredTable(
                new PostgresConnector(), broker.bootstrapServers(), table, "id INT", DeclaredTable.optionsOf(postgres));
    }
}
