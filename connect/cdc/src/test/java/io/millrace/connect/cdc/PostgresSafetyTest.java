package io.millrace.connect.cdc;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.backbone.BrokerOptions;
import io.millrace.backbone.EmbeddedBroker;
import io.millrace.testkit.Await;
import io.millrace.testkit.PostgresServer;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A stream neither fills the disk of its database nor holds up its commits, and outlasts its standbys and its refusals. */
@Tag("programs")
class PostgresSafetyTest {
    private static final String SLOTS = "SELECT count(*) FROM pg_replication_slots";
    private static final String SENDERS = "SELECT count(*) FROM pg_stat_replication";

    private PostgresServer postgres;
    private EmbeddedBroker broker;

    @BeforeEach
    void start() throws Exception {
        broker = EmbeddedBroker.start(BrokerOptions.onAnyPort());
    }

    @AfterEach
    void stop() throws Exception {
        broker.close();
        if (postgres != null) {
            postgres.close();
        }
    }

    private void startDatabase(String fsync) throws Exception {
        postgres = PostgresServer.start("wal_level=logical", "fsync=" + fsync);
        postgres.execute("""
                CREATE ROLE app LOGIN REPLICATION; GRANT CREATE ON DATABASE postgres TO app;
                CREATE TABLE pages (id int PRIMARY KEY, body text); ALTER TABLE pages OWNER TO app; INSERT INTO pages VALUES (1, 'a')""");
    }

    private DeclaredTable declare(Map<String, String> more) throws Exception {
        Map<String, String> options = new HashMap<>(Map.of(
                "hostname", "127.0.0.1",
                "port", Integer.toString(postgres.port()),
                "username", "app",
                "password", "any",
                "database-name", "postgres"));
        options.putAll(more);
        return new DeclaredTable(
                new PostgresConnector(), broker.bootstrapServers(), "pages", "id INT, body STRING", options);
    }

    private void set(String setting, String value) throws Exception {
        postgres.execute("ALTER SYSTEM SET " + setting + " = '" + value + "'");
        postgres.execute("SELECT pg_reload_conf()");
        await("SHOW " + setting, value);
    }

    private void await(String query, String result) throws Exception {
        Await.until(query + " gives " + result, () -> postgres.execute(query).equals(result));
    }

    @Test
    void aNewSlotNeedsALimitButAnExistingOneDoesNot() throws Exception {
        startDatabase("on");
        try (DeclaredTable refused = declare(Map.of())) {
            assertThat(refused.awaitRefusal())
                    .contains("ALTER SYSTEM SET max_slot_wal_keep_size", "slot.unlimited-wal");
        }
        assertThat(postgres.execute(SLOTS)).isEqualTo("0");

        set("max_slot_wal_keep_size", "1GB");
        try (DeclaredTable pages = declare(Map.of())) {
            pages.await("1, a");
        }
        set("max_slot_wal_keep_size", "-1");
        postgres.execute("INSERT INTO pages VALUES (2, 'b')");
        try (DeclaredTable pages = declare(Map.of())) {
            pages.await("1, a", "2, b");
        }
    }

    @Test
    void consentTakesThePlaceOfALimit() throws Exception {
        startDatabase("on");
        try (DeclaredTable pages = declare(Map.of("slot.unlimited-wal", "true"))) {
            pages.await("1, a");
        }
    }

    @Test
    void theStreamLeavesWhileCommitsWouldWaitForIt() throws Exception {
        startDatabase("off");
        try (DeclaredTable pages = declare(Map.of())) {
            pages.await("1, a");
            for (String names : new String[] {"*", "ANY 1 (other, \"debezium streaming\")"}) {
                set("synchronous_standby_names", names);
                pages.awaitProblem(
                        problem -> String.valueOf(problem).contains("synchronous_standby_names is '" + names));
                await(SENDERS, "0");
            }
            set("synchronous_standby_names", "");
            postgres.execute("INSERT INTO pages VALUES (2, 'b')");
            pages.await("1, a", "2, b");
        }
    }

    /** No standby exists, so a commit waits until it is cancelled. The log leaves out the large value, which is then read from the table. */
    @Test
    void aRowSurvivesACommitThatWaitsForItsStandby() throws Exception {
        startDatabase("off");
        postgres.execute(
                "UPDATE pages SET body = (SELECT string_agg(md5(n::text), '') FROM generate_series(1, 300) n)");
        String body = postgres.execute("SELECT body FROM pages");
        try (DeclaredTable pages = declare(Map.of())) {
            pages.await("1, " + body);
            pages.awaitProblem(problem -> problem == null);
            set("synchronous_standby_names", "standby");
            FutureTask<String> update = new FutureTask<>(() -> postgres.execute("UPDATE pages SET id = 2"));
            Thread client = new Thread(update);
            client.start();
            await("SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'SyncRep'", "1");
            await(
                    "SELECT count(*) FROM pg_stat_activity WHERE usename = 'app' AND query ~ 'txid_current_snapshot'",
                    "1");

            postgres.execute("SELECT pg_cancel_backend(pid) FROM pg_stat_activity WHERE wait_event = 'SyncRep'");
            update.get();
            client.join();
            pages.await("2, " + body);
        }
    }

    @Test
    void aRefusedLoginIsRetriedOnlyIfTheStreamHasWorked() throws Exception {
        startDatabase("off");
        try (DeclaredTable mistaken = declare(Map.of("username", "nobody"))) {
            assertThat(mistaken.awaitRefusal()).contains("the database refuses");
        }
        try (DeclaredTable pages = declare(Map.of())) {
            pages.await("1, a");
            postgres.execute("ALTER ROLE app NOLOGIN");
            postgres.execute("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = 'app'");
            pages.awaitProblem(problem -> String.valueOf(problem).contains("the database refuses"));

            postgres.execute("ALTER ROLE app LOGIN; INSERT INTO pages VALUES (2, 'b')");
            pages.await("1, a", "2, b");
        }
    }
}
