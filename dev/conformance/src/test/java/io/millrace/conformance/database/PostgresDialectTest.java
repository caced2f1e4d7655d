package io.millrace.conformance.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.plan.Join;
import io.millrace.plan.json.CompiledPlanJson;
import io.millrace.plan.json.PlanReader;
import io.millrace.planner.Planner;
import io.millrace.planner.PlannerOptions;
import io.millrace.planner.SqlSession;
import io.millrace.planner.catalog.ProjectCatalog;
import io.millrace.planner.catalog.ProjectFile;
import io.millrace.planner.catalog.ProjectPlanner;
import io.millrace.planner.result.PlannedQuery;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.result.PlannedTable;
import io.millrace.planner.text.Script;
import io.millrace.planner.text.SqlDialect;
import io.millrace.planner.text.SqlError;
import io.millrace.planner.text.SqlFile;
import io.millrace.planner.text.SqlStatement;
import io.millrace.planner.text.SqlWarning;
import io.millrace.planner.text.StatementNames;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.flink.table.functions.ScalarFunction;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The switch, definitions, the streaming extensions and errors. Other tests compare results with PostgreSQL. */
@Tag("slow")
class PostgresDialectTest {
    private static final String SWITCH = "SET 'table.sql-dialect' = 'postgres';\n";
    private static final String TABLES = """
            CREATE TABLE t (id int, "Name" text, n numeric, doc jsonb, r struct<a int, b text[]>, ts timestamp, at timestamptz,
              twice AS id * 2, WATERMARK FOR ts AS ts - interval '5 seconds') WITH (connector = 'datagen', rows-per-second = 5);
            CREATE TABLE rates (id int PRIMARY KEY, rate float8, ts timestamp, WATERMARK FOR ts AS ts) WITH (connector = 'datagen');
            CREATE VIEW plain AS SELECT id, ts FROM t;
            CREATE MODEL public.score INPUT (x int) OUTPUT (risk real, id text) WITH (provider = 'values');
            """;

    private static final PlannerOptions OPTIONS = PlannerOptions.defaults().withCacheDirectory(null);
    private static final SqlSession SESSION = new SqlSession(OPTIONS);

    @BeforeAll
    static void defineTables() {
        read(TABLES).statements().forEach(SESSION::execute);
    }

    /** A function in Java. */
    public static final class Shout extends ScalarFunction {
        public String eval(String text) {
            return text + "!";
        }
    }

    private static Script read(String text) {
        return Script.read(List.of(new SqlFile("test.sql", text)), SqlDialect.POSTGRES.asVariables());
    }

    private static PlannedQuery query(String text) {
        return SESSION.planQuery(read(text).statements().get(0), true);
    }

    private static PlannedQuery throughView(String text) {
        read("DROP VIEW IF EXISTS asked; CREATE VIEW asked AS " + text)
                .statements()
                .forEach(SESSION::execute);
        return query("TABLE asked");
    }

    private static List<String> columns(PlannedQuery query) {
        return query.columns().stream()
                .map(column -> column.name() + " " + column.type().replace(" NOT NULL", ""))
                .toList();
    }

    @Test
    void joinsStoreTheFieldsOfADocumentThatAreRead() {
        String joins = " FROM t JOIN rates r ON r.id = t.id JOIN rates s ON s.rate = r.rate";

        assertThat(joinsWithDocument("SELECT upper(doc -> 'a' ->> 'b'), doc #>> '{c,0}'" + joins))
                .isZero();
        assertThat(joinsWithDocument("SELECT doc, doc ->> 'b'" + joins)).isEqualTo(2);
        assertThat(joinsWithDocument("SELECT CASE WHEN t.id > 1 THEN doc ->> 'b' END" + joins))
                .isEqualTo(2);
        assertThat(joinsWithDocument("SELECT doc ->> 'b' FROM rates r LEFT JOIN t ON r.id = t.id"))
                .isOne();
    }

    private static long joinsWithDocument(String text) {
        return PlanReader.read(query(text).script().compiled().json()).nodes().stream()
                .filter(node -> node instanceof Join
                        && node.outputType().getFieldNames().contains("doc"))
                .count();
    }

