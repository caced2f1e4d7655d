package io.millrace.conformance.database;

import static io.millrace.conformance.database.MaintainedTable.statement;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.conformance.Failures;
import io.millrace.conformance.UncomparedSeeds;
import io.millrace.conformance.database.NativeQuery.Cut;
import io.millrace.conformance.oracle.Choices;
import io.millrace.data.NotNativeException;
import io.millrace.planner.PlannerOptions;
import io.millrace.planner.SqlSession;
import io.millrace.planner.result.MaintainedTables;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.flink.types.Row;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A maintained table of any query, folded by its key, holds what a database answers; so does a second table that reads it through its
 * declaration. {@code -Doracle.seeds=N} runs N random queries, and {@code -Doracle.from=M} begins with seed M.
 */
@Tag("slow")
@Tag("smoke")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RandomMaintainedTablesTest {
    private static final int SEEDS = 15;
    private static final int STREAMS = 2;
    private static final int QUERIES_OF_SESSION = 50;

    private Database database;
    private SqlSession writers;
    private SqlSession readers;
    private int planned;

    @BeforeAll
    void start() throws Exception {
        database = new Database(InputTables.ALL);
    }

    @AfterAll
    void stop() throws Exception {
        if (database != null) {
            database.close();
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            none | SELECT g, n FROM notes
            $row | SELECT COUNT(*) AS c, SUM(n) AS s FROM items
            $row | SELECT COUNT(*) AS c FROM notes WHERE id < -1000
            $row | SELECT n FROM notes ORDER BY n DESC LIMIT 1
            own  | SELECT g, SUM(n) AS s FROM accounts GROUP BY g
            own  | SELECT g, VAR_SAMP(CAST(id AS DOUBLE)) AS v, STDDEV(CAST(id AS DOUBLE)) IS NULL AS alone FROM items GROUP BY g
            $n   | SELECT COUNT(*) AS c FROM notes GROUP BY g
            $n   | SELECT g, b, COUNT(*) AS c FROM items GROUP BY GROUPING SETS ((g), (b), ())
            $n   | SELECT g, SUM(id) AS s FROM notes WHERE id < -1000 GROUP BY ROLLUP (g)
            $n   | SELECT g, n FROM notes ORDER BY n, g LIMIT 4 OFFSET 1
            own  | SELECT id, n FROM items ORDER BY n DESC, id LIMIT 3
            own  | SELECT * FROM (SELECT g, n, ROW_NUMBER() OVER (PARTITION BY g ORDER BY n) AS r FROM notes) t WHERE r <= 2
            $n   | SELECT g, n FROM (SELECT g, n, ROW_NUMBER() OVER (PARTITION BY g ORDER BY n) AS r FROM lines) t WHERE r <= 2
            own  | SELECT a.id, i.g FROM accounts a LEFT JOIN items i ON a.n = i.id
            $n   | SELECT l.g, e.ts FROM lines l JOIN events e ON l.n = e.n
            $n   | SELECT id, n FROM items UNION ALL SELECT id, n FROM accounts
            $n   | SELECT a.g, b.g AS h FROM (SELECT DISTINCT g FROM items) a FULL JOIN (SELECT DISTINCT g FROM notes) b ON a.g = b.g
            """)
    void eachKindOfQueryHasItsKey(String kindOfKey, String sql) throws Exception {
        MaintainedTable table = create(sql);

        assertThat(table.kindOfKey()).isEqualTo(kindOfKey);
        assertThat(compare(table, sql, 0)).isEmpty();
    }

    @Test
    void randomTablesAreThoseOfADatabase() throws Exception {
        long from = Long.getLong("oracle.from", 0);
        int seeds = Integer.getInteger("oracle.seeds", SEEDS);
        Map<String, Integer> kinds = new TreeMap<>();
        List<String> findings = new ArrayList<>();
        UncomparedSeeds uncompared = new UncomparedSeeds(getClass());
        for (long seed = from; seed < from + seeds; seed++) {
            String sql = new QueryMaker(Choices.ofSeed(seed), InputTables.ALL)
                    .query()
                    .sql();
            Optional<String> finding;
            try {
                MaintainedTable table = create(sql);
                finding = compare(table, sql, seed);
                kinds.merge(table.kindOfKey(), 1, Integer::sum);
            } catch (SQLException | NotNativeException e) {
                uncompared.add(seed, Failures.reason(e), sql);
                continue;
            } catch (RuntimeException | LinkageError | AssertionError e) {
                finding = runsAsQuery(sql) ? Optional.of(Failures.stack(e)) : Optional.empty();
                if (finding.isEmpty()) {
                    uncompared.add(seed, Failures.reason(e), sql);
                }
            }
            if (finding.isPresent()) {
                findings.add("Seed " + seed + ": " + Dialects.flink(sql) + "\n" + finding.get());
                System.out.println(findings.get(findings.size() - 1));
            }
        }
        System.out.println(seeds + " random maintained tables, by their key: " + kinds);

        assertThat(findings.size()).as("tables that differ from their query").isZero();
        uncompared.assertAllListed();
    }

    private MaintainedTable create(String sql) {
        if (planned++ % QUERIES_OF_SESSION == 0) {
            writers = DatabaseJudge.newSession(InputTables.ALL);
            readers = new SqlSession(PlannerOptions.defaults());
        }
        return new MaintainedTable(writers, "base", Dialects.flink(sql), InputTables.ALL);
    }

    /** Whatever runs as a query has to be possible as a table. */
    private boolean runsAsQuery(String sql) {
        try {
            new NativeQuery(writers.planQuery(statement(Dialects.flink(sql)), true), InputTables.ALL);
            return true;
        } catch (RuntimeException | LinkageError | AssertionError e) {
            return false;
        }
    }

    private Optional<String> compare(MaintainedTable base, String sql, long seed) throws Exception {
        readers.execute(statement("DROP TABLE IF EXISTS base"));
        // The rows of the second layer come without upstream watermarks, and it does not use time.
        readers.execute(statement(MaintainedTables.declaration(base.table())
                .replaceFirst(", WATERMARK FOR \\S+ AS SOURCE_WATERMARK\\(\\)", "")));
        String second = secondLayer(base.visibleNames(), seed);
        MaintainedTable reader = new MaintainedTable(readers, "reader", second, List.of(base.asInput()));
        String first = Dialects.database(sql);
        String both = "WITH base (" + String.join(", ", base.visibleNames()) + ") AS (" + first + ") " + second;
        for (int stream = 0; stream < STREAMS; stream++) {
            DataMaker maker = new DataMaker(Choices.ofSeed(~(seed * STREAMS + stream)));
            List<TableData> data = InputTables.ALL.stream().map(maker::data).toList();
            for (TableData table : data) {
                database.load(table);
            }
            List<String> expected = database.query(first);
            List<String> expectedOfReader = database.query(both);
            for (Cut cut : Cut.values()) {
                List<Row> changes = base.run(data, cut, seed);
                if (!base.fold(changes).equals(expected)) {
                    return Optional.of(difference(base, cut, expected, base.fold(changes)));
                }
                List<String> read = reader.fold(reader.run(List.of(base.topic(changes)), cut, seed));
                if (!read.equals(expectedOfReader)) {
                    return Optional.of(second + ": " + difference(reader, cut, expectedOfReader, read));
                }
            }
        }
        return Optional.empty();
    }

    /** Queries that would notice a hidden column, a lost duplicate, or a NULL key that is taken for NOT NULL. */
    private static String secondLayer(List<String> columns, long seed) {
        String column = columns.get(0);
        return switch (Math.floorMod(seed, 3)) {
            case 0 -> "SELECT *, %s IS NULL AS missing FROM base".formatted(column);
            case 1 -> "SELECT COUNT(*) AS total, COUNT(%s) AS known FROM base".formatted(column);
            default ->
                "SELECT %1$s IS NULL AS missing, COUNT(*) AS total FROM base GROUP BY %1$s IS NULL".formatted(column);
        };
    }

    private static String difference(MaintainedTable table, Cut cut, List<String> expected, List<String> actual) {
        return "key %s, %s%n  database %s%n  engine   %s"
                .formatted(table.table().primaryKey(), cut, expected, actual);
    }
}
