package io.millrace.planner.text;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.planner.postgres.lexer.Token;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Strings that are files, and such that are values. */
class FileNameTest {
    private static List<String> files(String sql) {
        return FileName.in(Script.of("statement", sql).statements().get(0).tokens()).stream()
                .map(FileName::path)
                .toList();
    }

    @Test
    void filesStandWhereTablesDo() {
        assertThat(files("SELECT * FROM 'a.csv'")).containsExactly("a.csv");
        assertThat(files("SELECT 'x' FROM 'a.csv' a JOIN 'it''s.csv' b ON a.x = 'y', 'c.csv' WHERE a.x IN ('p', 'q')"))
                .containsExactly("a.csv", "it's.csv", "c.csv");
        assertThat(files("SELECT * FROM (SELECT 'v', w FROM 'a.csv'), ('b.csv' CROSS JOIN 'c.csv') ORDER BY 'x', 'y'"))
                .containsExactly("a.csv", "b.csv", "c.csv");
        assertThat(
                        files(
                                "INSERT INTO t WITH x AS (SELECT * FROM 'a.csv') SELECT * FROM x UNION ALL SELECT 'a', 'b' FROM 'b.csv'"))
                .containsExactly("a.csv", "b.csv");
        assertThat(files("SELECT * FROM TABLE(TUMBLE(TABLE 'a.csv', DESCRIPTOR(t), INTERVAL '1' HOUR))"))
                .containsExactly("a.csv");
        assertThat(files("DESCRIBE 'a.csv'")).containsExactly("a.csv");
        assertThat(files("SHOW CREATE TABLE 'a.csv'")).containsExactly("a.csv");
    }

    @Test
    void valuesAreNone() {
        assertThat(
                        files(
                                "SELECT TRIM(LEADING 'x' FROM 'xa'), EXTRACT(YEAR FROM '2024-01-01'), a IS DISTINCT FROM 'b' FROM t"))
                .isEmpty();
        assertThat(files("SELECT * FROM t WHERE SUBSTRING('abc' FROM '1') = 'a' AND x IS NOT DISTINCT FROM 'b'"))
                .isEmpty();
        assertThat(files("CREATE TABLE t (a INT) WITH ('connector' = 'print', 'path' = 'a.csv')"))
                .isEmpty();
        assertThat(
                        files(
                                "SELECT * FROM t /*+ OPTIONS('path' = 'a.csv', 'format' = 'csv') */, LATERAL TABLE(f('a', 'b'))"))
                .isEmpty();
        assertThat(files("SELECT * FROM (VALUES ('a', 'b'), ('c', 'd')) AS t(x, y)"))
                .isEmpty();
    }

    @Test
    void optionsAreThoseOfTheHint() {
        List<Token> tokens = Script.of(
                        "statement", "SELECT * FROM 'a.csv' /*+ OPTIONS('csv.charset' = 'GBK', 'x'='y') */ AS a")
                .statements()
                .get(0)
                .tokens();
        assertThat(FileName.in(tokens))
                .extracting(FileName::options)
                .containsExactly(Map.of("csv.charset", "GBK", "x", "y"));
    }
}
