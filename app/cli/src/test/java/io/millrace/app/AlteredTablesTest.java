package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.backbone.TopicSpec;
import io.millrace.backbone.Topics;
import io.millrace.kafka.KafkaClients;
import io.millrace.kafka.ProducerProfile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What changed definitions, restarts and transactions mean for an editable table and the views that read it. */
@Tag("slow")
class AlteredTablesTest {
    private static final String VIEWS = """
            SET 'table.sql-dialect' = 'flink';
            CREATE MATERIALIZED VIEW total AS SELECT SUM(cents) AS cents FROM accounts;
            CREATE VIEW plain AS SELECT SUM(cents) AS cents FROM accounts;
            CREATE TABLE notes (id INT PRIMARY KEY);
            """;

    @TempDir
    private Path folder;

    @BeforeEach
    void define() throws IOException {
        Files.writeString(folder.resolve("millrace.yaml"), "dialect: postgres\n");
        Files.writeString(folder.resolve("views.sql"), VIEWS);
        Files.writeString(
                folder.resolve("accounts.sql"),
                "-- Stays.\nCREATE TABLE accounts (id serial PRIMARY KEY, name text UNIQUE, cents int);\n");
    }

    @Test
    void viewsAreIsolatedAsTheirTablesAre() throws Exception {
        try (RunningFolder up = new RunningFolder(folder, 1);
                PortScript db = up.port()) {
            db.run("INSERT INTO accounts (cents) VALUES (50), (50)");
            up.awaitRows("total", "100");
            assertThat(
                            db.run(
                                    "BEGIN ISOLATION LEVEL REPEATABLE READ; TABLE notes ;; B: UPDATE accounts SET cents = 60 WHERE id = 1"))
                    .isEqualTo("0 [] 1");
            up.awaitRows("total", "110");
            assertThat(db.run("TABLE total; TABLE plain; DELETE FROM accounts WHERE id = 2; TABLE plain; ROLLBACK"))
                    .isEqualTo("[100] [100] 1 [50] 0");
            for (String view : List.of("total", "plain")) {
                assertThat(
                                db.run(
                                        "BEGIN ISOLATION LEVEL SERIALIZABLE; TABLE " + view
                                                + "; INSERT INTO notes VALUES (1) ;; B: UPDATE accounts SET cents = cents + 1 ;; COMMIT"))
                        .contains("40001");
            }

            up.command("stop", "total");
            assertThat(
                            db.run(
                                    "SET millrace.read_your_writes = on ;; DELETE FROM accounts ;; BEGIN ISOLATION LEVEL SERIALIZABLE; INSERT INTO notes VALUES (1); COMMIT"))
                    .isEqualTo("0 2 0 1 0");
            assertThat(db.run(
                            "BEGIN ISOLATION LEVEL SERIALIZABLE; INSERT INTO notes VALUES (2); TABLE total ;; COMMIT"))
                    .startsWith("55000");
        }
    }

    @Test
    @Tag("extended")
    void rowsSequencesAndReadersSurviveChangesAndKills() throws Exception {
        Path file = folder.resolve("accounts.sql");
        try (RunningFolder up = RunningFolder.inChildJvm(folder, 1, "--allow-ddl");
                PortScript db = up.port()) {
            assertThat(
                            db.run(
                                    "INSERT INTO accounts (name, cents) VALUES ('a', 1), ('b', 2) ;; ALTER TABLE accounts DROP cents"))
                    .startsWith("2 2BP01");
            assertThat(
                            db.run(
                                    "ALTER TABLE accounts ADD tier int NOT NULL DEFAULT 7 ;; UPDATE accounts SET cents = 10 WHERE id = 1"))
                    .isEqualTo("0 1");
            up.awaitRows("total", "12");
            assertThat(db.run("ALTER TABLE accounts RENAME id TO n ;; UPDATE accounts SET cents = 20 WHERE n = 2"))
                    .isEqualTo("0 1");
            up.awaitRows("total", "30");
            assertThat(db.run(
                            "ALTER TABLE accounts ALTER tier TYPE text ;; UPDATE accounts SET cents = 21 WHERE n = 2"))
                    .isEqualTo("0 1");
            up.awaitRows("total", "31");
        }
        assertThat(file).content().startsWith("-- Stays.");
        Files.writeString(
                file, "ALTER TABLE accounts ADD land char(2) NOT NULL DEFAULT 'DE';", StandardOpenOption.APPEND);
        try (RunningFolder up = new RunningFolder(folder, 1);
                PortScript db = up.port()) {
            assertThat(
                            db.run(
                                    "INSERT INTO accounts (name, cents) VALUES ('c', 4) ;; TABLE accounts ;; UPDATE accounts SET name = 'a' WHERE n = 2"))
                    .startsWith("1 [1|a|10|7|DE, 2|b|21|7|DE, 33|c|4|7|DE] 23505");
            up.awaitRows("total", "35");
            String text = Files.readString(file);
            Files.writeString(file, text + "ALTER TABLE accounts ADD CHECK (cents > 5);");
            RunningFolder.until(
                    "the edit is refused",
                    () -> (up.text("/api/pipelines") + up.text("/health")).contains("accounts_cents_check"));
            Files.writeString(file, text);
        }
        try (RunningFolder up = new RunningFolder(folder, 1);
                PortScript db = up.port()) {
            assertThat(db.run("INSERT INTO accounts DEFAULT VALUES RETURNING n"))
                    .isEqualTo("[34]");
            // What a crash leaves between the two steps of an ALTER TABLE that renames the key.
            db.run("INSERT INTO notes VALUES (1)");
            try (Topics topics = new Topics(up.place().broker(), RunningFolder.LIMIT);
                    Producer<byte[], byte[]> producer =
                            KafkaClients.of(up.place().broker(), "test").producer(ProducerProfile.BULK)) {
                String staged = "millrace.version.rename-fc1529cc.millrace.served.notes";
                byte[] row = "{\"code\":1}".getBytes(StandardCharsets.UTF_8);
                topics.create(TopicSpec.of(staged).withPartitions(1).compacted());
                producer.send(new ProducerRecord<>(staged, row, row)).get();
            }
        }
        Files.writeString(folder.resolve("views.sql"), VIEWS.replace("notes (id", "notes (code"));
        try (RunningFolder up = new RunningFolder(folder, 1);
                PortScript db = up.port()) {
            assertThat(db.run("DELETE FROM notes RETURNING code")).isEqualTo("[1]");
        }
    }
}
