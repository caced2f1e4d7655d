package io.millrace.connect.cdc;

import io.millrace.connect.cdc.StreamTable.Phase;
import io.millrace.connect.feed.FeedEvent;
import java.io.IOException;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;

/**
 * Turns Debezium's records into events of the tables that they belong to. It notices first where the log no longer tells everything: by
 * DDL in it, and by rows of a new form. So a renamed column never reaches a pipeline as NULL.
 */
final class ChangeRouter implements AutoCloseable {
    private final StreamState state;
    private final TableChecks checks;
    private final Catalog catalog;
    private final List<StreamTable> tables;
    private final ChangeRecords form;

    /** Null for the stream's own log. */
    private final @Nullable Backfill backfill;

    private final Map<String, List<StreamTable>> byName = new HashMap<>();

    /** For the tables whose key is not unique within a transaction. */
    private final Map<StreamTable, NetChanges> netChanges = new HashMap<>();

    ChangeRouter(
            StreamState state,
            TableChecks checks,
            Catalog catalog,
            List<StreamTable> tables,
            @Nullable Backfill backfill) {
        this.state = state;
        this.checks = checks;
        this.catalog = catalog;
        this.tables = tables;
        this.form = new ChangeRecords(catalog, state, backfill == null);
        this.backfill = backfill;
    }

    ChangeRecords form() {
        return form;
    }

    /** The tables that the changes of a database's table go to. */
    List<StreamTable> targets(String name) {
        return byName.computeIfAbsent(
                name,
                added -> tables.stream().filter(table -> table.matches(name)).toList());
    }

    boolean isActive(StreamTable table) {
        return backfill == null ? table.takesChanges() : backfill.equals(table.backfill);
    }

    void apply(SourceRecord record, RecordKind kind) throws Exception {
        if (kind == RecordKind.DDL) {
            applyDdl((Struct) record.value());
        } else if (kind == RecordKind.ROW || kind == RecordKind.TRUNCATE) {
            Struct change = (Struct) record.value();
            String name = ChangeRecords.table(change.getStruct("source"));
            for (StreamTable table : targets(name)) {
                if (isActive(table) && kind == RecordKind.TRUNCATE) {
                    truncate(table, name, ChangeRecords.timeMillis(change));
                } else if (isActive(table)) {
                    applyRow(table, name, change);
                }
            }
        }
    }

    @SuppressWarnings("ReferenceEquality") // comparing the fields would cost as much as converting the row
    private void applyRow(StreamTable table, String name, Struct change) throws Exception {
        Struct row = change.getStruct(change.get("after") == null ? "before" : "after");
        Schema before =
                row == null ? null : table.rowSchemas.put(backfill == null ? name : "backfill " + name, row.schema());
        if (row != null && before != row.schema()) {
            form.forgetRows();
            if (before != null
                    && hasNetChanges(table)
                    && !before.fields().equals(row.schema().fields())) {
                checks.startOver(table, "its columns changed within a transaction, and its key is not unique");
            }
            checks.inspect(table);
            if (isActive(table)) {
                checkColumns(table, name, row.schema(), change.getString("op").equals("r"));
            }
        }
        if (!isActive(table)) {
            return;
        }

        if (table.keyless != null) {
            count(table, table.keyless, change);
        } else if ((table.mayShareKeys() || hasNetChanges(table))
                && !change.getString("op").equals("r")) {
            NetChanges net = netChanges.computeIfAbsent(table, added -> new NetChanges(table.name()));
            form.count(table, change, table.rowIdentity(name), net);
        } else {
            for (FeedEvent event : form.events(table, change)) {
                add(table, name, event);
            }
        }
    }

    private void count(StreamTable table, KeylessRows rows, Struct change) throws IOException {
        Struct before = change.getStruct("before");
        Struct after = change.getStruct("after");
        if (backfill != null) {
            rows.see(form.byContent(table, change, after));
            return;
        }
        if (before == null && !change.getString("op").equals("c")) {
            checks.startOver(table, "it has no key, and a change lacks the old row");
            return;
        }
        if (before != null) {
            rows.change(form.byContent(table, change, before), -1);
        }
        if (after != null) {
            rows.change(form.byContent(table, change, after), 1);
        }
    }

    private boolean hasNetChanges(StreamTable table) {
        NetChanges net = netChanges.get(table);
        return net != null && !net.isEmpty();
    }

    /** To be called at each boundary of the log, before it is committed. */
    void endTransaction() throws InterruptedException {
        for (StreamTable table : tables) {
            if (table.keyless != null && !table.keyless.endTransaction(state)) {
                checks.startOver(table, "it has no key, and a change removes a row that its copy lacks");
            }
        }
        for (StreamTable table : netChanges.keySet()) {
            addNetChanges(table);
        }
    }

