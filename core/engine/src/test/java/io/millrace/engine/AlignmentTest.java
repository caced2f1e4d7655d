package io.millrace.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.data.Batch;
import io.millrace.data.LongColumn;
import io.millrace.dataflow.OperatorContext;
import io.millrace.dataflow.Output;
import io.millrace.dataflow.StatelessOperator;
import io.millrace.engine.graph.Graph;
import io.millrace.engine.graph.GraphEdge;
import io.millrace.engine.graph.GraphNode;
import io.millrace.engine.graph.Routing;
import io.millrace.engine.graph.WatermarkAlignment;
import io.millrace.engine.run.PipelineSettings;
import io.millrace.plan.OnError;
import io.millrace.testkit.Await;
import io.millrace.testkit.MemorySink;
import io.millrace.testkit.MemorySource;
import io.millrace.testkit.TestRow;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Two sources of one group, in whose rows {@code n} is the time: one has all its rows at once, the other has to wait. */
class AlignmentTest {
    private static final WatermarkAlignment WITHIN_10_MILLIS = new WatermarkAlignment("group", 10);

    private final MemorySource fast = new MemorySource(TestGraphs.WORDS, "fast");
    private final MemorySource slow = new MemorySource(TestGraphs.WORDS, "slow");
    private final MemorySink sink = new MemorySink(TestGraphs.WORDS);

    @Test
    void whoIsAheadWaitsForTheOthersOfItsGroup() throws Exception {
        GraphEdge fromFast = new GraphEdge(2, 4, 0, 0, new Routing.Forward());
        GraphEdge fromSlow = new GraphEdge(3, 4, 0, 1, new Routing.Forward());
        Graph graph = new Graph(
                List.of(
                        new GraphNode.SourceNode(0, 1, "Source", "fast", fast, WITHIN_10_MILLIS, false, null),
                        new GraphNode.SourceNode(1, 2, "Source", "slow", slow, WITHIN_10_MILLIS, false, null),
                        assigner(2, 0),
                        assigner(3, 1),
                        new GraphNode.SinkNode(4, 5, "Sink", "all", sink, List.of(fromFast, fromSlow))),
                OnError.DEAD_LETTER,
                Map.of());
        try (NativePipeline pipeline = NativePipeline.start("test", graph, PipelineSettings.of(2, letters -> {}))) {
            slow.append("slow", TestRow.row("slow", 1L));
            sink.awaitRows(1, Await.LIMIT);
            appendFast(1, 100);
            sink.awaitRows(101, Await.LIMIT);

            appendFast(101, 200);
            slow.append("slow", TestRow.row("slow", 50L));
            assertThat(sink.awaitRows(102, Await.LIMIT)).hasSize(102);

            slow.append("slow", TestRow.row("slow", 95L));
            sink.awaitRows(203, Await.LIMIT);

            appendFast(201, 300);
            slow.finish();
            sink.awaitRows(303, Await.LIMIT);
            fast.finish();
            pipeline.await();
        }
        assertThat(sink.rows()).hasSize(303);
    }

    private void appendFast(long from, long to) {
        fast.append(
                "fast",
                LongStream.rangeClosed(from, to)
                        .mapToObj(n -> TestRow.row("fast", n))
                        .toList());
    }

    private static GraphNode.OperatorNode assigner(int index, int source) {
        GraphEdge edge = new GraphEdge(source, index, 0, 0, new Routing.Forward());
        return new GraphNode.OperatorNode(index, index + 1, "Times", Times::new, 1, List.of(edge));
    }

    /** The watermark is the time of the last row. */
    private static final class Times implements StatelessOperator {
        private long last = Long.MIN_VALUE;

        @Override
        public void open(OperatorContext context) {}

        @Override
        public void process(int input, Batch batch, Output output) {
            last = ((LongColumn) batch.column(1)).get(batch.size() - 1);
            output.emit(batch);
        }

        @Override
        public long outputWatermarkMillis(long inputWatermarkMillis) {
            return Math.max(last, inputWatermarkMillis);
        }
    }
}
