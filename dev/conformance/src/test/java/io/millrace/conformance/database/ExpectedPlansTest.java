package io.millrace.conformance.database;

import io.millrace.conformance.oracle.Choices;
import io.millrace.plan.Explain;
import io.millrace.planner.SqlSession;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.StringJoiner;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The files in {@code resources/plans} have queries, each followed by the plan that Millrace's optimizer makes of it as a materialized view.
 * {@code -Dplans.update=true} rewrites them, so that a change shows as a diff.
 */
@Tag("slow")
class ExpectedPlansTest {
    private static final Path FOLDER = Path.of("src/test/resources/plans");
    private static final String RULE = "\n----\n";

    private final SqlSession ours = DatabaseJudge.newSession(InputTables.ALL);

    @ParameterizedTest
    @ValueSource(strings = {"aggregates", "joins", "ranks", "subqueries", "time"})
    void plansAreAsRecordedAndGiveTheRowsOfADatabase(String topic) throws Exception {
        Path file = FOLDER.resolve(topic + ".txt");
        StringJoiner actual = new StringJoiner("\n\n", "", "\n");
        SoftAssertions softly = new SoftAssertions();
        try (Database database = new Database(InputTables.ALL)) {
            DataMaker maker = new DataMaker(Choices.ofSeed(1));
            List<TableData> data =
                    InputTables.ALL.stream().map(table -> maker.data(table, 25)).toList();
            for (TableData table : data) {
                database.load(table);
            }
            for (String entry : Files.readString(file).strip().split("\n\n")) {
                String sql = entry.split(RULE)[0];
                MaintainedTable view = new MaintainedTable(ours, "v", Dialects.flink(sql), InputTables.ALL);
                actual.add(sql + RULE
                        + Explain.text(view.version().plan())
                                .replace("default_catalog.default_database.", "")
                                .replaceAll("#\\d+ ", "")
                        + "key: " + view.table().primaryKey());
                softly.assertThat(view.fold(view.run(data, NativeQuery.Cut.ROW_BY_ROW, 1)))
                        .as(sql)
                        .isEqualTo(database.query(Dialects.database(sql)));
                softly.assertThatCode(() -> new InterpretedStages(ours, sql).assertSameRows(1))
                        .as(sql)
                        .doesNotThrowAnyException();
            }
        }
        if (Boolean.getBoolean("plans.update")) {
            Files.writeString(file, actual.toString());
        }
        softly.assertThat(file).hasContent(actual.toString());
        softly.assertAll();
    }
}
