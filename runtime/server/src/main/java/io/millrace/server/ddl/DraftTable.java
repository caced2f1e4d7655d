package io.millrace.server.ddl;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.app.edit.StoredRows;
import io.millrace.kafka.KafkaClients;
import io.millrace.serve.table.ServedTables;
import io.millrace.serve.table.TableDescriptor;
import io.millrace.serve.table.TableMoment;
import io.millrace.server.editable.StoredRowsCheck;
import io.millrace.sql.edit.ProjectEdits;
import io.millrace.sql.edit.TableRules;
import io.millrace.sql.table.UncommittedTables;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * An editable table that a transaction has created or altered. It holds only the rows that differ from the committed ones, which the transaction's
 * lock keeps as they are. Its methods return new versions, so that a savepoint can keep this one.
 */
final class DraftTable implements ProjectEdits.EditableTable, UncommittedTables.Table {
    private final ServedTables served;
    private final TableRules rules;
    private final @Nullable Base base;

    /** By key. */
    private final Map<String, ProjectEdits.Change> changes;

    private @Nullable TableMoment loaded;

    /**
     * The committed table.
     *
     * @param isReplaced whether its topic and rows give way to the changes. Otherwise those are appended, and its readers continue
     */
    record Base(KafkaClients clients, TableRules rules, boolean isReplaced) {}

    /** @param base null for a new table */
    DraftTable(ServedTables served, TableRules rules, @Nullable Base base) {
        this(served, rules, base, Map.of());
    }

    private DraftTable(
            ServedTables served, TableRules rules, @Nullable Base base, Map<String, ProjectEdits.Change> changes) {
        this.served = served;
        this.rules = rules;
        this.base = base;
        this.changes = changes;
    }

    @Override
    public TableRules rules() {
        return rules;
    }

    @Override
    public TableDescriptor descriptor() {
        return rules.descriptor();
    }

    @Nullable
    Base base() {
        return base;
    }

    Collection<ProjectEdits.Change> changes() {
        return changes.values();
    }

    StoredRows rows() {
        StoredRows rows = base == null || base.isReplaced()
                ? new StoredRows(new LinkedHashMap<>())
                : StoredRows.read(base.clients(), descriptor().topic());
        changes.forEach((key, change) -> rows.byKey().compute(key, (same, old) -> bytesOf(change)));
        return rows;
    }

    private static byte @Nullable [] bytesOf(ProjectEdits.Change change) {
        String row = change.row();
        return row == null ? null : row.getBytes(UTF_8);
    }

    @Override
    public TableMoment present() {
        if (loaded == null) {
            loaded = served.detached(descriptor(), rows().byKey());
        }
        return loaded;
    }

    DraftTable with(Collection<ProjectEdits.Change> written) {
        return with(rules.renewed(), written);
    }

    /** @param same rules for the same columns */
    DraftTable with(TableRules same, Collection<ProjectEdits.Change> written) {
        Map<String, ProjectEdits.Change> all = new LinkedHashMap<>(changes);
        written.forEach(change -> all.put(change.key(), change));
        return new DraftTable(served, same, base, all);
    }

    /** The table under another definition. It keeps its topic if its columns stay the same, or if the conversion only adds fields. */
    DraftTable altered(TableRules newRules, UnaryOperator<StoredRows> convert) {
        TableDescriptor next = newRules.descriptor();
        StoredRows stored = rows();
        StoredRows wanted = convert.apply(stored);
        if (base != null
                && !base.isReplaced()
                && (next.equals(descriptor())
                        || (stored.agreesWith(wanted, descriptor())
                                && StoredRowsCheck.historyFits(base.clients(), next)))) {
            DraftTable appended = with(newRules, stored.changesTo(wanted));
            if (appended.changesFit(newRules)) {
                return appended;
            }
        }
        return new DraftTable(served, newRules, base == null ? null : new Base(base.clients(), base.rules(), true))
                .with(newRules, new StoredRows(Map.of()).replacementBy(wanted));
    }

    /** Whether the readers of a definition can decode the changes. */
    boolean changesFit(TableRules definition) {
        return changes().stream()
                .allMatch(change -> definition
                        .encoding()
                        .mismatch(change.key().getBytes(UTF_8), bytesOf(change))
                        .isEmpty());
    }
}
