package io.millrace.app.edits;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.app.edits.EditRecorder.Edit;
import io.millrace.app.edits.EditRecorder.Sample;
import io.millrace.app.pipeline.InputDeclarations;
import io.millrace.app.pipeline.PipelineRuntime;
import io.millrace.base.Json;
import io.millrace.engine.graph.SourceRenaming;
import io.millrace.plan.PlanCorrection;
import io.millrace.planner.PlanCorrections;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.result.PlannerRevision;
import io.millrace.planner.text.Script;
import io.millrace.planner.text.SqlError;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/**
 * Plans that release 58da9967 made with Flink's optimizer keep as much state through an edit as they did there, and their faults are found.
 * {@code -Dedits=REGEX} selects other samples than the usual ones, by name.
 */
@Tag("slow")
class RecordedEditsTest {
    /** By sample, the faults that were found after the recording. */
    private static final Map<String, String> LATER_FAULTS =
            Map.of("postgres-2", "NAN_COMPARISON", "flink-34", "FROZEN_CLOCK", "postgres-9", "FROZEN_CLOCK");

    private static final String USUAL =
            System.getProperty("edits", "fault-.*|flink-(8|18|20|35|38)|postgres-[14]|nexmark-5|security.*");

    private static PipelineRuntime runtime;

    @TempDir
    private Path folder;

    @BeforeAll
    static void start() {
        runtime = EditRecorder.runtime();
    }

    @AfterAll
    static void close() {
        runtime.close();
    }

    private static Stream<Named<Sample>> samples(boolean areUsual) throws IOException {
        try (InputStream in =
                new GZIPInputStream(Files.newInputStream(Path.of("src/test/resources/edits-58da9967.json.gz")))) {
            return Stream.of(Json.mapper().readValue(in, Sample[].class))
                    .filter(sample -> sample.name().matches(USUAL) == areUsual)
                    .map(sample -> Named.of(sample.name(), sample));
        }
    }

    private static PlannedScript plan(String sql) {
        return runtime.plan(Script.of("sample.sql", sql));
    }

    @TestFactory
    Stream<DynamicTest> editsKeepState() throws IOException {
        return DynamicTest.stream(samples(true), this::check);
    }

    @TestFactory
    @Tag("extended")
    Stream<DynamicTest> allOtherEditsKeepState() throws IOException {
        return DynamicTest.stream(samples(false), this::check);
    }

    private void check(Sample sample) throws Exception {
        PlannedScript old = sample.plan();
        PlannedScript same = runtime.plan(Script.of("a stored version", InputDeclarations.sqlWithThoseOf(old, old)));
        String fault = LATER_FAULTS.getOrDefault(sample.name(), sample.fault());
        if (!fault.equals("NONE")) {
            assertThat(PlanCorrections.between(old, same))
                    .containsExactly(PlanCorrection.valueOf(fault).fault());
            PlannedScript next = runtime.grafts().after(old, plan(EditRecorder.withOtherOptions(sample.sql())));
            assertThat(Retention.of(runtime, old, next)).isLessThan(Retention.RENAMED);
            return;
        }
        SoftAssertions softly = new SoftAssertions();
        softly.assertThat(PlanCorrections.between(old, same)).isEmpty();
        for (Edit edit : sample.edits()) {
            softly.assertThatCode(() -> check(sample, edit)).as(edit.name()).doesNotThrowAnyException();
        }
        for (String sql : canRun(sample) ? nearMisses(sample.sql()) : List.<String>of()) {
            softly.assertThatCode(() -> checkNearMiss(old, sql))
                    .as(sql.substring(sql.indexOf("VIEW")))
                    .doesNotThrowAnyException();
        }
        softly.assertAll();
    }

