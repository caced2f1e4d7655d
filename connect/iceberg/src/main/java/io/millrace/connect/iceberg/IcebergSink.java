package io.millrace.connect.iceberg;

import io.millrace.connect.Patience;
import io.millrace.connect.RefusedRows;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.DeadLetter;
import io.millrace.dataflow.DestinationWatch;
import io.millrace.dataflow.Lineage;
import io.millrace.dataflow.Sink;
import io.millrace.dataflow.SinkRequest;
import io.millrace.dataflow.SinkWriter;
import io.millrace.dataflow.StagedBatches;
import io.millrace.dataflow.StagedOutput;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.apache.iceberg.Schema;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableProperties;
import org.apache.iceberg.UpdateProperties;
import org.jspecify.annotations.Nullable;

/**
 * Adds rows to a table, or replaces and deletes them by key. Each commit makes a snapshot, which all readers have to go through for long, so the rows of many epochs go into
 * one; after a crash, the epochs that no snapshot has are run again.
 */
final class IcebergSink implements Sink {

    private final IcebergCatalog catalog;
    private final SinkRequest request;
    private final SinkOptions options;
    private final Patience patience;
    private final RefusedRows refused = new RefusedRows();
    private @Nullable Table table;
    private @Nullable Schema key;
    private @Nullable ChangeConverter converter;
    private @Nullable EpochProperty epochs;
    private @Nullable SnapshotThread thread;

    /** Whether another table of the pipeline may be the same Iceberg table, perhaps by another address of its catalog. */
    private boolean isShared;

    /** Since when rows wait, by the clock of epochs; Long.MAX_VALUE: none do. */
    private long waitingSinceMillis = Long.MAX_VALUE;

    private boolean hasNewRows;

    IcebergSink(IcebergCatalog catalog, SinkRequest request, SinkOptions options) {
        this.catalog = catalog;
        this.request = request;
        this.options = options;
        this.patience = catalog.patience();
    }

    @Override
    public boolean join(Sink earlier) {
        if (earlier instanceof IcebergSink other
                && !other.request.table().name().equals(request.table().name())
                && other.catalog
                        .options()
                        .table()
                        .toString()
                        .equalsIgnoreCase(catalog.options().table().toString())) {
            isShared = true;
            other.isShared = true;
        }
        return false;
    }

    @Override
    public void open() {
        try {
            table = openTable();
        } catch (RuntimeException e) {
            throw IcebergErrors.explained(
                    e, "the request for table " + request.table().name());
        }
    }

    private Table openTable() {
        Schema declared =
                IcebergTypes.schema(request.consumedType(), request.table().primaryKey());
        Map<String, String> defaults = new HashMap<>(options.maintains() ? Maintenance.RETENTION : Map.of());
        // As on Flink, an insert-only query appends unless it asks for upserts. The corrections after an edit still go
        // by key.
        boolean appendsInserts =
                request.insertOnly() && !request.table().options().containsKey(TableProperties.UPSERT_ENABLED);
        if (options.upserts() && !appendsInserts) {
            defaults.put(TableProperties.UPSERT_ENABLED, "true");
        }
        Table opened = catalog.loadOrCreate(
                declared, IcebergTypes.partitions(declared, request.table().partitionKeys()), defaults);
        check(opened);
        AddedColumns.addTo(opened, request.consumedType());
        if (Boolean.TRUE.equals(options.maintenance())) {
            enableRetention(opened);
        }
        catalog.warnOfUnusedProperties(opened);
        Schema schema = opened.schema();
        key = options.upserts() ? key(opened) : null;
        converter = new ChangeConverter(
                request.consumedType(),
                schema,
                key,
                appendsInserts && !Boolean.parseBoolean(opened.properties().get(TableProperties.UPSERT_ENABLED)),
                "Iceberg table " + catalog.options().table(),
                refused);
        return opened;
    }

    /** Sets the properties of the history that are given as options, and the defaults of those that the table lacks. */
    private void enableRetention(Table opened) {
        Map<String, String> wanted = new HashMap<>(Maintenance.RETENTION);
        wanted.keySet().removeAll(opened.properties().keySet());
        catalog.options().properties().forEach((name, value) -> {
            if (name.startsWith("history.") || Maintenance.RETENTION.containsKey(name)) {
                wanted.put(name, value);
            }
        });
        if (!opened.properties().entrySet().containsAll(wanted.entrySet())) {
            UpdateProperties update = opened.updateProperties();
            wanted.forEach(update::set);
            update.commit();
        }
    }

