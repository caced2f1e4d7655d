package io.millrace.sql;

import static io.millrace.sql.Shop.error;
import static io.millrace.sql.Shop.rows;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.base.Json;
import io.millrace.testkit.PostgresServer;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigDecimal;
import java.math.MathContext;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Asks the SQL port and a real PostgreSQL with the same tables, and compares the answers. A line of {@code expressions.txt} or
 * {@code statements.txt} must give the same rows on both, unless it begins with a mark:
 *
 * <ul>
 *   <li>{@code x}: both refuse it;
 *   <li>{@code !}: only the SQL port refuses it;
 *   <li>{@code ~}: the SQL port gives another answer. {@code docs/reference/sql-port.md} lists each of these.
 * </ul>
 *
 * <p>Numbers are compared by value, fractions to 14 digits, and JSON without regard to spaces and the order of keys.
 */
@Tag("programs")
class PostgresComparisonTest {
    private static final String TABLES = """
            CREATE TABLE shop_customers (id int PRIMARY KEY, name text, credit numeric(10, 2));
            INSERT INTO shop_customers VALUES (1, 'Ann', 10.5), (2, $$NAME$$, NULL);
            CREATE TABLE shop_orders (id bigint PRIMARY KEY, customer int, placed timestamp);
            INSERT INTO shop_orders
              SELECT i, 1 + i % 2, TIMESTAMP '2024-05-01 09:00' + i % 10 * INTERVAL '1 minute' FROM generate_series(0, ORDERS - 1) i;
            CREATE TABLE kinds (k text PRIMARY KEY, b boolean, s smallint, l bigint, f real, d double precision, n numeric(30, 6),
              bin bytea, day date, t time, ts timestamp, tz timestamptz, tags text[], "homeAddress" json);
            INSERT INTO kinds VALUES ('full', true, -3, 9007199254740993, 1.5, 1e-7, -12345678901234567890.00012, '\\x00ff', '1999-12-31',
              '09:30:00.25', '2024-03-31 02:30:00.123456', '2024-05-01 09:30Z', ARRAY['a,b', NULL, 'NULL', '"'], '{"zipCode":7}');
            INSERT INTO kinds (k) VALUES ('empty')
            """.replace("ORDERS", "" + Shop.ORDERS).replace("NAME", Shop.AWKWARD);

    private static final Set<String> NUMBERS = Set.of("int2", "int4", "int8", "float4", "float8", "numeric");

    private static PostgresServer server;
    private Connection postgres;
    private Connection millrace;

    @BeforeEach
    void connect() throws Exception {
        boolean isNew = server == null;
        if (isNew) {
            server = PostgresServer.start("jit=off");
        }
        postgres = DriverManager.getConnection(server.jdbcUrl() + "?preferQueryMode=simple", PostgresServer.USER, "");
        millrace = Shop.connect("preferQueryMode=simple&user=ann");
        if (isNew) {
            rows(postgres, TABLES);
        }
        rows(postgres, "SET TIME ZONE 'UTC'");
        rows(millrace, "SET TIME ZONE 'UTC'");
    }

    @AfterEach
    void disconnect() throws SQLException {
        if (millrace != null) {
            postgres.close();
            millrace.close();
        }
    }

    @AfterAll
    static void stop() throws IOException {
        Shop.closeEndpoint();
        if (server != null) {
            server.close();
        }
    }

    @Test
    void functionsAndOperators() throws Exception {
        compare("expressions.txt", "SELECT ");
    }

    @Test
    void whatClientsSend() throws Exception {
        compare("statements.txt", "");
    }

    @Test
    void theCatalogHasPostgresColumnsAndTypes() throws Exception {
        // Later versions have other columns.
        boolean hasAll = postgres.getMetaData().getDatabaseMajorVersion() == 15;
        for (String line : lines("plan/relations.txt")) {
            if (!line.startsWith(" ") && !line.startsWith("pg_stat_statements")) {
                String query = "SELECT * FROM " + line.substring(0, line.indexOf(' '));
                List<String> ours = columns(millrace, query);
                List<String> theirs = columns(postgres, query + " LIMIT 0");
                if (hasAll) {
                    assertThat(ours).as(query).containsSubsequence(theirs);
                } else {
                    assertThat(ours).as(query).containsAnyElementsOf(theirs);
                }
            }
        }
    }

