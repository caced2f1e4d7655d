package io.millrace.conformance;

import io.millrace.data.Batch;
import io.millrace.dataflow.Operator;
import io.millrace.dataflow.OperatorContext;
import io.millrace.dataflow.OperatorFactory;
import io.millrace.dataflow.Output;
import io.millrace.dataflow.WrappedOperator;
import io.millrace.engine.graph.Graph;
import io.millrace.engine.graph.GraphNode;
import java.io.DataOutput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Gives the operators of a graph their rows at the pace at which Flink's take them. An epoch of one row becomes several rows
 * behind an operator that puts out several; Flink's operators take those one by one too, so each is an epoch of its own
 * for every operator. In a program with mini-batches, operators that gather rows in Flink get them when there are as many as
 * a mini-batch has, when the watermark moves, and before a savepoint.
 */
final class OperatorPace {
    /** Nodes of which the operators gather rows to mini-batches, by their names in a graph. */
    private static final Set<String> GATHERING = Set.of(
            "LocalGroupAggregate",
            "GlobalGroupAggregate",
            "IncrementalGroupAggregate",
            "GroupAggregate",
            "ChangelogNormalize",
            "Deduplicate",
            "Join");

    private static final int ROW_BY_ROW = 0;

    private final long rowsOfMiniBatch;
    private final List<MiniBatch> miniBatches = new ArrayList<>();

    /** What waits at the operators of one node, in all shards: Flink counts by operator, and its tests have one of each. */
    private static final class MiniBatch {
        long rows;
        boolean isDue;
    }

    private OperatorPace(long rowsOfMiniBatch) {
        this.rowsOfMiniBatch = rowsOfMiniBatch;
    }

    static OperatorPace rowByRow() {
        return new OperatorPace(ROW_BY_ROW);
    }

    static OperatorPace inMiniBatches(long rows) {
        return new OperatorPace(Math.max(1, rows));
    }

    /** The graph, its operators at this pace. */
    Graph of(Graph graph) {
        List<GraphNode> nodes = new ArrayList<>();
        for (GraphNode node : graph.nodes()) {
            nodes.add(node instanceof GraphNode.OperatorNode operator ? paced(operator) : node);
        }
        return new Graph(nodes, graph.onError(), Map.of());
    }

    private GraphNode paced(GraphNode.OperatorNode node) {
        OperatorFactory factory = node.factory();
        OperatorFactory paced;
        if (rowsOfMiniBatch != ROW_BY_ROW && GATHERING.contains(node.name())) {
            MiniBatch miniBatch = new MiniBatch();
            miniBatches.add(miniBatch);
            paced = () -> new PacedOperator(factory.create(), miniBatch);
        } else {
            paced = () -> new PacedOperator(factory.create(), null);
        }
        return new GraphNode.OperatorNode(
                node.index(), node.planNodeId(), node.name(), paced, node.inputCount(), node.inputs());
    }

    /** Whether mini-batches have become full since their operators last ran: the next epoch hands them over. */
    boolean endFull() {
        boolean isAnyDue = false;
        for (MiniBatch miniBatch : miniBatches) {
            miniBatch.isDue = miniBatch.rows >= rowsOfMiniBatch;
            isAnyDue |= miniBatch.isDue;
        }
        return isAnyDue;
    }

    /** Whether rows wait; the next epoch hands them over, however few. */
    boolean endAll() {
        boolean isAnyDue = false;
        for (MiniBatch miniBatch : miniBatches) {
            miniBatch.isDue = miniBatch.rows > 0;
            isAnyDue |= miniBatch.isDue;
        }
        return isAnyDue;
    }

    /** Takes rows at the pace of its node; all else is the operator's. */
    private static final class PacedOperator extends WrappedOperator {
        private final @Nullable MiniBatch miniBatch;
        private final List<Waiting> waiting = new ArrayList<>();
        private @Nullable OperatorContext context;
        private long watermarkMillis = Long.MIN_VALUE;

        private record Waiting(int input, Batch batch) {}

        PacedOperator(Operator operator, @Nullable MiniBatch miniBatch) {
            super(operator);
            this.miniBatch = miniBatch;
        }

        @Override
        public void open(OperatorContext newContext) {
            context = newContext;
            super.open(newContext);
        }

        @Override
        public void process(int input, Batch batch, Output output) {
            if (miniBatch != null) {
                waiting.add(new Waiting(input, batch));
                miniBatch.rows += batch.size();
                return;
            }
            for (int row = 0; row < batch.size(); row++) {
                operator.process(input, batch.gather(new int[] {row}, 1), output);
                endEpochWithin(output);
            }
        }

        private void endEpochWithin(Output output) {
            operator.advanceTime(Objects.requireNonNull(context).watermark(), output);
            operator.endEpoch(output);
        }

        @Override
        public void advanceTime(long newWatermarkMillis, Output output) {
            if (miniBatch != null && !waiting.isEmpty() && (miniBatch.isDue || newWatermarkMillis > watermarkMillis)) {
                for (Waiting rows : waiting) {
                    operator.process(rows.input(), rows.batch(), output);
                    miniBatch.rows -= rows.batch().size();
                }
                waiting.clear();
                endEpochWithin(output);
            }
            watermarkMillis = newWatermarkMillis;
            super.advanceTime(newWatermarkMillis, output);
        }

        /** Rows that wait make every epoch due, so that one in which their mini-batch is due finds them. */
        @Override
        public long nextTimerMillis() {
            return waiting.isEmpty() ? super.nextTimerMillis() : Long.MIN_VALUE;
        }

        @Override
        public void snapshot(DataOutput out) throws IOException {
            if (!waiting.isEmpty()) {
                throw new IllegalStateException("Mini-batches end before a snapshot.");
            }
            super.snapshot(out);
        }
    }
}
