package io.millrace.engine.job;

import io.millrace.data.Batch;
import io.millrace.data.Hashing;
import io.millrace.dataflow.Sink;
import io.millrace.engine.graph.GraphNode;
import io.millrace.engine.run.CloseSteps;
import io.millrace.engine.run.TableCalls;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ObjIntConsumer;
import org.apache.flink.table.types.logical.LogicalTypeFamily;

/**
 * How the rows of a pipeline's sinks are divided among its writers. Each writer has a range of lanes, and runs in the first of them. In a job
 * with one worker for each writer, these are the workers' ranges, so rows whose key is that of their shard stay in their process.
 */
public record WriterLayout(int writers, int lanes) {
    static WriterLayout of(JobPlan plan, int pipeline) {
        return new WriterLayout(plan.pipeline(pipeline).writers(), plan.lanes().total());
    }

    /** How many of a job's workers can share the sinks of a pipeline. It asks their destinations. */
    public static int maxWriters(JobPlan plan, int pipeline, int workers) {
        List<GraphNode.SinkNode> nodes = plan.collectedSinks(pipeline).stream()
                .filter(node -> !plan.discardsRows(pipeline, node.index()))
                .toList();
        if (workers == 1 || nodes.isEmpty() || nodes.stream().anyMatch(node -> needsOrder(plan, pipeline, node))) {
            return 1;
        }
        List<Sink> sinks = new ArrayList<>();
        try {
            nodes.forEach(node -> sinks.add(plan.createSink(node)));
            SinkWriters.join(sinks);
            int writers = workers;
            for (int index = 0; index < sinks.size() && writers > 1; index++) {
                Sink sink = sinks.get(index);
                writers = Math.min(writers, TableCalls.write(nodes.get(index).table(), sink::maxWriters));
            }
            return writers;
        } finally {
            CloseSteps.runAll(sinks.stream().<Runnable>map(sink -> sink::close).toList());
        }
    }

    /** The readers of an append-only table may derive watermarks from the order of its rows. Two INSERTs may write the same key. */
    private static boolean needsOrder(JobPlan plan, int pipeline, GraphNode.SinkNode node) {
        boolean hasTimes =
                node.rows().type().getChildren().stream().anyMatch(type -> type.is(LogicalTypeFamily.TIMESTAMP));
        boolean isServed = plan.pipeline(pipeline).tables().written().containsKey(node.table());
        return (isServed && node.rows().isInsertOnly() && hasTimes)
                || plan.graph(pipeline).sinksOf(node.table()).size() > 1;
    }

    int laneOf(int writer) {
        return (writer * lanes + writers - 1) / writers;
    }

    int writerOf(int lane) {
        return lane * writers / lanes;
    }

    /** By row, the writer of its key. */
    int[] writersOf(Batch batch, GraphNode.SinkRows rows) {
        int[] found = new int[batch.size()];
        Hashing.hash(
                batch,
                rows.identity().stream().mapToInt(rows.type()::getFieldIndex).toArray(),
                found);
        for (int row = 0; row < found.length; row++) {
            found[row] = writerOf(Hashing.shardOf(found[row], lanes));
        }
        return found;
    }

    /** Hands over the rows of each writer that has any, in their order. */
    void divide(Batch batch, GraphNode.SinkRows rows, ObjIntConsumer<Batch> parts) {
        int[] writerOfRow = writersOf(batch, rows);
        int[] counts = new int[writers];
        for (int writer : writerOfRow) {
            counts[writer]++;
        }
        int[][] selected = new int[writers][];
        for (int row = writerOfRow.length - 1; row >= 0; row--) {
            int writer = writerOfRow[row];
            if (selected[writer] == null) {
                selected[writer] = new int[counts[writer]];
            }
            selected[writer][--counts[writer]] = row;
        }
        for (int writer = 0; writer < writers; writer++) {
            int[] own = selected[writer];
            if (own != null) {
                parts.accept(own.length == batch.size() ? batch : batch.gather(own, own.length), writer);
            }
        }
    }
}
