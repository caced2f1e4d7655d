package io.millrace.conformance.database;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.conformance.database.NativeQuery.Cut;
import io.millrace.planner.PlannerOptions;
import io.millrace.planner.SqlSession;
import io.millrace.planner.result.PlannedQuery;
import io.millrace.planner.text.Script;
import io.millrace.planner.text.SqlStatement;
import java.time.LocalDateTime;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.flink.types.RowKind;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code MATCH_RECOGNIZE} from SQL to rows, in new plans and in those of Flink's optimizer that earlier releases stored. */
@Tag("slow")
class RowPatternsTest {
    /** The column {@code n} of the events with the ids 0, 1 and so on, which are ten seconds apart. */
    private static final List<Integer> NUMBERS = List.of(5, 3, 1, 4, 6, 2, 7, 7);

    private final SqlSession flink = session();
    private final SqlSession millrace = session();

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            A.id AS a, C.id AS c             ; A B+ C+      ; B AS B.n < PREV(B.n), C AS C.n > PREV(C.n)     ; [0, 4]
            A.id AS a                        ; A            ; A AS A.n > PREV(A.n, 2)                        ; [3] [4] [6] [7]
            A.id AS a                        ; A            ; A AS PREV(A.id) IS NULL                        ; [0]
            A.id AS a                        ; A            ; A AS PREV(A.id) + 1 < 2                        ; [1]
            A.id AS a                        ; A            ; A AS PREV(ABS(A.n) + A.id) = 7                 ; [4] [6]
            B.id AS b                        ; A B          ; B AS B.n > PREV(LAST(A.n))                     ; [3] [6]
            A.id AS a, B.id + 1 AS b         ; A | B        ; A AS n = 1, B AS n < 3                         ; [2, null] [null, 6]
            COUNT(A.n) AS a, SUM(B.n) AS b   ; (A | B){2,}  ; A AS n > 4, B AS n > 1                         ; [1, 3] [3, 6]
            FIRST(A.id) AS a, COUNT(*) AS c  ; (A B)+? C    ; C AS n > 5                                     ; [0, 5] [5, 3]
            COUNT(*) AS c                    ; A{,3} B??    ; A AS n > 1                                     ; [0] [2] [2] [3]
            COUNT(*) AS c                    ; (A | B)+     ; A AS AVG(A.n) > 3, B AS MIN(B.n) > 0           ; [8]
            """)
    void whatFlinkRefusesFollowsTheStandard(String measures, String pattern, String definitions, String expected)
            throws Exception {
        String sql = select(measures, pattern, definitions);
        for (SqlSession session : List.of(flink, millrace)) {
            assertRows(plan(session, sql), expected);
            session.execute(statement("CREATE TEMPORARY VIEW found AS " + sql));
            assertRows(plan(session, "SELECT * FROM found"), expected);
        }
    }

    @Test
    void theOptimizerDecidesForAPatternThatFlinkAccepts() throws Exception {
        String sql = select("COUNT(*) AS c", "A B+ C", "A AS n = 5, B AS n < 7, C AS n = 6");
        NativeQuery ofFlink = plan(flink, sql);
        NativeQuery standard = plan(millrace, sql);

        assertRows(ofFlink, "");
        assertRows(standard, "[5]");
        assertThat(standard.fingerprint()).isNotEqualTo(ofFlink.fingerprint());
    }

    @Test
    void aMatchThatWaitedIsNotLateForAWindow() throws Exception {
        for (SqlSession session : List.of(flink, millrace)) {
            session.execute(
                    statement("CREATE TEMPORARY VIEW found AS " + select("MATCH_ROWTIME() AS t", "A+", "A AS n > 2")));
            assertRows(
                    plan(
                            session,
                            "SELECT COUNT(*) FROM TUMBLE(TABLE found, DESCRIPTOR(t), INTERVAL '1' SECOND) GROUP BY window_start, window_end"),
                    "[1] [1] [1]");
        }
    }

    @Test
    void aVariableWithoutRowsIsNull() throws Exception {
        String sql = "SELECT a + 1, b FROM (" + select("A.n AS a, B.id AS b", "A | B", "A AS n = 1, B AS n = 2")
                + ") WHERE a IS NULL";
        assertRows(plan(millrace, sql), "[null, 5]");
        assertRows(plan(flink, sql), "[null, 5]");
    }

    @Test
    void aVariableWithoutRowsGivesNullForAColumnThatHasNone() throws Exception {
        assertRows(
                plan(
                        millrace,
                        "SELECT COUNT(*) > 0 FROM (" + select("A.id AS a", "A | B", "A AS n < 4")
                                + ") WHERE a IS NULL"),
                "[true]");
    }

    @Test
    void prevOfAnotherVariableOrOfNone() throws Exception {
        String unqualified = select("A.id AS a", "A", "A AS n < PREV(n)");

        assertRows(plan(millrace, unqualified), "[1] [2] [5]");
        assertRows(plan(millrace, select("B.id AS b", "A B", "B AS B.n > PREV(A.n)")), "[3] [6]");
    }

    private static String select(String measures, String pattern, String definitions) {
        return "SELECT * FROM events MATCH_RECOGNIZE (ORDER BY ts MEASURES %s AFTER MATCH SKIP PAST LAST ROW PATTERN (%s) DEFINE %s)"
                .formatted(measures, pattern, definitions);
    }

    private static void assertRows(NativeQuery query, String expected) throws Exception {
        List<Change> events = IntStream.range(0, NUMBERS.size())
                .mapToObj(id -> new Change(
                        id,
                        RowKind.INSERT,
                        List.of(
                                LocalDateTime.of(2024, 1, 1, 0, 0).plusSeconds(10L * id),
                                id,
                                "a",
                                NUMBERS.get(id),
                                0.0)))
                .toList();
        for (Cut cut : Cut.values()) {
            assertThat(query.run(List.of(new TableData(InputTables.EVENTS, events)), cut, 1).stream()
                            .map(row -> Answer.row(IntStream.range(0, query.columns())
                                    .mapToObj(row::getField)
                                    .toList()))
                            .sorted()
                            .collect(Collectors.joining(" ")))
                    .as("%s", cut)
                    .isEqualTo(expected);
        }
    }

    private NativeQuery plan(SqlSession session, String sql) {
        PlannedQuery query = session.planQuery(statement(sql), false);
        return session.equals(flink)
                ? NativeQuery.withFlinksPatterns(query, InputTables.ALL)
                : new NativeQuery(query, InputTables.ALL);
    }

    private static SqlSession session() {
        SqlSession session = new SqlSession(PlannerOptions.defaults());

        session.execute(statement(InputTables.EVENTS.planned()));
        return session;
    }

    private static SqlStatement statement(String sql) {
        return Script.of("test", sql).statements().get(0);
    }
}
