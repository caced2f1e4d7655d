package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testkit.PostgresServer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ParameterMetaData;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Editable tables with defaults, sequences and constraints, on the real server and in a real PostgreSQL. */
@Tag("programs")
class OrdinarySchemaTest {
    private static final Path SCRIPTS = Path.of("src/test/resources/schemas");

    @TempDir
    private static Path folder;

    private static PostgresServer postgres;
    private static RunningFolder up;

    @BeforeEach
    void start() throws Exception {
        if (postgres == null) {
            postgres = PostgresServer.start("jit=off");
            Files.writeString(folder.resolve("millrace.yaml"), "dialect: postgres\n");
            Files.writeString(
                    folder.resolve("slots.sql"),
                    "CREATE TABLE slots (id serial PRIMARY KEY, slot int UNIQUE, hits int DEFAULT 1, code uuid);");
            up = new RunningFolder(folder, 0, "--allow-ddl");
            up.addReplica();
            try (PortScript ours = up.port()) {
                RunningFolder.until(
                        "it takes writes",
                        () -> ours.run("DELETE FROM slots WHERE id = 0").equals("0"));
            }
        }
    }

    @AfterAll
    static void stop() throws Exception {
        if (postgres != null) {
            postgres.close();
            up.close();
        }
    }

    private static String url() {
        return "jdbc:" + up.place().sql();
    }

    private static String run(String program, String... arguments) throws Exception {
        Process process = new ProcessBuilder(
                        Stream.concat(Stream.of(postgres.program(program).toString()), Stream.of(arguments))
                                .toList())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
        assertThat(process.waitFor()).as(output).isZero();
        return output;
    }

    private static void compare(List<String> lines) throws Exception {
        List<String> surprises = new ArrayList<>();
        try (PortScript ours = up.port();
                PortScript theirs = new PortScript(postgres.jdbcUrl())) {
            for (String line :
                    lines.stream().filter(line -> !line.startsWith("#")).toList()) {
                String expected = theirs.run(line);
                String found = ours.run(line);
                if (!PortScript.withoutMessages(found).equals(PortScript.withoutMessages(expected))) {
                    surprises.add(line + "\n  Millrace:   " + found + "\n  PostgreSQL: " + expected + "\n");
                }
            }
        }
        assertThat(surprises).isEmpty();
    }

    @Test
    void aNumericWithoutAScaleIsNotRounded() throws Exception {
        try (PortScript db = up.port()) {
            assertThat(db.run("CREATE TABLE dust (id int PRIMARY KEY, free numeric, cents numeric(10, 2))"))
                    .isEqualTo("0");
            for (String write : List.of(
                    "INSERT INTO dust VALUES (1, 4e-19, 0)",
                    "INSERT INTO dust VALUES (1, '0.0000000000000000004', 0)",
                    "COPY dust FROM STDIN <<1\t4e-19\t0⏎")) {
                assertThat(db.run(write)).as(write).startsWith("22003").contains("18 decimal places");
            }
            assertThat(db.run(
                            "INSERT INTO dust VALUES (1, 1 / 3.0, 0.125) ;; SELECT cents FROM dust ;; DROP TABLE dust"))
                    .isEqualTo("1 [0.13] 0");
        }
    }

    @Test
    void aDumpLoadsAndItsTablesBehaveTheSame(@TempDir Path other) throws Exception {
        postgres.execute(Files.readString(SCRIPTS.resolve("shop.sql")));
        String dump = other.resolve("dump.sql").toString();
        run("pg_dump", "-U", PostgresServer.USER, "-f", dump, postgres.jdbcUrl().substring("jdbc:".length()));
        assertThat(run(
                        "psql",
                        "-Xq",
                        "-vON_ERROR_STOP=1",
                        "-f",
                        dump,
                        up.place().sql()))
                .doesNotContain("ERROR");

        run(
                "pg_dump",
                "-sU",
                PostgresServer.USER,
                "-f",
                dump,
                "--no-comments",
                postgres.jdbcUrl().substring("jdbc:".length()));
        Files.copy(folder.resolve("millrace.yaml"), other.resolve("millrace.yaml"));
        CommandRun check = CommandRun.of("check", other.toString());
        assertThat(check.exitCode()).as(check.out() + check.err()).isZero();

        compare(Files.readAllLines(SCRIPTS.resolve("shop.txt")));
    }

