package io.millrace.engine.job;

import io.millrace.data.Batch;
import io.millrace.dataflow.Sink;
import io.millrace.dataflow.SinkWriter;
import io.millrace.dataflow.StagedOutput;
import io.millrace.engine.graph.GraphNode;
import io.millrace.engine.run.CloseSteps;
import io.millrace.engine.run.TableCalls;
import java.util.List;

/** A sink whose rows go nowhere, in one task. Nobody can see them twice, so they do not wait for a checkpoint. */
final class DiscardingSink implements AutoCloseable {
    private final String table;
    private final Sink sink;
    private final SinkWriter writer;

    DiscardingSink(JobPlan plan, int pipeline, int index) {
        GraphNode.SinkNode node =
                (GraphNode.SinkNode) plan.graph(pipeline).nodes().get(index);
        this.table = node.table();
        this.sink = plan.createSink(node);
        this.writer = TableCalls.write(table, () -> {
            sink.open();
            return sink.createWriter();
        });
    }

    void write(Batch batch) {
        writer.write(batch);
    }

    void commit(long epoch) {
        StagedOutput staged = writer.stage();
        if (staged != null) {
            TableCalls.write(table, () -> sink.commit(epoch, List.of(staged))).join();
        }
    }

    @Override
    public void close() {
        CloseSteps.runAll(List.of(writer::close, sink::close));
    }
}
