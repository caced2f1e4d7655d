package io.millrace.planner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.planner.result.SqlResult;
import io.millrace.planner.tables.FileTables;
import io.millrace.planner.text.Script;
import io.millrace.planner.text.SqlDialect;
import io.millrace.planner.text.SqlError;
import io.millrace.planner.text.SqlFile;
import io.millrace.planner.text.SqlStatement;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.flink.table.api.Table;
import org.apache.flink.table.functions.ScalarFunction;
import org.apache.flink.table.types.logical.IntType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Definitions in PostgreSQL's dialect, without the jar of Flink's planner. */
class PostgresFrontEndTest {
    private static final String KAFKA =
            " WITH (connector = 'kafka', topic = 't', properties.bootstrap.servers = 'localhost:1', scan.startup.mode = 'earliest-offset', format = 'json');";
    private static final String EVENTS = """
            CREATE TABLE events (
              id int, twice AS id * 2, at timestamptz METADATA FROM 'timestamp', "offset" bigint METADATA VIRTUAL, seen AS proctime(), doc jsonb,
              WATERMARK FOR at AS at - interval '5 seconds')""" + KAFKA;

    private final SqlSession session =
            new SqlSession(PlannerOptions.defaults().withCacheDirectory(null).withFiles(new FileTables() {
                @Override
                public Table find(String path, Map<String, String> options) {
                    return new Table(
                            "order",
                            "(n INT)",
                            RowType.of(new LogicalType[] {new IntType()}, new String[] {"n"}),
                            Map.of("connector", "datagen"),
                            List.of(),
                            "");
                }

                @Override
                public Optional<String> columnsOf(Map<String, String> options, SqlFile file) {
                    return Optional.of("`Id` BIGINT,\n`at` TIMESTAMP_LTZ(3)");
                }
            }));

    /** A function in Java. */
    public static final class Draw extends ScalarFunction {
        public Integer eval(Integer bound) {
            return bound;
        }

        @Override
        public boolean isDeterministic() {
            return false;
        }
    }

    private static List<SqlStatement> read(String text) {
        return Script.split(new SqlFile("test.sql", text), SqlDialect.POSTGRES.asVariables());
    }

    private SqlResult run(String text) {
        return read(text).stream().map(session::execute).toList().getLast();
    }

    private List<String> rows(String text) {
        return ((SqlResult.Rows) run(text))
                .rows().stream().map(row -> String.join("|", row)).toList();
    }

