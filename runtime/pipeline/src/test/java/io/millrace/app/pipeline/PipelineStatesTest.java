package io.millrace.app.pipeline;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.engine.recovery.StateFolder;
import io.millrace.engine.recovery.UnusableStateException;
import io.millrace.engine.run.StateSettings;
import io.millrace.planner.Planner;
import io.millrace.planner.PlannerOptions;
import io.millrace.planner.result.FunctionCode;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.result.PlannedTable;
import io.millrace.planner.text.Script;
import io.millrace.planner.text.SqlFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.NullSource;
import org.junit.jupiter.params.provider.ValueSource;

class PipelineStatesTest {
    private static final String SQL = "INSERT INTO copies SELECT * FROM votes";
    private static final PlannedTable COPIES = new PlannedTable(
            "c.d.copies", "copies", false, List.of(), List.of(), Map.of("connector", "kafka"), false, true);
    private static final RestartPolicy RESUMES = new RestartPolicy(true, false, false);

    @TempDir
    private Path folder;

    @Test
    void anOlderPlanThatComputesTheSameStays() {
        PlannedScript then = script("plan of then at localhost:9092", SQL);
        open("localhost:9092", then);
        PlannedScript now = script("plan of now at localhost:9093", SQL);
        PipelineStates states = new PipelineStates(folder, "localhost:9093");
        states.comparePlansWith((stored, fresh) -> true);

        assertThat(states.hasOther("votes", now)).isFalse();
        assertThat(states.withStoredPlan("votes", now).compiled().json()).isEqualTo("plan of then at localhost:9093");
    }

    @Test
    void anOlderPlanThatDiffersIsReplacedUnlessItIsAccepted() {
        PlannedScript then = script("plan of then", SQL);
        open("localhost:9092", then);
        PlannedScript now = script("plan of now", SQL);
        PipelineStates states = new PipelineStates(folder, "localhost:9092");
        assertThat(states.choose("votes", now)).isEqualTo(new PipelineStates.Versions(then, now, false));

        states.accept("votes", then, now);
        open("localhost:9092", then);

        assertThat(new PipelineStates(folder, "localhost:9092").choose("votes", now))
                .isEqualTo(new PipelineStates.Versions(null, then, false));
    }

    @Test
    void stateWithoutDigestsTakesThoseOfItsFirstStart() throws IOException {
        PlannedScript old = script("a plan", SQL);
        open("localhost:9092", old);
        PipelineStates states = new PipelineStates(folder, "localhost:9092");
        Path state = states.folderOf("votes").orElseThrow();
        PlannedScript first = old.withCode(new FunctionCode(Map.of("shop.Country", "1"), false, null));

        open("localhost:9092", states.choose("votes", first).wanted());

        assertThat(states.folderOf("votes")).contains(state);
        assertThat(Files.readString(state.resolve("plan.json")))
                .contains("\"code\":{\"digests\":{\"shop.Country\":\"1\"},\"isAssumed\":true}");
        assertThat(states.has("votes", first)).isTrue();
        assertThat(states.hasOther("votes", old.withCode(new FunctionCode(Map.of("shop.Country", "2"), false, null))))
                .isTrue();
    }

    @Test
    void theIdOfAPlanIsComputedOnceForEachSetOfOptions() {
        PipelineStates states = new PipelineStates(folder, "localhost:9092");
        PlannedScript plain = withOptions(Map.of());
        String id = states.id(plain);

        assertThat(id).isEqualTo(PipelineVersions.idOf("a plan at BROKER\n{}\n[]\n{}"));
        assertThat(states.id(plain)).isSameAs(id);
        assertThat(states.id(withOptions(Map.of("table.exec.state.ttl", "1 h"))))
                .isNotEqualTo(id);
        assertThat(states.id(plain)).isEqualTo(id);
    }

    private static PlannedScript withOptions(Map<String, String> options) {
        return new PlannedScript(
                "a plan at localhost:9092", options, List.of(), List.of(), List.of(), Map.of(), List.of(), SQL);
    }

    @Test
    void aStoredPlanIsParsedAgainOnlyWhenItsFileHasChanged() throws IOException {
        open("localhost:9092", script("a plan", SQL));
        PipelineStates states = new PipelineStates(folder, "localhost:9092");
        Path state = states.folderOf("votes").orElseThrow();
        assertThat(states.scriptOf("votes", state)).isNotNull().isSameAs(states.scriptOf("votes", state));

        PlannedScript other = script("b plan", SQL);
        states.savePlan(state, other);
        assertThat(states.scriptOf("votes", state)).isEqualTo(other);
    }

    @Test
    void findsItsStateWhereverTheRegistryListens() {
        open("localhost:9092", script("schemas at http://localhost:8081", SQL));
        PlannedScript now = script("schemas at http://localhost:40001", SQL);
        PipelineStates states =
                new PipelineStates(folder, new Addresses("localhost:9092", "http://localhost:40001"), false);

        assertThat(states.hasOther("votes", now)).isFalse();
        assertThat(states.choose("votes", now)).isEqualTo(new PipelineStates.Versions(null, now, false));
    }

