package io.millrace.app.pipeline;

import io.millrace.data.Batch;
import io.millrace.dataflow.Sink;
import io.millrace.dataflow.SinkWriter;
import io.millrace.dataflow.StagedOutput;
import io.millrace.engine.graph.GraphNode;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Passes the changes of a table on within the process, on the commit thread. */
final class ResultSink implements Sink {
    private final Function<List<Batch>, CompletableFuture<Void>> delivery;

    /** Takes one change. */
    interface Receiver {
        /** @param key null if the table has none */
        void accept(byte @Nullable [] key, byte[] row, boolean isAddition);
    }

    private record Batches(List<Batch> batches) implements StagedOutput {
        @Override
        public long rows() {
            return batches.stream().mapToLong(Batch::size).sum();
        }

        @Override
        public long bytes() {
            return batches.stream().mapToLong(Batch::sizeBytes).sum();
        }
    }

    private ResultSink(Function<List<Batch>, CompletableFuture<Void>> delivery) {
        this.delivery = delivery;
    }

    /** Passes on each change as JSON. */
    ResultSink(GraphNode.SinkRows rows, Receiver receiver) {
        this(batches -> pass(batches, rows, receiver));
    }

    /** @param delivery takes the batches of an epoch; the pipeline does not run far ahead of the futures that it returns */
    static ResultSink ofBatches(Function<List<Batch>, CompletableFuture<Void>> delivery) {
        return new ResultSink(delivery);
    }

    @Override
    public void open() {}

    @Override
    public SinkWriter createWriter() {
        return new SinkWriter() {
            private final List<Batch> written = new ArrayList<>();

            @Override
            public void write(Batch batch) {
                written.add(batch);
            }

            @Override
            public @Nullable StagedOutput stage() {
                Batches staged = written.isEmpty() ? null : new Batches(List.copyOf(written));
                written.clear();
                return staged;
            }
        };
    }

    @Override
    public CompletableFuture<Void> commit(long epoch, List<StagedOutput> staged) {
        return delivery.apply(staged.stream()
                .flatMap(output -> ((Batches) output).batches().stream())
                .toList());
    }

    private static CompletableFuture<Void> pass(List<Batch> batches, GraphNode.SinkRows rows, Receiver receiver) {
        JsonRows values = new JsonRows(rows.type(), rows.type().getFieldNames());
        JsonRows keys = rows.key().isEmpty() ? null : new JsonRows(rows.type(), rows.key());
        for (Batch batch : batches) {
            for (int row = 0; row < batch.size(); row++) {
                receiver.accept(
                        keys == null ? null : keys.of(batch, row),
                        values.of(batch, row),
                        Batch.isAddition(batch.rowKind(row)));
            }
        }
        return DELIVERED;
    }

    @Override
    public void close() {}
}
