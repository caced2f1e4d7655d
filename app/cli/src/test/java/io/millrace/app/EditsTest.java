package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.StringJoiner;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Editable tables and DDL over the SQL port, on a real server. */
@Tag("slow")
@Tag("smoke")
class EditsTest {
    private static final String HUBS = "CREATE TABLE hubs (code STRING PRIMARY KEY, region INT NOT NULL, gates INT);\n";
    private static final String REGIONS = "CREATE TABLE regions (id INT, name STRING, PRIMARY KEY (id));\n";
    private static final String KINDS =
            "CREATE TABLE kinds (d DECIMAL(5, 2), t TIMESTAMP(3), z TIMESTAMP_LTZ(3), v VARCHAR(2),"
                    + " b BYTES, a ARRAY<INT>, f DOUBLE, PRIMARY KEY (d, t));\n";
    private static final String JOIN = "SELECT code, gates, name FROM hubs JOIN regions ON region = id";

    @TempDir
    private Path folder;

    private final Random random = new Random(Long.getLong("edits.seed", 1));

    @Test
    void writesAgreeWithDuckDbAndViewsAreFiles() throws Exception {
        Path tables = Files.writeString(folder.resolve("tables.sql"), HUBS + REGIONS + KINDS);
        Files.writeString(folder.resolve("joined.sql"), "CREATE MATERIALIZED VIEW joined AS " + JOIN + ";");
        Files.writeString(
                Files.createDirectory(folder.resolve("migrations")).resolve("1.sql"),
                "CREATE TABLE hubs (id SERIAL PRIMARY KEY); CREATE TABLE users (id INT PRIMARY KEY);");
        assertThat(sql("DELETE FROM hubs").err()).contains("needs a 'millrace up'");
        try (Connection duck = DriverManager.getConnection("jdbc:duckdb:")) {
            assertThat(run(duck, HUBS + REGIONS)).doesNotStartWith("error");
            try (RunningFolder up = start();
                    Connection db = connect(up, "simple")) {
                compare(db, duck);
                assertThat(rows(db, "SHOW TABLES")).hasSize(4).contains("hubs|code", "kinds|d, t", "regions|id");
                refusals(db);
                types(db);
                transactions(up, db);
            }
            Files.writeString(tables, HUBS.replace("gates INT", "gates INT, note STRING") + REGIONS + KINDS);
            assertThat(run(duck, "ALTER TABLE hubs ADD note STRING")).doesNotStartWith("error");
            try (RunningFolder up = start("--allow-ddl");
                    Connection db = connect(up, "extended")) {
                compare(db, duck);
                assertThat(sql("INSERT INTO regions VALUES (77, 'far')").out()).isEqualTo("INSERT 0 1\n");
                views(db);
                command();
                Files.writeString(tables, HUBS + REGIONS.replace("KEY (id)", "KEY (name)") + KINDS);
                RunningFolder.until(
                        "the key is a problem", () -> up.text("/api/pipelines").contains("they have the key (id)"));
                assertThat(rows(db, "SELECT name FROM regions WHERE id = 77")).containsExactly("far");
            }
        }
    }

    private RunningFolder start(String... options) throws Exception {
        RunningFolder up = new RunningFolder(folder, 1, options);
        assertThat(up.get("/api/pipelines").path("pipelines")).hasSize(1);
        return up;
    }

    private void compare(Connection db, Connection duck) throws SQLException {
        run(db, "SET millrace.read_your_writes = on");
        for (int i = 0; i < 50; i++) {
            String write = randomWrite();
            assertThat(run(db, write).replaceAll("(?s)(error \\w+).*", "$1"))
                    .as(write)
                    .isEqualTo(expected(run(duck, write)));
            assertThat(rows(db, "SELECT * FROM hubs")).as(write).isEqualTo(rows(duck, "SELECT * FROM hubs"));
            assertThat(rows(db, "SELECT * FROM joined")).as(write).isEqualTo(rows(duck, JOIN));
        }
        assertThat(rows(duck, JOIN)).isNotEmpty();
    }

    private static String expected(String ofDuck) {
        if (!ofDuck.startsWith("error")) {
            return ofDuck;
        }
        return ofDuck.contains("NOT NULL")
                ? "error 23502"
                : ofDuck.contains("Conversion") ? "error 22P02" : "error 23505";
    }

