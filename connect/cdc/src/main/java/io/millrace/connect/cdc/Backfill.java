package io.millrace.connect.cdc;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Reads, beside a stream's log, the rows that the log does not have: by a copy of some tables, or from the rest of a former stream's log.
 * {@link StreamTable} explains why no lock or common snapshot is needed. Used by the stream's thread.
 */
abstract class Backfill implements AutoCloseable {
    /** A copy resumes with a new query when remembering the log's changes takes more than this. */
    private static final long MAX_CHANGED_BYTES = 64L << 20;

    final Context context;
    private final List<StreamTable> tables;

    /** The position that the log has to pass before the fetched rows are applied; see {@link Widening}. */
    private long horizon = StreamTable.NO_HORIZON;

    /** What all backfills of a stream need. */
    record Context(Database database, Catalog catalog, StreamState state, TableChecks checks, Runnable onRecords) {}

    Backfill(Context context, List<StreamTable> tables) {
        this.context = context;
        this.tables = tables;
    }

    /** Equal for tables that can be copied together. */
    static Map<String, String> copyConfig(StreamTable table) {
        Map<String, String> config = new HashMap<>(table.readers.get(0).config());
        config.keySet().removeAll(DatabaseOptions.NAMES);
        config.keySet()
                .removeAll(Set.of(
                        "name",
                        TablePattern.SETTING,
                        TablePattern.DATABASES,
                        DatabaseOptions.TABLE_NAME,
                        DatabaseOptions.SERVER_ID_SETTING));
        return config;
    }

    /** The {@link #settings} for the rows that have not been copied yet. */
    static Map<String, String> resumedSettings(Context context, List<StreamTable> tables) {
        Map<String, List<String>> after = new HashMap<>();
        tables.forEach(table -> after.putAll(Objects.requireNonNull(table.copy).after()));
        return CopyByKey.resumed(settings(context, tables), after);
    }

    /** Debezium's settings for a copy of the tables from their beginning. */
    static Map<String, String> settings(Context context, List<StreamTable> tables) {
        Map<String, String> config = copyConfig(tables.get(0));
        List<SourceTable> copied = new ArrayList<>();
        Map<String, List<String>> keys = new HashMap<>();
        for (StreamTable table : tables) {
            for (SourceTable source : Objects.requireNonNull(table.inspection).tables()) {
                copied.add(source);
                keys.put(source.name(), table.selection.hasNoKey() ? List.of() : table.selection.key());
            }
        }
        config.putAll(
                Selection.include(tables.stream().map(table -> table.selection).toList()));
        config.putAll(context.catalog().settings(copied));
        config.put("name", tables.get(0).name());
        config.put(DatabaseOptions.SERVER_ID_SETTING, Database.serverId(""));
        CopyByKey.configure(config, keys);
        return config;
    }

    /** The tables that it still backfills. */
    List<StreamTable> tables() {
        return tables.stream().filter(table -> equals(table.backfill)).toList();
    }

    /**
     * Takes what has been read, without waiting; returns whether there is anything to {@link #apply}.
     *
     * @throws Exception if reading has failed, which affects only these tables
     */
    abstract boolean fetch() throws Exception;

    /** Whether the fetched rows come from the same snapshot of the database as those that were applied last. */
    boolean continuesSnapshot() {
        return false;
    }

    /**
     * Whether the fetched rows have to wait, because they may be ahead of the log while pipelines read their topic.
     *
     * @param cursor null while the log is not read
     */
    boolean awaitsLog(@Nullable LogCursor cursor) throws SQLException {
        if (continuesSnapshot() || tables().stream().allMatch(table -> table.widening == null)) {
            return false;
        } else if (cursor == null) {
            return true;
        }
        if (horizon == StreamTable.NO_HORIZON) {
            horizon = context.catalog().markLog(cursor.position());
        }
        cursor.await(horizon);
        if (cursor.position() < horizon) {
            return true;
        }
        horizon = StreamTable.NO_HORIZON;
        return false;
    }

    abstract void apply() throws Exception;

    /** Records where the copy of one of the database's tables resumes; a null key keeps the previous place. */
    static void notePlace(StreamTable table, String source, @Nullable List<String> key) {
        if (key == null) {
            return;
        }
        StreamTable.Copy copy = Objects.requireNonNull(table.copy);
        Map<String, List<String>> after = new HashMap<>(copy.after());
        after.put(source, key);
        table.copy = new StreamTable.Copy(copy.start(), after, copy.wasEmpty(), table.copiedRows);
        if (!after.equals(copy.after()) && table.changedBytes() > MAX_CHANGED_BYTES) {
            table.setBackfill(null);
        }
    }

    /** Deletes the rows that neither the copy nor the log has written. A widening has none, since it has missed no change. */
    void finish(StreamTable table) throws InterruptedException {
        StreamState state = context.state();
        StreamTable.Copy copy = table.copy;
        if (copy != null && table.keyless == null && table.widening == null) {
            state.write(false);
            state.log.forEachKeyBefore(table.topic, copy.start(), key -> state.deleteUncopied(table, key));
        }
        table.finishBackfill();
    }

    /** Does not wait for a copy to stop. */
    @Override
    public void close() throws SQLException {
        tables().forEach(table -> table.setBackfill(null));
    }
}
