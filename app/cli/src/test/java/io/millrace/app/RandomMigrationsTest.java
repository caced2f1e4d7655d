package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.planner.catalog.ProjectFiles;
import io.millrace.testkit.PostgresServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Random transactions of DDL and writes, with savepoints, on the real server and in PostgreSQL. Both give the same answers during a transaction and after it. Until the commit,
 * another session sees no change in tables, views, the catalog or the files. {@code -Doracle.from=N -Doracle.seeds=N} select the transactions.
 */
@Tag("programs")
class RandomMigrationsTest {
    private static final String COLUMNS =
            "SELECT table_name, column_name FROM information_schema.columns WHERE table_name IN ('t0', 't1')";
    private static final String INDEXES = "SELECT relname FROM pg_class WHERE relname IN ('i0', 'i1')";
    private static final List<String> READS = List.of(
            "TABLE t0", "TABLE t1", "TABLE v0", "TABLE v1", "TABLE m0", "TABLE m1", "TABLE versions", COLUMNS, INDEXES);

    /** {@code #} is the number of a table, {@code @} a column, and {@code ?} a value. Views read only columns that stay, as PostgreSQL requires. */
    private static final List<String> STATEMENTS = """
            CREATE TABLE IF NOT EXISTS t# (id serial PRIMARY KEY, n int, a numeric(6, 2)); INSERT INTO t# (n) VALUES (?), (1)
            DROP MATERIALIZED VIEW IF EXISTS m#; DROP VIEW IF EXISTS v#; DROP TABLE IF EXISTS t#; CREATE TABLE t# (id serial PRIMARY KEY, n int, @ int)
            DROP TABLE t#
            INSERT INTO t# (n) VALUES (?) RETURNING id
            INSERT INTO t# (n, @) VALUES (?, '?') RETURNING *
            UPDATE t# SET n = n + 1 WHERE id < ?
            UPDATE t# SET @ = '?.75' WHERE id % 2 = 1
            UPDATE t# SET @ = NULL WHERE id = ?
            UPDATE t# SET @ = id
            DELETE FROM t# WHERE id % 3 = ? % 3
            TRUNCATE t# RESTART IDENTITY
            ALTER TABLE t# ADD @ int DEFAULT ?
            ALTER TABLE t# ADD @ numeric(6, 2)
            ALTER TABLE t# DROP @
            ALTER TABLE t# DROP @; ALTER TABLE t# ADD @ int
            ALTER TABLE t# RENAME a TO b
            ALTER TABLE t# RENAME b TO a
            ALTER TABLE t# ALTER @ TYPE int USING @::numeric::int + 1
            ALTER TABLE t# ALTER @ TYPE numeric(6, 2) USING @::numeric
            ALTER TABLE t# ALTER @ DROP DEFAULT, ALTER @ TYPE text
            ALTER TABLE t# ALTER @ SET NOT NULL
            ALTER TABLE t# ALTER @ DROP NOT NULL
            ALTER TABLE t# ADD CONSTRAINT u# UNIQUE (@)
            ALTER TABLE t# DROP CONSTRAINT u#
            CREATE INDEX i# ON t# (@)
            DROP INDEX IF EXISTS i#
            CREATE OR REPLACE VIEW v# AS SELECT id, n + ? AS n FROM t#; TABLE v#
            DROP VIEW v#
            CREATE MATERIALIZED VIEW m# AS SELECT n, count(*) AS c FROM t# GROUP BY n; TABLE m#
            DROP MATERIALIZED VIEW IF EXISTS m#; CREATE MATERIALIZED VIEW m# WITH (indexes = 'c') AS SELECT sum(n) + ? AS c FROM v#; TABLE m#
            DROP MATERIALIZED VIEW m#
            INSERT INTO versions SELECT count(*) FROM versions
            INSERT INTO versions SELECT count(*) FROM versions
            SAVEPOINT s
            ROLLBACK TO s
            """.lines().toList();

    @TempDir
    private Path folder;

    private final List<String> history = new ArrayList<>();