    private String randomWrite() {
        String code = "'h" + random.nextInt(8) + "'";
        int n = random.nextInt(3);
        String insert =
                "INSERT INTO hubs (code, region, gates) VALUES (" + code + ", " + n + ", " + random.nextInt(9) + ")";
        return switch (random.nextInt(11)) {
            case 0, 1 -> insert + ", ('x" + random.nextInt(9) + "', '1', NULL)";
            case 2 -> insert + " ON CONFLICT DO NOTHING";
            case 3 ->
                insert + " ON CONFLICT (code) DO UPDATE SET gates = hubs.gates + excluded.gates WHERE hubs.region > 0";
            case 4 -> "INSERT INTO hubs (region, code) SELECT id, name FROM regions WHERE id = " + n;
            case 5 -> "UPDATE hubs SET code = " + code + " WHERE code = 'h" + random.nextInt(8) + "'";
            case 6 -> "UPDATE hubs SET region = gates % 3, gates = region WHERE region = " + n;
            case 7 -> "DELETE FROM hubs WHERE gates IS NOT DISTINCT FROM " + n + " OR code = " + code;
            case 8 -> "INSERT INTO hubs (code, region) VALUES ('y', 1), " + (n == 0 ? "(NULL, 1)" : "('z', 'one')");
            default ->
                "INSERT INTO regions VALUES (" + n + ", " + code
                        + ") ON CONFLICT (id) DO UPDATE SET name = excluded.name";
        };
    }

    private static void refusals(Connection db) throws SQLException {
        assertThat(run(db, "DELETE FROM joined")).contains("25006", "joined.sql");
        assertThat(run(db, "DELETE FROM users")).contains("25006", "migrations/1.sql");
        List<String> before = rows(db, "TABLE hubs");
        run(db, "DELETE FROM hubs; ROLLBACK; BEGIN; DELETE FROM hubs; ROLLBACK");
        assertThat(rows(db, "TABLE hubs")).isEqualTo(before);
        assertThat(run(db, "ROLLBACK; BEGIN READ ONLY; DELETE FROM hubs")).contains("25006");
        assertThat(run(db, "ROLLBACK; DROP MATERIALIZED VIEW joined")).contains("42501", "--allow-ddl");
    }

    private static void types(Connection db) throws SQLException {
        String insert =
                "INSERT INTO kinds VALUES (1.5, '2026-01-01 10:00:00.1234', '2026-01-01 10:00:00+02', 'ab', '\\x01', '{1,2}', 1e10)";
        assertThat(run(db, insert)).isEqualTo("1");
        assertThat(run(db, insert.replace("1.5", "1.50"))).contains("23505");
        assertThat(run(db, insert + " ON CONFLICT (d, t) DO UPDATE SET f = 1")).isEqualTo("1");
        assertThat(run(db, "UPDATE kinds SET v = 'abc'")).contains("22001");
        assertThat(run(db, "UPDATE kinds SET d = d + 1")).isEqualTo("1");
        assertThat(rows(db, "SELECT d, t, v, a FROM kinds")).containsExactly("2.50|2026-01-01 10:00:00.123|ab|{1,2}");
        assertThat(run(db, "UPDATE kinds SET d = (d - 0.49) / 2")).isEqualTo("1");
        assertThat(rows(db, "SELECT d FROM kinds")).containsExactly("1.01");
    }

    /** Each transaction renames a region and its hub alike, so no reader may ever see the names differ. */
    private static void transactions(RunningFolder up, Connection db) throws Exception {
        run(db, "INSERT INTO regions VALUES (50, '0'); INSERT INTO hubs VALUES ('both', 50, 0)");
        assertThat(rows(db, "SELECT name FROM joined WHERE code = 'both'")).containsExactly("0");
        try (Connection follower = connect(up, "simple")) {
            run(follower, "BEGIN; DECLARE c CURSOR FOR SUBSCRIBE joined WITH (SNAPSHOT = false)");
            for (int i = 1; i <= 20; i++) {
                run(db, "BEGIN; UPDATE hubs SET gates = gates + 1 WHERE code = 'both'");
                run(db, "UPDATE regions SET name = (SELECT gates FROM hubs WHERE code = 'both') WHERE id = 50; COMMIT");
            }
            for (String change = ""; !change.contains("|20|20"); ) {
                change = rows(follower, "FETCH 1 FROM c").get(0);
                assertThat(change).matches(".*\\|delete\\|.*|.*\\|both\\|(\\d+)\\|\\1");
            }
        }
        assertThat(run(db, "DELETE FROM hubs WHERE region = 50; DELETE FROM regions WHERE id = 50"))
                .isEqualTo("1");
    }

