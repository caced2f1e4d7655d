package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Collations and infinite dates in the constraints, indexes and writes of editable tables. */
@Tag("slow")
class CollatedTablesTest {
    @TempDir
    private Path folder;

    @Test
    void clientsDefineAndUseThem() throws Exception {
        new TestProjectFolder(folder)
                .with("millrace.yaml", "dialect: postgres\n")
                .with(
                        "words.sql",
                        "CREATE TABLE words (id int PRIMARY KEY, word text COLLATE \"sv-x-icu\", name text); CREATE INDEX by_name ON words (name);")
                .with("early.sql", "CREATE MATERIALIZED VIEW early AS SELECT min(name) FROM words;");
        assertThat(CommandRun.succeed("check", folder.toString())).contains("0 warnings");
        try (RunningFolder up = new RunningFolder(folder, 1, "--allow-ddl");
                PortScript db = up.port()) {
            String ordered =
                    "SELECT string_agg(word, '' ORDER BY word) FROM words ;; SELECT name FROM words ORDER BY name DESC LIMIT 1";
            assertThat(db.run("INSERT INTO words VALUES (1, 'ä', 'ä'), (2, 'Z', 'Z'), (3, 'a', 'a') ;; " + ordered))
                    .isEqualTo("3 [aZä] [ä]");
            up.awaitRows("early", "Z");
            assertThat(db.run("CREATE COLLATION \"default\" (provider = icu, locale = 'en-US')"))
                    .isEqualTo("0");
            RunningFolder.until("the order changes", () -> db.run(ordered).equals("[aZä] [Z]"));
            up.awaitRows("early", "a");
            assertThat(db.run("INSERT INTO words SELECT n, 'x', 'n' || n FROM generate_series(4, 3000) n"))
                    .isEqualTo("2997");
            for (String read : new String[] {"WHERE name = 'n7'", "ORDER BY name LIMIT 3", "WHERE name > 'Y'"}) {
                RunningFolder.until(
                        read + " uses the index",
                        () -> db.run("EXPLAIN ANALYZE SELECT id FROM words " + read)
                                .contains("by_name"));
            }

            assertThat(
                            db.run(
                                    "CREATE COLLATION IF NOT EXISTS ci (provider = icu, locale = 'und-u-ks-level2', deterministic = false)"
                                            + " ;; CREATE TABLE users (email varchar(5) COLLATE ci PRIMARY KEY, nick text, until date DEFAULT 'infinity', at timestamptz)"
                                            + " ;; CREATE UNIQUE INDEX ON users (nick COLLATE ci) ;; INSERT INTO users (email, nick, at) VALUES ('Ann', 'A', '-infinity')"))
                    .isEqualTo("0 0 0 1");
            assertThat(db.run("INSERT INTO users VALUES ('ANN', 'b')")).startsWith("23505");
            assertThat(db.run("INSERT INTO users VALUES ('Bo', 'a')")).startsWith("23505");
            assertThat(db.run("INSERT INTO users VALUES ('longer', 'c')")).startsWith("22001");
            assertThat(
                            db.run(
                                    "UPDATE users SET at = until WHERE email = 'aNN' AND until = 'infinity' ;; SELECT email, until, at FROM users"))
                    .isEqualTo("1 [Ann|infinity|infinity]");
            assertThat(up.get("/api/tables/users/ann").path("until").asText()).isEqualTo("infinity");
            assertThat(db.run("DROP COLLATION ci")).startsWith("2BP01");
        }
        assertThat(CommandRun.succeed("check", folder.toString())).doesNotContain("not applied");
    }
}