    private void addNetChanges(StreamTable table) throws InterruptedException {
        NetChanges net = netChanges.get(table);
        if (net != null && !net.isEmpty()) {
            net.drainTo(event -> {
                if (isActive(table)) {
                    add(table, null, event);
                }
            });
        }
    }

    /** Has the tables copied again whose changes the log has in another form than rows. */
    void applyUnread(List<UnreadChange> changes) throws SQLException {
        for (UnreadChange change : changes) {
            Set<String> names = change.tables();
            boolean changesAny = names == null;
            for (String name : names != null && change.isStatement() ? names : Set.<String>of()) {
                changesAny |= catalog.writesIndirectly(name);
            }
            for (StreamTable table : tables) {
                // A waiting table is not active, but its horizon has to move behind the change.
                boolean isRead =
                        isActive(table) || (backfill == null && table.isStreamed && table.phase() == Phase.WAITING);
                if (isRead && (changesAny || (names != null && names.stream().anyMatch(table::matches)))) {
                    checks.startOver(table, change.reason());
                }
            }
        }
    }

    private void add(StreamTable table, @Nullable String name, FeedEvent event) throws InterruptedException {
        if (backfill == null) {
            table.addChange(event);
        } else {
            table.addFilled(name, event);
        }
        state.limitMemory(table);
    }

    /** A change lacks a column that the catalog has if the column was away when the change was made. A new copy fixes that. */
    private void checkColumns(StreamTable table, String name, Schema row, boolean isCopied) {
        CopiedSchema copied = table.schema;
        if (copied == null) {
            return;
        }
        Predicate<String> isLacked = column -> lacks(row, column) && !table.ignores(column);
        for (String column : table.readColumns()) {
            if (isLacked.test(column)
                    && copied.lacking(List.of(column)).isEmpty()
                    && (isCopied || !table.lackedColumns.add(column))) {
                refuse(
                        table,
                        reader -> reader.columns().contains(column),
                        Finding.inDeclaration(
                                "Debezium does not deliver column " + column + " of " + name,
                                "Its type is not supported, or a 'debezium.column.*' option excludes it. Remove it from the declaration."));
            }
        }
        table.forget(isLacked);
        List<String> lacking = table.readColumns().stream()
                .filter(column -> isLacked.test(column) || (table.keyless != null && !copied.equals(table.schema)))
                .toList();
        if (!lacking.isEmpty()) {
            checks.startOver(table, "a change lacks the values of " + String.join(", ", lacking));
        }
    }

    private static boolean lacks(Schema row, String column) {
        return row.field(column) == null && !column.equals(KeylessRows.COLUMN);
    }

    private static void refuse(StreamTable table, Predicate<TableReader> which, Finding reason) {
        table.readers.stream().filter(which).forEach(reader -> reader.refuse(List.of(reason)));
        table.readers = table.readers.stream().filter(which.negate()).toList();
    }

    /** Deletes the rows of one table; the topic may have those of others too. */
    private void truncate(StreamTable table, String name, long timeMillis) throws InterruptedException {
        if (table.keyless != null) {
            checks.startOver(table, "it has no key, and was truncated");
            return;
        }
        form.forgetRows();
        addNetChanges(table);
        state.write(true);
        state.log.forEachKeyWhere(
                table.topic,
                headers -> name.equals(ChangeRecords.table(headers)),
                key -> add(table, name, new FeedEvent(key, null, timeMillis, Map.of())));
        if (backfill == null) {
            table.markTruncated(name);
        }
    }

    private void applyDdl(Struct change) throws Exception {
        String unparsed = LoggedDdl.unparsedTable(change);
        for (StreamTable table : unparsed == null ? List.<StreamTable>of() : targets(unparsed)) {
            if (LoggedDdl.isOfSnapshot(change)) {
                refuse(
                        table,
                        reader -> true,
                        Finding.inDeclaration(
                                "Debezium cannot parse the definition of " + unparsed
                                        + ", so it cannot read the table's changes",
                                "Millrace's log has the statement. Read the table with 'connector' = 'jdbc' instead."));
                checks.leave(table);
            } else if (backfill == null ? table.isStreamed : isActive(table)) {
                throw new LogLostException("Debezium cannot parse a statement that changed " + unparsed);
            }
        }
        LoggedDdl ddl = LoggedDdl.of(change);
        if (ddl == null) {
            return;
        }
        state.storeNextOffset();
        for (StreamTable table : tables) {
            if (isActive(table) && ddl.tables().stream().anyMatch(table::matches)) {
                Set<String> replaced = ddl.replacedColumns();
                table.forget(column -> replaced.stream().anyMatch(column::equalsIgnoreCase));
                if (ddl.replacesRows() && table.selection.copies()) {
                    checks.startOver(table, "its table in the database, or a partition, was replaced");
                }
                checks.inspect(table);
            }
        }
    }

    @Override
    public void close() {
        netChanges.values().forEach(NetChanges::close);
        netChanges.clear();
    }
}
