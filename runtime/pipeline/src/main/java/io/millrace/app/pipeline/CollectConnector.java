package io.millrace.app.pipeline;

import io.millrace.connect.Connector;
import io.millrace.connect.TableOptions;
import io.millrace.data.Batch;
import io.millrace.data.BatchRow;
import io.millrace.dataflow.Sink;
import io.millrace.dataflow.SinkRequest;
import io.millrace.dataflow.SinkWriter;
import io.millrace.dataflow.StagedBatches;
import io.millrace.dataflow.StagedOutput;
import io.millrace.dataflow.TableDefinition;
import io.millrace.planner.collect.CollectTableFactory;
import io.millrace.planner.collect.CollectedRows;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The connector {@code collect} on the native engine: rows of a query go to whoever asked for them, in this process. */
final class CollectConnector implements Connector {
    @Override
    public String identifier() {
        return CollectTableFactory.IDENTIFIER;
    }

    @Override
    public boolean isIdempotent(TableDefinition table) {
        return true;
    }

    @Override
    public Sink createSink(SinkRequest request) {
        TableOptions options = new TableOptions(request.table());
        String collection = options.get(CollectTableFactory.COLLECTION);
        options.checkAllRead();
        return new CollectSink(collection);
    }

    private record CollectSink(String collection) implements Sink {
        @Override
        public void open() throws Exception {
            CollectedRows.consumer(collection);
        }

        @Override
        public SinkWriter createWriter() {
            return StagedBatches.writer();
        }

        @Override
        public CompletableFuture<Void> commit(long epoch, List<StagedOutput> staged) throws Exception {
            CollectedRows.RowConsumer consumer = CollectedRows.consumer(collection);
            for (Batch batch : StagedBatches.of(staged)) {
                BatchRow row = new BatchRow(batch);
                for (int i = 0; i < batch.size(); i++) {
                    consumer.accept(row.at(i));
                }
            }
            return DELIVERED;
        }

        @Override
        public void close() {}
    }
}
