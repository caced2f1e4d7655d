package io.millrace.server.change;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.app.pipeline.PipelineStates;
import io.millrace.app.pipeline.Removal;
import io.millrace.app.pipeline.RemovedStates;
import io.millrace.app.pipeline.StateTransitions;
import io.millrace.app.pipeline.TableTraits;
import io.millrace.planner.result.PlannedScript;
import io.millrace.serve.pipeline.PipelineStatus;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StateExpiryTest {
    private static final Duration RETENTION = Duration.ofDays(30);
    private static final Duration HOUR = Duration.ofHours(1);

    private final List<String> said = new ArrayList<>();
    private PipelineStates states;
    private RemovedStates removed;
    private StateExpiry expiry;

    private boolean isRemoved = true;
    private List<PipelineStatus> others = List.of();
    private long wallMillis = 1_000;
    private long nanos;

    @BeforeEach
    void removeAPipeline(@TempDir Path root) {
        states = new PipelineStates(root, "localhost:9092");
        states.tookOver(
                "shop",
                new PlannedScript("a plan", Map.of(), List.of(), List.of(), List.of(), Map.of(), List.of(), "SQL"));
        removed = new RemovedStates(
                states, new StateTransitions(states, new TableTraits(getClass().getClassLoader())));
        restart();
    }

    @Test
    void theTimeCountsFromTheRemovalThroughRestarts() {
        pass(RETENTION.minus(HOUR));
        restart();
        pass(HOUR.minusMillis(1));
        assertThat(removed.find("shop")).isEqualTo(new Removal(1_000, false));

        pass(HOUR);
        pass(HOUR);
        pass(HOUR);
        assertThat(removed.find("shop")).isEqualTo(new Removal(1_000, true));
        assertThat(states.folderOf("shop")).isEmpty();
        assertThat(said).containsExactly("The state of the removed pipeline shop has expired, and was deleted.");
    }

    @Test
    void aShortJumpOfTheClockDeletesNothing() {
        for (int jump = 0; jump < 2; jump++) {
            wallMillis += RETENTION.toMillis();
            pass(Duration.ofSeconds(1));
            pass(Duration.ofMinutes(1));
            wallMillis -= RETENTION.toMillis();
            pass(HOUR);
        }

        assertThat(removed.find("shop")).isEqualTo(new Removal(1_000, false));
    }

    @Test
    void aPipelineThatHasNotStartedMayNeedTheState() {
        others = List.of(PipelineStatus.notStarted("store"));
        pass(RETENTION);
        pass(HOUR);

        assertThat(removed.find("shop")).isEqualTo(new Removal(1_000, false));
    }

    @Test
    void aFileThatReturnsStopsTheTimeEvenIfItCannotStart() {
        isRemoved = false;
        pass(RETENTION);
        pass(HOUR);
        assertThat(removed.find("shop")).isNull();

        isRemoved = true;
        pass(HOUR);
        assertThat(removed.find("shop")).isEqualTo(new Removal(wallMillis, false));
    }

    private void restart() {
        expiry = new StateExpiry(states, removed, RETENTION, (pipeline, text) -> said.add(text));
        pass(Duration.ZERO);
    }

    private void pass(Duration time) {
        wallMillis += time.toMillis();
        nanos += time.toNanos();
        expiry.look(name -> isRemoved, () -> others, wallMillis, nanos);
    }
}