    @Test
    void aVersionGoesOnUntilTheNextOneHasTakenOver() {
        PlannedScript first = script("a plan at localhost:9092", SQL);
        open("localhost:9092", first);
        PlannedScript second = script("another plan", SQL + " WHERE n > 1");
        PipelineStates states = new PipelineStates(folder, "localhost:9092");
        assertThat(states.hasOther("votes", second)).isTrue();
        assertThat(states.choose("votes", second)).isEqualTo(new PipelineStates.Versions(first, second, false));

        states.tookOver("votes", second);
        assertThat(states.choose("votes", second)).isEqualTo(new PipelineStates.Versions(null, second, false));
    }

    @Test
    void whatWasRolledBackDoesNotRunUntilTheFileChanges() {
        PlannedScript first = script("a plan", SQL);
        PlannedScript second = script("another plan", SQL + " WHERE n > 1");
        PlannedScript third = script("a third plan", SQL + " WHERE n > 2");
        open("localhost:9092", first);
        PipelineStates states = new PipelineStates(folder, "localhost:9092");
        assertThatThrownBy(() -> states.rollBack("votes", first)).hasMessageContaining("no version of votes before");
        open("localhost:9092", second);

        states.rollBack("votes", second);
        assertThat(states.choose("votes", second)).isEqualTo(new PipelineStates.Versions(second, first, true));
        states.tookOver("votes", first);
        assertThat(states.choose("votes", second)).isEqualTo(new PipelineStates.Versions(null, first, true));

        states.rollBack("votes", second);
        assertThat(states.choose("votes", second)).isEqualTo(new PipelineStates.Versions(first, second, false));
        states.rollBack("votes", second);
        assertThat(states.choose("votes", second))
                .as("the one on its way is dropped")
                .isEqualTo(new PipelineStates.Versions(null, first, true));
        assertThat(states.choose("votes", third)).isEqualTo(new PipelineStates.Versions(first, third, false));
    }

    @Test
    void aRollbackFollowsEditsThatChangeNoPlan() {
        PlannedScript first = withView("a plan", SQL, 0);
        open("localhost:9092", first);
        PipelineStates states = new PipelineStates(folder, "localhost:9092");
        states.rollBack("votes", withView("a plan that never ran", SQL + " WHERE n > 1", 0));

        states.planned("votes", withView("a plan that never ran", SQL + " v WHERE n > 1", 0));
        PlannedScript onOtherView = withView("a plan on another view", SQL + " v WHERE n > 1", 1);
        assertThat(states.isUndoneWithOtherDefinitions("votes", onOtherView)).isTrue();
        states.planned("votes", onOtherView);
        states.planned("votes", withView("a plan on another view", SQL + " w WHERE n > 1", 1));

        PipelineStates restarted = new PipelineStates(folder, "localhost:9092");
        PlannedScript onThirdView = withView("a plan on a third view", SQL + " w WHERE n > 1", 2);
        assertThat(restarted.choose("votes", onThirdView)).isEqualTo(new PipelineStates.Versions(null, first, true));
        assertThat(restarted.isUndoneWithOtherDefinitions("votes", onThirdView)).isTrue();
        PlannedScript corrected = withView("a corrected plan", SQL + " w WHERE n > 2", 2);
        assertThat(restarted.choose("votes", corrected))
                .isEqualTo(new PipelineStates.Versions(first, corrected, false));
    }

    @Test
    void theRollbackOfAnEarlierReleaseHolds() {
        PlannedScript first = withView("a plan", SQL, 0);
        PlannedScript second = withView("another plan", SQL + " WHERE n > 1", 0);
        open("localhost:9092", first);
        open("localhost:9092", second);
        PipelineStates states = new PipelineStates(folder, "localhost:9092");
        states.begin("votes", states.versions("votes").rolledBack("votes", states.id(second)));
        states.tookOver("votes", first);
        assertThat(states.of("votes").manifest().rollback()).isNull();

        PlannedScript onOtherView = withView("a plan on another view", SQL + " WHERE n > 1", 1);
        assertThat(states.isUndoneWithOtherDefinitions("votes", onOtherView)).isTrue();
        states.planned("votes", withView("another plan", SQL + " v WHERE n > 1", 0));
        assertThat(states.choose("votes", withView("a plan on another view", SQL + " v WHERE n > 1", 1)))
                .isEqualTo(new PipelineStates.Versions(null, first, true));
    }

    /** A file that reads a view of another file, which has this number in it. */
    private static PlannedScript withView(String plan, String file, int number) {
        String sql = "CREATE VIEW votes AS SELECT " + number + " AS n;\n" + file;
        List<SqlFile> files = List.of(new SqlFile("votes.sql", file));
        return new PlannedScript(plan, Map.of(), List.of(COPIES), List.of(), List.of(), Map.of(), files, sql);
    }

