package io.millrace.connect.cdc;

import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;

/** A backfill that Debezium reads: its snapshot of some tables, or the rest of a former stream's log. */
final class DebeziumBackfill extends Backfill {
    private final ChangeRouter router;
    private final DebeziumReader reader;
    private final UnscannedTables unscanned;
    private final boolean isResumable;
    private final @Nullable Drain drain;
    private List<SourceRecord> records = List.of();

    /** @param until the position in the former stream's log up to which it is read */
    private record Drain(Catalog catalog, LogCursor cursor, long until) {}

    private DebeziumBackfill(
            Context context, List<StreamTable> tables, Map<String, String> config, @Nullable Drain drain) {
        super(context, tables);
        this.router = new ChangeRouter(context.state(), context.checks(), context.catalog(), tables, this);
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

    /** @param tables they have equal {@link #copyConfig}s, and no table of the database in common */
    static Backfill copy(Context context, List<StreamTable> tables) {
        Map<String, String> config = resumedSettings(context, tables);
        return new DebeziumBackfill(context, tables, withKeptColumns(config, tables), null);
    }

    /** Has a snapshot leave out the columns that the tables do not keep. Debezium does not allow that beside a list of columns to include. */
    static Map<String, String> withKeptColumns(Map<String, String> config, List<StreamTable> tables) {
        Map<String, String> all = new HashMap<>(config);
        for (StreamTable table : config.containsKey("column.include.list") ? List.<StreamTable>of() : tables) {
            for (SourceTable source : Objects.requireNonNull(table.inspection).tables()) {
                source.columns().stream()
                        .filter(column -> !table.keeps(column.name()))
                        .forEach(column -> all.merge(
                                "column.exclude.list",
                                pattern(source.name() + "." + column.name()),
                                (others, one) -> others + "," + one));
            }
        }
        return all;
    }

    /** Debezium splits the list at commas, and ignores case unless the pattern says otherwise. */
    private static String pattern(String name) {
        return name.codePoints()
                .mapToObj(c ->
                        Character.isLetterOrDigit(c) ? Character.toString(c) : "\\x{" + Integer.toHexString(c) + "}")
                .collect(Collectors.joining("", "(?-i)", ""));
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
            return new DebeziumBackfill(context, List.of(table), config, new Drain(old, cursor, until));
        } catch (SQLException | RuntimeException e) {
            old.close();
            throw e;
        }
    }

    @Override
    boolean fetch() throws Exception {
        records = reader.take();
        records.forEach(unscanned::check);
        return !records.isEmpty();
    }

    @Override
    void apply() throws Exception {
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
                lastRows.forEach((name, row) -> {
                    if (table.matches(name)) {
                        notePlace(
                                table,
                                name,
                                router.form()
                                        .sqlKey(table, row, context.database().dialect()));
                    }
                });
            }
        }
    }

    @Override
    public void close() throws SQLException {
        super.close();
        reader.stop();
        router.close();
        if (drain != null) {
            reader.close();
            drain.catalog().close();
        }
    }
}
