package io.millrace.connect.cdc;

import io.millrace.connect.cdc.StreamTable.Phase;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;

/**
 * Reads, beside a stream's log, the rows that the log does not have: by a copy of some tables, or from the rest of a former stream's log.
 * {@link StreamTable} explains why no lock or common snapshot is needed. Used by the stream's thread.
 */
final class Backfill implements AutoCloseable {
    /** A copy resumes with a new query when remembering the log's changes takes more than this. */
    private static final long MAX_CHANGED_BYTES = 64L << 20;

    private final StreamState state;
    private final SqlDialect dialect;
    private final List<StreamTable> tables;
    private final ChangeRouter router;
    private final DebeziumReader reader;
    private final UnscannedTables unscanned;
    private final boolean isResumable;
    private final @Nullable Drain drain;

    /** @param until the position in the former stream's log up to which it is read */
    private record Drain(Catalog catalog, LogCursor cursor, long until) {}

    /** What all backfills of a stream need. */
    record Context(Database database, Catalog catalog, StreamState state, TableChecks checks, Runnable onRecords) {}

    private Backfill(Context context, List<StreamTable> tables, Map<String, String> config, @Nullable Drain drain) {
        this.state = context.state();
        this.dialect = context.database().dialect();
        this.tables = tables;
        this.router = new ChangeRouter(state, context.checks(), context.catalog(), tables, this);
        this.isResumable = drain == null && CopyByKey.isResumable(config);
        this.drain = drain;
        this.unscanned = unscanned(config, drain == null ? tables : List.of());
        tables.forEach(table -> table.setBackfill(this));
        this.reader = new DebeziumReader(
                context.database().connector(),
                config,
                drain == null ? null : drain.cursor().offset(),
                context.onRecords());
    }

    /** The tables of the database that a copy with these settings has to read. */
    static UnscannedTables unscanned(Map<String, String> config, List<StreamTable> tables) {
        return new UnscannedTables(
                config.containsKey("snapshot.include.collection.list")
                        ? List.of()
                        : tables.stream()
                                .flatMap(table -> table.sourceNames().stream())
                                .toList());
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

    /** @param tables they have equal {@link #copyConfig}s, and no table of the database in common */
    static Backfill copy(Context context, List<StreamTable> tables) {
        Map<String, List<String>> after = new HashMap<>();
        tables.forEach(table -> after.putAll(Objects.requireNonNull(table.copy).after()));
        return new Backfill(context, tables, CopyByKey.resumed(settings(context, tables), after), null);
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

    static Backfill drain(Context context, StreamTable table) throws Exception {
        StreamTable.Former former = Objects.requireNonNull(table.former);
        Map<String, String> config =
                context.database().logConfig(context.catalog(), former.names(), List.of(table.selection), table.topic);
        config.put(DatabaseOptions.SERVER_ID_SETTING, Database.serverId(table.topic));
        Catalog old = context.database().connect(former.names());
        try {
            LogCursor cursor = old.cursor(former.offset());
            long until = old.markLog(0);
            cursor.await(until);
            return new Backfill(context, List.of(table), config, new Drain(old, cursor, until));
        } catch (SQLException | RuntimeException e) {
            old.close();
            throw e;
        }
    }

    /** The tables that it still backfills. */
    List<StreamTable> tables() {
        return tables.stream().filter(router::isActive).toList();
    }

    /** @throws Exception what Debezium has failed with */
    List<SourceRecord> take() throws Exception {
        List<SourceRecord> records = reader.take();
        records.forEach(unscanned::check);
        return records;
    }

    void apply(List<SourceRecord> records) throws Exception {
        Map<String, Struct> lastRows = new HashMap<>();
        boolean isComplete = false;
        router.applyUnread(reader.takeUnread());
        for (SourceRecord record : records) {
            RecordKind kind = RecordKind.of(record);
            if (drain == null) {
                isComplete = kind == RecordKind.COPY_END;
            } else if (drain.cursor().advance(record, kind)) {
                router.endTransaction();
                isComplete = drain.cursor().position() >= drain.until();
            }
            if (isComplete) {
                break;
            } else if (drain == null || !drain.cursor().isReplaying()) {
                router.apply(record, kind);
            }
            if (kind == RecordKind.ROW && drain == null) {
                Struct change = (Struct) record.value();
                String name = ChangeRecords.table(change.getStruct("source"));
                lastRows.put(name, change.getStruct("after"));
                router.targets(name).forEach(table -> table.copiedRows++);
            }
        }
        for (StreamTable table : tables()) {
            table.backfillFailure = null;
            if (isComplete) {
                finish(table);
            } else if (isResumable) {
                notePlace(table, lastRows);
            }
        }
    }

    private void notePlace(StreamTable table, Map<String, Struct> lastRows) {
        StreamTable.Copy copy = Objects.requireNonNull(table.copy);
        Map<String, List<String>> after = new HashMap<>(copy.after());
        lastRows.forEach((name, row) -> {
            List<String> key = table.matches(name) ? router.form().sqlKey(table, row, dialect) : null;
            if (key != null) {
                after.put(name, key);
            }
        });
        table.copy = new StreamTable.Copy(copy.start(), after, copy.wasEmpty());
        if (!after.equals(copy.after()) && table.changedBytes() > MAX_CHANGED_BYTES) {
            table.setBackfill(null);
        }
    }

    /** Deletes the rows that neither the copy nor the log has written. */
    private void finish(StreamTable table) throws InterruptedException {
        StreamTable.Copy copy = table.copy;
        if (copy != null && table.keyless == null) {
            state.write(false);
            state.log.forEachKeyBefore(table.topic, copy.start(), key -> state.deleteUncopied(table, key));
        }
        table.backfillFailures = 0;
        table.enter(Phase.CATCHING_UP);
    }

    /** Does not wait for a copy to stop. */
    @Override
    public void close() throws SQLException {
        tables().forEach(table -> table.setBackfill(null));
        reader.stop();
        router.close();
        if (drain != null) {
            reader.close();
            drain.catalog().close();
        }
    }
}
