package io.millrace.connect.iceberg;

import io.millrace.connect.Patience;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.InitialRead;
import io.millrace.dataflow.Source;
import io.millrace.dataflow.SourceReader;
import io.millrace.dataflow.SourceRequest;
import java.util.List;
import java.util.Map;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableUtil;
import org.apache.iceberg.util.SnapshotUtil;
import org.jspecify.annotations.Nullable;

/** The rows of a snapshot and, if that is asked for, those that later ones add. All of it is one split. */
final class IcebergSource implements Source {
    private static final int FORMAT_WITH_SEQUENCE = 2;

    private final IcebergCatalog catalog;

    private final ScanOptions options;
    private final ReadHistory history = new ReadHistory();
    private final Patience patience;
    private SourceRequest request;
    private boolean tagsSubstreams;
    private volatile @Nullable SnapshotReader reader;

    IcebergSource(IcebergCatalog catalog, SourceRequest request, ScanOptions options) {
        this.catalog = catalog;
        this.request = request;
        this.options = options;
        this.patience = catalog.patience();
    }

    @Override
    public List<SourceReader> createReaders(Map<String, Long> positions) {
        Table table = catalog.load();
        if (options.monitorInterval() != null && TableUtil.formatVersion(table) < FORMAT_WITH_SEQUENCE) {
            throw wrong(
                    "new snapshots cannot be followed in an Iceberg table of format version 1",
                    "Set its property 'format-version' to 2.");
        }
        String split;
        if (positions.isEmpty()) {
            Snapshot first = first(table);
            if (first == null && options.monitorInterval() == null) {
                return List.of();
            }
            split = SnapshotPosition.split(first);
        } else {
            split = positions.keySet().iterator().next();
        }
        SnapshotReader created =
                new SnapshotReader(table, request, options, history, patience, split, positions.get(split));
        reader = created;
        return List.of(created);
    }

    @Override
    public void tagSubstreams() {
        request = request.withSubstreams();
        tagsSubstreams = true;
    }

    @Override
    public boolean tagsSubstreams() {
        return tagsSubstreams;
    }

    @Override
    public InitialRead initialRead() {
        SnapshotReader running = reader;
        return running == null ? InitialRead.INCOMPLETE : running.initialRead();
    }

    @Override
    public String notes(Map<String, Long> positions) {
        return positions.entrySet().stream()
                .map(at -> history.notes(SnapshotPosition.of(at.getKey()).sequenceAt(at.getValue()) - 1))
                .findFirst()
                .orElse("");
    }

    /** The option {@code catalog-table} defaults to the name of the SQL table. */
    @Override
    public String location() {
        return catalog.options().table().toString();
    }

    @Override
    public void recall(String notes) {
        history.recall(notes);
    }

    @Override
    public boolean hasAllCurrentRows() {
        return options.snapshot() == null && options.asOfMillis() == null;
    }

    @Override
    public @Nullable String waitingFor() {
        return patience.waitingFor();
    }

    private @Nullable Snapshot first(Table table) {
        if (options.asOfMillis() != null) {
            Long id = SnapshotUtil.nullableSnapshotIdAsOfTime(table, options.asOfMillis());
            if (id == null) {
                throw wrong(
                        "the Iceberg table has no snapshot that old ('as-of-timestamp' = '" + options.asOfMillis()
                                + "')",
                        "The value is in milliseconds since 1970.");
            }
            return table.snapshot(id);
        } else if (options.snapshot() == null) {
            return table.currentSnapshot();
        }
        Snapshot found = table.snapshot(options.snapshot());
        if (found == null) {
            throw wrong("the Iceberg table has no snapshot " + options.snapshot(), "It may have expired.");
        }
        return found;
    }

    private MillraceException wrong(String message, String hint) {
        return new MillraceException(ErrorCode.OPTION, message, hint, null)
                .with("table", request.table().name());
    }

    @Override
    public void close() {
        catalog.close();
    }
}