    @Test
    void eachStatementIsReadInTheDialectThatWasSetBeforeIt() {
        Script script = Script.of(
                "test.sql",
                "SELECT `a;b`;" + SWITCH
                        + "SELECT \"it's;\", $$;$$, E'\\';' /* /* ; */ ; */; RESET 'table.sql-dialect'; SELECT `c`");

        assertThat(script.statements())
                .extracting(SqlStatement::dialect)
                .containsExactly(
                        SqlDialect.FLINK, SqlDialect.FLINK, SqlDialect.POSTGRES, SqlDialect.POSTGRES, SqlDialect.FLINK);
        assertThat(Script.isComplete("SELECT $$;", SqlDialect.POSTGRES)).isFalse();
    }

    @Test
    void storedSqlIsReadInTheDialectsOfItsStatements() {
        List<SqlStatement> statements =
                new ArrayList<>(Script.of("a.sql", SWITCH + "SELECT a->>'b', 1.5e-3, \"X\"::Text")
                        .statements());
        statements.addAll(Script.of("b.sql", "SELECT `Y`").statements());

        List<SqlStatement> again = Script.of(
                        "stored", statements.stream().map(SqlStatement::words).collect(Collectors.joining(";\n")))
                .statements();

        assertThat(again)
                .extracting(SqlStatement::words)
                .isEqualTo(statements.stream().map(SqlStatement::words).toList());
        assertThat(again)
                .extracting(SqlStatement::dialect)
                .containsExactly(SqlDialect.FLINK, SqlDialect.POSTGRES, SqlDialect.FLINK);
    }

