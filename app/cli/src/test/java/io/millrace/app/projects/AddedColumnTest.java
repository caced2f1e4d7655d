package io.millrace.app.projects;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.app.CommandRun;
import io.millrace.testkit.Await;
import io.millrace.testkit.PostgresServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Readers of a column that an imported table does not store yet, on the real server. */
@Tag("slow")
@Tag("programs")
@Tag("extended")
class AddedColumnTest {
    private static final int ACCOUNTS = 500;
    private static final Pattern PARTLY_COPIED = Pattern.compile("being copied from the database: [1-9]");

    private final Random random = new Random(0);

    @TempDir
    private Path folder;

    @Test
    void aViewStaysCurrentAndExactThroughTheCopyAndAKill() throws Exception {
        try (PostgresServer database = PostgresServer.start("wal_level=logical");
                Connection writer = DriverManager.getConnection(database.jdbcUrl(), PostgresServer.USER, "")) {
            // Each batch of one row is a transaction of the broker, so a copy takes seconds.
            importAccounts(database, ", debezium.snapshot.fetch.size = '1'");
            int brokerPort;
            try (Server server = start(0)) {
                brokerPort = server.brokerPort();
                Await.until("the project is healthy", () -> server.statusOf("/health") == 200);
                Files.writeString(
                        folder.resolve("fees.sql"),
                        "CREATE MATERIALIZED VIEW fees AS SELECT count(*) AS n, sum(fee) AS fee FROM accounts;");
                Await.until("the copy has begun", () -> isPartlyCopied(server));
                transfer(writer, server);
                assertThat(isPartlyCopied(server))
                        .as("the view did not wait for the copy")
                        .isTrue();
            }
            try (Server server = start(brokerPort)) {
                Await.until("the project is healthy", () -> {
                    transfer(writer, server);
                    return server.statusOf("/health") == 200;
                });
                String fees = Server.ask(writer, "SELECT count(*), sum(fee) FROM accounts");
                assertThat(server.ask("SELECT * FROM fees")).isEqualTo(fees);
                assertThat(server.log()).doesNotContain("copied again");
                assertThat(server.committedStates(List.of("totals")).get("totals"))
                        .isNotEmpty()
                        .allSatisfy(rows ->
                                assertThat(rows).singleElement().asString().startsWith("null|" + 100 * ACCOUNTS + "|"));
            }
        }
    }

    @Test
    void aQueryFetchesOnlyTheColumnsThatItUses() throws Exception {
        try (PostgresServer database = PostgresServer.start("wal_level=logical")) {
            importAccounts(database, "");
            try (Server server = start(0)) {
                Await.until("the project is healthy", () -> server.statusOf("/health") == 200);
                assertThat(server.ask("SELECT balance FROM accounts WHERE id = 7"))
                        .isEqualTo("100");
                assertThat(server.ask("SELECT count(*) FROM accounts")).isEqualTo(String.valueOf(ACCOUNTS));
                assertThat(server.log()).doesNotContain("copied again");

                assertThat(server.ask("SELECT id FROM accounts WHERE fee = 7")).isEqualTo("7");
                assertThat(server.log()).contains("copied again: a query reads fee. Its other readers continue.");
            }
        }
    }

    private void importAccounts(PostgresServer database, String moreOptions) throws Exception {
        database.execute("""
                CREATE TABLE accounts (id int PRIMARY KEY, balance int, fee int, phone text);
                INSERT INTO accounts SELECT i, 100, i, 'phone ' || i FROM generate_series(1, %d) i;
                CREATE VIEW totals AS SELECT sum(balance) AS k, sum(id * balance) AS v FROM accounts""".formatted(ACCOUNTS));
        String url = "postgresql://postgres@127.0.0.1:" + database.port() + "/postgres";
        CommandRun.succeed("init", folder.toString(), "--from", url, "--views");
        Path definitions = folder.resolve("database.sql");
        String columns = "scan.columns = 'read'";
        assertThat(definitions).content().contains(columns);
        Files.writeString(definitions, Files.readString(definitions).replace(columns, columns + moreOptions));
    }

    private Server start(int brokerPort) throws Exception {
        Server server = new Server(folder, brokerPort, List.of(), Map.of("PGPASSWORD", ""));
        try {
            Await.until("the server has started", () -> server.log().contains("Ctrl-C"));
        } catch (AssertionError e) {
            server.close();
            throw e;
        }
        server.ask("SET millrace.read_your_writes = on");
        return server;
    }

    private static boolean isPartlyCopied(Server server) throws Exception {
        return PARTLY_COPIED.matcher(server.get("/api/pipelines").toString()).find();
    }

    /** Moves money between two accounts, and waits until the view has that. */
    private void transfer(Connection writer, Server server) throws Exception {
        Server.ask(
                writer,
                "UPDATE accounts SET balance = balance + CASE id WHEN %1$d THEN 1 ELSE -1 END WHERE id IN (%1$d, %2$d)"
                        .formatted(1 + random.nextInt(ACCOUNTS - 1), ACCOUNTS));
        String expected = Server.ask(writer, "SELECT * FROM totals");
        Await.until("the view follows", () -> server.ask("SELECT * FROM totals").equals(expected));
    }
}
