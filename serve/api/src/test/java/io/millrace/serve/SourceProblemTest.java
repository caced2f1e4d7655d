package io.millrace.serve;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.serve.pipeline.PipelineStatus;
import io.millrace.serve.pipeline.PipelineStatus.Problem;
import io.millrace.serve.pipeline.PipelineStatus.State;
import io.millrace.serve.pipeline.PipelineView;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A pipeline that runs is unhealthy while one of its sources has a problem. */
class SourceProblemTest {
    private static final Problem FEED_DOWN = new Problem("Table orders gets no new events", null, 1, null);
    private static final PipelineStatus RUNNING = new PipelineStatus(
            "copy",
            PipelineStatus.Engine.NATIVE,
            State.RUNNING,
            null,
            0,
            List.of(),
            List.of(),
            List.of(),
            null,
            null,
            0,
            0,
            0);

    @Test
    void theProblemIsShown() {
        PipelineView.Summary summary = PipelineView.of(
                        RUNNING.withSourceProblem(FEED_DOWN).restarted(1))
                .summary();
        assertThat(summary.isHealthy()).isFalse();
        assertThat(summary.problem()).isEqualTo(FEED_DOWN);
    }

    @Test
    void aRefusedEditNeitherCausesNorHidesIt() {
        Problem refusedEdit = new Problem("syntax error", null, 2, null);
        assertThat(isHealthy(RUNNING.with(State.RUNNING, refusedEdit))).isTrue();
        assertThat(isHealthy(RUNNING.withSourceProblem(FEED_DOWN).with(State.RUNNING, refusedEdit)))
                .isFalse();
    }

    @ParameterizedTest
    @CsvSource({"1000, 500, true", "1000, 501, false", "3, 3, true"})
    void mostlyLateInputIsUnhealthy(long rows, long lateRows, boolean isHealthy) {
        List<PipelineStatus.Node> nodes = List.of(
                node("1", PipelineStatus.Kind.SOURCE, rows, 0),
                node("2", PipelineStatus.Kind.OPERATOR, rows, lateRows),
                node("3", PipelineStatus.Kind.OPERATOR, rows, lateRows));

        assertThat(isHealthy(new PipelineStatus(
                        "windows",
                        PipelineStatus.Engine.NATIVE,
                        State.RUNNING,
                        null,
                        0,
                        nodes,
                        List.of(),
                        List.of(),
                        null,
                        null,
                        0,
                        0,
                        0)))
                .isEqualTo(isHealthy);
    }

    private static PipelineStatus.Node node(String id, PipelineStatus.Kind kind, long rows, long lateRows) {
        return new PipelineStatus.Node(id, id, id, kind, rows, rows, lateRows, 0, 0, null, null, 0, null, null, null);
    }

    private static boolean isHealthy(PipelineStatus status) {
        return PipelineView.of(status).summary().isHealthy();
    }
}
