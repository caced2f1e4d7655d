package io.millrace.app.edits;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.app.pipeline.InputDeclarations;
import io.millrace.app.pipeline.PipelineRuntime;
import io.millrace.app.pipeline.Terminal;
import io.millrace.base.Json;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.text.Script;
import io.millrace.upgrade.WriteFinalPlans;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/** The plans that release 58da9967 made with Flink's optimizer, beside today's. {@code -Dedits=REGEX} selects other samples than the usual ones. */
@Tag("slow")
class RecordedEditsTest {
    /** The samples whose faults were found after the recording. */
    private static final Set<String> LATER_FAULTS = Set.of("postgres-2", "flink-34", "postgres-9");

    /** Samples that today's optimizer plans with the same operators. */
    private static final Set<String> UNCHANGED = Set.of("flink-1", "postgres-1", "nexmark-5");

    private static final String USUAL =
            System.getProperty("edits", "fault-.*|flink-(1|8|18|20|34|35|38)|postgres-[1249]|nexmark-5|security.*");

    private static PipelineRuntime runtime;

    @TempDir
    private Path folder;

    /** @param fault {@code NONE} if the plan was right when it was recorded */
    record Sample(String name, PlannedScript plan, String fault) {}

    @BeforeAll
    static void start() {
        runtime = PipelineRuntime.createOffline("localhost:1", new Terminal(false));
    }

    @AfterAll
    static void close() {
        runtime.close();
    }

    private static Stream<Named<Sample>> samples(boolean areUsual) throws IOException {
        try (InputStream in =
                new GZIPInputStream(Files.newInputStream(Path.of("src/test/resources/edits-58da9967.json.gz")))) {
            return Stream.of(Json.lenientReader().readValue(in, Sample[].class))
                    .filter(sample -> sample.name().matches(USUAL) == areUsual)
                    .map(sample -> Named.of(sample.name(), sample));
        }
    }

    private static PlannedScript plan(String sql) {
        return runtime.plan(Script.of("sample.sql", sql));
    }

    @TestFactory
    Stream<DynamicTest> noFaultyPlanPassesForTodays() throws IOException {
        return DynamicTest.stream(samples(true), this::check);
    }

    @TestFactory
    @Tag("extended")
    Stream<DynamicTest> noOtherFaultyPlanPassesForTodays() throws IOException {
        return DynamicTest.stream(samples(false), this::check);
    }

    private void check(Sample sample) throws Exception {
        PlannedScript old = sample.plan();
        PlannedScript fresh = runtime.replan(old, InputDeclarations.sqlWithThoseOf(old, old));
        boolean isSame = runtime.computeTheSame(old, fresh);
        if (!sample.fault().equals("NONE") || LATER_FAULTS.contains(sample.name())) {
            assertThat(isSame).isFalse();
        } else if (UNCHANGED.contains(sample.name())) {
            assertThat(isSame).isTrue();
            assertThat(WriteFinalPlans.toFinal(old, "id", runtime)).isPresent();
        }
        Optional<PlannedScript> migrated = WriteFinalPlans.toFinal(old, "id", runtime);
        assertThat(migrated.map(plan -> runtime.computeTheSame(plan, fresh)).orElse(isSame))
                .isEqualTo(isSame);
        if (sample.name().matches("(flink|postgres)-.*") && !old.sql().contains("jdbc")) {
            if (isSame) {
                assertThat(SampleRun.fromScratch(old)).isEqualTo(SampleRun.fromScratch(fresh));
            }
            if (migrated.isPresent()) {
                assertThat(edited(old, migrated.get())).isEqualTo(SampleRun.fromScratch(old));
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
