package io.millrace.conformance.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.planner.SqlSession;
import io.millrace.planner.postgres.value.Difference;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.text.SqlError;
import io.millrace.planner.text.SqlWarning;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The planner names the differences from PostgreSQL that a view meets, and refuses what a collation leaves undefined. */
class DifferencesTest {
    private static final InputTable TABLE = PostgresTables.table(
            "t",
            Stream.of(
                            "free numeric",
                            "price numeric(10, 2)",
                            "cash money",
                            "n int",
                            "f float8",
                            "name text",
                            "at timestamp",
                            "doc xml",
                            "mail caseless",
                            "word german",
                            "declared text COLLATE \"en-US-x-icu\"")
                    .map(column -> column.split(" ", 2))
                    .map(parts -> new PostgresTables.Column(parts[0], parts[1], ""))
                    .toList(),
            InputTable.Stream.UPSERT);

    private static final SqlSession SESSION = PostgresView.session(List.of(TABLE), "UTC");

    private static PlannedScript plan(SqlSession session, String query) {
        return session.planInserts(
                List.of(PostgresView.statement("CREATE OR REPLACE MATERIALIZED VIEW v AS " + query)));
    }

    private static List<String> differences(PlannedScript script) {
        return script.warnings().stream()
                .filter(warning -> warning.kind() == SqlWarning.Kind.DIFFERENCE)
                .map(SqlWarning::message)
                .toList();
    }