    @Test
    void namesFollowTheSearchPath() throws Exception {
        compare(Files.readAllLines(SCRIPTS.resolve("search-path.txt")));
    }

    @Test
    @Tag("extended")
    void migrationsKeepTheRows() throws Exception {
        try {
            compare(Files.readAllLines(SCRIPTS.resolve("migrations.txt")));
        } finally {
            postgres.execute("DROP SCHEMA IF EXISTS s CASCADE");
        }
    }

    @Test
    void foreignKeysAgree() throws Exception {
        compare(Files.readAllLines(SCRIPTS.resolve("foreign-keys.txt")));
    }

    /** In its own module, that script runs only through DuckDB. */
    @Test
    @Tag("extended")
    void compiledWritesAgreeToo() throws Exception {
        List<String> lines = new ArrayList<>(List.of("""
                SET TIME ZONE 'UTC'; CREATE TABLE t (id int PRIMARY KEY, name text, n int, flag boolean);
                CREATE TABLE u (code text PRIMARY KEY, price numeric(6, 2) NOT NULL);
                CREATE TABLE k (day date PRIMARY KEY, ts timestamp(3), tz timestamptz(3), f float8, bin bytea, tags int[])"""));
        for (String line :
                Files.readAllLines(Path.of("../../serve/pgwire/src/test/resources/io/millrace/sql/writes.txt"))) {
            if (!line.startsWith("#") && !line.startsWith("!")) {
                lines.add(
                        "TRUNCATE t, u, k; INSERT INTO t VALUES (1, 'a', 10, true), (2, 'b', 20, false), (3, '03', NULL, NULL); INSERT INTO u VALUES ('a', 1.5), ('z', 2.25)");
                lines.add(line + " ;; COMMIT; TABLE t; TABLE u; TABLE k");
            }
        }
        lines.add("DROP TABLE t, u, k");
        compare(lines);
    }