    private void views(Connection db) throws Exception {
        try (PreparedStatement insert = db.prepareStatement("INSERT INTO regions VALUES (?, ?)")) {
            insert.setInt(1, 78);
            insert.setString(2, "it's");
            assertThat(insert.executeUpdate()).isEqualTo(1);
        }
        String create = "CREATE MATERIALIZED VIEW v AS SELECT id, name FROM regions WHERE id = ";
        assertThat(run(db, create + "nope")).contains("nope", "Position: " + (create.length() + 1));
        assertThat(run(db, create + "'${BROKER}'")).contains("Variables");
        assertThat(run(db, create.replace(" AS", " WITH ('topic' = 't') AS") + 1))
                .contains("no options");
        assertThat(run(db, create.replace(" v ", " `../v` ") + 1)).contains("ASCII letters");
        assertThat(run(db, "CREATE MATERIALIZED VIEW v AS SELECT * FROM 'a.csv'"))
                .contains("cannot read files");
        assertThat(folder.resolve("v.sql")).doesNotExist();
        assertThat(run(db, create + 78)).isEqualTo("0");
        assertThat(rows(db, "SELECT name FROM v")).containsExactly("it's");
        assertThat(run(db, create + 1)).contains("42P07");
        assertThat(sql("CREATE MATERIALIZED VIEW w AS SELECT name FROM v").exitCode())
                .isZero();
        assertThat(run(db, "DROP MATERIALIZED VIEW v")).contains("2BP01", "read by w");
        assertThat(run(db, "DROP MATERIALIZED VIEW w")).isEqualTo("0");
        assertThat(run(db, "DROP MATERIALIZED VIEW v")).isEqualTo("0");
        assertThat(folder.resolve("v.sql")).doesNotExist();
        assertThat(run(db, create + 77)).isEqualTo("0");
        assertThat(rows(db, "SELECT name FROM v")).containsExactly("far");
        assertThat(run(db, create.replace("CREATE", "CREATE OR REPLACE") + 78)).isEqualTo("0");
        assertThat(rows(db, "SELECT name FROM v")).containsExactly("it's");
    }

    private void command() {
        String script =
                "BEGIN; WITH n AS (SELECT 90 AS id) INSERT INTO regions SELECT id, 'new' FROM n RETURNING name; ";
        assertThat(sql(script).err()).contains("rolled back");
        assertThat(sql(script + "COMMIT").out()).contains("BEGIN", "new", "COMMIT");
        CommandRun served = sql("SELECT name FROM regions WHERE id = 90");
        assertThat(served.out()).contains("new");
        assertThat(served.err()).contains("Dialect: PostgreSQL");
    }

    private CommandRun sql(String statement) {
        return CommandRun.of("sql", "--project", folder.toString(), statement);
    }

    private static Connection connect(RunningFolder up, String mode) throws SQLException {
        return DriverManager.getConnection("jdbc:" + up.place().sql() + "?sslmode=disable&preferQueryMode=" + mode);
    }

    /** The number of changed rows, or the error. */
    private static String run(Connection db, String sql) {
        try (Statement statement = db.createStatement()) {
            statement.execute(sql);
            return String.valueOf(statement.getUpdateCount());
        } catch (SQLException e) {
            return "error " + e.getSQLState() + " " + e.getMessage();
        }
    }

    private static List<String> rows(Connection db, String query) throws SQLException {
        List<String> rows = new ArrayList<>();
        try (Statement statement = db.createStatement();
                ResultSet result = statement.executeQuery(query)) {
            while (result.next()) {
                StringJoiner row = new StringJoiner("|");
                for (int i = 1; i <= result.getMetaData().getColumnCount(); i++) {
                    row.add(result.getString(i));
                }
                rows.add(row.toString());
            }
        }
        rows.sort(null);
        return rows;
    }
}
