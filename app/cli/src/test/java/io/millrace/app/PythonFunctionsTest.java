package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testkit.RequiredProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Declarations, types and errors of Python functions, without a server. */
@Tag("programs")
@Tag("slow")
class PythonFunctionsTest {
    /** A type, a value, and how Python prints it. */
    private static final String POSTGRES_VALUES = """
            boolean | true | True
            smallint | -32768 | -32768
            bigint | 9223372036854775807 | 9223372036854775807
            real | 1.5 | 1.5
            double precision | -0.1 | -0.1
            numeric(10, 2) | -12.30 | -12.30
            numeric(38, 2) | -123456789012345678901234567890123456.78 | -123456789012345678901234567890123456.78
            text | 'é😀' | é😀
            bytea | 'ab' | b'ab'
            date | '1969-12-31' | 1969-12-31
            time(3) | '23:59:59.5' | 23:59:59.500000
            timestamp(3) | '1969-12-31 23:59:59.999' | 1969-12-31 23:59:59.999000
            timestamptz | '1960-01-01 01:00:00.000001+01' | 1960-01-01 00:00:00.000001+00:00
            uuid | 'A0EEBC99-9C0B-4EF8-BB6D-6BB9BD380A11' | a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11
            jsonb | '{"bb": [1, null], "a": true}' | {'a': True, 'bb': [1, None]}
            interval | '1 day' | 1 day
            int[] | '{1,NULL}' | [1, None]
            """;

    private static final String FLINK_VALUES = """
            TINYINT | -128 | -128
            MAP<STRING, ARRAY<INT>> | MAP['a', ARRAY[1]] | {'a': [1]}
            ARRAY<ROW<n INT, s STRING>> | ARRAY[ROW(1, 'x'), CAST(NULL AS ROW<n INT, s STRING>)] | [{'n': 1, 's': 'x'}, None]
            """;

    @TempDir
    private Path folder;

    private TestProjectFolder project;

    @BeforeEach
    void createProject() throws IOException {
        project = PythonProject.in(folder).with("t.sql", "CREATE TABLE t (id int PRIMARY KEY);");
    }

    private void assertPasses(String steps) throws IOException {
        CommandRun run = project.test("TEST 't';\n" + steps);
        assertThat(run.exitCode()).as(run.out() + run.err()).isZero();
    }

    @Test
    void everyTypePassesThroughRowsAndArrays() throws IOException {
        StringBuilder code = new StringBuilder("from millrace import function\n");
        StringBuilder steps = new StringBuilder("INSERT INTO t VALUES (1), (2);\n");
        int n = 0;
        for (String line : (POSTGRES_VALUES + FLINK_VALUES).lines().toList()) {
            String[] parts = line.split(" \\| ", -1);
            String name = "v" + n++;
            String sql =
                    "CREATE MATERIALIZED VIEW V AS SELECT V_show(V_row(V_numpy(V_arrow(CASE WHEN id = 1 THEN CAST(VALUE AS TYPE) END)))) AS x FROM t;";
            if (FLINK_VALUES.contains(line)) {
                sql = """
                        SET 'table.sql-dialect' = 'flink';
                        CREATE FUNCTION V_row(x TYPE) RETURNS TYPE LANGUAGE PYTHON AS $$ return x  # it's ${not} a variable;
                        $$;
                        CREATE FUNCTION V_show(x TYPE) RETURNS STRING AS 'return str(x)' LANGUAGE PYTHON;
                        """ + sql.replace("V_numpy", "").replace("V_arrow", "");
            } else {
                code.append("""
                        @function("TYPE", returns="TYPE")
                        def V_row(x): return x
                        @function("TYPE", returns="TYPE", arrays="numpy")
                        def V_numpy(x): return x
                        @function("TYPE", returns="TYPE", arrays="arrow")
                        def V_arrow(x): return x
                        @function("TYPE", returns=str)
                        def V_show(x): return str(x)
                        """.replace("V_", name + "_").replace("TYPE", parts[0]));
            }
            project.with(
                    name + ".sql",
                    sql.replaceAll("\\bV(?=[_ ])", name)
                            .replace("TYPE", parts[0])
                            .replace("VALUE", parts[1]));
            steps.append("EXPECT " + name + " VALUES ('None'), ('" + parts[2].replace("'", "''") + "');\n");
        }
        project.with("functions/identities.py", code.toString());
        assertPasses(steps.toString());
    }