    private Schema key(Table opened) {
        String name = request.table().name();
        if (!request.insertOnly()) {
            RowDeletes.checkSupported(opened);
        }
        return new Schema(request.table().primaryKey().stream()
                .map(column -> IcebergTypes.column(opened.schema(), column, name))
                .toList());
    }

    private void check(Table opened) {
        String format = opened.properties()
                .getOrDefault(TableProperties.DEFAULT_FILE_FORMAT, TableProperties.DEFAULT_FILE_FORMAT_DEFAULT);
        if (!format.toLowerCase(Locale.ROOT).equals("parquet")) {
            throw wrong(
                    "files of format '" + format + "' cannot be written",
                    "Set its property 'write.format.default' to parquet.");
        }
        try {
            ParquetAppender.codec(opened);
        } catch (IllegalArgumentException e) {
            throw wrong(
                    "files cannot be compressed as '" + TableProperties.PARQUET_COMPRESSION + "' says",
                    "Set this property of the table to zstd, snappy, gzip or uncompressed.");
        }
        List<String> declared = request.table().partitionKeys();
        List<String> stored = opened.spec().fields().stream()
                .map(field -> opened.schema().findColumnName(field.sourceId()))
                .toList();
        if (!declared.isEmpty() && !declared.equals(stored)) {
            throw wrong(
                    "the Iceberg table is partitioned by " + stored + ", and not by " + declared,
                    "Leave out PARTITIONED BY: the table knows its partitions.");
        }
    }

    private MillraceException wrong(String message, String hint) {
        return new MillraceException(ErrorCode.OPTION, message, hint, null)
                .with("table", request.table().name());
    }

    private Table table() {
        Table opened = table;
        if (opened == null) {
            throw new IllegalStateException("the sink is not open");
        }
        return opened;
    }

    @Override
    public OptionalLong resume(Lineage lineage) {
        EpochProperty found =
                new EpochProperty(lineage, table(), request.table().name(), isShared);
        epochs = found;
        return OptionalLong.of(found.last());
    }

    @Override
    public void watch(DestinationWatch watch) {
        String reason = "the Iceberg table " + catalog.options().table()
                + " was rolled back to before rows that the pipeline has written";
        Objects.requireNonNull(epochs).onRollback(table(), () -> {
            switch (options.afterRollback()) {
                case STOP ->
                    throw new MillraceException(
                                    ErrorCode.DATA,
                                    reason,
                                    "Set '" + SinkOptions.AFTER_ROLLBACK.key()
                                            + "' to 'refill' to write all current rows again, or to 'continue'.",
                                    null)
                            .with("table", request.table().name());
                case REFILL -> watch.lost(reason);
                case CONTINUE -> {}
            }
        });
    }

    private SnapshotThread thread() {
        SnapshotThread begun = thread;
        if (begun == null) {
            String name = request.table().name();
            begun = new SnapshotThread(
                    name,
                    new SnapshotWriter(table(), key, epochs, patience, options.maxHeapBytes()),
                    options.maintains() ? new Maintenance(table(), name) : null,
                    options.maxHeapBytes());
            thread = begun;
        }
        return begun;
    }

    @Override
    public boolean gathers() {
        return true;
    }

    @Override
    public SinkWriter createWriter() {
        return StagedBatches.writer();
    }

    @Override
    public CompletableFuture<Void> commit(long epoch, List<StagedOutput> staged) throws InterruptedException {
        hasNewRows = true;
        return thread().write(epoch, Objects.requireNonNull(converter).convert(StagedBatches.of(staged)));
    }

    @Override
    public List<DeadLetter> takeRefused() {
        return refused.take();
    }

    @Override
    public long timeIntervalMillis() {
        return options.commitMillis();
    }

    @Override
    public void advanceTime(long watermarkMillis, long processingTimeMillis) {
        if (hasNewRows) {
            hasNewRows = false;
            waitingSinceMillis = Math.min(waitingSinceMillis, processingTimeMillis);
        }
        if (waitingSinceMillis <= processingTimeMillis - options.commitMillis()) {
            deliverGathered();
        }
    }

    @Override
    public void deliverGathered() {
        if (thread != null && (hasNewRows || waitingSinceMillis < Long.MAX_VALUE)) {
            hasNewRows = false;
            waitingSinceMillis = Long.MAX_VALUE;
            thread.commit();
        }
    }

    @Override
    public @Nullable String waitingFor() {
        return patience.waitingFor();
    }

    /** A job that ends after one commit must not cut its maintenance short each time. */
    @Override
    public void finish() throws InterruptedException {
        if (thread != null) {
            thread.awaitIdle();
        }
    }

    @Override
    public void close() {
        if (thread != null) {
            thread.close();
        }
        catalog.close();
    }
}
