package io.millrace.app.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.engine.delivery.Destination;
import io.millrace.planner.result.PlannedScript;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MovedTablesTest {
    private static final Destination TOTALS = new Destination(
            "totals",
            Destination.Kind.SERVED,
            Map.of("connector", "served", "topic", "millrace.served.totals"),
            List.of("shop"));
    private static final Destination SHIPPED = new Destination(
            "shipped", Destination.Kind.LOG, Map.of("connector", "kafka", "topic", "shipped"), List.of());

    private static final PlannedScript SCRIPT =
            new PlannedScript("a plan", Map.of(), List.of(), List.of(), List.of(), Map.of(), List.of(), "SQL");

    @Test
    void tablesMoveWhenTheSuccessorBecomesCurrentEvenIfTheProcessEndsThen(@TempDir Path root) {
        PipelineStates states = new PipelineStates(root, "localhost:9092");
        states.tookOver("shop", SCRIPT);
        MovedTables moved = new MovedTables(states, "shop");
        new MovedTables(states, "store").expect(SCRIPT, Map.of("shop", List.of(TOTALS)));

        new PipelineStates(root, "localhost:9092").recover();
        assertThat(moved.read()).isEmpty();

        states.tookOver("store", SCRIPT);
        new PipelineStates(root, "localhost:9092").recover();
        assertThat(moved.read()).containsExactly(MovedTables.identity(TOTALS));

        moved.complete(SCRIPT, List.of(TOTALS));
        states.recover();
        assertThat(moved.read()).as("a move is completed once").isEmpty();
    }

    @Test
    void identitiesAreStable(@TempDir Path root) {
        new PipelineFolder(root.resolve("shop"))
                .update(manifest -> manifest.withMoved(
                        Set.of("4a0e104e-346b-34d4-af40-59c795b79a02", "f6e86f45-6c32-3dde-a811-2c181287b22e")));
        MovedTables moved = new MovedTables(new PipelineStates(root, "localhost:9092"), "shop");

        assertThat(moved.read()).containsExactlyInAnyOrder(MovedTables.identity(TOTALS), MovedTables.identity(SHIPPED));
        moved.complete(SCRIPT, List.of(TOTALS));
        assertThat(moved.read()).containsExactly(MovedTables.identity(SHIPPED));
    }

    @Test
    void aServedTableIsItsTopicWhateverItsKeyAndOptions() {
        Destination redefined = new Destination(
                "sums",
                Destination.Kind.LOG,
                Map.of("connector", "served", "topic", "millrace.served.totals", "retention", "1 d"),
                List.of());

        assertThat(MovedTables.identity(redefined)).isEqualTo(MovedTables.identity(TOTALS));
    }
}
