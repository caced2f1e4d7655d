package io.millrace.conformance.database;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.conformance.oracle.Choices;
import io.millrace.planner.SqlSession;
import io.millrace.planner.text.Script;
import io.millrace.planner.text.SqlStatement;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.flink.table.annotation.DataTypeHint;
import org.apache.flink.table.annotation.FunctionHint;
import org.apache.flink.table.functions.TableFunction;
import org.apache.flink.types.Row;
import org.apache.flink.types.RowKind;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** The rows of the constructs that the dialect has and PostgreSQL lacks. {@code -Dpostgres.only=REGEX} selects queries. */
@Tag("slow")
class PostgresExtensionsTest {
    private static final int HISTORIES = 4;

    private static final Predicate<String> ONLY =
            Pattern.compile(System.getProperty("postgres.only", "")).asPredicate();
    private static final SqlSession SESSION = session();

    /** Has a primitive parameter, and a result that is not a row. */
    public static final class CountTo extends TableFunction<Integer> {
        public void eval(int last) {
            IntStream.rangeClosed(1, last).forEach(this::collect);
        }
    }

    /** Returns rows. */
    @FunctionHint(output = @DataTypeHint("ROW<letter STRING, place INT>"))
    public static final class Letters extends TableFunction<Row> {
        public void eval(String text) {
            for (int i = 0; text != null && i < text.length(); i++) {
                collect(Row.of(text.substring(i, i + 1), i + 1));
            }
        }
    }

    static SqlSession session() {
        SqlSession session = DatabaseJudge.newSession(InputTables.ALL);
        session.execute(PostgresView.statement("CREATE FUNCTION count_to AS '" + CountTo.class.getName() + "'"));
        session.execute(PostgresView.statement("CREATE FUNCTION letters AS '" + Letters.class.getName() + "'"));
        return session;
    }

    static Stream<Arguments> pairs() {
        List<String> lines = PostgresTables.lines("extensions.sql");
        return IntStream.range(0, lines.size() / 2)
                .filter(i -> ONLY.test(lines.get(2 * i)))
                .boxed()
                .map(i -> Arguments.of(lines.get(2 * i), lines.get(2 * i + 1)));
    }

    @ParameterizedTest(allowZeroInvocations = true)
    @MethodSource("pairs")
    void agreesWithFlinksDialect(String postgres, String flink) throws Exception {

        List<List<String>> expected =
                results(Script.of("test", flink).statements().get(0));
        assertThat(expected).anyMatch(rows -> !rows.isEmpty());
        PostgresView view = new PostgresView(SESSION, postgres, InputTables.ALL);
        for (int seed = 1; seed <= HISTORIES; seed++) {
            assertThat(rows(view, seed)).isEqualTo(expected.get(seed - 1));
        }

        SESSION.execute(PostgresView.statement("DROP VIEW IF EXISTS plain"));
        SESSION.execute(PostgresView.statement("CREATE VIEW plain AS " + postgres));
        assertThat(results(PostgresView.statement("TABLE plain"))).isEqualTo(expected);
    }

    @Test
    void anAsofJoinTakesNanForTheGreatestValue() throws Exception {
        String query = """
                SELECT a.id, b.id AS found FROM (VALUES (1, 'NaN'::float8), (2, 5)) a (id, x)
                ASOF JOIN (VALUES (7, 1::float8), (8, 'NaN')) b (id, x) ON a.x >= b.x""";
        assertThat(results(PostgresView.statement(query)))
                .isEqualTo(results(PostgresView.statement("SELECT * FROM (VALUES (1, 8), (2, 7)) v (id, found)")));
    }

    static Stream<String> asofJoins() {
        return PostgresTables.lines("asof.sql").stream().filter(ONLY);
    }

    @ParameterizedTest(allowZeroInvocations = true)
    @MethodSource("asofJoins")
    void agreesWithDuckDb(String sql) throws Exception {

        PostgresView view = new PostgresView(SESSION, sql, InputTables.ALL);
        try (Database database = new Database(InputTables.ALL)) {
            for (int seed = 1; seed <= HISTORIES; seed++) {
                for (TableData table : history(seed)) {
                    database.load(table);
                }
                assertThat(rows(view, seed)).isEqualTo(database.queryUnoptimized(sql));
            }
        }
    }

    private static List<String> rows(PostgresView view, int seed) throws Exception {
        List<Row> rows = view.rows(history(seed), NativeQuery.Cut.inTurn(seed), seed);
        rows.forEach(row -> row.setKind(RowKind.INSERT));
        return DatabaseJudge.folded(rows, view.columns().size());
    }

    /** The rows after each history. */
    private static List<List<String>> results(SqlStatement statement) throws Exception {
        NativeQuery query = new NativeQuery(SESSION.planQuery(statement, true), InputTables.ALL);
        List<List<String>> results = new ArrayList<>();
        for (int seed = 1; seed <= HISTORIES; seed++) {
            results.add(DatabaseJudge.folded(
                    query.run(history(seed), NativeQuery.Cut.inTurn(seed), seed), query.columns()));
        }
        return results;
    }

    private static List<TableData> history(int seed) {
        DataMaker maker = new DataMaker(Choices.ofSeed(seed));
        return InputTables.ALL.stream().map(table -> maker.data(table, 25)).toList();
    }
}
