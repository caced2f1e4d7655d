package io.millrace.planner.text;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StatementNamesTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            SELECT b, SUM(c) AS d FROM a GROUP BY b, e                                      | a
            SELECT * FROM a, b AS x, (SELECT y, z FROM c) WHERE k IN (SELECT k FROM d)      | a b c d
            SELECT * FROM (a JOIN b ON f(a.x, y)) LEFT JOIN `c d` USING (x, y), e           | a b c d e
            SELECT EXTRACT(DAY FROM t), TRIM(' ' FROM s), x IS DISTINCT FROM y FROM a       | a
            SELECT * FROM TUMBLE(TABLE a, DESCRIPTOR(t), INTERVAL '1' DAY)                  | a
            SELECT * FROM TABLE(HOP(TABLE a, DESCRIPTOR(t), s, u)), UNNEST(x), b            | a b
            SELECT * FROM a JOIN b FOR SYSTEM_TIME AS OF a.t AS x ON p, LATERAL TABLE(f(q)) | a b
            WITH a AS (SELECT * FROM a), b (x) AS (SELECT * FROM a, c) SELECT * FROM b      | a c
            SELECT * FROM (WITH a AS (SELECT 1) SELECT * FROM a), a                         | a
            SELECT CAST(x AS TIMESTAMP WITH LOCAL TIME ZONE), y FROM a ORDER BY x, y        | a
            SELECT * FROM a /*+ OPTIONS('k' = 'v', 'l' = 'w') */, b                         | a b
            SELECT * FROM a /*+ HINT(x), OTHER(y) */                                        | a
            SELECT * FROM default_database.a, lake.db.b, other.c                            | a
            SELECT * FROM a MATCH_RECOGNIZE (PARTITION BY x, y PATTERN (p q)) AS m          | a
            SELECT * FROM a UNION ALL SELECT x, y FROM b                                    | a b
            SELECT * FROM (VALUES (1), (x)), 'file.csv'                                     |
            INSERT INTO a (x, y) SELECT x, y FROM b                                         | a b
            CREATE TABLE a (x INT METADATA FROM 'k', y AS s LIKE t) WITH ('k' = 'v') LIKE b | b
            CREATE TABLE a AS SELECT x FROM b WHERE x LIKE y                                | b
            CREATE MATERIALIZED VIEW a (x, y) AS SELECT a, c FROM b                         | b
            """)
    void findsTheRelationsOfAStatementAndNothingElse(String sql, String relations) {
        assertThat(String.join(" ", used(sql, StatementNames.Kind.RELATION)))
                .isEqualTo(relations == null ? "" : relations);
    }

    @Test
    void findsFunctionsInAnyCaseAndModels() {
        String sql = "SELECT Score(x), model FROM ML_PREDICT(TABLE a, MODEL m, DESCRIPTOR(x)), LATERAL TABLE(Words(y))";
        assertThat(used(sql, StatementNames.Kind.FUNCTION)).contains("score", "words");
        assertThat(used(sql, StatementNames.Kind.MODEL)).containsExactly("m");
        assertThat(used(sql, StatementNames.Kind.RELATION)).containsExactly("a");
    }

    private static List<String> used(String sql, StatementNames.Kind kind) {
        return StatementNames.used(Script.of("test", sql).statements().get(0)).stream()
                .map(StatementNames.Mention::name)
                .filter(name -> name.kind() == kind)
                .map(StatementNames.Name::text)
                .toList();
    }
}
