package io.millrace.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.dataflow.OperatorFactory;
import io.millrace.engine.graph.Graph;
import io.millrace.engine.graph.GraphEdge;
import io.millrace.engine.graph.GraphNode;
import io.millrace.engine.graph.Routing;
import io.millrace.engine.recovery.StateFolder;
import io.millrace.engine.run.PipelineSettings;
import io.millrace.engine.run.SplitCounters;
import io.millrace.engine.run.StateSettings;
import io.millrace.expression.ExpressionCompiler;
import io.millrace.operators.WatermarkAssignerOperator;
import io.millrace.plan.OnError;
import io.millrace.plan.expression.InputReference;
import io.millrace.plan.spec.Ability;
import io.millrace.testkit.Await;
import io.millrace.testkit.MemorySink;
import io.millrace.testkit.MemorySource;
import io.millrace.testkit.TestRow;
import io.millrace.testkit.TestRows;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.table.types.logical.RowType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two idle splits get rows 50 ms apart. A replay after a crash has to hold the watermark back just as the first run did. */
class IdleReplayTest {
    private static final RowType TIMED = TestRows.rowType("word STRING, t TIMESTAMP(3)");
    private static final long IDLE_MILLIS = 60_000;

    private final AtomicLong nowMillis = new AtomicLong(1_000_000);
    private final MemorySource source = new MemorySource(TIMED, "a", "b");
    private final MemorySource afterCrash = new MemorySource(TIMED, "a", "b");
    private final List<MemorySource> both = List.of(source, afterCrash);
    private final MemorySink sink = new MemorySink(TestGraphs.COUNTS).rememberEpochs();

    @TempDir
    private Path folder;

    @Test
    void theReplayGivesTheRowsAndWatermarksOfTheFirstRun() throws Exception {
        MemorySink restarted;
        try (NativePipeline pipeline = start(source, sink)) {
            send("a", 1_000);
            send("b", 1_000);
            Await.until("both splits are idle", () -> {
                nowMillis.addAndGet(IDLE_MILLIS);
                both.forEach(each -> each.appendDeadLetter("a", "has the pipeline read its clock"));
                return pipeline.counters().splits().stream()
                                .filter(SplitCounters::isIdle)
                                .count()
                        == 2;
            });
            send("a", 9_000);
            nowMillis.addAndGet(50);
            sink.failNextCommit(new IOException("crash"));
            both.forEach(each -> each.append("b", TestRow.row("b", 2_000L)));
            assertThatThrownBy(pipeline::await).hasMessageContaining("crash");
            restarted = sink.afterCrash();
        }
        assertThat(restarted.rows()).last().isEqualTo(TestRow.updateAfter("a", 2L, 1_000L));

        nowMillis.addAndGet(10 * IDLE_MILLIS);
        try (NativePipeline pipeline = start(afterCrash, restarted)) {
            assertThat(restarted.awaitRows(4, Await.LIMIT))
                    .hasSize(4)
                    .last()
                    .isEqualTo(TestRow.updateAfter("b", 2L, 2_000L));
            assertThat(pipeline.resumed()).isNotNull();
        }
    }

    private void send(String split, long timeMillis) throws InterruptedException {
        int before = sink.rows().size();
        both.forEach(each -> each.append(split, TestRow.row(split, timeMillis)));
        sink.awaitRows(before + 1, Await.LIMIT);
    }

    private NativePipeline start(MemorySource from, MemorySink to) {
        OperatorFactory watermarks = WatermarkAssignerOperator.factory(
                new Ability.WatermarkPushDown(new InputReference(1, TIMED.getTypeAt(1)), null, IDLE_MILLIS, null, null),
                "t",
                TIMED,
                false,
                IDLE_MILLIS,
                0,
                new ExpressionCompiler(new Configuration(), getClass().getClassLoader()));
        Graph graph = new Graph(
                List.of(
                        new GraphNode.SourceNode(0, 1, "Source", "words", from, null, false, null),
                        new GraphNode.OperatorNode(1, 2, "Watermarks", watermarks, 1, after(0, new Routing.Forward())),
                        new GraphNode.OperatorNode(
                                2, 3, "RunningCounts", RunningCounts::new, 1, after(1, new Routing.ByKey(new int[] {0
                                }))),
                        new GraphNode.SinkNode(3, 4, "Sink", "counts", to, after(2, new Routing.Forward()))),
                OnError.DEAD_LETTER,
                Map.of());
        // The clock of snapshots stands still, so the restart replays the epochs.
        StateSettings state = new StateSettings(StateFolder.open(folder, "words"), IDLE_MILLIS, () -> 0, false);
        return NativePipeline.start(
                "words",
                graph,
                new PipelineSettings(1, 100, letters -> {}, () -> Instant.ofEpochMilli(nowMillis.get()), state));
    }

    private static List<GraphEdge> after(int node, Routing routing) {
        return List.of(new GraphEdge(node, node + 1, 0, 0, routing));
    }
}
