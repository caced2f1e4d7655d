package io.millrace.app.edits;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.app.edits.EditRecorder.Edit;
import io.millrace.app.edits.EditRecorder.Sample;
import io.millrace.app.pipeline.InputDeclarations;
import io.millrace.app.pipeline.PipelineRuntime;
import io.millrace.base.Json;
import io.millrace.plan.PlanCorrection;
import io.millrace.planner.PlanCorrections;
import io.millrace.planner.PlannedScript;
import io.millrace.planner.Script;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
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
    private static final String USUAL =
            System.getProperty("edits", "fault-.*|flink-(8|18|20|38)|postgres-[14]|nexmark-5|security.*");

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
        if (!sample.fault().equals("NONE")) {
            assertThat(PlanCorrections.between(old, same))
                    .containsExactly(PlanCorrection.valueOf(sample.fault()).fault());
            PlannedScript next = runtime.grafts().after(old, plan(EditRecorder.withOtherOptions(sample.sql())));
            assertThat(Retention.of(runtime, old, next)).isLessThan(Retention.RENAMED);
            return;
        }
        SoftAssertions softly = new SoftAssertions();
        softly.assertThat(PlanCorrections.between(old, same)).isEmpty();
        for (Edit edit : sample.edits()) {
            softly.assertThatCode(() -> check(sample, edit)).as(edit.name()).doesNotThrowAnyException();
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
        if (sample.name().matches("(flink|postgres)-.*")
                && !sample.sql().contains("jdbc")
                && !edit.name().equals("names")) {
            if (retention == Retention.FILLED || retention == Retention.CONTINUES) {
                assertThat(edited(old, next)).isEqualTo(SampleRun.fromScratch(fresh));
            } else if (!next.equals(fresh)) {
                assertThat(SampleRun.fromScratch(next)).isEqualTo(SampleRun.fromScratch(fresh));
            }
        }
    }

    private Map<String, List<String>> edited(PlannedScript old, PlannedScript next) throws Exception {
        return SampleRun.edited(old, next, runtime.map(old, next), Files.createTempDirectory(folder, "run"));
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
}