    @Test
    void postgresFdw() throws Exception {
        // In a transaction, so that the other tests do not see the foreign tables.
        postgres.setAutoCommit(false);
        rows(postgres, """
                CREATE EXTENSION postgres_fdw;
                CREATE SERVER millrace FOREIGN DATA WRAPPER postgres_fdw OPTIONS (host '127.0.0.1', port '%d', dbname 'millrace');
                CREATE USER MAPPING FOR postgres SERVER millrace;
                CREATE SCHEMA remote;
                IMPORT FOREIGN SCHEMA public LIMIT TO (kinds, shop_customers, shop_orders) FROM SERVER millrace INTO remote;
                ANALYZE remote.shop_customers;
                SET enable_material = off""".formatted(Shop.endpoint().port()));
        String filtered =
                "SELECT id FROM @shop_orders WHERE id IN (1, 2, 13) AND placed > '2024-05-01 09:01' ORDER BY id";
        for (String query : List.of(
                filtered,
                "SELECT * FROM @kinds ORDER BY k",
                "SELECT k FROM @kinds WHERE bin = '\\x00ff' AND tags @> '{\"a,b\"}' AND n < -1.5 AND tz = '2024-05-01 11:30+02'"
                        + " AND day = ANY ('{1999-12-31}') AND t > '09:00' AND f = 1.5 AND \"homeAddress\" ->> 'zipCode' = '7'",
                "SELECT id FROM @shop_customers WHERE name LIKE '%\\\\ -%' AND substr(name, -1, 3) = 'O' AND name ~ 'Neil'",
                "SELECT customer, count(*), sum(id) / 4 > 156243750, max(placed) FROM @shop_orders GROUP BY 1 ORDER BY 1",
                "SELECT o.id, c.name FROM @shop_orders o JOIN @shop_customers c ON c.id = o.customer ORDER BY o.id DESC LIMIT 3",
                "SELECT sum(id + 0 * random()) FROM @shop_orders WHERE id < 1000", // several fetches
                "SELECT i, (SELECT placed FROM @shop_orders WHERE id = i) FROM generate_series(1, 3) i", // a parameter
                "SELECT (SELECT count(*) FROM @shop_orders WHERE id < 350 AND id > i + 0 * random())" // a cursor that
                        // is rewound
                        + " FROM generate_series(1, 3) i")) {
            assertThat(rows(postgres, query.replace("@shop", "remote.shop").replace("@kinds", "remote.kinds")))
                    .as(query)
                    .isNotEmpty()
                    .isEqualTo(rows(postgres, query.replace("@shop", "shop").replace("@kinds", "kinds")));
        }
        assertThat(rows(postgres, "EXPLAIN VERBOSE " + filtered.replace("@", "remote.")))
                .anyMatch(line -> line.matches(".*Remote SQL: .* WHERE .*placed > .*"));
        rows(postgres, "SAVEPOINT before");
        assertThat(error(postgres, "INSERT INTO remote.shop_customers VALUES (3)"))
                .startsWith("25006");
        rows(postgres, "ROLLBACK TO before");
        assertThat(rows(postgres, "SELECT count(*) FROM remote.shop_customers")).containsExactly("2");
        rows(postgres, "DROP SCHEMA remote CASCADE; DROP EXTENSION postgres_fdw CASCADE");
        postgres.commit();
    }

    private void compare(String file, String before) throws IOException {
        List<String> surprises = new ArrayList<>();
        for (String line : lines(file)) {
            String mark = line.matches("[x!~] .*") ? line.substring(0, 1) : "";
            String sql = before + line.substring(mark.length());
            Object ours = answer(millrace, sql);
            Object theirs = answer(postgres, sql);
            String found = ours instanceof SQLException
                    ? theirs instanceof SQLException ? "x" : "!"
                    : ours.equals(theirs) ? "" : "~";
            if (!found.equals(mark)) {
                surprises.add(line + "\n  Millrace:   " + ours + "\n  PostgreSQL: " + theirs + "\n");
            }
        }
        assertThat(surprises).isEmpty();
    }

    static List<String> lines(String resource) throws IOException {
        try (InputStream in = PostgresComparisonTest.class.getResourceAsStream(resource)) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.isBlank() && !line.startsWith("#"))
                    .toList();
        }
    }

    /** The rows of the last statement, or the error. */
    private static Object answer(Connection connection, String sql) throws IOException {
        List<List<Object>> rows = new ArrayList<>();
        try (Statement statement = connection.createStatement()) {
            statement.setEscapeProcessing(false);
            for (boolean hasRows = statement.execute(sql);
                    hasRows || statement.getUpdateCount() >= 0;
                    hasRows = statement.getMoreResults()) {
                rows.clear();
                for (ResultSet result = statement.getResultSet(); hasRows && result.next(); ) {
                    List<Object> row = new ArrayList<>();
                    for (int i = 1; i <= result.getMetaData().getColumnCount(); i++) {
                        row.add(comparable(
                                result.getString(i), result.getMetaData().getColumnTypeName(i)));
                    }
                    rows.add(row);
                }
            }
            return rows;
        } catch (SQLException e) {
            return e;
        }
    }

    private static Object comparable(String value, String type) throws IOException {
        if (value != null && type.startsWith("json")) {
            return Json.mapper().readTree(value);
        } else if (value == null || !NUMBERS.contains(type) || !value.matches("-?\\d.*")) {
            return value;
        }
        BigDecimal number = new BigDecimal(value).stripTrailingZeros();
        return (number.scale() > 0 ? number.round(new MathContext(14)).stripTrailingZeros() : number).toPlainString();
    }

    /** Names and types. Those of PostgreSQL's types that the SQL port lacks count as the type that stands for them. */
    private static List<String> columns(Connection connection, String query) throws SQLException {
        List<String> columns = new ArrayList<>();
        try (Statement statement = connection.createStatement()) {
            ResultSetMetaData result = statement.executeQuery(query).getMetaData();
            for (int i = 1; i <= result.getColumnCount(); i++) {
                String type = result.getColumnTypeName(i)
                        .replaceAll("name|varchar|pg_node_tree|aclitem|inet", "text")
                        .replaceAll("xid|regtype", "oid")
                        .replaceAll("_char|anyarray", "_text")
                        .replaceAll("(.*)vector", "_$1");
                boolean isFunction = result.getColumnLabel(i).matches("typ(input|output|receive|send)");
                columns.add(result.getColumnLabel(i) + " " + type.replace("regproc", isFunction ? "text" : "oid"));
            }
        }
        return columns;
    }
}