    /** Stored plans and the topics of served tables have these types. */
    @Test
    void typesKeepTheirStoredForms() {
        assertThat(
                        columns(
                                query(
                                        "SELECT n, doc, doc::json AS j, md5('')::uuid AS u, ts, at, (r).b[1], twice, id / 2.0 AS half, ROW(id) FROM t")))
                .containsExactly(
                        "n DECIMAL(38, 18)",
                        "doc VARCHAR(2147483646)",
                        "j VARCHAR(2147483645)",
                        "u VARCHAR(2147483644)",
                        "ts TIMESTAMP(3)",
                        "at TIMESTAMP_LTZ(6)",
                        "b STRING",
                        "twice INT",
                        "half DECIMAL(38, 18)",
                        "row ROW<`f1` INT 'of a record'>");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
            window-aggregate | SELECT window_start, avg(plain.id) FROM TUMBLE(plain, ts, interval '1 minute') GROUP BY window_start, window_end
            window-aggregate | SELECT w.window_end, count(*) FROM HOP(t, ts, interval '1 minute', '1 hour') AS w GROUP BY window_start, 1
            group-aggregate  | SELECT window_start, count(*) FROM HOP(t, at, interval '1 minute', interval '1 hour') GROUP BY window_start, window_end
            interval-join    | SELECT a.id FROM t a JOIN plain b ON a.id = b.id AND a.ts >= b.ts AND a.ts - b.ts < interval '5 minutes'
            temporal-join    | SELECT rate FROM t JOIN rates FOR SYSTEM_TIME AS OF t.ts AS r USING (id)
            temporal-join    | SELECT rate FROM t LEFT JOIN rates FOR SYSTEM_TIME AS OF proctime() ON rates.id = t.id
            rank             | SELECT DISTINCT ON (id) id, n FROM t ORDER BY id, n DESC
            """)
    void streamingQueriesGetFlinksNodes(String node, String sql) {
        assertThat(query(sql).script().compiled().json()).contains(node + "_");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "at > now() - interval '1 month'",
                "now() - ts < interval '1 hour'",
                "ts >= date_trunc('week', now())",
                "extract(epoch FROM now() - at) < 60",
                "ts::date > current_date - 7",
                "mz_now() < at + interval '5' minute",
                "(id * 1000::bigint + 180000)::numeric <= mz_now()"
            })
    void conditionsOnTheClockAreTemporalFilters(String condition) {
        PlannedScript planned = SESSION.planInserts(
                read("CREATE OR REPLACE MATERIALIZED VIEW recent AS SELECT id FROM t WHERE " + condition)
                        .statements());

        assertThat(planned.compiled().json()).contains("millrace.temporal-filters");
        assertThat(planned.warnings()).extracting(SqlWarning::message).noneMatch(message -> message.contains("once"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
            name         | Write "Name"                                | SELECT name FROM t
            `            | double quotes                               | SELECT `id` FROM t
            order        | it is written "order"                       | SELECT order FROM t
            n            | must appear in GROUP BY                     | SELECT id, n FROM t GROUP BY 1
            3            | position of a selected column               | SELECT id FROM t ORDER BY 3
            id = "Name"  | cannot be compared                          | SELECT id = "Name" FROM t
            round(1::float8, 2) | round(numeric, integer)              | SELECT round(1::float8, 2)
            lenght(n)    | Did you mean 'length'                       | SELECT lenght(n) FROM t
            'x'::int     | Invalid input syntax for type integer       | SELECT 'x'::int
            2147483647 + 1 | does not fit integer                      | SELECT 2147483647 + 1
            to_char(ts, 'RM') | pattern RM is not supported            | SELECT to_char(ts, 'RM') FROM t
            "Name" !~* '(' | regular expression                        | SELECT "Name" !~* '(' FROM t
            numeric(5000)  | from 1 to 1000                                | SELECT id::numeric(5000) FROM t
            minutes      | INTERVAL '5 minutes'                        | SELECT ts + interval '5' minutes FROM t
            sum(id)      | Use HAVING                                  | SELECT 1 FROM t WHERE sum(id) > 1
            doc          | Ordering by a value of type jsonb           | SELECT id FROM t ORDER BY doc LIMIT 1
            SELECT       | order of a subquery                         | SELECT array_agg(id) FROM (SELECT * FROM (SELECT id FROM t ORDER BY n) y) x
            v            | selected twice                              | CREATE VIEW v AS SELECT count(*), count(id) FROM t
            EXCLUDE      | EXCLUDE constraint                          | CREATE TABLE x (id int PRIMARY KEY, EXCLUDE (id WITH =))
            twin         | Column 'twin' does not exist                | SELECT twin + 1, id AS twin FROM t
            'x'          | pairs of a prefix and a URI                 | SELECT xpath('a', '<a/>', 'x')
            '<!DOCTYPE a><a/>'::xml | Invalid input syntax for type xml | SELECT '<!DOCTYPE a><a/>'::xml
            xpath('/p:a', "Name"::xml) | Invalid XPath expression      | SELECT xpath('/p:a', "Name"::xml) FROM t
            rates        | does not fit column 'ts'                    | INSERT INTO rates SELECT id, n, id FROM t
            id           | event time                                  | SELECT * FROM plain MATCH_RECOGNIZE (ORDER BY id MEASURES a.id AS x PATTERN (a) DEFINE a AS true)
            b.id         | no variable 'b'                             | SELECT * FROM plain MATCH_RECOGNIZE (ORDER BY ts MEASURES b.id AS x PATTERN (a) DEFINE a AS true)
            ^            | anchor                                      | SELECT * FROM plain MATCH_RECOGNIZE (ORDER BY ts MEASURES a.id AS x PATTERN (^a) DEFINE a AS true)
            $            | anchor                                      | SELECT * FROM plain MATCH_RECOGNIZE (ORDER BY ts MEASURES a.id AS x PATTERN (a b$) DEFINE a AS true)
            {3,2}        | lower bound                                 | SELECT * FROM plain MATCH_RECOGNIZE (ORDER BY ts MEASURES a.id AS x PATTERN (a{3,2}) DEFINE a AS true)
            sum(a.id + b.id) | same pattern variable                       | SELECT * FROM plain MATCH_RECOGNIZE (ORDER BY ts MEASURES sum(a.id + b.id) AS x PATTERN (a b) DEFINE a AS true)
            count(DISTINCT id) | DISTINCT                                    | SELECT * FROM plain MATCH_RECOGNIZE (ORDER BY ts MEASURES count(DISTINCT id) AS x PATTERN (a) DEFINE a AS true)
            FINAL last(id) | not allowed in DEFINE                       | SELECT * FROM plain MATCH_RECOGNIZE (ORDER BY ts MEASURES a.id AS x PATTERN (a) DEFINE a AS FINAL last(id) > 1)
            '3 min'      | multiple of its step                        | SELECT * FROM CUMULATE(t, ts, '2 min', '3 min')
            scor         | Did you mean 'score'                        | SELECT * FROM ML_PREDICT(t, MODEL scor, DESCRIPTOR(id))
            score        | one column for each input                   | SELECT * FROM ML_PREDICT(t, MODEL score, DESCRIPTOR(id, n))
            ASOF JOIN    | exactly one inequality                      | SELECT 1 FROM t ASOF JOIN rates r ON t.id = r.id
            rate > 1     | Filter a side                               | SELECT 1 FROM t ASOF JOIN rates r ON t.ts > r.ts AND rate > 1
            rates        | convert it with to_jsonb                    | SELECT rates = rates FROM rates
            t.id         | no table 't'                                | SELECT t.id FROM (t JOIN rates USING (id)) j
            1.5          | needs an integer offset                     | SELECT sum(id) OVER (ORDER BY id RANGE 1.5 PRECEDING) FROM t
            TABLE        | TABLE as an argument                        | SELECT * FROM f(TABLE t PARTITION BY id)
            PARTITIONED  | with a connector                            | CREATE TABLE p (id int PRIMARY KEY) PARTITIONED BY (id)
            PARTITIONED  | a declared table                            | CREATE TABLE p PARTITIONED BY (id) WITH (connector = print) AS SELECT id FROM t
            ROWS 1 FOLLOWING | starts after its end                    | SELECT sum(id) OVER (ROWS 1 FOLLOWING) FROM t
            -1           | zero or more                                | SELECT sum(id) OVER (ORDER BY id GROUPS -1 PRECEDING) FROM t
            ts           | must appear in GROUP BY                     | SELECT ts, (SELECT max(t.id) FROM rates) FROM t
            RIGHT JOIN   | depends on the left row                     | SELECT 1 FROM t RIGHT JOIN LATERAL (SELECT t.id) x ON true
            TUMBLE(j, ts, '1 min') | has no watermark                    | WITH j AS (SELECT a.ts FROM TUMBLE(t, ts, '2 min') a JOIN rates USING (id)) SELECT * FROM TUMBLE(j, ts, '1 min')
            nothing      | Connector 'nothing'                         | CREATE MATERIALIZED VIEW v WITH (connector = nothing) AS SELECT id FROM t
            """)
    void errorsPointIntoTheText(String place, String words, String sql) {
        SqlStatement statement = read(sql).statements().get(0);

        SqlError error = catchThrowableOfType(SqlError.class, () -> {
            switch (statement.kind()) {
                case QUERY -> SESSION.planQuery(statement, true);
                case INSERT, CREATE_TABLE_AS -> SESSION.planInserts(List.of(statement));
                default -> SESSION.execute(statement);
            }
        });

        assertThat(error.render()).containsIgnoringCase(words);
        assertThat(sql.substring(
                        error.position().offset(),
                        error.position().offset() + error.position().length()))
                .isEqualTo(place);
    }

