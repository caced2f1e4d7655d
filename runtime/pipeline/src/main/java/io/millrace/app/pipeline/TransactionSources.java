package io.millrace.app.pipeline;

import io.millrace.connect.format.Decoder;
import io.millrace.data.Batch;
import io.millrace.data.BatchBuilder;
import io.millrace.dataflow.Connectors;
import io.millrace.dataflow.LookupRequest;
import io.millrace.dataflow.Lookups;
import io.millrace.dataflow.Sink;
import io.millrace.dataflow.SinkRequest;
import io.millrace.dataflow.Source;
import io.millrace.dataflow.SourceBatch;
import io.millrace.dataflow.SourceReader;
import io.millrace.dataflow.SourceRequest;
import io.millrace.dataflow.TableDefinition;
import io.millrace.planner.result.PlannedTable;
import io.millrace.sql.table.ProjectRelations;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.types.RowKind;
import org.jspecify.annotations.Nullable;

/** Has the plan of a view read served tables as a transaction sees them, and warns of the inputs for which that is not possible. */
record TransactionSources(Connectors others, ProjectRelations.TransactionRows transaction, Consumer<String> warn)
        implements Connectors {
    private static final String SPLIT = "transaction";
    private static final int BATCH_ROWS = 2_048;

    @Override
    public Source createSource(SourceRequest request) {
        TableDefinition table = request.table();
        Optional<Stream<byte[]>> rows = rowsOf(table);
        if (rows.isEmpty() || !request.metadataKeys().isEmpty()) {
            warnOf(table, rows.isPresent());
            return others.createSource(request);
        }
        return new Given(
                request.producedType(), table.primaryKey().isEmpty() ? Batch.INSERT : Batch.UPDATE_AFTER, rows.get());
    }

    private Optional<Stream<byte[]>> rowsOf(TableDefinition table) {
        PlannedTable planned =
                new PlannedTable("", table.name(), false, List.of(), List.of(), table.options(), false, false);
        return planned.isServed() ? transaction.ofTopic().apply(ConnectorSet.topicOf(planned)) : Optional.empty();
    }

    private void warnOf(TableDefinition table, boolean isServed) {
        if (isServed || transaction.isRepeatable()) {
            warn.accept("Table " + table.name() + " is read as it is now, and not as this transaction sees it.");
        }
    }

    @Override
    public @Nullable Lookups createLookups(LookupRequest request) {
        warnOf(request.table(), rowsOf(request.table()).isPresent());
        return others.createLookups(request);
    }

    @Override
    public Sink createSink(SinkRequest request) {
        return others.createSink(request);
    }

    @Override
    public boolean isBounded(TableDefinition table) {
        return others.isBounded(table);
    }

    @Override
    public boolean discardsRows(TableDefinition table) {
        return others.discardsRows(table);
    }

    @Override
    public Set<RowKind> sourceRowKinds(TableDefinition table) {
        return others.sourceRowKinds(table);
    }

    private record Given(RowType type, byte kind, Stream<byte[]> rows) implements Source {
        @Override
        public List<SourceReader> createReaders(Map<String, Long> positions) {
            return List.of(output -> {
                output.open(List.of(SPLIT));
                Decoder decoder = JsonRows.decoder(type);
                long position = 0;
                for (Iterator<byte[]> each = rows.iterator(); each.hasNext(); ) {
                    BatchBuilder batch = new BatchBuilder(type);
                    while (batch.size() < BATCH_ROWS && each.hasNext()) {
                        byte[] row = each.next();
                        decoder.decode(row, 0, row.length, batch, (into, decoded) -> into.endRow(kind));
                    }
                    long end = position + batch.size();
                    output.emit(SourceBatch.of(SPLIT, position, end, batch.build()));
                    position = end;
                }
                output.finish(SPLIT);
            });
        }

        @Override
        public void close() {}
    }
}
