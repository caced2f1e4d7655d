package io.millrace.connect.iceberg;

import io.millrace.connect.Clause;
import io.millrace.connect.Connector;
import io.millrace.connect.Contract;
import io.millrace.connect.Reread;
import io.millrace.connect.TableOptions;
import io.millrace.dataflow.Sink;
import io.millrace.dataflow.SinkRequest;
import io.millrace.dataflow.Source;
import io.millrace.dataflow.SourceCoverage;
import io.millrace.dataflow.SourceRequest;
import io.millrace.dataflow.TableDefinition;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.apache.flink.types.RowKind;
import org.jspecify.annotations.Nullable;

/** {@code 'connector' = 'iceberg'}: tables of Apache Iceberg with Parquet files. */
public final class IcebergConnector implements Connector {
    @Override
    public String identifier() {
        return "iceberg";
    }

    @Override
    public Contract contract() {
        return Contract.SOURCE_AND_KEYED_SINK
                .with(new Contract.Limitation(Clause.LAG, true, table -> !isBounded(table), "No lag is reported."))
                .limiting(
                        Clause.ONE_ROW_PER_KEY,
                        table -> !Boolean.parseBoolean(table.options().get("write.upsert.enabled")),
                        "A query that only inserts appends its rows, unless `write.upsert.enabled` is set.")
                .limiting(
                        Clause.LOST_ROWS,
                        "Only `millrace verify` finds rows that another writer has deleted, and a rollback whose snapshots have expired.");
    }

    @Override
    public boolean isBounded(TableDefinition table) {
        return !new TableOptions(table).get(ScanOptions.STREAMING);
    }

    @Override
    public boolean isIdempotent(TableDefinition table) {
        return SinkOptions.upserts(new TableOptions(table));
    }

    @Override
    public @Nullable TableDefinition readBack(TableDefinition table) {
        Map<String, String> current = new HashMap<>(table.options());
        ScanOptions.ALL.forEach(option -> current.remove(option.key()));
        return isIdempotent(table)
                ? new TableDefinition(
                        table.identifier(),
                        table.name(),
                        table.physicalType(),
                        table.primaryKey(),
                        table.partitionKeys(),
                        current)
                : null;
    }

    @Override
    public boolean gathersKeyedRows() {
        return true;
    }

    @Override
    public boolean mayUseBuckets() {
        return true;
    }

    @Override
    public boolean takesFilters() {
        return true;
    }

    @Override
    public boolean takesPartitions() {
        return true;
    }

    @Override
    public Reread reread(TableDefinition table, @Nullable SourceCoverage coverage, boolean needsVersions) {
        TableOptions options = new TableOptions(table);
        SnapshotHistory history = new SnapshotHistory(table.name(), ScanOptions.read(options));
        if (history.isAlwaysComplete()) {
            return Reread.COMPLETE;
        }
        try (IcebergCatalog catalog = new IcebergCatalog(IcebergOptions.read(options))) {
            return history.reread(catalog.load(), coverage);
        }
    }

    @Override
    public Source createSource(SourceRequest request) {
        TableOptions options = new TableOptions(request.table());
        options.allow(SinkOptions.ALL);
        IcebergOptions table = IcebergOptions.read(options);
        ScanOptions scan = ScanOptions.read(options);
        options.checkAllRead();
        return new IcebergSource(new IcebergCatalog(table), request, scan);
    }

    @Override
    public Sink createSink(SinkRequest request) {
        TableOptions options = new TableOptions(request.table());
        options.allow(ScanOptions.ALL);
        IcebergOptions table = IcebergOptions.read(options);
        SinkOptions sink = SinkOptions.read(options);
        options.checkAllRead();
        return new IcebergSink(new IcebergCatalog(table), request, sink);
    }

    /** Without a key, rows can only be added, and the planner refuses queries that change theirs. */
    @Override
    public Set<RowKind> sinkRowKinds(TableDefinition table, Set<RowKind> given) {
        return isIdempotent(table) && !given.equals(Set.of(RowKind.INSERT))
                ? Set.of(RowKind.INSERT, RowKind.UPDATE_AFTER, RowKind.DELETE)
                : Set.of(RowKind.INSERT);
    }
}