    @Test
    void thereIsNoRollbackBeforeTheFirstStart() {
        PipelineStates states = new PipelineStates(folder, "localhost:9092");

        assertThatThrownBy(() -> states.rollBack("votes", script("a plan", SQL)))
                .hasMessageContaining("no version of votes before");
    }

    @Test
    void aNewFileOfTheSameNameIsNoNewVersion() {
        open("localhost:9092", script("a plan", SQL));
        PipelineStates states = new PipelineStates(folder, "localhost:9092");
        states.end("votes");
        PlannedScript other = script("another plan", "INSERT INTO copies SELECT 1");
        assertThat(states.choose("votes", other)).isEqualTo(new PipelineStates.Versions(null, other, false));
    }

    @ParameterizedTest
    @NullSource
    @ValueSource(strings = {"", "\n", "5f0c", "\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0", "next", "{}", "{\"format\":1}"})
    void theOnlyStateSurvivesALostOrDamagedManifest(@Nullable String content) throws IOException {
        PlannedScript script = script("a plan", SQL);
        open("localhost:9092", script);
        PipelineStates states = new PipelineStates(folder, "localhost:9092");
        Path lineage = states.folderOf("votes").orElseThrow().resolve(StateFolder.LINEAGE);
        String before = Files.readString(lineage);
        Path file = folder.resolve("votes/manifest.json");
        String intact = Files.readString(file);
        Files.delete(file);
        if (content != null) {
            Files.writeString(file, content);
        }

        open("localhost:9092", script);

        assertThat(lineage).hasContent(before);
        assertThat(file).hasContent(intact);
    }

    @Test
    void amongSeveralStatesTheUserChoosesAndNothingIsDeleted() throws IOException {
        PlannedScript second = script("another plan", SQL + " WHERE n > 1");
        open("localhost:9092", script("a plan", SQL));
        open("localhost:9092", second);
        PipelineStates states = new PipelineStates(folder, "localhost:9092");
        Path state = states.folderOf("votes").orElseThrow();
        String lineage = Files.readString(state.resolve(StateFolder.LINEAGE));
        Path file = Files.writeString(folder.resolve("votes/manifest.json"), "");

        assertThatThrownBy(() -> open("localhost:9092", second))
                .isInstanceOfSatisfying(
                        UnusableStateException.class,
                        e -> assertThat(e.hint()).contains(state.getFileName().toString()))
                .hasMessageContaining(file + " is missing or damaged");

        Files.writeString(file, state.getFileName().toString());
        open("localhost:9092", second);
        assertThat(state.resolve(StateFolder.LINEAGE)).hasContent(lineage);
    }

    @Test
    void aDamagedPlanIsReportedOrWrittenAgain() throws IOException {
        PlannedScript script = script("a plan", SQL);
        open("localhost:9092", script);
        PipelineStates states = new PipelineStates(folder, "localhost:9092");
        Path plan = Files.writeString(states.folderOf("votes").orElseThrow().resolve("plan.json"), "");
        PlannedScript replanned = script("the plan of a later release", SQL);

        assertThatThrownBy(() -> states.choose("votes", replanned))
                .isInstanceOf(UnusableStateException.class)
                .hasMessageContaining(plan + " is damaged");

        assertThat(states.choose("votes", script).wanted()).isEqualTo(script);
        open("localhost:9092", script);
        assertThat(states.withAnyStoredPlan("votes", replanned)).isEqualTo(script);
    }

    @Test
    void theIndexesOfAServedTableAreNoPartOfItsState() {
        open("localhost:9092", counting(""));
        PipelineStates states = new PipelineStates(folder, "localhost:9092");

        assertThat(states.has("votes", counting(", 'indexes' = 'n DESC; `song`'")))
                .isTrue();
        assertThat(states.has("votes", counting(", 'topic' = 'other'"))).isFalse();
    }

    private static PlannedScript counting(String options) {
        String sql = """
                CREATE TABLE votes (song INT) WITH ('connector' = 'datagen');
                CREATE TABLE counts (song INT PRIMARY KEY NOT ENFORCED, n BIGINT)
                WITH ('connector' = 'served', 'properties.bootstrap.servers' = 'localhost:9092' %s);
                INSERT INTO counts SELECT song, COUNT(*) FROM votes GROUP BY song;
                """.formatted(options);
        return Planner.plan(
                Script.read(List.of(new SqlFile("votes.sql", sql)), Map.of()),
                PlannerOptions.defaults().withCacheDirectory(null));
    }

    private void open(String bootstrapServers, PlannedScript script) {
        StateSettings opened = new PipelineStates(folder, bootstrapServers).open("votes", script, RESUMES, false);
        Objects.requireNonNull(opened).folder().close();
    }

    private static PlannedScript script(String plan, String sql) {
        return new PlannedScript(plan, Map.of(), List.of(COPIES), List.of(), List.of(), Map.of(), List.of(), sql);
    }
}