    /** What the engine runs is the same, so it costs the same. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
            SELECT id, count(*) AS c, max(ts) AS m FROM t WHERE id % 2 = 0 GROUP BY 1 | SELECT id, COUNT(*) AS c, MAX(ts) AS m FROM t WHERE MOD(id, 2) = 0 GROUP BY id
            SELECT t.id, rate FROM t LEFT JOIN rates USING (id)                       | SELECT t.id, rate FROM t LEFT JOIN rates ON t.id = rates.id
            SELECT DISTINCT ON (id) id, n FROM t ORDER BY id, n DESC NULLS LAST       | SELECT id, n FROM (SELECT id, n, ROW_NUMBER() OVER (PARTITION BY id ORDER BY n DESC) AS place FROM t) WHERE place = 1
            SELECT id, lag(n) OVER (PARTITION BY id ORDER BY ts) AS l FROM t          | SELECT id, LAG(n, 1) OVER (PARTITION BY id ORDER BY ts) AS l FROM t
            SELECT window_end, sum(n) AS s FROM TUMBLE(t, ts, interval '1 minute') GROUP BY window_start, 1 | SELECT window_end, SUM(n) AS s FROM TUMBLE(TABLE t, DESCRIPTOR(ts), INTERVAL '1' MINUTE) GROUP BY window_start, window_end
            """)
    void bothDialectsGetTheSameNodes(String postgres, String flink) {
        PlannedQuery other =
                SESSION.planQuery(Script.of("test.sql", flink).statements().get(0), true);

        assertThat(nodes(query(postgres))).isEqualTo(nodes(other));
    }

    @ParameterizedTest
    @ValueSource(strings = {"plain", "TABLE public.plain", "own"})
    void aModelAddsItsOutput(String table) {
        PlannedQuery query = throughView("WITH own AS (TABLE plain) SELECT p.* FROM ML_PREDICT(" + table
                + ", MODEL score, DESCRIPTOR(id), MAP['timeout', '7 s']) p (key)");
        assertThat(columns(query)).containsExactly("key INT", "ts TIMESTAMP(3)", "risk FLOAT", "id STRING");
        assertThat(query.script().compiled().json()).contains("ml-predict", "7 s");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "PATTERN (a (b|c)+?|c*?b{2}) DEFINE b AS b.id > prev(b.id), c AS id < prev(id, 2)",
                "PATTERN (a PERMUTE(b, c?) (a b){2,}) SUBSET u = (a, b) DEFINE b AS b.id > prev(first(a.id, 1), 2)"
            })
    void bothDialectsGetTheSamePattern(String clauses) {
        String sql = "SELECT * FROM plain MATCH_RECOGNIZE (ORDER BY ts MEASURES a.id AS x " + clauses + ")";
        String spelledOut = sql.replaceAll("prev\\(((b\\.)?id)", "PREV(LAST($1, 0)")
                .replace(" PATTERN ", " AFTER MATCH SKIP PAST LAST ROW PATTERN ");
        assertThat(pattern(query(sql)))
                .hasSize(1)
                .isEqualTo(pattern(throughView(sql)))
                .isEqualTo(pattern(SESSION.planQuery(
                        Script.of("test.sql", spelledOut).statements().get(0), true)));
    }

    private static List<JsonNode> pattern(PlannedQuery query) {
        List<JsonNode> found = new ArrayList<>();
        CompiledPlanJson.parse(query.script().compiled().json())
                .nodes()
                .forEach(node -> found.addAll(node.findValues("matchSpec")));
        return found;
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
            a b   | SESSION(public.a PARTITION BY (k, l), ts, '1 min') s, CUMULATE(b, ts, '1 min', '2 min')
            a     | a, session(x), cumulate(x, y)
            a m b | ML_PREDICT(a, MODEL m, DESCRIPTOR(x, y), MAP['k', 'v']), b
            a m   | ML_PREDICT(TABLE a, MODEL m, DESCRIPTOR(x))
            a b   | a MATCH_RECOGNIZE (PARTITION BY x, y ORDER BY ts PATTERN (p{1,2} q) DEFINE p AS x, q AS y) m, b
            a b   | a, unnest(x) WITH ORDINALITY AS u, b
            """)
    void tablesAndModelsAreFoundOnTokens(String names, String from) {
        assertThat(StatementNames.used(
                        read("SELECT * FROM " + from).statements().get(0)))
                .map(StatementNames.Mention::name)
                .filteredOn(name -> name.kind() != StatementNames.Kind.FUNCTION)
                .map(StatementNames.Name::text)
                .containsExactly(names.split(" "));
    }

    /** The kind of each node, with the functions and operators that it calls. */
    private static List<String> nodes(PlannedQuery query) {
        List<String> nodes = new ArrayList<>();
        for (JsonNode node :
                CompiledPlanJson.parse(query.script().compiled().json()).nodes()) {
            nodes.add(node.path("type").asText()
                    + node.findValuesAsText("internalName")
                    + node.findValuesAsText("systemName"));
        }
        return nodes;
    }