    /** After most differences comes a form of the expression that does not have it. */
    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = ';', quoteCharacter = '`', textBlock = """
        md5(id || '-' || free)                       ; FREE_SCALE_AS_TEXT
        concat(name, price / 3)                      ; FREE_SCALE_AS_TEXT
        md5(round(free, 2)::text) || price || n      ;
        coalesce(price, 0)::text                     ; ONE_SCALE_AS_TEXT
        round(coalesce(price, 0), 2)::text           ;
        coalesce(price, 0)::numeric(10, 2)::text     ;
        sum(CASE WHEN n > 0 THEN price ELSE 0 END)::text ; ONE_SCALE_AS_TEXT
        sum(price)::text                             ;
        to_json(free)                                ; FREE_SCALE_IN_JSON
        json_build_object('mean', avg(price))        ; FREE_SCALE_IN_JSON
        jsonb_build_array(n, free)                   ; FREE_SCALE_IN_JSON
        jsonb_agg(free)                              ; FREE_SCALE_IN_JSON
        jsonb_object_agg(name, free)                 ; FREE_SCALE_IN_JSON
        array_to_json(ARRAY[free])                   ; FREE_SCALE_IN_JSON
        row_to_json(ROW(n, free))                    ; FREE_SCALE_IN_JSON
        jsonb_build_array(round(free, 2), price, 1.5) ;
        jsonb_build_object('n', coalesce(price, 0))  ; ONE_SCALE_IN_JSON
        floor(price / 7 * 7)                         ; ROUNDED_QUOTIENT
        floor(price * 7 / 7)                         ;
        stddev(free)                                 ; LARGE_VARIANCE
        stddev(price) + avg(free)                    ;
        sum(f)::text                                 ; FLOAT_AS_TEXT
        max(f)::text                                 ;
        min(name COLLATE "de_DE.utf8")               ; LIBC_ORDER
        name COLLATE "de_DE.utf8" = 'a'              ;
        min(name COLLATE "de-DE-x-icu")              ;
        substring(name FROM 'x(a|ab)')               ; ALTERNATIVES
        regexp_replace(name, '[a|b]+|c', '')         ; ALTERNATIVES
        substring(name FROM '(?:ab|a|c+)[|]')        ;
        name ~ 'a|ab'                                ;
        at::time                                     ; TIME_PRECISION
        at::timestamp(3)::time                       ;
        json_agg(ROW(n))::text                       ; JSON_LINE_BREAKS
        json_agg(n)::text                            ;
        xpath('/a/b', doc)                           ; XML_ATTRIBUTES
        xpath('/a/b/text()', doc)                    ;
        cash::text                                   ; MONEY
        sum(cash)::text                              ; MONEY
        to_jsonb(cash)                               ; MONEY
        cash / 3                                     ; MONEY
        cash * 0.075                                 ; MONEY
        cash * n                                     ;
        cash + cash                                  ;
        """)
    void aDifferenceIsNamed(String expression, @Nullable Difference expected) {
        assertThat(differences(plan(SESSION, "SELECT " + expression + " AS x FROM t")))
                .isEqualTo(
                        expected == null ? List.of() : List.of("'v' may differ from PostgreSQL: " + expected.reason()));
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = ';', quoteCharacter = '`', textBlock = """
        SELECT md5(p::text) FROM (SELECT coalesce(price, 0) AS p FROM t) s                             ; ONE_SCALE_AS_TEXT
        SELECT md5(p::text) FROM (SELECT round(coalesce(price, 0), 2) AS p FROM t) s                   ;
        SELECT md5(q::text) FROM (SELECT coalesce(price, 0) AS p, price AS q FROM t) s                 ;
        WITH s AS (SELECT id, coalesce(price, 0) AS p FROM t) SELECT b.p::text FROM s a LEFT JOIN s b USING (id) ; ONE_SCALE_AS_TEXT
        SELECT p::text FROM (SELECT price AS p FROM t UNION ALL SELECT n FROM t) s                     ; ONE_SCALE_AS_TEXT
        SELECT p::text FROM (SELECT coalesce(price, 0) AS p FROM t) s GROUP BY p                       ; ONE_SCALE_AS_TEXT
        SELECT (lag(coalesce(price, 0)) OVER (ORDER BY id))::text FROM t                               ; ONE_SCALE_AS_TEXT
        SELECT to_jsonb((SELECT coalesce(sum(price), 0) FROM t)) FROM t                                ; ONE_SCALE_IN_JSON
        SELECT jsonb_agg(s) FROM (SELECT name, avg(price) FROM t GROUP BY name) s                      ; FREE_SCALE_IN_JSON
        SELECT floor(share * 100) FROM (SELECT price / 7 AS share FROM t) s                            ; ROUNDED_QUOTIENT
        SELECT total::text FROM (SELECT sum(f) AS total FROM t) s                                      ; FLOAT_AS_TEXT
        SELECT rows::text FROM (SELECT json_agg(ROW(n)) AS rows FROM t) s                              ; JSON_LINE_BREAKS
        """)
    void soIsOneThatArisesInASubquery(String query, @Nullable Difference expected) {
        assertThat(differences(plan(SESSION, query)))
                .isEqualTo(
                        expected == null ? List.of() : List.of("'v' may differ from PostgreSQL: " + expected.reason()));
    }

    @Test
    void soIsOneInTheBodyOfAFunction() {
        SESSION.execute(
                PostgresView.statement("CREATE FUNCTION shown(x numeric) RETURNS text LANGUAGE sql RETURN x::text"));
        PlannedScript script = plan(SESSION, "SELECT id,\n  shown(free) FROM t");
        assertThat(differences(script))
                .containsExactly("'v' may differ from PostgreSQL: " + Difference.FREE_SCALE_AS_TEXT.reason());
        assertThat(script.warnings().get(0).render()).startsWith("test:2:3: warning");
    }

    @Test
    void soIsOneOfAPlainViewThatIsRead() {
        SESSION.execute(PostgresView.statement("CREATE VIEW labels AS\nSELECT id,\n  free::text AS label FROM t"));
        PlannedScript script = plan(SESSION, "SELECT * FROM labels");
        assertThat(differences(script)).singleElement().asString().startsWith("'labels' may differ");
        assertThat(script.warnings().get(0).render()).startsWith("test:3:3: warning");
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = ';', quoteCharacter = '`', textBlock = """
        mail = word                                       ; which collation to use
        min(mail || word)                                 ; which collation to use
        name COLLATE any_case = name COLLATE phonebook    ; different explicit collations
        mail LIKE 'a%'                                    ; nondeterministic collation
        replace(name, mail, '')                           ; nondeterministic collation
        name COLLATE nowhere                              ; does not exist
        n COLLATE any_case                                ; cannot have a collation
        """)
    void whatPostgresRefusesIsRefused(String expression, String message) {
        assertThatThrownBy(() -> plan(SESSION, "SELECT " + expression + " AS x FROM t"))
                .isInstanceOf(SqlError.class)
                .hasMessageContaining(message);
    }

    @Test
    void aProjectKeepsItsOrderUntilItDefinesTheDefault() {
        String query = "SELECT min(declared) AS a, upper(max(name COLLATE \"C\")) AS b FROM t";
        assertThat(plan(SESSION, query).planJson()).doesNotContain("collate");
        assertThat(plan(PostgresView.session(List.of(TABLE), "UTC", "sv"), query)
                        .planJson())
                .contains("icu:en-US", "collate:text:ascii");
    }
}