    @Test
    void aFunctionSeesItsWholeFolder() throws IOException {
        project.with("functions/fares.py", """
                        import pickle
                        from pathlib import Path
                        from millrace import function

                        @function
                        def fare(zone: int) -> int:
                            special = Path(__file__).parent / f"zone_{zone}.json"
                            return pickle.loads(b"cfeatures\\ndouble\\n.")(int(special.read_text())) if special.exists() else 10
                        """)
                .with("functions/features.py", "def double(n): return 2 * n")
                .with("functions/zone_1.json", "25")
                .with("functions/zone_3.json", " ".repeat(11 << 20) + "1")
                .with("v.sql", "CREATE MATERIALIZED VIEW v AS SELECT id, fare(id) FROM t;");
        assertPasses("""
                INSERT INTO t VALUES (1), (2), (3);
                EXPECT v VALUES (1, 50), (2, 10);
                EXPECT DEAD LETTERS 'functions/zone_3.json is not available';
                """);
    }

    @Test
    void theMissingValuesOfPandasAreNull() throws IOException {
        Path interpreter = folder.resolve(".venv/bin/python");
        Files.delete(interpreter);
        Files.createSymbolicLink(
                interpreter,
                RequiredProgram.findFromCondaForge("pandas pyarrow-core", "frames/bin/python")
                        .toAbsolutePath());
        project.with("functions/frames.py", """
                        import datetime, pandas
                        from millrace import function

                        @function(int, returns=str, arrays="numpy")
                        def label(ids): return pandas.Series(ids).map({1: "one"})
                        @function(int, returns=bool, arrays="numpy")
                        def flag(ids): return list(pandas.Series(ids).map({1: True}).astype("boolean"))
                        @function(int, returns=int)
                        def whole(id): return pandas.Series({1: 7.0, 2: None})[id]
                        @function(int, returns="timestamp")
                        def moment(id): return pandas.to_datetime({1: "2026-01-01"}.get(id, "NaT"))
                        @function(int, returns=float)
                        def ratio(id): return float("nan") if id == 1 else pandas.NA
                        """)
                .with(
                        "v.sql",
                        "CREATE MATERIALIZED VIEW v AS SELECT id, label(id), flag(id), whole(id), moment(id), ratio(id)::text FROM t;");
        assertPasses("""
                INSERT INTO t VALUES (1), (2);
                EXPECT v VALUES (1, 'one', true, 7, '2026-01-01 00:00:00', 'NaN'), (2, NULL, NULL, NULL, NULL, NULL);
                """);
    }

    @Test
    void jsonKeepsItsDigitsAndTimestampsAreRounded() throws IOException {
        project.with("v.sql", """
                CREATE FUNCTION same(x jsonb) RETURNS jsonb LANGUAGE python AS $$ return {**x, 1: x['n'][1] * 2} $$;
                CREATE FUNCTION whole(x timestamp) RETURNS timestamp(0) LANGUAGE python AS $$ return x $$;
                CREATE MATERIALIZED VIEW v AS
                SELECT same(('{"n": [12345678901234567.89, 0.' || id || ']}')::jsonb)::text AS j,
                  whole(('2026-01-01 00:00:00.' || id)::timestamp) AS t FROM t;
                """);
        assertPasses("""
                INSERT INTO t VALUES (4), (6);
                EXPECT v VALUES ('{"1": 0.8, "n": [12345678901234567.89, 0.4]}', '2026-01-01 00:00:00'),
                  ('{"1": 1.2, "n": [12345678901234567.89, 0.6]}', '2026-01-01 00:00:01');
                """);
    }