    /** PostgreSQL has neither. A column of the input hides an alias. */
    @Test
    void earlierAliasesAndDateadd() {
        PlannedQuery query = query(
                "SELECT 2 AS a, 'x' AS id, id AS b, dateadd(month, a - 1, date '2026-01-31')::text AS next FROM t");

        assertThat(columns(query)).containsExactly("a INT", "id STRING", "b INT", "next STRING");
        assertThat(query.script().compiled().json()).contains("\"2026-02-28 00:00:00\"");
    }

    @Test
    void anErrorInFlinksDialectNamesTheSwitchOnlyForValidPostgres() {
        assertThatThrownBy(() -> SESSION.planQuery(
                        Script.of("test.sql", "SELECT id::text FROM t")
                                .statements()
                                .get(0),
                        true))
                .isInstanceOfSatisfying(
                        SqlError.class, error -> assertThat(error.hint()).contains(SWITCH.strip()));
        assertThatThrownBy(() -> SESSION.planQuery(
                        Script.of("test.sql", "SELECT nope::text FROM t")
                                .statements()
                                .get(0),
                        true))
                .isInstanceOfSatisfying(
                        SqlError.class, error -> assertThat(error.render()).doesNotContain("postgres"));
    }

    @Test
    void secretsStayInOptionsAndOutOfMessages() {
        assertThat(read("CREATE TABLE s (id int) WITH (connector = 'x', -- it's\n sasl.pass-word = '${env:P}')")
                        .statements())
                .hasSize(1);
        assertThatThrownBy(() -> read("WITH x AS (SELECT 1) SELECT * FROM x WHERE (a = '${env:P}')"))
                .hasMessageContaining("only in the value of an option");
        assertThat(catchThrowableOfType(
                                SqlError.class,
                                () -> SESSION.execute(read("CREATE TABLE s (id nope) WITH (password = 'hunter2')")
                                        .statements()
                                        .get(0)))
                        .render())
                .doesNotContain("hunter2");
    }

