package io.millrace.engine;

import io.millrace.data.Batch;
import io.millrace.data.Column;
import io.millrace.data.LongColumn;
import io.millrace.dataflow.OperatorContext;
import io.millrace.dataflow.OperatorFactory;
import io.millrace.dataflow.Output;
import io.millrace.dataflow.Sink;
import io.millrace.dataflow.Source;
import io.millrace.dataflow.StatelessOperator;
import io.millrace.engine.graph.Graph;
import io.millrace.engine.graph.GraphEdge;
import io.millrace.engine.graph.GraphNode;
import io.millrace.engine.graph.Routing;
import io.millrace.plan.OnError;
import io.millrace.testkit.TestRows;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.apache.flink.table.types.logical.RowType;

/** A graph with an exchange: words from a source, counted by key, to a sink. */
public final class TestGraphs {
    public static final RowType WORDS = TestRows.rowType("word STRING, n BIGINT");
    public static final RowType COUNTS = TestRows.rowType("word STRING, n BIGINT, watermark BIGINT");

    private TestGraphs() {}

    /** Words to a union of themselves, what an operator makes of them, and themselves again; the edges as the sender says. */
    static Graph union(Source source, Sink sink, boolean isExchanged) {
        Routing routing = isExchanged ? new Routing.ByKey(new int[] {0}) : new Routing.Forward();
        return new Graph(
                List.of(
                        new GraphNode.SourceNode(0, 1, "Source", "words", source, null, false, null),
                        new GraphNode.OperatorNode(
                                1, 2, "Same", Same::new, 1, List.of(new GraphEdge(0, 1, 0, 0, new Routing.Forward()))),
                        new GraphNode.OperatorNode(
                                2,
                                3,
                                "RunningCounts",
                                RunningCounts::new,
                                1,
                                List.of(
                                        new GraphEdge(0, 2, 0, 0, routing),
                                        new GraphEdge(1, 2, 0, 1, routing),
                                        new GraphEdge(0, 2, 0, 2, routing))),
                        new GraphNode.SinkNode(
                                3,
                                4,
                                "Sink",
                                "counts",
                                sink,
                                List.of(new GraphEdge(2, 3, 0, 0, new Routing.Forward())))),
                OnError.DEAD_LETTER,
                Map.of());
    }

    /** Emits what it gets. */
    private static final class Same implements StatelessOperator {
        @Override
        public void open(OperatorContext context) {}

        @Override
        public void process(int input, Batch batch, Output output) {
            output.emit(batch);
        }
    }

    /** In place of the watermark a random number, drawn by key. */
    static Graph randomNumbers(Source source, Sink sink) {
        return byKey(source, sink, "RandomNumbers", RandomNumbers::new);
    }

    private static final class RandomNumbers implements StatelessOperator {
        private OperatorContext context;

        @Override
        public void open(OperatorContext newContext) {
            context = newContext;
        }

        @Override
        public void process(int input, Batch batch, Output output) {
            long[] numbers = new long[batch.size()];
            Arrays.setAll(numbers, i -> context.random().nextLong());
            Column drawn = new LongColumn(numbers, null, numbers.length);
            output.emit(new Batch(new Column[] {batch.column(0), batch.column(1), drawn}, null, numbers.length));
        }
    }

    public static Graph askedSums(Source source, Sink sink) {
        return byKey(source, sink, "AskedSums", AskedSums::new);
    }

    static Graph wordCount(Source source, Sink sink) {
        return byKey(source, sink, "RunningCounts", RunningCounts::new);
    }

    /**
     * The same for a sink whose key is the word.
     *
     * @param level that of the counts, and their index; the rows pass through as many exchanges
     */
    public static Graph keyedWordCount(Source source, Sink sink, int level) {
        List<GraphNode> nodes =
                new ArrayList<>(List.of(new GraphNode.SourceNode(0, 1, "Source", "words", source, null, false, null)));
        for (int index = 1; index <= level; index++) {
            List<GraphEdge> input = List.of(new GraphEdge(index - 1, index, 0, 0, new Routing.ByKey(new int[] {0})));
            nodes.add(
                    index < level
                            ? new GraphNode.OperatorNode(index, index + 1, "Same", Same::new, 1, input)
                            : new GraphNode.OperatorNode(
                                    index, index + 1, "RunningCounts", RunningCounts::new, 1, input));
        }
        nodes.add(new GraphNode.SinkNode(
                level + 1,
                level + 2,
                "Sink",
                "counts",
                sink,
                List.of(new GraphEdge(level, level + 1, 0, 0, new Routing.Forward())),
                new GraphNode.SinkRows(COUNTS, List.of("word"), false)));
        return new Graph(nodes, OnError.DEAD_LETTER, Map.of());
    }

    static Graph byKey(Source source, Sink sink, String name, OperatorFactory operator) {
        return new Graph(
                List.of(
                        new GraphNode.SourceNode(0, 1, "Source", "words", source, null, false, null),
                        new GraphNode.OperatorNode(
                                1, 2, name, operator, 1, List.of(new GraphEdge(0, 1, 0, 0, new Routing.ByKey(new int[] {
                                    0
                                })))),
                        new GraphNode.SinkNode(
                                2,
                                3,
                                "Sink",
                                "counts",
                                sink,
                                List.of(new GraphEdge(1, 2, 0, 0, new Routing.Forward())))),
                OnError.DEAD_LETTER,
                Map.of());
    }
}
