package io.millrace.sql;

import static io.millrace.sql.Shop.rows;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.plan.postgres.TextType;
import io.millrace.plan.type.Type;
import io.millrace.testkit.PostgresServer;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.postgresql.PGConnection;
import org.postgresql.copy.CopyManager;

/**
 * Sends each line of {@code writes.txt} and {@code copies.txt} to editable tables and to a real PostgreSQL. Results, row counts, error codes
 * and the tables afterwards must agree. A line that begins with {@code !} is refused only by the SQL port.
 */
@Tag("programs")
class WritesComparisonTest {

    private static final String RESET = """
            DELETE FROM t; DELETE FROM u; DELETE FROM k; DELETE FROM o;
            INSERT INTO t VALUES (1, 'a', 10, true), (2, 'b', 20, false), (3, '03', NULL, NULL);
            INSERT INTO u VALUES ('a', 1.5), ('z', 2.25)""";

    private static PostgresServer server;
    private static MemoryProject project;

    @BeforeEach
    void start() throws Exception {
        if (server != null) {
            return;
        }
        server = PostgresServer.start("jit=off");
        try (Connection postgres = postgres("simple")) {
            rows(postgres, """
                    CREATE TABLE t (id int PRIMARY KEY, name text, n int, flag boolean);
                    CREATE TABLE u (code text PRIMARY KEY, price numeric(6, 2) NOT NULL);
                    CREATE TABLE k (day date PRIMARY KEY, ts timestamp(3), tz timestamptz(3), f float8, bin bytea, tags int[]);
                    CREATE TABLE o (id int PRIMARY KEY, object oid, objects oid[])""");
        }
        project = new MemoryProject();
        Shop.table(project.tables, "t", "id INT NOT NULL", "name STRING", "n INT", "flag BOOLEAN");
        Shop.table(project.tables, "u", "code STRING NOT NULL", "price DECIMAL(6, 2) NOT NULL");
        Shop.table(
                project.tables,
                "k",
                "day DATE NOT NULL",
                "ts TIMESTAMP(3)",
                "tz TIMESTAMP_LTZ(3)",
                "f DOUBLE",
                "bin BYTES",
                "tags ARRAY<INT>");
        Type oid = Type.of(TextType.opaque("oid"));
        Shop.table(
                project.tables,
                "o",
                "id INT NOT NULL",
                "object " + oid.sql(),
                "objects " + oid.array().sql());
    }

    @AfterAll
    static void stop() throws IOException {
        if (server != null) {
            project.close();
            server.close();
        }
    }

    private static Connection postgres(String mode) throws SQLException {
        return DriverManager.getConnection(server.jdbcUrl() + "?preferQueryMode=" + mode, PostgresServer.USER, "");
    }

    private interface Request {
        String send(Connection db, String line) throws SQLException, IOException;
    }

    @Test
    void writesInQueryMessages() throws Exception {
        compare("writes.txt", "simple", line -> true, WritesComparisonTest::statements);
    }

    @Test
    void transactionsInTheExtendedProtocol() throws Exception {
        compare(
                "writes.txt",
                "extended",
                line -> line.contains(";") || line.contains("RETURNING"),
                WritesComparisonTest::statements);
    }

    @Test
    void copyFrom() throws Exception {
        compare("copies.txt", "extended", line -> true, (db, line) -> {
            String[] parts = line.split(" <<", 2);
            byte[] data = parts[1].replace('⏎', '\n')
                    .replace('␍', '\r')
                    .replace('→', '\t')
                    .getBytes(StandardCharsets.UTF_8);
            return "COPY " + copier(db).copyIn(parts[0], new ByteArrayInputStream(data), 3);
        });
    }