    private void check(Sample sample, Edit edit) throws Exception {
        PlannedScript old = sample.plan();
        PlannedScript fresh = plan(edit.sql());
        PlannedScript next = runtime.grafts().after(old, fresh);
        Retention retention = Retention.of(runtime, old, next);
        System.out.printf(
                "%s, %s: was %s, is %s%s%n",
                sample.name(), edit.name(), edit.retention(), retention, next.equals(fresh) ? "" : ", grafted");
        assertThat(retention).isGreaterThanOrEqualTo(edit.retention());
        if (edit.name().equals("options")) {
            assertThat(next.planJson()).doesNotContain("\"first\"");
            assertThat(next.planJson().contains("max.poll.records"))
                    .isEqualTo(fresh.planJson().contains("max.poll.records"));
        }
        if (!next.equals(fresh) && edit.name().equals("expression")) {
            PlannedScript second = runtime.grafts().after(next, plan(edit.sql().replace("AS seven", "AS again")));
            assertThat(Retention.of(runtime, next, second)).as("a second edit").isEqualTo(Retention.RENAMED);
        }
        if (canRun(sample) && !edit.name().equals("names")) {
            checkRows(old, next, fresh);
        }
    }

    private static boolean canRun(Sample sample) {
        return sample.name().matches("(flink|postgres)-.*") && !sample.sql().contains("jdbc");
    }

    /** The query with one word changed. */
    private static List<String> nearMisses(String sql) {
        List<String> edited = new ArrayList<>();
        for (String change : List.of(
                " > | < ",
                " < | > ",
                "LEFT JOIN|FULL JOIN",
                " DESC| ASC",
                "MAX(|MIN(",
                ".n |.id ",
                " AND | OR ",
                "NOT |",
                "(*)|(n)")) {
            String[] words = change.split("\\|", -1);
            int at = sql.indexOf(words[0], sql.indexOf("VIEW"));
            if (at >= 0) {
                edited.add(sql.substring(0, at) + words[1] + sql.substring(at + words[0].length()));
            }
        }
        return edited;
    }

    private void checkNearMiss(PlannedScript old, String sql) throws Exception {
        PlannedScript fresh;
        try {
            fresh = plan(sql);
        } catch (SqlError e) {
            return; // not every change gives a valid query
        }
        checkRows(old, runtime.grafts().after(old, fresh), fresh);
    }

    private void checkRows(PlannedScript old, PlannedScript next, PlannedScript fresh) throws Exception {
        Retention retention = Retention.of(runtime, old, next);
        if (retention == Retention.FILLED || retention == Retention.CONTINUES) {
            assertThat(edited(old, next)).isEqualTo(SampleRun.fromScratch(fresh));
        } else if (!next.equals(fresh)) {
            assertThat(SampleRun.fromScratch(next)).isEqualTo(SampleRun.fromScratch(fresh));
        }
    }

    private Map<String, List<String>> edited(PlannedScript old, PlannedScript next) throws Exception {
        return SampleRun.edited(old, next, runtime.map(old, next), Files.createTempDirectory(folder, "run"));
    }

    @Test
    void joinsInTheOrderOfTheTextSurviveAnEdit() throws Exception {
        String tables = Files.readString(Path.of("../../dev/upgrade-sample/edits/tables.sql"));
        String view =
                "CREATE MATERIALIZED VIEW v AS SELECT i.g, COUNT(*) AS c FROM items i JOIN items j ON j.g = i.g JOIN notes n ON n.id = i.id AND n.n = j.id GROUP BY i.g";
        PlannedScript byKeys = plan(tables + view);
        String byText = plan("SET 'table.optimizer.join-reorder-enabled' = 'false';" + tables + view)
                .planJson();
        PlannedScript old = new PlannedScript(
                byText,
                byKeys.configuration(),
                byKeys.tables(),
                byKeys.inserts(),
                byKeys.jars(),
                byKeys.functions(),
                byKeys.files(),
                byKeys.sql(),
                List.of(),
                new PlannerRevision(7, List.of()));
        PlannedScript fresh = plan(tables + view + " HAVING COUNT(*) > 1");

        PlannedScript next = runtime.grafts().after(old, fresh);

        assertThat(Retention.of(runtime, old, fresh))
                .as("the order has changed")
                .isLessThan(Retention.FILLED);
        assertThat(Retention.of(runtime, old, next)).isEqualTo(Retention.FILLED);
        assertThat(edited(old, next)).isEqualTo(SampleRun.fromScratch(fresh));
    }

