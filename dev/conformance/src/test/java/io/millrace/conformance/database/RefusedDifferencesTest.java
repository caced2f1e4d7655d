package io.millrace.conformance.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.planner.SqlSession;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.text.SqlError;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The planner refuses a view whose rows would differ from PostgreSQL's, and what a collation leaves undefined. */
class RefusedDifferencesTest {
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

    /** What is accepted is compared with PostgreSQL in {@code expressions.sql} and {@code queries.sql}. */
    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = ';', quoteCharacter = '`', textBlock = """
            SELECT md5(id || '-' || free) FROM t                                               ; trim_scale
            SELECT concat(name, free / 3) FROM t                                               ; trim_scale
            SELECT greatest(price, 0)::text FROM t                                             ; trim_scale
            SELECT ARRAY[price, 0]::text FROM t                                                ; trim_scale
            SELECT array_to_string(ARRAY[free], ',') FROM t                                    ; trim_scale
            SELECT sum(CASE WHEN n > 0 THEN price ELSE 0 END)::text FROM t                     ; trim_scale
            SELECT avg(coalesce(price, 0))::text FROM t                                        ; trim_scale
            SELECT md5(to_json(free)::text) FROM t                                             ; trim_scale
            SELECT jsonb_agg(free)::text FROM t                                                ; trim_scale
            SELECT d::text FROM (SELECT jsonb_build_array(free) AS d FROM t) s                 ; trim_scale
            SELECT md5(p::text) FROM (SELECT coalesce(price, 0) AS p FROM t) s                 ; trim_scale
            SELECT p::text FROM (SELECT price AS p FROM t UNION ALL SELECT n FROM t) s         ; trim_scale
            SELECT p::text FROM (SELECT coalesce(price, 0) AS p FROM t) s GROUP BY p           ; trim_scale
            SELECT (lag(coalesce(price, 0)) OVER (ORDER BY id))::text FROM t                   ; trim_scale
            SELECT (SELECT coalesce(sum(price), 0) FROM t)::text FROM t                        ; trim_scale
            WITH s AS (SELECT id, coalesce(price, 0) AS p FROM t) SELECT b.p::text FROM s a LEFT JOIN s b USING (id) ; trim_scale
            SELECT cash::text FROM t                                                           ; to_char
            SELECT sum(cash)::text FROM t                                                      ; to_char
            SELECT to_jsonb(cash) FROM t                                                       ; to_char
            SELECT jsonb_agg(cash) FROM t                                                      ; to_char
            """)
    void aTextThatCannotBePostgresIsRefused(String query, String hint) {
        assertThatThrownBy(() -> plan(SESSION, query))
                .isInstanceOfSatisfying(
                        SqlError.class, error -> assertThat(error.hint()).contains(hint));
    }

    @Test
    void soIsOneInTheBodyOfAFunction() {
        assertThatThrownBy(() -> SESSION.execute(PostgresView.statement(
                        "CREATE FUNCTION shown(x numeric) RETURNS text LANGUAGE sql RETURN x::text")))
                .hasMessageContaining("scale differs");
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
    void aColumnHasItsCollationWithOrWithoutADefault() {
        String query = "SELECT min(declared) AS a, upper(max(name COLLATE \"C\")) AS b FROM t";
        assertThat(plan(SESSION, query).compiled().json()).contains("icu:en-US", "collate:text:ascii");
        assertThat(plan(PostgresView.session(List.of(TABLE), "UTC", "sv"), query)
                        .compiled()
                        .json())
                .contains("icu:en-US", "collate:text:ascii");
    }
}