    @Test
    void copyToGivesTheSameBytesAndTheyLoadAgain() throws Exception {
        String fill = """
                INSERT INTO k VALUES ('2024-02-29', '2024-01-01 10:00:00.25', '2024-01-01 10:00+02', 0.5, '\\x00ff', '{1,NULL}');
                INSERT INTO t VALUES (4, E'a,"b''\\\\\\n\\té'), (5, '')""";
        try (Connection postgres = postgres("simple");
                Connection millrace = project.connect("preferQueryMode=simple")) {
            for (Connection db : List.of(postgres, millrace)) {
                rows(db, "SET TIME ZONE 'UTC'; " + RESET + "; " + fill);
            }
            for (String table : List.of("t", "u", "k")) {
                for (String options : List.of(
                        "(FORMAT binary)",
                        "",
                        "CSV HEADER",
                        "(FORMAT csv, QUOTE '|', ESCAPE '\\', ENCODING 'LATIN1')")) {
                    String copy = "COPY (SELECT * FROM " + table + " ORDER BY 1) TO STDOUT " + options;
                    byte[] expected = copied(postgres, copy);
                    assertThat(copied(millrace, copy)).as(copy).isEqualTo(expected);
                    rows(millrace, "TRUNCATE " + table);
                    copier(millrace)
                            .copyIn("COPY " + table + " FROM STDIN " + options, new ByteArrayInputStream(expected));
                    assertThat(copied(millrace, copy)).as(copy).isEqualTo(expected);
                }
            }
        }
    }

    private static byte[] copied(Connection db, String copy) throws SQLException, IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        copier(db).copyOut(copy, out);
        return out.toByteArray();
    }

    private static CopyManager copier(Connection db) throws SQLException {
        return db.unwrap(PGConnection.class).getCopyAPI();
    }

    private static void compare(String file, String mode, Predicate<String> isWanted, Request request)
            throws Exception {
        List<String> surprises = new ArrayList<>();
        try (Connection postgres = postgres(mode);
                Connection millrace = project.connect("preferQueryMode=" + mode)) {
            String initial = null;
            for (Connection db : List.of(postgres, millrace)) {
                rows(db, "SET TIME ZONE 'UTC'; " + RESET);
                initial = tables(db);
            }
            for (String line :
                    PostgresComparisonTest.lines(file).stream().filter(isWanted).toList()) {
                boolean isRefused = line.startsWith("! ");
                String ours = outcome(millrace, line.substring(isRefused ? 2 : 0), request, initial);
                String theirs = outcome(postgres, line.substring(isRefused ? 2 : 0), request, initial);
                boolean agrees = ours.replaceAll("«[^»]*»", "").equals(theirs.replaceAll("«[^»]*»", ""));
                if (isRefused ? agrees || !ours.startsWith("error") : !agrees) {
                    surprises.add(line + "\n  Millrace:   " + ours + "\n  PostgreSQL: " + theirs + "\n");
                }
            }
        }
        assertThat(surprises).isEmpty();
    }

    private static String outcome(Connection db, String line, Request request, String initial)
            throws SQLException, IOException {
        String answer;
        try {
            answer = request.send(db, line);
        } catch (SQLException e) {
            answer = error(e);
        }
        rows(db, "COMMIT");
        String after = tables(db);
        if (!after.equals(initial)) {
            rows(db, RESET);
        }
        return answer + " " + after;
    }

    /** The message is shown, and not compared. */
    private static String error(SQLException e) {
        return "error " + e.getSQLState() + "«" + e.getMessage() + "»";
    }

    /** A {@code ;;} separates messages. */
    private static String statements(Connection db, String line) throws SQLException {
        StringJoiner all = new StringJoiner(" ");
        for (String message : line.split(";;")) {
            try (Statement statement = db.createStatement()) {
                for (boolean hasRows = statement.execute(message);
                        hasRows || statement.getUpdateCount() >= 0;
                        hasRows = statement.getMoreResults()) {
                    all.add(hasRows ? sorted(statement.getResultSet()) : "" + statement.getUpdateCount());
                }
            } catch (SQLException e) {
                all.add(error(e));
            }
        }
        return all.toString();
    }

    private static String tables(Connection db) throws SQLException {
        return statements(db, "TABLE t; TABLE u; TABLE k");
    }

    private static String sorted(ResultSet result) throws SQLException {
        return rows(result).stream().sorted().toList().toString();
    }
}
