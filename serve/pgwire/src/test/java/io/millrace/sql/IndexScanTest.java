package io.millrace.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.kafka.ServedIndex;
import io.millrace.serve.http.HttpAddress;
import io.millrace.serve.table.ServedTable;
import io.millrace.serve.table.ServedTables;
import io.millrace.serve.table.StoredRow;
import io.millrace.serve.table.TableColumn;
import io.millrace.serve.table.TableDescriptor;
import io.millrace.serve.table.TableQuery;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** SQL over a table with indexes, against DuckDB's scan of the same rows in a table without. */
class IndexScanTest {
    private static final List<TableColumn> COLUMNS = Stream.of(
                    "id INT",
                    "country STRING",
                    "revenue DECIMAL(38, 2)",
                    "score DOUBLE",
                    "seen TIMESTAMP(3)",
                    "ok BOOLEAN")
            .map(column -> new TableColumn(column.split(" ", 2)[0], column.split(" ", 2)[1]))
            .toList();

    private final ServedTables tables = Shop.tables();
    private final SqlEndpoint endpoint =
            new SqlEndpoint(HttpAddress.onThisMachine(0), tables, 128 << 20, socket -> true);
    private final ServedTable plain = tables.register(TableDescriptor.keyed("plain", COLUMNS, List.of("id"), "plain"));
    private final ServedTable indexed =
            tables.register(TableDescriptor.keyed("indexed", COLUMNS, List.of("id"), "indexed")
                    .indexedBy("country; revenue DESC, country; score; ok, seen desc; seen"));
    private final Random random = new Random(28);

    @AfterEach
    void close() {
        endpoint.close();
    }

    private void fill(int rows, int range) {
        for (int i = 0; i < rows * 3 / 2; i++) {
            String row = "{\"id\":%d,\"country\":%s,\"revenue\":%s,\"score\":%s,\"seen\":%s,\"ok\":%s}"
                    .formatted(
                            i < rows ? i : random.nextInt(rows),
                            orNull("\"c" + random.nextInt(range) + "\""),
                            orNull(random.nextInt(range) - 2 + ".50"),
                            orNull(oneOf("0.0", "-0.0", "\"NaN\"", "\"-Infinity\"", "1.5", "-2.5")),
                            orNull("\"2024-05-01T09:00:0" + random.nextInt(4) + "\""),
                            orNull(oneOf("true", "false")));
            Shop.put(plain, row);
            Shop.put(indexed, row);
        }
    }

    private String orNull(String value) {
        return random.nextInt(500) < 3 ? "null" : value;
    }

    private String oneOf(String... choices) {
        return choices[random.nextInt(choices.length)];
    }

    private String condition() {
        return oneOf(
                "country = 'c1'",
                "'c2' = t.country",
                "revenue = 1.5",
                "revenue = 1.504",
                "revenue = -2.50",
                "ok = true",
                "ok = false",
                "score = 0",
                "seen = '2024-05-01 09:00:01'",
                "seen = TIMESTAMP '2024-05-01 09:00:02'",
                "id > 300",
                "NOT country = 'c1'",
                "country = 'c1' OR ok",
                "id BETWEEN 5 AND 700",
                "country = 'c1' IS NOT TRUE",
                "upper(country) = 'C1'",
                "CASE WHEN ok AND country = 'c1' AND id > 3 THEN false ELSE true END",
                "id IN (SELECT id + 1 FROM TABLE_NAME)");
    }