    @Test
    void ddlTakesEffectAtCommit() throws Exception {
        Files.writeString(folder.resolve("millrace.yaml"), "dialect: postgres\nallow-ddl: true\n");
        long from = Long.getLong("oracle.from", 0);
        try (PostgresServer postgres = PostgresServer.start("jit=off");
                RunningFolder up = new RunningFolder(folder, 0);
                PortScript ours = up.port();
                PortScript theirs = new PortScript(postgres.jdbcUrl())) {
            RunningFolder.until("it has started", () -> up.text("/ready").contains("\"ok\""));
            ours.run("B: SET millrace.read_your_writes = on");
            compare(ours, theirs, "CREATE TABLE versions (n bigint PRIMARY KEY)");
            for (long seed = from; seed < from + Long.getLong("oracle.seeds", 25); seed++) {
                transaction(new SplittableRandom(seed), ours, theirs);
            }
        } catch (AssertionError e) {
            throw new AssertionError(
                    "-Doracle.from=" + from + ", after\n"
                            + String.join("\n", history.subList(Math.max(0, history.size() - 30), history.size()))
                            + e.getMessage(),
                    e);
        }
    }

    private void transaction(SplittableRandom random, PortScript ours, PortScript theirs) throws Exception {
        List<String> committed = observe(theirs);
        Map<Path, String> files = files();
        compare(ours, theirs, random.nextInt(4) == 0 ? "BEGIN ISOLATION LEVEL REPEATABLE READ" : "BEGIN");
        for (int left = 1 + random.nextInt(12); left > 0; left--) {
            String table = Integer.toString(random.nextInt(2));
            boolean exists = compare(ours, theirs, COLUMNS).contains("t" + table);
            attempt(
                    ours,
                    theirs,
                    STATEMENTS
                            .get(exists ? random.nextInt(STATEMENTS.size()) : 0)
                            .replace("#", table)
                            .replace("@", random.nextBoolean() ? "a" : "b")
                            .replace("?", Integer.toString(random.nextInt(6))));
            attempt(
                    ours,
                    theirs,
                    List.of("TABLE t" + table, "TABLE v" + table, INDEXES).get(random.nextInt(3)));
        }
        assertThat(observe(ours)).as("before the commit").isEqualTo(committed);
        assertThat(files()).isEqualTo(files);
        compare(ours, theirs, random.nextInt(5) == 0 ? "ROLLBACK" : "COMMIT");
        List<String> expected = observe(theirs);
        // The materialized views of an altered table may get new versions, which catch up in the background.
        assertThat(withoutMaterializedViews(observe(ours))).isEqualTo(withoutMaterializedViews(expected));
        RunningFolder.until("the views have " + expected, () -> observe(ours).equals(expected));
    }

    private static List<String> withoutMaterializedViews(List<String> answers) {
        return answers.stream().filter(answer -> !answer.startsWith("TABLE m")).toList();
    }

    private void attempt(PortScript ours, PortScript theirs, String statement) throws IOException {
        if (compare(ours, theirs, "SAVEPOINT attempt ;; " + statement).endsWith("error")) {
            compare(ours, theirs, "ROLLBACK TO attempt");
        }
    }

    /** PostgreSQL gets plain views in place of materialized ones. */
    private String compare(PortScript ours, PortScript theirs, String statement) throws IOException {
        String expected = theirs.run(statement.replaceAll("MATERIALIZED | WITH \\(indexes = 'c'\\)", ""));
        String found = ours.run(statement);
        if (!statement.matches("(SAVEPOINT attempt ;; )?(SELECT|TABLE|ROLLBACK TO attempt).*")) {
            history.add(statement.replace("SAVEPOINT attempt ;; ", "") + " -- " + outcome(found));
        }
        assertThat(outcome(found))
                .as("%s gives %s, and in PostgreSQL %s", statement, found, expected)
                .isEqualTo(outcome(expected));
        return outcome(found);
    }

    private static String outcome(String answers) {
        return answers.replaceAll("\\w{5}«[^»]*»", "error");
    }

    private static List<String> observe(PortScript db) throws IOException {
        List<String> answers = new ArrayList<>();
        for (String read : READS) {
            answers.add(read + ": " + PortScript.withoutMessages(db.run("B: " + read)));
        }
        return answers;
    }

    private Map<Path, String> files() throws IOException {
        Map<Path, String> texts = new TreeMap<>();
        for (Path file : ProjectFiles.list(folder)) {
            texts.put(file, Files.readString(file));
        }
        return texts;
    }
}
