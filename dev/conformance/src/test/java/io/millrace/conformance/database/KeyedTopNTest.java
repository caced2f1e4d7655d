package io.millrace.conformance.database;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.conformance.FoldedTable;
import io.millrace.conformance.database.NativeQuery.Cut;
import io.millrace.conformance.oracle.Choices;
import io.millrace.planner.PlannerOptions;
import io.millrace.planner.SqlSession;
import io.millrace.planner.text.Script;
import io.millrace.planner.text.SqlStatement;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.flink.types.Row;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** A top-N that is written to a sink with a primary key leaves there what a database answers, whichever unique key the sink has. */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class KeyedTopNTest {
    private static final int STREAMS = 6;
    private static final List<String> COLUMNS = List.of("id", "score", "place");

    /** Each has the unique key id. Their top-N have the strategies Retract, UpdateFast and Retract. */
    private static final List<String> INPUTS = List.of(
            "SELECT id, CAST(SUM(n) AS BIGINT) AS score FROM notes GROUP BY id",
            "SELECT id, COUNT(*) AS score FROM notes GROUP BY id",
            "SELECT id, CAST(n AS BIGINT) AS score FROM items");

    private static final String RANKED =
            "(SELECT *, ROW_NUMBER() OVER (ORDER BY score DESC, id) AS place FROM (INPUT) AS i) AS r";
    private static final String UNRANKED = "SELECT id, score, CAST(0 AS BIGINT) AS place FROM ";

    private final SqlSession session = new SqlSession(PlannerOptions.defaults());
    private Database database;
    private int sinks;

    @BeforeAll
    void start() throws Exception {
        database = new Database(InputTables.ALL);
        InputTables.ALL.forEach(table -> session.execute(statement(table.planned())));
    }

    @AfterAll
    void stop() throws Exception {
        if (database != null) {
            database.close();
        }
    }

    static Stream<Arguments> cases() {
        String numbered = "SELECT id, score, place FROM " + RANKED + " WHERE place <= 3";
        List<List<String>> queriesAndKeys = List.of(
                List.of(numbered, "id"),
                List.of(numbered, "place"),
                List.of(numbered, "id, place"),
                List.of(UNRANKED + RANKED + " WHERE place = 1", "id"),
                List.of(UNRANKED + "(SELECT * FROM (INPUT) AS i ORDER BY score DESC, id LIMIT 2 OFFSET 1) AS r", "id"),
                List.of(
                        "SELECT t.id, CAST(a.n AS BIGINT) AS score, t.place FROM (" + numbered
                                + ") AS t LEFT JOIN accounts AS a ON a.id = t.id",
                        "id"));
        List<Arguments> cases = new ArrayList<>();
        for (String input : INPUTS) {
            for (List<String> queryAndKey : queriesAndKeys) {
                for (String kinds : List.of("I,UA,D", "I,UB,UA,D")) {
                    cases.add(Arguments.of(
                            queryAndKey.get(1), kinds, queryAndKey.get(0).replace("INPUT", input)));
                }
            }
        }
        return cases.stream();
    }

    @ParameterizedTest(name = "key {0}, taking {1}: {2}")
    @MethodSource("cases")
    void theSinkHoldsTheAnswerOfADatabase(String key, String rowKinds, String sql) throws Exception {
        String sink = "top_" + ++sinks;
        session.execute(statement("""
                CREATE TABLE %s (id INT, score BIGINT, place BIGINT, PRIMARY KEY (%s) NOT ENFORCED)
                WITH ('connector' = 'values', 'sink-insert-only' = 'false', 'sink-changelog-mode-enforced' = '%s')
                """.formatted(sink, key, rowKinds)));
        String onConflict = rowKinds.contains("UB") ? "" : " ON CONFLICT DO DEDUPLICATE";
        NativeQuery query = new NativeQuery(
                session.planInserts(List.of(statement("INSERT INTO " + sink + " " + sql + onConflict))),
                COLUMNS.size(),
                InputTables.ALL);
        int[] keyColumns = Stream.of(key.split(", ")).mapToInt(COLUMNS::indexOf).toArray();

        for (int seed = 0; seed < STREAMS; seed++) {
            DataMaker maker = new DataMaker(Choices.ofSeed(seed));
            List<TableData> data = InputTables.ALL.stream().map(maker::data).toList();
            for (TableData table : data) {
                database.load(table);
            }
            List<String> expected = database.query(sql);
            for (Cut cut : Cut.values()) {
                List<String> changes = query.run(data, cut, seed).stream()
                        .map(KeyedTopNTest::text)
                        .toList();
                assertThat(FoldedTable.of(changes, keyColumns))
                        .as("seed %d, %s: %s", seed, cut, changes)
                        .isEqualTo(expected);
            }
        }
    }

    /** A sink with a key treats the row before an update as a deletion, as Flink's upsert sinks do. */
    private static String text(Row row) {
        String kind = row.getKind().shortString().replace("-U", "-D");
        return kind
                + Answer.row(IntStream.range(0, COLUMNS.size())
                        .mapToObj(row::getField)
                        .toList());
    }

    private static SqlStatement statement(String sql) {
        return Script.of("test", sql).statements().get(0);
    }
}
