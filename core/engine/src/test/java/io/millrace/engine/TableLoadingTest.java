package io.millrace.engine;

import static io.millrace.testkit.TestRow.insert;
import static io.millrace.testkit.TestRow.row;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.engine.graph.Graph;
import io.millrace.engine.graph.GraphEdge;
import io.millrace.engine.graph.GraphNode;
import io.millrace.engine.graph.Routing;
import io.millrace.engine.recovery.StateFolder;
import io.millrace.engine.run.PipelineSettings;
import io.millrace.engine.run.StateSettings;
import io.millrace.expression.ExpressionCompiler;
import io.millrace.operators.join.TemporalJoinOperator;
import io.millrace.plan.NodeHeader;
import io.millrace.plan.OnError;
import io.millrace.plan.TemporalJoin;
import io.millrace.plan.spec.JoinSpec;
import io.millrace.plan.spec.JoinType;
import io.millrace.testkit.Await;
import io.millrace.testkit.MemorySink;
import io.millrace.testkit.MemorySource;
import io.millrace.testkit.TestRows;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.table.types.logical.RowType;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A stream that is joined with its own newest rows by processing time, so that its events cannot be held back at the source. */
class TableLoadingTest {
    private static final RowType JOINED = TestRows.rowType("word STRING, n BIGINT, word0 STRING, n0 BIGINT");

    /** A source that tells no lag counts as read when it has been quiet, so it loads for as long as this stands still. */
    private volatile Instant now = Instant.parse("2024-05-01T10:00:00Z");

    @TempDir
    private Path folder;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void eventsThatWaitForTheTableOutlastARestart(boolean isReplayed) throws Exception {
        MemorySource before = new MemorySource(TestGraphs.WORDS, "s");
        MemorySink sink = new MemorySink(JOINED).rememberEpochs();
        try (NativePipeline pipeline = start(before, sink)) {
            deliver(before, 1);
            deliver(before, 2);
            if (isReplayed) {
                before.failAt("s", 2, new IOException("crash"));
                assertThatThrownBy(pipeline::await).hasMessageContaining("crash");
            } else {
                pipeline.stop();
            }
        }
        assertThat(sink.rows()).isEmpty();

        MemorySource after = new MemorySource(TestGraphs.WORDS, "s").append("s", row("a", 1L), row("a", 2L));
        MemorySink next = sink.afterCrash();
        try (NativePipeline pipeline = start(after, next)) {
            deliver(after, 3);
            now = now.plusSeconds(60);
            next.awaitRows(3, Await.LIMIT);
            deliver(after, 4);
            pipeline.stop();
        }
        assertThat(next.rows())
                .containsExactly(
                        insert("a", 1L, "a", 3L),
                        insert("a", 2L, "a", 3L),
                        insert("a", 3L, "a", 3L),
                        insert("a", 4L, "a", 4L));
    }

    private static void deliver(MemorySource source, long number) throws Exception {
        source.append("s", row("a", number));
        Await.until("the row is committed", () -> source.commits().contains(Map.of("s", number)));
    }

    private NativePipeline start(MemorySource source, MemorySink sink) {
        TemporalJoin join = new TemporalJoin(
                new NodeHeader(2, "stream-exec-temporal-join", 1, JOINED, "Join", List.of(), Map.of(), List.of()),
                new JoinSpec(JoinType.LEFT, List.of(0), List.of(0), List.of(true), null),
                false,
                1,
                -1);
        ExpressionCompiler compiler =
                new ExpressionCompiler(new Configuration(), getClass().getClassLoader());
        Routing byWord = new Routing.ByKey(new int[] {0});
        Graph graph = new Graph(
                List.of(
                        new GraphNode.SourceNode(0, 1, "Source", "words", source, null, false, null),
                        new GraphNode.OperatorNode(
                                1,
                                2,
                                "Join",
                                TemporalJoinOperator.factory(join, TestGraphs.WORDS, TestGraphs.WORDS, 0, compiler),
                                2,
                                List.of(new GraphEdge(0, 1, 0, 0, byWord), new GraphEdge(0, 1, 1, 1, byWord))),
                        new GraphNode.SinkNode(
                                2,
                                3,
                                "Sink",
                                "joined",
                                sink,
                                List.of(new GraphEdge(1, 2, 0, 0, new Routing.Forward())))),
                OnError.DEAD_LETTER,
                Map.of());
        PipelineSettings settings = new PipelineSettings(1, 1, letters -> {}, () -> now)
                .withState(new StateSettings(StateFolder.open(folder, "words"), 3_600_000));
        return NativePipeline.start("words", graph, settings);
    }
}