    @Test
    void answersEqualThoseOfAScan() throws SQLException {
        fill(1_000, 5);
        try (Connection connection = Shop.connect(endpoint, "")) {
            for (int i = 0; i < 300; i++) {
                String where = oneOf("", " WHERE " + condition(), " WHERE " + condition() + " AND " + condition());
                String order = " ORDER BY " + oneOf("revenue", "revenue", "t.revenue", "score", "seen", "country")
                        + oneOf("", " DESC", " DESC NULLS LAST", " ASC NULLS FIRST")
                        + oneOf("", ", country", ", country DESC") + ", id"
                        + oneOf(" LIMIT 9", " LIMIT 4 OFFSET 7", " LIMIT 1");
                String query = random.nextInt(5) == 0
                        ? "SELECT count(*), sum(revenue) FROM TABLE_NAME t" + where
                        : "SELECT "
                                + oneOf(
                                        "*",
                                        "*",
                                        "id, round(revenue) AS r",
                                        "id, -revenue AS revenue",
                                        "id, -revenue revenue",
                                        "id, count(*) OVER ()")
                                + " FROM TABLE_NAME t" + where + order;
                assertThat(Shop.rows(connection, query.replace("TABLE_NAME", "indexed")))
                        .as(query)
                        .isEqualTo(Shop.rows(connection, query.replace("TABLE_NAME", "plain")));
            }
        }
        assertThat(indexed.rowsVisited()).isLessThan(plain.rowsVisited() * 4 / 5);
    }

    @Test
    void anIndexSparesMostRows() throws SQLException {
        fill(20_000, 2_000);
        try (Connection connection = Shop.connect(endpoint, "")) {
            assertThat(visited(connection, "SELECT count(*) FROM indexed WHERE country = 'c7' AND id >= 0"))
                    .isLessThan(150);
            assertThat(visited(connection, "SELECT * FROM public.indexed WHERE country = ?", "c7"))
                    .isLessThan(150);
            assertThat(visited(connection, "SELECT id FROM indexed ORDER BY revenue DESC NULLS LAST LIMIT ?", 10))
                    .isLessThan(150);
            assertThat(visited(connection, "SELECT id FROM indexed ORDER BY revenue LIMIT 10"))
                    .isLessThan(150);
            assertThat(visited(connection, "SELECT id FROM indexed WHERE country LIKE '%c7'"))
                    .isEqualTo(20_000);
        }
        for (Map<String, List<String>> parameters : List.of(
                Map.of("country", List.of("c7")),
                Map.of("order", List.of("-revenue,country"), "limit", List.of("10")))) {
            TableQuery query = TableQuery.parse(indexed.descriptor(), parameters, 100);
            long before = indexed.rowsVisited();
            assertThat(indexed.query(query).rows())
                    .extracting(StoredRow::json)
                    .isNotEmpty()
                    .containsExactlyElementsOf(plain.query(query).rows().stream()
                            .map(StoredRow::json)
                            .toList());
            assertThat(indexed.rowsVisited() - before).isLessThan(150);
        }
    }

    private long visited(Connection connection, String sql, Object... arguments) throws SQLException {
        long before = indexed.rowsVisited();
        assertThat(Shop.rows(connection, sql, arguments)).isNotEmpty();
        return indexed.rowsVisited() - before;
    }

    @Test
    void aWrongOptionIsAnError() {
        assertThatThrownBy(() -> plain.descriptor().indexedBy("contry")).hasMessageContaining("no column 'contry'");
        assertThatThrownBy(() -> plain.descriptor().indexedBy("country,")).hasMessageContaining("expected a column");
        assertThatThrownBy(() -> plain.descriptor().indexedBy("country DOWN"))
                .hasMessageContaining("expected a column");
        assertThatThrownBy(() -> plain.descriptor().indexedBy("id, id")).hasMessageContaining("twice");
        assertThat(indexed.descriptor()
                        .indexedBy(ServedIndex.option(indexed.descriptor().indexes())))
                .isEqualTo(indexed.descriptor());
    }

    @Test
    void anAppendOnlyTableHasAllRows() throws SQLException {
        ServedTable events = tables.register(
                TableDescriptor.appendOnly("events", COLUMNS, "events").retaining(100));
        IntStream.range(0, 20_000).forEach(id -> Shop.put(events, "{\"id\":" + id + "}"));
        try (Connection connection = Shop.connect(endpoint, "");
                Statement statement = connection.createStatement()) {
            assertThat(Shop.rows(statement.executeQuery("SELECT count(*) FROM events")))
                    .containsExactly("20000");
            assertThat((Object) statement.getWarnings()).isNull();
            Shop.put(events, "{\"id\":\"seven\"}");
            assertThat(Shop.error(connection, "SELECT sum(id) FROM events"))
                    .startsWith("22P02")
                    .contains("column \"id\"");
        }
    }
}