    @Test
    void sumsSurviveAChangeOfDialect() throws Exception {
        String tables = Files.readString(Path.of("../../dev/upgrade-sample/edits/tables.sql"));
        String view =
                "CREATE MATERIALIZED VIEW v AS SELECT g, COUNT(*) AS c, SUM(n) AS n, SUM(m) AS m, SUM(p) AS p FROM notes GROUP BY g";
        PlannedScript flink = plan(tables + view);
        PlannedScript postgres = plan(tables + "SET 'table.sql-dialect' = 'postgres';" + view);
        assertThat(edited(flink, postgres)).isEqualTo(SampleRun.fromScratch(postgres));
        assertThat(edited(postgres, flink)).isEqualTo(SampleRun.fromScratch(flink));
        assertThat(Retention.of(runtime, flink, plan(tables + view.replace("SUM(m)", "SUM(CAST(m AS INT))"))))
                .isLessThan(Retention.FILLED);
    }

    @Test
    void storedNodesFollowTheDeclarationsOfTheirTables() throws Exception {
        Sample sample = Stream.concat(samples(true), samples(false))
                .map(Named::getPayload)
                .filter(each -> each.name().equals("flink-38"))
                .findFirst()
                .orElseThrow();
        PlannedScript old = sample.plan();
        PlannedScript fresh = plan(sample.sql().replace("g STRING, ", ""));
        PlannedScript narrow = runtime.grafts().after(old, fresh);
        assertThat(Retention.of(runtime, old, narrow)).isEqualTo(Retention.CONTINUES);
        checkRows(old, narrow, fresh);

        PlannedScript renamed = runtime.grafts()
                .after(
                        old,
                        plan(sample.sql()
                                .replace("items (id", "goods (code")
                                .replace("KEY (id", "KEY (code")
                                .replace("SELECT id", "SELECT code AS id")
                                .replace("i.id) AS c FROM items", "i.code) AS c FROM goods")));
        assertThat(Retention.of(runtime, old, renamed)).as("another table").isEqualTo(Retention.NONE);
        SourceRenaming copy =
                new SourceRenaming("millrace.served.items", "millrace.served.goods", Map.of("id", "code"));
        assertThat(runtime.map(old, renamed, List.of(copy)).isExact(table -> false))
                .isTrue();
    }

    @Test
    void anEarlierJoinOrderOfOurOptimizerSurvivesEdits() throws Exception {
        String tables = Files.readString(Path.of("../../dev/upgrade-sample/edits/tables.sql"));
        String view =
                "CREATE MATERIALIZED VIEW v AS SELECT i.g, COUNT(*) AS c FROM notes AS o JOIN items AS i ON i.id = o.id"
                        + " JOIN accounts AS a ON a.id = i.n WHERE a.n > 0 GROUP BY i.g";
        PlannedScript current = plan(tables + view);
        ObjectNode stored = Json.mapper().valueToTree(current);
        stored.put(
                "planJson",
                plan(tables + "SET 'table.optimizer.join-reorder-enabled' = 'false';" + view)
                        .planJson());
        stored.withObjectProperty("revision").put("number", 3);
        PlannedScript old = Json.mapper().treeToValue(stored, PlannedScript.class);
        assertThat(Retention.of(runtime, old, current)).as("the orders differ").isLessThan(Retention.FILLED);

        for (String sql : List.of(
                EditRecorder.withOtherOptions(tables + view),
                tables + view.replace("AS c", "AS c, COUNT(*) + 1 AS d"))) {
            PlannedScript fresh = plan(sql);
            PlannedScript next = runtime.grafts().after(old, fresh);
            assertThat(Retention.of(runtime, old, next)).isGreaterThanOrEqualTo(Retention.FILLED);
            checkRows(old, next, fresh);
        }
    }
}
