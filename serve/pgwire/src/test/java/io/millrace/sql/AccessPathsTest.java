package io.millrace.sql;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.planner.text.SqlDialect;
import io.millrace.serve.table.ServedTable;
import io.millrace.serve.table.TableQuery;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Counts the rows that reads touch. */
class AccessPathsTest {
    private static final int ORDERS = 5_000;
    private static final int FEW = 100;
    private static final String OPTIONS = "stringtype=unspecified";

    private static OrderTables filled(SqlDialect dialect) {
        OrderTables tables = new OrderTables(dialect, true);
        Random random = new Random(1);
        IntStream.range(0, ORDERS)
                .forEach(order -> OrderTables.rowsOf(order, ORDERS, random).forEach(tables::put));
        return tables;
    }

    @Test
    void theReadsOfLibrariesTouchFewRowsAndNeedNoDuckDb() throws Exception {
        List<String> faults = new ArrayList<>();
        try (OrderTables tables = filled(SqlDialect.POSTGRES);
                Connection direct = tables.project.connect(OPTIONS);
                Connection duck = tables.project.connect(OPTIONS)) {
            Shop.rows(duck, "SET millrace.direct_reads = off");
            for (String line : PostgresComparisonTest.lines("orm-reads.txt")) {
                String[] parts = line.split(" \\| ");
                List<Object> arguments = new ArrayList<>();
                String sql = Pattern.compile("\\$(\\d+)").matcher(parts[0]).replaceAll(parameter -> {
                    arguments.add(parts[Integer.parseInt(parameter.group(1))]);
                    return "?";
                });
                List<String> expected = Shop.rows(duck, sql, arguments.toArray());
                long before = tables.visited();
                assertThat(Shop.rows(direct, sql, arguments.toArray()))
                        .as(sql)
                        .isNotEmpty()
                        .containsExactlyInAnyOrderElementsOf(expected);
                long touched = tables.visited() - before;
                String plan = String.join("\n", Shop.rows(direct, "EXPLAIN ANALYZE " + sql, arguments.toArray()));
                if (touched > FEW || !plan.contains("Execution Time")) {
                    faults.add(touched + " rows: " + sql + "\n" + plan);
                }
            }
        }
        assertThat(faults).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void bothDialectsUseKeysAndIndexes(SqlDialect dialect) throws SQLException {
        try (OrderTables tables = filled(dialect);
                Connection client = tables.project.connect(OPTIONS)) {
            for (Map.Entry<String, String> read : Map.of(
                            "* FROM orders WHERE (id IN (7, 8)) AND total > -100",
                                    "Key Lookup on orders (rows=2 loops=1)",
                            "* FROM items WHERE order_id = 7", "Index Scan using primary key on items (rows=2 loops=1)",
                            "* FROM customers WHERE lower(email) = 'user7@example.com'",
                                    "Index Scan using customers_expr_idx on customers (rows=1 loops=1)",
                            "* FROM orders WHERE status = 's1' AND total < 9 ORDER BY total DESC FETCH FIRST 5 ROWS ONLY",
                                    "Ordered Index Scan using orders_status_total_idx on orders (rows=5 loops=1)",
                            "c.email FROM customers c JOIN orders o ON c.id = o.customer WHERE o.id = 7",
                                    "Key Lookup on customers (rows=1 loops=1)",
                            "* FROM orders WHERE id = 7 OR total = 1.25", "Index Scan using orders_total_idx",
                            "stddev(total) FROM orders WHERE id BETWEEN 7 AND 9",
                                    "Index Scan using primary key on orders (rows=3 loops=1)",
                            "abs(total) FROM orders ORDER BY id DESC LIMIT 3", "Ordered Index Scan using primary key")
                    .entrySet()) {
                long before = tables.visited();
                assertThat(String.join("\n", Shop.rows(client, "EXPLAIN ANALYZE SELECT " + read.getKey())))
                        .contains(read.getValue());
                assertThat(tables.visited() - before).as(read.getKey()).isLessThan(FEW);
            }
        }
    }

    @Test
    void httpUsesRangesListsAndPages() {
        try (OrderTables tables = filled(SqlDialect.FLINK)) {
            ServedTable orders = tables.project.tables.find("orders").orElseThrow();
            for (Map<String, List<String>> parameters : List.of(
                    Map.of("id.in", List.of("1,2,3,4")),
                    Map.of("id.gt", List.of("4990")),
                    Map.of("order", List.of("-placed")),
                    Map.of("total.gte", List.of("40"), "order", List.of("total")))) {
                TableQuery query = TableQuery.parse(orders.descriptor(), parameters, 2);
                long before = tables.visited();
                assertThat(orders.query(query.startingAfter(orders.query(query).next()))
                                .rows())
                        .hasSize(2);
                assertThat(tables.visited() - before).as("%s", parameters).isLessThan(FEW);
            }
        }
    }

    @Test
    void viewsAndWritesUseThemAndStatisticsShowTheRest() throws SQLException {
        try (OrderTables tables = filled(SqlDialect.POSTGRES);
                Connection client = tables.project.connect(OPTIONS)) {
            for (int id = 7; id < 10; id++) {
                assertThat(Shop.rows(client, "SELECT email FROM listed WHERE id = " + id))
                        .containsExactly("User" + id + "@example.com");
            }
            Shop.rows(client, "UPDATE orders SET status = 'x' WHERE total = ?", "1.25");
            assertThat(tables.visited()).isLessThan(FEW);
            Shop.rows(client, "SELECT stddev(line) FROM items");
            assertThat(
                            Shop.rows(
                                    client,
                                    "SELECT query, calls, rows, rows_examined FROM pg_stat_statements WHERE total_exec_time > 0 ORDER BY calls"))
                    .containsExactly(
                            "select stddev (line) from items|1|1|10000",
                            "select email from listed where id = $1|3|3|6");
            assertThat(Shop.rows(client, "SELECT indexdef FROM pg_indexes WHERE indexname = 'orders_status_total_idx'"))
                    .containsExactly(
                            "CREATE INDEX orders_status_total_idx ON public.orders USING btree (status, total DESC)");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            TIMESTAMP(6)     | '2024-05-01 10:00:00.5'
            TIMESTAMP_LTZ(3) | '2024-05-01 10:00:00+02'
            TIME(3)          | '10:00'
            DECIMAL(10, 2)   | 100
            DOUBLE           | 1e10
            FLOAT            | 0.5
            BYTES            | 'abc'
            ARRAY<INT>       | '{1,2}'
            """)
    void aWriteByKeyFindsTheRowOfItsOwnTransaction(String type, String key) throws SQLException {
        try (MemoryProject project = new MemoryProject()) {
            Shop.table(project.tables, "counts", "k " + type, "n INT");
            try (Connection client = project.connect("")) {
                Shop.rows(client, "BEGIN; INSERT INTO counts VALUES (" + key + ", 1)");
                Shop.rows(client, "UPDATE counts SET n = n + 1 WHERE " + key + " = k");
                Shop.rows(client, "COMMIT; UPDATE counts SET n = n + 1 WHERE k = " + key);

                assertThat(Shop.rows(client, "SELECT n FROM counts")).containsExactly("3");
            }
        }
    }

    @Test
    void sessionsShareAPlanButNotItsValues() throws SQLException {
        try (OrderTables tables = new OrderTables(SqlDialect.POSTGRES, false)) {
            for (String user : List.of("ann", "bob")) {
                try (Connection client = tables.project.connect("user=" + user)) {
                    Shop.rows(client, "SELECT set_config('application_name', current_user || '!', false)");
                    for (String direct : List.of("on", "off")) {
                        Shop.rows(client, "SET millrace.direct_reads = " + direct);
                        assertThat(Shop.rows(
                                        client,
                                        "SELECT current_user, current_setting('application_name'), current_schema, (ARRAY[1, 2])[-1] IS NULL, now() >= ?",
                                        OffsetDateTime.now(ZoneOffset.UTC).truncatedTo(ChronoUnit.MILLIS)))
                                .containsExactly(user + "|" + user + "!|public|t|t");
                    }
                }
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void theBinderReadsEveryQueryAlsoOfTheCatalog(SqlDialect dialect) throws SQLException {
        try (OrderTables tables = new OrderTables(dialect, false);
                Connection client = tables.project.connect("")) {
            Shop.table(tables.project.tables, "pg_notes", "id INT", "pg_class INT");
            for (String sql : List.of(
                    "SELECT hash(1)",
                    "SELECT hash(1) AS pg_class",
                    "WITH pg_class AS (SELECT 1) SELECT hash(1) FROM pg_class",
                    "SELECT hash(pg_class) FROM pg_notes",
                    "SELECT hash(oid) FROM pg_class",
                    "SELECT internal(1) FROM pg_class",
                    "UPDATE items SET quantity = hash(1) WHERE line = 1")) {
                assertThat(Shop.error(client, sql)).as(sql).startsWith("42883");
            }
            assertThat(
                            Shop.rows(
                                    client,
                                    "SELECT lpad(table_name, 9, '.'), (SELECT count(*) FROM pg_notes) FROM information_schema.tables WHERE table_name LIKE 'pg%'"))
                    .containsExactly(".pg_notes|0");
            assertThat(Shop.error(client, "SELECT * FROM missing")).startsWith("42P01");
            assertThat(Shop.error(client, "SELECT missing FROM items")).startsWith("42703");
            assertThat(Shop.rows(client, "SELECT has_table_privilege('items', 'select'), 'items'::regclass::text"))
                    .containsExactly("t|items");
            assertThat(Shop.rows(client, "SELECT avg(n), 19.99::numeric FROM (VALUES (4), (5)) AS v (n)"))
                    .containsExactly("4.5|19.99");
        }
    }
}
