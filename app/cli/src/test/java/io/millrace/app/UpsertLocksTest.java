package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testkit.PostgresServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The locks of an upsert that starts again because another transaction has committed, on the real server and in a real PostgreSQL. */
@Tag("programs")
class UpsertLocksTest {
    private static final String TABLE =
            "CREATE TABLE slots (id serial PRIMARY KEY, slot int UNIQUE, hits int DEFAULT 1);";

    @TempDir
    private static Path folder;

    private static PostgresServer postgres;
    private static RunningFolder up;

    private final ExecutorService threads = Executors.newCachedThreadPool();

    enum Database {
        MILLRACE,
        POSTGRES;

        PortScript connect() throws Exception {
            return this == MILLRACE ? up.port() : new PortScript(postgres.jdbcUrl());
        }
    }

    @BeforeEach
    void start() throws Exception {
        if (postgres == null) {
            postgres = PostgresServer.start("jit=off");
            postgres.execute(TABLE);
            Files.writeString(folder.resolve("millrace.yaml"), "dialect: postgres\n");
            Files.writeString(folder.resolve("slots.sql"), TABLE);
            up = new RunningFolder(folder, 0);
        }
        for (Database database : Database.values()) {
            try (PortScript db = database.connect()) {
                RunningFolder.until(
                        "it takes writes", () -> db.run("DELETE FROM slots").matches("\\d+"));
            }
        }
    }

    @AfterEach
    void stopThreads() {
        threads.shutdownNow();
    }

    @AfterAll
    static void stop() throws Exception {
        if (postgres != null) {
            postgres.close();
            up.close();
        }
    }

    @ParameterizedTest
    @EnumSource
    void aRowThatNoLongerConflictsIsNotLocked(Database database) throws Exception {
        try (PortScript db = database.connect();
                PortScript writer = database.connect()) {
            assertThat(db.run("INSERT INTO slots VALUES (-1, 1) ;; BEGIN ;; UPDATE slots SET slot = 2"))
                    .isEqualTo("1 0 1");
            Future<String> upsert = threads.submit(() -> writer.run("BEGIN ;; " + upsert("(1)")));
            awaitWaiter(db);
            db.run("COMMIT");

            assertThat(upsert.get()).isEqualTo("0 1");
            assertThat(db.run(tryLock(2))).isEqualTo("[2]");
        }
    }

    @ParameterizedTest
    @EnumSource
    void anUpsertThatWaitsForARowDoesNotHoldItsUniqueValue(Database database) throws Exception {
        try (PortScript db = database.connect();
                PortScript owner = database.connect();
                PortScript writer = database.connect()) {
            assertThat(db.run(upsert("(1)") + " ;; BEGIN ;; " + tryLock(1))).isEqualTo("1 0 [1]");
            Future<String> upsert = threads.submit(() -> writer.run("BEGIN ;; " + upsert("(1), (2)") + " ;; COMMIT"));
            awaitWaiter(db);
            assertThat(owner.run(upsert("(2)") + " ;; BEGIN ;; " + tryLock(2))).isEqualTo("1 0 [2]");
            db.run("COMMIT");
            RunningFolder.until(
                    "the writer has slot 1", () -> db.run(tryLock(1)).startsWith("55P03"));
            awaitWaiter(db);

            assertThat(owner.run("DELETE FROM slots WHERE slot = 2 ;; COMMIT")).isEqualTo("1 0");
            assertThat(upsert.get()).isEqualTo("0 2 0");
            assertThat(db.run("SELECT slot, hits FROM slots")).isEqualTo("[1|2, 2|1]");
        }
    }

    private static String upsert(String slots) {
        return "INSERT INTO slots (slot) VALUES " + slots + " ON CONFLICT (slot) DO UPDATE SET hits = slots.hits + 1";
    }

    private static String tryLock(int slot) {
        return "SELECT slot FROM slots WHERE slot = " + slot + " FOR UPDATE NOWAIT";
    }

    /** Asks in the second session, since PostgreSQL reads that view only once in a transaction. */
    private static void awaitWaiter(PortScript db) throws Exception {
        RunningFolder.until(
                "a session waits for a lock",
                () -> db.run("B:SELECT count(*) FROM pg_stat_activity WHERE wait_event_type = 'Lock'")
                        .equals("[1]"));
    }
}
