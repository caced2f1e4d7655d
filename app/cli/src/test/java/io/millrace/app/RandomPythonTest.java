package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testkit.PostgresServer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Random views with Python functions, under random changes, equal what PostgreSQL computes with the same functions in PL/pgSQL. PostgreSQL gets one
 * row at a time, and a view cannot be read while it raises for a row.
 */
@Tag("programs")
@Tag("slow")
class RandomPythonTest {
    private static final String TABLE = "CREATE TABLE t (id int PRIMARY KEY, a bigint, b bigint);";
    private static final String PYTHON = """
            from typing import Iterator
            import pyarrow.compute
            from millrace import function

            @function
            def by_row(x: int) -> int:
                return 2 if x is None else 3 // x

            @function(int, int, returns=int, arrays="numpy")
            def by_numpy(x, y):
                assert y.all()
                return x // y

            @function(int, returns=int, arrays="arrow")
            def by_arrow(x):
                return pyarrow.compute.divide(2, x.fill_null(1))

            @function(strict=True)
            def up_to(x: int) -> Iterator[int]:
                yield from range(x)
                assert x != 3
            """;
    private static final String PLPGSQL = """
            CREATE FUNCTION by_row(x bigint) RETURNS bigint LANGUAGE plpgsql AS 'BEGIN RETURN coalesce(3 / x, 2); END';
            CREATE FUNCTION by_numpy(x bigint, y bigint) RETURNS bigint LANGUAGE plpgsql AS 'BEGIN RETURN x / y; END';
            CREATE FUNCTION by_arrow(x bigint) RETURNS bigint LANGUAGE plpgsql AS 'BEGIN RETURN 2 / coalesce(x, 1); END';
            CREATE FUNCTION up_to(x bigint) RETURNS SETOF bigint LANGUAGE plpgsql AS
              'BEGIN PERFORM 1 / (x - 3); RETURN QUERY SELECT generate_series(0, x - 1); END';
            """;
    private static final int ROWS = 30;

    private final Random random = new Random(Long.getLong("oracle.from", 1));

    private String any(String... choices) {
        return choices[random.nextInt(choices.length)];
    }

    private String number(int depth) {
        int below = depth - 1;
        return switch (depth <= 0 ? 0 : random.nextInt(9)) {
            case 0 -> any("a", "b");
            case 1, 2 -> any("by_row(", "by_arrow(") + number(below) + ")";
            case 3 -> "by_numpy(" + number(below) + ", " + number(below) + ")";
            case 4 -> "by_row(4 / " + number(below) + ")";
            case 5 -> "coalesce(nullif(" + number(below) + ", 1), " + number(below) + ")";
            case 6 ->
                "CASE " + number(below) + " WHEN 1 THEN " + number(below) + " WHEN 2 THEN " + number(below) + " END";
            default ->
                "CASE WHEN " + condition(below) + " THEN " + number(below) + " ELSE 1 + " + number(below) + " END";
        };
    }

    private String condition(int depth) {
        String test = number(depth) + any(" > 1", " = 0", " <> 0", " IS NULL");
        return random.nextBoolean() ? test : "(" + any("id % 2 = 0", "id % 3 > 0") + any(" AND ", " OR ") + test + ")";
    }

    private String query() {
        return switch (random.nextInt(5)) {
            case 0 -> "SELECT id, " + number(2) + " AS x FROM t WHERE " + condition(2);
            case 1 -> "SELECT id, x FROM t " + any("", "LEFT") + " JOIN LATERAL up_to(" + number(2) + ") AS x ON true";
            case 2 -> "SELECT id, " + number(3) + " AS x, sum(" + number(2) + ")::bigint AS y FROM t GROUP BY 1, 2";
            default -> "SELECT " + any("id, ", "") + number(4) + " AS x FROM t";
        };
    }

    private String change() {
        String value = any("0", "1", "2", "3", "NULL");
        String other = any("0", "1", "2", "3", "NULL");
        int id = random.nextInt(ROWS);
        return random.nextInt(6) == 0
                ? "DELETE FROM t WHERE id = " + id
                : "INSERT INTO t VALUES (" + id + ", " + value + ", " + other
                        + ") ON CONFLICT (id) DO UPDATE SET a = excluded.a, b = excluded.b";
    }

    @Test
    void viewsEqualPostgres(@TempDir Path folder) throws Exception {
        TestProjectFolder project =
                PythonProject.in(folder).with("functions/quotients.py", PYTHON).with("t.sql", TABLE);
        List<String> queries = Stream.generate(this::query)
                .limit(Integer.getInteger("oracle.seeds", 12))
                .toList();
        for (int i = 0; i < queries.size(); i++) {
            project.with("v" + i + ".sql", "CREATE MATERIALIZED VIEW v" + i + " AS " + queries.get(i));
        }
        try (PostgresServer postgres = PostgresServer.start();
                PortScript reference = new PortScript(postgres.jdbcUrl());
                RunningFolder up = new RunningFolder(folder, queries.size());
                PortScript db = new PortScript("jdbc:" + up.place().sql())) {
            assertThat(reference.run(TABLE + PLPGSQL)).doesNotContain("«");
            assertThat(db.run("SET millrace.read_your_writes = on")).isEqualTo("0");
            for (int round = 0; round < 3; round++) {
                String changes = Stream.generate(this::change).limit(ROWS).collect(Collectors.joining("; "));
                assertThat(db.run(changes)).isEqualTo(reference.run(changes));
                SoftAssertions all = new SoftAssertions();
                for (int i = 0; i < queries.size(); i++) {
                    compare(all, db, "v" + i, reference, queries.get(i));
                }
                all.assertAll();
            }
        }
    }

    private static void compare(SoftAssertions all, PortScript db, String view, PortScript reference, String query)
            throws IOException {
        List<String> rows = new ArrayList<>();
        List<String> failing = new ArrayList<>();
        for (int id = 0; id < ROWS; id++) {
            String answer = reference.run("WITH t AS MATERIALIZED (SELECT * FROM t WHERE id = " + id + ") " + query);
            if (answer.startsWith("22012")) {
                failing.add(String.valueOf(id));
            } else if (!answer.equals("[]")) {
                rows.addAll(List.of(answer.substring(1, answer.length() - 1).split(", ", -1)));
            }
        }
        String these = " FROM t WHERE id IN (" + String.join(", ", failing) + ")";
        if (!failing.isEmpty()) {
            all.assertThat(db.run("TABLE " + view))
                    .as(query)
                    .startsWith("22000")
                    .contains("has no result");
            db.run("DELETE" + these);
        }
        all.assertThat(db.run("TABLE " + view))
                .as(query)
                .isEqualTo(rows.stream().sorted().toList().toString());
        if (!failing.isEmpty()) {
            String values = reference.run("SELECT string_agg(format('(%s,%L,%L)', id, a, b), ',')" + these);
            assertThat(db.run("INSERT INTO t VALUES " + values.substring(1, values.length() - 1)))
                    .isEqualTo(String.valueOf(failing.size()));
        }
    }
}
