package io.millrace.app.sqltest;

import io.millrace.data.Batch;
import io.millrace.data.Values;
import io.millrace.dataflow.Sink;
import io.millrace.dataflow.SinkRequest;
import io.millrace.dataflow.SinkWriter;
import io.millrace.dataflow.StagedBatches;
import io.millrace.dataflow.StagedOutput;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.flink.table.data.GenericRowData;
import org.apache.flink.types.RowKind;

/** Stands in for the connector of a table that a pipeline writes. The run takes what its writers have staged. */
record OutputTable(TableSchema schema, SinkRequest request) implements Sink {
    /** The changes of an epoch, as rows of the schema. */
    List<GenericRowData> changes(List<StagedOutput> staged) {
        int physical = request.table().physicalType().getFieldCount();
        List<GenericRowData> changes = new ArrayList<>();
        for (Batch batch : StagedBatches.of(staged)) {
            for (int row = 0; row < batch.size(); row++) {
                GenericRowData change = new GenericRowData(
                        RowKind.fromByteValue(batch.rowKind(row)),
                        schema.columns().size());
                for (int column = 0; column < change.getArity(); column++) {
                    String key = schema.columns().get(column).metadataKey();
                    int index = key == null
                            ? column
                            : physical + request.metadataKeys().indexOf(key);
                    change.setField(
                            column,
                            Values.get(
                                    batch.column(index), request.consumedType().getTypeAt(index), row));
                }
                changes.add(change);
            }
        }
        return changes;
    }

    @Override
    public void open() {}

    @Override
    public SinkWriter createWriter() {
        return StagedBatches.writer();
    }

    @Override
    public CompletableFuture<Void> commit(long epoch, List<StagedOutput> staged) {
        return DELIVERED;
    }

    @Override
    public void close() {}
}
