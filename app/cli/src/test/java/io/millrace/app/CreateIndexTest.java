package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Indexes from files and from the SQL port, through changes of their tables. */
@Tag("slow")
class CreateIndexTest {
    private static final String FILL =
            "INSERT INTO people SELECT n, 'User' || n, n % 1000 FROM generate_series(1, 2000) g(n)";
    private static final String CREATED = "SELECT indexname FROM pg_indexes WHERE indexname NOT LIKE '%pkey'";

    @TempDir
    private Path folder;

    private void define() throws IOException {
        Files.writeString(folder.resolve("millrace.yaml"), "dialect: postgres\n");
        Files.writeString(
                folder.resolve("people.sql"), "CREATE TABLE people (id int PRIMARY KEY, email text, team int);");
        Files.writeString(
                folder.resolve("listed.sql"), "CREATE MATERIALIZED VIEW listed AS SELECT id, email FROM people;");
    }

    private static void awaitPath(PortScript db, String read, String path) throws Exception {
        RunningFolder.until(
                read + " uses " + path,
                () -> db.run("EXPLAIN ANALYZE SELECT id FROM " + read).contains(path));
    }

    @Test
    void anIndexFollowsItsTableAndRestartsNothing() throws Exception {
        define();
        Files.writeString(
                folder.resolve("rights.sql"),
                "CREATE POLICY own ON people USING (email = auth.uid()); CREATE INDEX owned ON people (email);"
                        + "GRANT SELECT ON people TO authenticated;");
        try (RunningFolder up =
                        new RunningFolder(folder, 1, "--allow-ddl", "--jwt-sql", "--jwt-secret", Signatures.SECRET);
                PortScript db = up.port()) {
            assertThat(db.run(FILL + " ;; REFRESH MATERIALIZED VIEW listed")).isEqualTo("2000 0");
            String epoch = db.run("SELECT millrace_epoch('listed')");
            assertThat(db.run(
                            "CREATE INDEX by_mail ON listed (lower(email)) ;; CREATE INDEX ON people (team DESC, id)"))
                    .isEqualTo("0 0");
            assertThat(db.run("EXPLAIN ANALYZE SELECT id FROM listed WHERE lower(email) = 'user7'"))
                    .contains("using by_mail on listed (rows=1 ");
            assertThat(db.run("SELECT millrace_epoch('listed')"))
                    .isEqualTo(epoch)
                    .startsWith("[");
            assertThat(db.run("CREATE INDEX by_mail ON listed (id)")).startsWith("42P07");
            assertThat(db.run("CREATE INDEX ON listed (missing)")).startsWith("42703");
            assertThat(db.run("BEGIN; CREATE INDEX undone ON listed (email); ROLLBACK ;; " + CREATED))
                    .contains("by_mail")
                    .doesNotContain("undone");

            String asUser = "/api/sql?access_token=" + Signatures.token("'sub':'User7'", Signatures.NEVER);
            assertThat(up.post(asUser, Map.of("sql", "SELECT id FROM people")).path("rows"))
                    .hasSize(1);
            assertThat(up.post(asUser, Map.of("sql", "SELECT id FROM people WHERE team = 7 OR id = 8"))
                            .path("rows"))
                    .hasSize(1);
            assertThat(up.post(asUser, Map.of("sql", "EXPLAIN SELECT id FROM people"))
                            .toString())
                    .contains("using owned on people (under row policies)");

            assertThat(
                            db.run(
                                    "ALTER TABLE people RENAME team TO squad ;; ALTER MATERIALIZED VIEW listed RENAME TO shown"))
                    .isEqualTo("0 0");
            awaitPath(db, "people WHERE squad = 7", "using people_team_id_idx on people (rows=2 ");
            awaitPath(db, "shown WHERE lower(email) = 'user7'", "using by_mail on shown (rows=1 ");
            assertThat(db.run("ALTER TABLE people DROP squad ;; DROP MATERIALIZED VIEW shown ;; DROP INDEX owned ;; "
                            + CREATED))
                    .isEqualTo("0 0 0 []");
            assertThat(folder.resolve("by_mail.sql")).doesNotExist();
            assertThat(folder.resolve("rights.sql"))
                    .content()
                    .contains("POLICY")
                    .doesNotContain("INDEX");
        }
    }

    @Test
    @Tag("extended")
    void anIndexOfAFileSurvivesAKillAndReachesAReplica(@TempDir Path elsewhere) throws Exception {
        define();
        String read = "listed WHERE lower(email) = 'user7'";
        String path = "using by_mail on listed (rows=1 ";
        try (RunningFolder up = RunningFolder.inChildJvm(folder, 1);
                PortScript db = up.port()) {
            assertThat(db.run(FILL)).isEqualTo("2000");
            Files.writeString(
                    folder.resolve("indexes.sql"),
                    "SET 'table.sql-dialect' = 'flink'; CREATE INDEX by_mail ON `listed` (LOWER(email));");
            awaitPath(db, read, path);
        }
        try (RunningFolder up = new RunningFolder(folder, 1);
                PortScript db = up.port();
                CommandProcess serve = CommandProcess.start(
                        elsewhere,
                        "serve",
                        "--port=0",
                        "--sql-port=0",
                        "--broker",
                        up.place().broker())) {
            awaitPath(db, read, path);
            RunningFolder.until("the replica listens", () -> (serve.out() + serve.err()).contains("postgresql://"));
            try (PortScript replica = new PortScript(
                    (serve.out() + serve.err()).replaceFirst("(?s).*(postgresql://[\\w.:/]+).*", "jdbc:$1"))) {
                awaitPath(replica, read, path);
            }
        }
    }
}
