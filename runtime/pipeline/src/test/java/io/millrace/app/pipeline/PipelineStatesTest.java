package io.millrace.app.pipeline;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.engine.run.StateSettings;
import io.millrace.planner.PlannedScript;
import io.millrace.planner.PlannedTable;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PipelineStatesTest {
    private static final String SQL = "INSERT INTO copies SELECT * FROM votes";
    private static final PlannedTable COPIES = new PlannedTable(
            "c.d.copies", "copies", false, List.of(), List.of(), Map.of("connector", "kafka"), false, true);

    @TempDir
    private Path folder;

    @Test
    void goesOnWithThePlanOfThenWhenAnotherReleasePlansTheSameSqlOtherwise() {
        PlannedScript then = script("plan of then at localhost:9092", SQL);
        open("localhost:9092", then);
        PlannedScript now = script("plan of now at localhost:9093", SQL);
        PipelineStates states = new PipelineStates(folder, "localhost:9093");

        assertThat(states.hasOther("votes", now)).isFalse();
        assertThat(states.withKeptPlan("votes", now).planJson()).isEqualTo("plan of then at localhost:9093");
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
    void aNewFileOfTheSameNameIsNoNewVersion() {
        open("localhost:9092", script("a plan", SQL));
        PipelineStates states = new PipelineStates(folder, "localhost:9092");
        states.end("votes");
        PlannedScript other = script("another plan", "INSERT INTO copies SELECT 1");
        assertThat(states.choose("votes", other)).isEqualTo(new PipelineStates.Versions(null, other, false));
    }

    private void open(String bootstrapServers, PlannedScript script) {
        StateSettings opened = new PipelineStates(folder, bootstrapServers).open("votes", script, false);
        Objects.requireNonNull(opened).folder().close();
    }

    private static PlannedScript script(String plan, String sql) {
        return new PlannedScript(plan, Map.of(), List.of(COPIES), List.of(), List.of(), Map.of(), List.of(), sql);
    }
}
