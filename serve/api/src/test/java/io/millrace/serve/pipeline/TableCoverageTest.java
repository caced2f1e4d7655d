package io.millrace.serve.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.serve.pipeline.PipelineStatus.Edge;
import io.millrace.serve.pipeline.PipelineStatus.Kind;
import io.millrace.serve.pipeline.PipelineStatus.Node;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class TableCoverageTest {

    private static Node node(String name, Kind kind, @Nullable Long sinceMillis) {
        return new Node(name, name, name, kind, 0, 0, 0, 0, 0, null, sinceMillis, 0, null, null, null);
    }

    private static PipelineStatus pipeline(String name, List<Node> nodes, Edge... edges) {
        return new PipelineStatus(
                name,
                PipelineStatus.Engine.NATIVE,
                PipelineStatus.State.RUNNING,
                null,
                0,
                nodes,
                List.of(edges),
                List.of(),
                null,
                null,
                0,
                0,
                0);
    }

    @Test
    void aTableHasTheLatestStartOfItsOwnLineage() {
        PipelineStatus lower = pipeline(
                "lower",
                List.of(
                        node("orders", Kind.SOURCE, 200L),
                        node("shops", Kind.SOURCE, null),
                        node("paid", Kind.SINK, null),
                        node("towns", Kind.SINK, null)),
                new Edge("orders", "paid", 0),
                new Edge("shops", "towns", 0));
        PipelineStatus upper = pipeline(
                "upper",
                List.of(
                        node("paid", Kind.SOURCE, null),
                        node("rates", Kind.SOURCE, 100L),
                        node("join", Kind.OPERATOR, null),
                        node("totals", Kind.SINK, null),
                        node("newest", Kind.SINK, null)),
                new Edge("paid", "join", 0),
                new Edge("rates", "join", 0),
                new Edge("join", "totals", 0),
                new Edge("rates", "newest", 0));

        TableCoverage coverage = new TableCoverage(List.of(upper, lower));

        assertThat(coverage.of(lower)).isEqualTo(Map.of("paid", 200L));
        assertThat(coverage.of(upper)).isEqualTo(Map.of("totals", 200L, "newest", 100L));
    }
}
