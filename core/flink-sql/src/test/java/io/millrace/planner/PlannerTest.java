package io.millrace.planner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.result.PlannedTable;
import io.millrace.planner.text.Script;
import io.millrace.planner.text.SqlError;
import io.millrace.planner.text.SqlFile;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PlannerTest {
    private static final String SCRIPT = """
            SET 'table.local-time-zone' = 'UTC';
            SET 'table.exec.state.ttl' = '1 h';
            CREATE TABLE orders (
              id BIGINT, price DECIMAL(10, 2), ordered_at TIMESTAMP(3), doubled AS price * 2,
              WATERMARK FOR ordered_at AS ordered_at
            ) WITH ('connector' = 'datagen', 'rows-per-second' = '${RATE}');
            CREATE TABLE totals (id BIGINT, total DECIMAL(38, 2), PRIMARY KEY (id) NOT ENFORCED)
              WITH ('connector' = 'upsert-kafka', 'topic' = 'totals', 'properties.bootstrap.servers' = 'localhost:1',
                    'key.format' = 'json', 'value.format' = 'json');
            CREATE TABLE printed (id BIGINT) WITH ('connector' = 'print');
            CREATE TABLE unused (id BIGINT) WITH ('connector' = 'print');
            CREATE VIEW costly AS SELECT id, price FROM orders WHERE doubled > 10;
            RESET 'table.exec.state.ttl';
            INSERT INTO totals SELECT id, SUM(price) FROM costly GROUP BY id;
            EXECUTE STATEMENT SET BEGIN
              INSERT INTO printed SELECT id FROM costly;
              INSERT INTO printed SELECT id FROM orders;
            END;
            """;

    private static PlannedScript plan() {
        Script script = Script.read(List.of(new SqlFile("shop.sql", SCRIPT)), Map.of("RATE", "7"));
        PlannerOptions options = PlannerOptions.defaults()
                .withCacheDirectory(null)
                .withConfiguration(Map.of("parallelism.default", "2"));
        return Planner.plan(script, options);
    }

    @Test
    void makesOnePlanOfAllInsertsThatReadsASharedSourceOnce() throws Exception {
        PlannedScript planned = plan();

        JsonNode plan = new ObjectMapper().readTree(planned.compiled().json());
        assertThat(plan.path("flinkVersion").asText()).isEqualTo("2.3");
        List<String> types = plan.path("nodes").findValuesAsText("type").stream()
                .filter(type -> type.startsWith("stream-exec"))
                .map(type -> type.replaceAll("_\\d+$", ""))
                .toList();
        assertThat(types)
                .filteredOn(type -> type.equals("stream-exec-table-source-scan"))
                .hasSize(1);
        assertThat(types).filteredOn(type -> type.equals("stream-exec-sink")).hasSize(2);
        // Self-contained: the options of tables are in it.
        assertThat(planned.compiled().json()).contains("\"rows-per-second\" : \"7\"");
        assertThat(planned.inserts())
                .extracting(i -> i.position() + " " + i.target())
                .containsExactly(
                        "shop.sql:14:1 default_catalog.default_database.totals",
                        "shop.sql:16:3 default_catalog.default_database.printed",
                        "shop.sql:17:3 default_catalog.default_database.printed");
    }

    @Test
    void anInterruptionIsNotAnErrorOfTheScript() {
        Script script = Script.of(
                "f.sql",
                "CREATE FUNCTION f(n INT) RETURNS INT LANGUAGE python AS 'return n';" + SCRIPT.replace("${RATE}", "7"));

        Thread.currentThread().interrupt();
        try {
            assertThatThrownBy(
                            () -> Planner.plan(script, PlannerOptions.defaults().withCacheDirectory(null)))
                    .isNotInstanceOf(SqlError.class)
                    .isInstanceOfSatisfying(
                            MillraceException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.UNAVAILABLE));
        } finally {
            var unused = Thread.interrupted();
        }
    }

    @Test
    void plansVariant() {
        String script = """
                CREATE TABLE texts (text STRING, seen TIMESTAMP(3), WATERMARK FOR seen AS seen) WITH ('connector' = 'datagen');
                CREATE TABLE parsed (v VARIANT, parts ARRAY<VARIANT NOT NULL>, seen TIMESTAMP(3), e VARIANT)
                  WITH ('connector' = 'print');
                INSERT INTO parsed SELECT v, ARRAY[v], seen, v['a'] FROM (SELECT TRY_PARSE_JSON(text) AS v, seen FROM texts);
                """;

        String plan = Planner.plan(
                        Script.read(List.of(new SqlFile("variant.sql", script)), Map.of()),
                        PlannerOptions.defaults().withCacheDirectory(null))
                .compiled()
                .json();

        // As columns, in tables and in expressions, in other types too, and beside a time attribute.
        assertThat(plan)
                .contains("\"fieldType\" : \"VARIANT\"", "\"dataType\" : \"ARRAY<VARIANT NOT NULL>\"")
                .contains("\"type\" : \"VARIANT\"", "\"type\" : \"ARRAY<VARIANT> NOT NULL\"");
    }

    @Test
    void givesTheSamePlanEachTime() {
        assertThat(plan()).isEqualTo(plan());
    }

    @Test
    void describesTablesAndConfiguration() {
        PlannedScript planned = plan();

        assertThat(planned.configuration())
                .containsOnly(Map.entry("parallelism.default", "2"), Map.entry("table.local-time-zone", "UTC"));
        assertThat(planned.tables())
                .extracting(PlannedTable::name)
                .containsExactly("orders", "totals", "printed", "unused", "costly");
        assertThat(planned.sources()).extracting(PlannedTable::name).containsExactly("orders");
        assertThat(planned.sinks()).extracting(PlannedTable::name).containsExactly("totals", "printed");
        PlannedTable orders = planned.tables().get(0);
        assertThat(orders.connector()).isEqualTo("datagen");
        assertThat(orders.options()).containsEntry("rows-per-second", "7");
        assertThat(orders.columns())
                .extracting(c -> c.name() + " " + c.type() + " " + c.kind())
                .containsExactly(
                        "id BIGINT PHYSICAL",
                        "price DECIMAL(10, 2) PHYSICAL",
                        "ordered_at TIMESTAMP(3) PHYSICAL",
                        "doubled DECIMAL(21, 2) COMPUTED");
        assertThat(planned.tables().get(1).primaryKey()).containsExactly("id");
        assertThat(planned.tables().get(4).isView()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"TUMBLE, window_start", "TUMBLE, window_end", "HOP, window_start", "CUMULATE, window_end"})
    void acceptsAKeyWithOneEndOfAWindow(String windows, String end) {
        String size = windows.equals("TUMBLE") ? "INTERVAL '1' HOUR" : "INTERVAL '1' HOUR, INTERVAL '3' HOUR";
        String script = """
                CREATE TABLE orders (name STRING, price SMALLINT, ordered_at TIMESTAMP(3), WATERMARK FOR ordered_at AS ordered_at)
                  WITH ('connector' = 'datagen');
                CREATE TABLE totals (at_time TIMESTAMP(6), name STRING, total INT, PRIMARY KEY (name, at_time) NOT ENFORCED)
                  WITH ('connector' = 'upsert-kafka', 'topic' = 'totals', 'properties.bootstrap.servers' = 'localhost:1',
                    'key.format' = 'json', 'value.format' = 'json');
                INSERT INTO totals SELECT %s, name, SUM(price)
                FROM TABLE(%s(TABLE orders, DESCRIPTOR(ordered_at), %s)) GROUP BY name, window_start, window_end;
                """.formatted(end, windows, size);

        PlannedScript planned = Planner.plan(
                Script.read(List.of(new SqlFile("totals.sql", script)), Map.of()),
                PlannerOptions.defaults().withCacheDirectory(null));

        assertThat(planned.compiled().json().replace(" ", "")).doesNotContain("\"requireUpsertMaterialize\":true");
        assertThat(planned.configuration()).isEmpty();
    }

    @Test
    void makesATableOfAQuery() {
        String script = """
                CREATE TABLE orders (name STRING, price INT) WITH ('connector' = 'datagen');
                CREATE TABLE totals WITH ('connector' = 'print') AS SELECT name, SUM(price) AS total FROM orders GROUP BY name;
                INSERT INTO totals SELECT name, price FROM orders;
                """;

        PlannedScript planned = Planner.plan(
                Script.read(List.of(new SqlFile("totals.sql", script)), Map.of()),
                PlannerOptions.defaults().withCacheDirectory(null));

        assertThat(planned.inserts())
                .extracting(insert -> insert.position() + " " + insert.target())
                .containsExactly(
                        "totals.sql:2:1 default_catalog.default_database.totals",
                        "totals.sql:3:1 default_catalog.default_database.totals");
        assertThat(planned.tables().get(1).columns())
                .extracting(column -> column.name() + " " + column.type())
                .containsExactly("name STRING", "total INT");
    }
}