    @Test
    void functionsAreCalledFromBothDialects() {
        read("CREATE FUNCTION domain(mail text) RETURNS text LANGUAGE sql IMMUTABLE AS $$ SELECT split_part($1, '@', 2) $$; CREATE FUNCTION shout AS '"
                        + Shout.class.getName() + "'")
                .statements()
                .forEach(SESSION::execute);
        SESSION.execute(Script.of(
                        "f.sql",
                        "CREATE FUNCTION label(s STRING, n INT) RETURNS STRING RETURN domain(s) || ' ' || CAST(n + 1 AS STRING)")
                .statements()
                .get(0));

        assertThat(query("SELECT shout(label('a@b', 1)), domain(\"Name\") FROM t")
                        .script()
                        .compiled()
                        .json())
                .contains("\"b 2\"", "shout", "pg$splitpart$text");
        assertThat(SESSION.planQuery(
                                Script.of("q.sql", "SELECT label(label('a@b@c', 1) || '@d', 2)")
                                        .statements()
                                        .get(0),
                                true)
                        .script()
                        .compiled()
                        .json())
                .contains("\"d 3\"");
        assertThatThrownBy(
                        () -> SESSION.execute(Script.of("f.sql", "CREATE FUNCTION bad(n INT) RETURNS INT\nRETURN m + 1")
                                .statements()
                                .get(0)))
                .hasMessageStartingWith("f.sql:2:8: Column 'm'");
        assertThatThrownBy(() -> SESSION.execute(read("CREATE FUNCTION domain(n text) RETURNS int RETURN 1")
                        .statements()
                        .get(0)))
                .hasMessageContaining("defined twice");
    }

    @Test
    void filesOfBothDialectsShareOneCatalog() {
        Map<String, String> files = new TreeMap<>(
                Map.of(
                        "a.sql",
                                SWITCH
                                        + "CREATE TABLE Notes (id int PRIMARY KEY, doc jsonb); CREATE FUNCTION inc(n int) RETURNS int RETURN n + 1;",
                        "b.sql", "CREATE MATERIALIZED VIEW `Copied` AS SELECT inc(id) AS id, doc FROM notes;",
                        "c.sql",
                                SWITCH
                                        + "CREATE MATERIALIZED VIEW public.kinds AS SELECT doc ->> 'kind' AS kind, sum(inc(id)) FROM public.\"Copied\" GROUP BY 1 ORDER BY 2 DESC;"));
        List<ProjectFile> read = files.entrySet().stream()
                .map(file ->
                        ProjectFile.read(file.getKey(), () -> new SqlFile(file.getKey(), file.getValue()), Map.of()))
                .toList();
        ProjectCatalog catalog = new ProjectCatalog(read, Map.of(), ProjectCatalog.Options.DEFAULT);

        PlannedScript planned = new ProjectPlanner(catalog, script -> Planner.plan(script, OPTIONS))
                .plan(catalog.pipeline("kinds").orElseThrow());

        assertThat(planned.sinks().get(0).columns())
                .extracting(PlannedTable.Column::type)
                .containsExactly("STRING", "BIGINT NOT NULL");
        assertThat(planned.sinks().get(0).options()).containsEntry("default-order", "-sum");
        assertThat(planned.configuration()).doesNotContainKey(SqlDialect.KEY);
        assertThat(Planner.plan(Script.of("stored", planned.sql()), OPTIONS)
                        .compiled()
                        .json())
                .isEqualTo(planned.compiled().json());
    }
}