    private List<String> columns(String query) {
        return session.planQuery(read(query).getLast(), true).columns().stream()
                .map(column -> column.name() + " " + column.type())
                .toList();
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', quoteCharacter = '`', textBlock = """
            json_build_object(NULL::text, 1)         ; must not be NULL
            format('%I', NULL)                       ; cannot be formatted
            jsonb_set('{}', ARRAY[NULL::text], '1')  ; element of the path is NULL
            """)
    void aViewWithACallThatRefusesItsNullIsRefused(String call, String message) {
        run(EVENTS);

        assertThatThrownBy(() -> columns("SELECT id, " + call + " AS c FROM events"))
                .hasMessageContaining(message);
    }

    @Test
    void generatedAndMetadataColumnsAreReadAndWritten() {
        run(EVENTS
                + "CREATE TABLE copies (at timestamptz METADATA FROM 'timestamp', id bigint, next AS id + 1, note text)"
                + KAFKA);

        assertThat(rows("DESCRIBE events"))
                .containsExactly(
                        "id|integer|true||",
                        "twice|integer|true||generated",
                        "at|timestamptz(3)|true||metadata, event time",
                        "offset|bigint|true||metadata",
                        "seen|timestamptz(3)|false||generated, processing time",
                        "doc|jsonb|true||");
        assertThat(
                        columns(
                                "SELECT sum(twice) FROM tumble(events, seen, interval '1 minute') GROUP BY window_start, window_end"))
                .containsExactly("sum BIGINT");
        String plan = session.planInserts(read("INSERT INTO copies (id, at) SELECT twice + \"offset\", at FROM events"))
                .compiled()
                .json();
        assertThat(plan).contains("ReadingMetadata", "WritingMetadata");
    }

    @Test
    void filesAndInferredColumnsAreDeclared() {
        run("CREATE TABLE inferred (WATERMARK FOR at AS at - interval '1 second')" + KAFKA);

        assertThat(rows("DESCRIBE inferred")).containsExactly("Id|bigint|true||", "at|timestamptz(3)|true||event time");
        assertThat(columns("SELECT * FROM 'order.csv'")).containsExactly("n INT");
        assertThat(run("SHOW CREATE TABLE 'order.csv'"))
                .isEqualTo(new SqlResult.Text(
                        "CREATE TABLE \"order\" (\n  n integer\n) WITH (\n  connector = 'datagen'\n);"));
    }

    @Test
    void theCatalogIsListedAndChanged() {
        run(EVENTS + "CREATE VIEW ids AS SELECT id FROM events; CREATE FUNCTION draw AS '" + Draw.class.getName() + "';"
                + "CREATE TABLE drawn (n int, m AS draw(n)) WITH (connector = 'datagen');"
                + "CREATE MODEL score INPUT (x int) OUTPUT (y real) WITH (provider = 'none')");

        assertThat(columns("SELECT m FROM drawn")).containsExactly("m INT");
        assertThat(rows("SHOW TABLES")).containsExactly("drawn", "events", "ids");
        assertThat(rows("SHOW VIEWS")).containsExactly("ids");
        assertThat(rows("SHOW MODELS")).containsExactly("score");
        assertThat(rows("SHOW USER FUNCTIONS")).containsExactly("draw");
        assertThat(run("SHOW CREATE VIEW ids"))
                .isEqualTo(new SqlResult.Text("CREATE VIEW ids AS SELECT id FROM events"));
        assertThat(rows("DROP VIEW ids; DROP TABLE IF EXISTS public.events, missing; DROP MODEL score; SHOW TABLES"))
                .containsExactly("drawn");
        assertThat(rows("CREATE DATABASE other; USE other; SHOW TABLES")).isEmpty();
        assertThat(session.complete("SELECT date_tr", 14, SqlDialect.POSTGRES)).containsExactly("date_trunc");
    }

    @Test
    void flinksDialectNamesTheLibraryThatItNeeds() {
        assertThatThrownBy(() -> run("SET 'table.sql-dialect' = 'flink';\nCREATE VIEW one AS SELECT 1 AS n"))
                .hasMessageStartingWith("test.sql:2:1")
                .isInstanceOfSatisfying(
                        SqlError.class, error -> assertThat(error.hint()).contains("millrace install flink-sql"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
            (a int, a text)                                      | Column 'a' is declared twice
            (a int, b AS a + 1, PRIMARY KEY (b))                 | PRIMARY KEY names 'b', which is not a stored column
            (a int) PARTITIONED BY (b)                           | PARTITIONED BY names 'b', which is not a stored column
            (a int, p AS proctime(), WATERMARK FOR p AS p)       | A processing time cannot have a watermark
            (a int, b int METADATA FROM 'lane')                  | Column 'b' of table 't' is the metadata 'lane', which its connector cannot read
            (a int, b int METADATA FROM 'headers')               | Column 'b' of table 't' does not have the type of the metadata 'headers'
            """)
    void aWrongDefinitionIsRefusedWithItsPlace(String elements, String message) {
        assertThatThrownBy(() -> {
                    run("CREATE TABLE t " + elements + KAFKA);
                    columns("SELECT * FROM t");
                })
                .isInstanceOf(SqlError.class)
                .hasMessageStartingWith("test.sql:1:")
                .hasMessageContaining(message);
    }
}
