package io.millrace.connect.jdbc;

import io.millrace.dataflow.ChangedInputException;
import io.millrace.dataflow.Source;
import io.millrace.dataflow.SourceReader;
import io.millrace.dataflow.SourceRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The rows that a table has when it is read. */
final class JdbcSource implements Source {
    private static final int MAX_READERS = 4;

    private final Database database;
    private final SourceRequest request;
    private final ScanOptions options;
    private boolean tagsSubstreams;
    private volatile List<SplitReader> readers = List.of();

    /** Of the table before its first row was read; empty unless it is followed. */
    private volatile String digest = "";

    JdbcSource(Database database, SourceRequest request, ScanOptions options) {
        this.database = database;
        this.request = request;
        this.options = options;
    }

    @Override
    public List<SourceReader> createReaders(Map<String, Long> positions) throws InterruptedException {
        if (options.isFollowed()) {
            checkUnchanged(positions);
        }
        StoredTable table = database.look(database.atStart());
        TableQuery query = new TableQuery(table, request, options.isFilteredThere());
        List<TableSplit> splits =
                TableSplit.of(table, options.partitions(), query.columns(), request.limit() < Long.MAX_VALUE);
        checkOrder(splits, positions);
        List<SplitReader> created = new ArrayList<>();
        int count = Math.min(splits.size(), MAX_READERS);
        for (int i = 0; i < count; i++) {
            List<TableSplit> share = new ArrayList<>();
            for (int split = i; split < splits.size(); split += count) {
                share.add(splits.get(split));
            }
            created.add(new SplitReader(
                    database, query, request.producedType(), share, positions, options.fetchRows(), tagsSubstreams));
        }
        readers = created;
        return List.copyOf(created);
    }

    private void checkUnchanged(Map<String, Long> positions) throws InterruptedException {
        String now = TableDigest.of(database);
        if (!positions.isEmpty() && !now.equals(digest)) {
            throw new ChangedInputException("the table has changed since its rows were read (table="
                    + database.options().table() + ")");
        }
        digest = now;
    }

    @Override
    public String notes(Map<String, Long> positions) {
        return digest;
    }

    @Override
    public void recall(String notes) {
        digest = notes;
    }

    /** Rows come in the order of their key, not of time, so the watermark waits for the end. */
    @Override
    public void tagSubstreams() {
        tagsSubstreams = true;
    }

    @Override
    public boolean tagsSubstreams() {
        return tagsSubstreams;
    }

    /** The names of splits say how they are read: with another key, positions mean other rows. */
    private void checkOrder(List<TableSplit> splits, Map<String, Long> positions) {
        List<String> names = splits.stream().map(TableSplit::name).toList();
        for (Map.Entry<String, Long> before : positions.entrySet()) {
            if (before.getValue() < TableSplit.END && !names.contains(before.getKey())) {
                throw new ChangedInputException(
                        "the primary key of the table has changed since it was read: it was read as '" + before.getKey()
                                + "', and is now " + names);
            }
        }
    }

    @Override
    public @Nullable String waitingFor() {
        return readers.stream()
                .map(SplitReader::waitingFor)
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    @Override
    public void close() {
        readers.forEach(SplitReader::stop);
    }
}