    @Test
    void callsWorkInEveryClauseOfBothDialects() throws IOException {
        project.with("functions/tools/halves.py", "\uFEFF" + """
                import millrace
                from typing import Iterator, NamedTuple, Optional
                from . import divisor

                class Part(NamedTuple):
                    n: int
                    label: Optional[str]

                @millrace.function(strict=True)
                def half(x: int) -> int:
                    print("output does not disturb the protocol")
                    return x // divisor.TWO

                @millrace.function()
                def parts(x: int) -> Iterator[Part]:
                    return (Part(n, None) for n in range(x))
                """.replace("\n", "\r\n"))
                .with("functions/tools/divisor.py", "TWO = int(open('two.txt').read())\ndef two() -> int: return TWO")
                .with("functions/two.txt", "2")
                .with("views.sql", """
                        CREATE SCHEMA s;
                        CREATE FUNCTION two AS 'tools.divisor.two' LANGUAGE python;
                        CREATE FUNCTION s.pairs(int) RETURNS TABLE (a int, b text) LANGUAGE python AS $py$
                            def pairs(n):
                                yield {"b": "x", "a": n}
                        $py$;
                        CREATE FUNCTION quarter(x bigint) RETURNS bigint RETURN half(half(x));
                        CREATE MATERIALIZED VIEW grouped AS SELECT half(id) AS h, half(count(*)) AS n FROM t GROUP BY half(id) HAVING half(max(id)) < two();
                        CREATE MATERIALIZED VIEW joined AS SELECT l.id, quarter(r.id) AS q FROM t l LEFT JOIN t r ON half(r.id) = l.id WHERE l.id = 2;
                        CREATE MATERIALIZED VIEW ranked AS SELECT a, b, sum(half(id)) OVER (ORDER BY id) AS s FROM t, s.pairs(id) ORDER BY half(id) DESC LIMIT 1;
                        SET 'table.sql-dialect' = 'flink';
                        CREATE MATERIALIZED VIEW many AS SELECT half(id) AS h, COUNT(n) AS n FROM t, LATERAL TABLE(parts(id * 20000)) GROUP BY half(id);
                        """);
        assertPasses("""
                INSERT INTO t VALUES (2), (3), (4);
                EXPECT grouped VALUES (1, 1);
                EXPECT joined VALUES (2, 1);
                EXPECT ranked VALUES (4, 'x', 4);
                EXPECT many VALUES (1, 100000), (2, 80000);
                """);
    }

    @Test
    void aRowThatFailsIsADeadLetterAndTheOthersPass() throws IOException {
        project.with("views.sql", """
                SET 'millrace.python.timeout' = '3 s';
                SET 'millrace.python.memory' = '200 mb';
                CREATE FUNCTION risky(n int) RETURNS inet LANGUAGE python AS $$
                import os, time
                if n == 1: raise SystemExit("no")
                if n == 2: os._exit(7)
                if n == 3: return 1.5
                if n == 4: time.sleep(60)
                if n == 5: return "nowhere"
                if n == 6: held = b"x" * (250 << 20); time.sleep(60)
                return "10.0.0.1"
                $$;
                CREATE MATERIALIZED VIEW v AS SELECT id, risky(id)::text <> '' AS ok FROM t;
                """);
        assertPasses("""
                INSERT INTO t VALUES (0), (1), (2), (3), (4), (5), (6), (7);
                EXPECT v (id) VALUES (0), (7);
                EXPECT DEAD LETTERS 'risky failed at views.sql:5: SystemExit: no', 'exited with status 7', 'it returned 1.5, which is not a str',
                  'did not answer within 3 s', 'nowhere', 'used more than 200 MB';
                """);
    }

    @Test
    void aFunctionThatEndsEveryWorkerFailsItsPipeline() throws IOException {
        project.with("views.sql", """
                CREATE FUNCTION fatal(n int) RETURNS int LANGUAGE python AS 'import os; return os._exit(1)';
                CREATE TABLE events (n int) WITH (KAFKA);
                CREATE MATERIALIZED VIEW v AS SELECT fatal(n) FROM events;
                """);
        assertThat(project.test("TEST 't'; INSERT INTO events VALUES (1), (2), (3); EXPECT v VALUES (1);")
                        .out())
                .contains("failed for 3 consecutive rows");
    }

    @Test
    void checkNamesTheLineAndWhatToDo() throws IOException {
        String head = "from millrace import function\n@function\n";
        project.with("functions/typo.py", head + "def typo(x: int) -> int\n    return x")
                .with("functions/lacking.py", head + "def lacking() -> int: pass\nimport no_such_package")
                .with("functions/untyped.py", head + "def untyped(x) -> int: pass")
                .with("functions/json.py", head + "def hidden() -> int: pass")
                .with("functions/large.py", head + "def large() -> int: open('large.bin')")
                .with("functions/large.bin", "x".repeat(11 << 20))
                .with("functions/Broken.java", "public class Broken {\n  int x = missing;\n}")
                .with("broken.sql", "CREATE FUNCTION broken AS 'Broken';")
                .with("inline.sql", "CREATE FUNCTION f() RETURNS int LANGUAGE python AS $$\n\nreturn (\n$$;");
        assertThat(project.run("check").out())
                .contains(
                        "functions/typo.py:3:",
                        "SyntaxError",
                        "functions/lacking.py:4:",
                        "pip install no_such_package",
                        "parameter 'x' has no type",
                        "already has a module 'json'",
                        "exceed 10 MB",
                        "functions/Broken.java:2:11",
                        "inline.sql:3:");

        Files.delete(folder.resolve(".venv/bin/python"));
        assertThat(project.run("check").out()).contains("cannot be started", "Install Python");
    }
}