    @Test
    void concurrentWritersKeepAColumnUniqueAndLoseNoUpdate() throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(4);
        try (PortScript ours = up.port()) {
            int hits = 0;
            for (Future<Integer> each : threads.invokeAll(IntStream.range(0, 4)
                    .<Callable<Integer>>mapToObj(seed -> () -> write(new Random(seed)))
                    .toList())) {
                hits += each.get();
            }
            assertThat(ours.run("SELECT count(slot) - count(DISTINCT slot), sum(hits) FROM slots"))
                    .isEqualTo("[0|" + hits + "]");
        } finally {
            threads.shutdownNow();
        }
    }

    /** Returns how many upserts it has committed. */
    private static int write(Random random) throws SQLException {
        int committed = 0;
        try (Connection db = PortScript.connect(url(), "extended");
                PreparedStatement upsert = db.prepareStatement(
                        "INSERT INTO slots (slot) VALUES (?) ON CONFLICT (slot) DO UPDATE SET hits = slots.hits + excluded.hits RETURNING id");
                PreparedStatement move = db.prepareStatement("UPDATE slots SET slot = nullif(?, 0) WHERE id = ?")) {
            db.setAutoCommit(false);
            for (int i = 0; i < 150; i++) {
                upsert.setInt(1, random.nextInt(6));
                try (ResultSet row = upsert.executeQuery()) {
                    assertThat(row.next()).isTrue();
                    move.setInt(1, random.nextInt(6));
                    move.setInt(2, row.getInt(1));
                }
                try {
                    if (random.nextBoolean()) {
                        move.execute();
                    }
                    db.commit();
                    committed++;
                } catch (SQLException e) {
                    assertThat(e.getSQLState()).isIn("23505", "40P01");
                    db.rollback();
                }
            }
        }
        return committed;
    }

    @Test
    void randomWritesWithParametersAgree() throws Exception {
        compare(List.of(RandomWrite.TABLE));
        Random random = new Random(Long.getLong("writes.seed", 1));
        try (Connection ours = PortScript.connect(url(), "extended");
                Connection theirs = PortScript.connect(postgres.jdbcUrl(), "extended")) {
            for (int i = 0; i < Integer.getInteger("writes", 80); i++) {
                RandomWrite write = RandomWrite.of(random);
                assertThat(write.run(ours)).as("%d: %s", i, write).isEqualTo(write.run(theirs));
            }
            compare(List.of("TABLE parts"));
        } finally {
            postgres.execute("DROP TABLE parts");
        }
    }

    @Test
    void parametersHaveTheTypesOfTheirColumns() throws Exception {
        try (Connection db = PortScript.connect(url(), "extended");
                PreparedStatement upsert = db.prepareStatement(
                        "INSERT INTO slots (slot, code) VALUES (?, ?) ON CONFLICT (slot) DO UPDATE SET hits = slots.hits + ? WHERE slots.code <> ?")) {
            ParameterMetaData types = upsert.getParameterMetaData();
            assertThat(List.of(1, 2, 3, 4))
                    .map(types::getParameterTypeName)
                    .containsExactly("int4", "uuid", "int4", "uuid");
        }
    }

    @Test
    void terminatingASessionReleasesItsLocks() throws Exception {
        try (PortScript ours = up.port()) {
            ours.run("BEGIN; LOCK slots");
            assertThat(
                            ours.run(
                                    "B: SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE state = 'idle in transaction' ;; B: DELETE FROM slots WHERE id = 0 ;; COMMIT"))
                    .matches("(?s)\\[t] 0 (57P01|08006).*"); // the client may write before it reads the error
        }
    }

    @Test
    void theCommandLineSendsTransactions() throws Exception {
        up.command("sql", "BEGIN; INSERT INTO slots (slot) VALUES (99); ROLLBACK");
        try (PortScript ours = up.port()) {
            assertThat(ours.run("SELECT id FROM slots WHERE slot = 99")).isEqualTo("[]");
        }
    }

    @Test
    void aClientCanUseAnotherEncoding() throws Exception {
        assertThat(run("psql", "-XAtc", "SELECT chr(233)", up.place().sql() + "?client_encoding=WIN1252"))
                .isEqualTo("é\n");
    }

    @Test
    void refusalsNameWhatIsMissing() throws Exception {
        try (PortScript ours = up.port()) {
            assertThat(ours.run("CREATE TRIGGER t AFTER INSERT ON slots EXECUTE FUNCTION f()"))
                    .contains("A trigger is not supported");
            assertThat(ours.run("CREATE FUNCTION f() RETURNS trigger AS $$ BEGIN END; $$ LANGUAGE plpgsql"))
                    .contains("PL/pgSQL is not supported");
            assertThat(ours.run("DO $$ BEGIN END $$")).contains("PL/pgSQL is not supported");
            assertThat(ours.run("ALTER TABLE slots ADD note text DEFAULT '${HOME}'"))
                    .contains("Variables and secrets are not allowed");
            assertThat(ours.run("CREATE SEQUENCE \"a/b\"")).contains("Its file is named after it");
            assertThat(ours.run("CREATE TABLE wrong (id int DEFAULT nextval('none'))"))
                    .contains("Sequence 'none' does not exist");
            assertThat(ours.run("CREATE TABLE wrong (id int REFERENCES nowhere)"))
                    .contains("add NOT ENFORCED");
            assertThat(ours.run("CREATE TABLE wrong (id int REFERENCES slots (hits))"))
                    .contains("matches no unique constraint");
            assertThat(
                            ours.run(
                                    "BEGIN; CREATE TABLE loose (id int REFERENCES nowhere NOT ENFORCED); INSERT INTO loose VALUES (1); TABLE loose; ROLLBACK"))
                    .contains("[1]");
        }
    }
}
