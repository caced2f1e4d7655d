package io.millrace.sql.edit;

import io.millrace.access.Audit;
import io.millrace.access.AuditEntry;
import io.millrace.serve.store.Restriction;
import io.millrace.serve.store.RowKey;
import io.millrace.serve.table.StoredRow;
import io.millrace.serve.table.TableDescriptor;
import io.millrace.serve.table.TableMoment;
import io.millrace.sql.table.Overlay;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What one transaction has written and locked, until it commits or rolls back. Each step has an entry in a log that undoes it, and a
 * savepoint is a position in that log. For the thread of a session.
 */
public final class PendingWrites {

    public static final long MAX_CHARACTERS = 64 << 20;

    private final Editor editor;
    private final RowLocks locks;
    private final Map<String, Table> tables = new TreeMap<>();
    private final List<Runnable> undo = new ArrayList<>();
    private final List<RowLocks.Key> locked = new ArrayList<>();
    private final List<AuditEntry> audits = new ArrayList<>();
    private final List<RowLocks.Key> turns = new ArrayList<>();
    private final List<AuditEntry> ddlAudits = new ArrayList<>();
    private @Nullable DdlTransaction ddl;
    private long characters;

    /** The locks that the current statement has taken for changes that it has not added yet. */
    private Set<RowLocks.Key> provisional = new HashSet<>();

    /** How often the session holds each advisory lock beyond its transaction. */
    private final Map<RowLocks.Key, Integer> kept = new HashMap<>();

    /**
     * @param changes by the parts of the key
     * @param owners the changes to the table's {@link UniqueIndex}
     */
    private record Table(
            TableRules rules,
            Map<List<String>, ProjectEdits.Change> changes,
            Map<UniqueValue, Optional<WriteSet.Key>> owners) {
        TableDescriptor descriptor() {
            return rules.descriptor();
        }
    }

    public PendingWrites(Editor editor, RowLocks locks) {
        this.editor = editor;
        this.locks = locks;
    }

    public boolean isEmpty() {
        return tables.values().stream().allMatch(table -> table.changes().isEmpty());
    }

    public boolean hasChanged(String table) {
        Table written = tables.get(table);
        return written != null && !written.changes().isEmpty();
    }

    /** What this transaction has written to a table. Later writes do not affect the result, so an open cursor keeps its rows. */
    public @Nullable Overlay over(TableMoment moment, Restriction wanted) {
        Table written = tables.get(moment.descriptor().name());
        if (written == null || written.changes().isEmpty()) {
            return null;
        }
        requireSame(written.descriptor(), moment.descriptor());
        Set<RowKey> keys = wanted.keys(moment.columns());
        Collection<ProjectEdits.Change> changes = keys == null
                ? written.changes().values()
                : keys.stream()
                        .flatMap(key -> written.rules().encoding().keyOf(key).stream())
                        .distinct()
                        .flatMap(key -> Stream.ofNullable(written.changes().get(key.parts())))
                        .toList();
        return changes.isEmpty()
                ? null
                : Overlay.changing(
                        moment.descriptor(),
                        changes.stream().map(ProjectEdits.Change::key).toList(),
                        changes.stream()
                                .flatMap(change -> Stream.ofNullable(change.row()))
                                .toList());
    }

    /** Fails if the definition of a table has changed since a transaction used it. */
    public static void requireSame(TableDescriptor used, @Nullable TableDescriptor now) {
        if (!used.equals(now)) {
            throw redefined(used);
        }
    }

    public static void requireSame(TableRules used, @Nullable TableRules now) {
        if (!used.equals(now)) {
            throw redefined(used.descriptor());
        }
    }

    private static SqlFailure redefined(TableDescriptor table) {
        return new SqlFailure(
                SqlState.TABLE_CHANGED,
                "table \"" + table.name() + "\" was added or redefined during the transaction",
                "Run it again.");
    }

    /** The JSON of the row that the transaction sees under a key; null if there is none. */
    public byte @Nullable [] row(TableMoment moment, List<String> key) {
        Table written = tables.get(moment.descriptor().name());
        ProjectEdits.Change change = written == null ? null : written.changes().get(key);
        if (change != null) {
            return change.row() == null ? null : change.row().getBytes(StandardCharsets.UTF_8);
        }
        StoredRow stored = moment.get(key);
        return stored == null ? null : stored.json();
    }

    /** All rows that the transaction sees now, with their hidden keys. */
    public Stream<byte[]> rows(TableMoment moment) {
        Table written = tables.get(moment.descriptor().name());
        Map<List<String>, ProjectEdits.Change> changes =
                written == null ? new HashMap<>() : new LinkedHashMap<>(written.changes());
        return Stream.concat(
                moment.storedRows(key -> !changes.containsKey(key)),
                changes.values().stream()
                        .flatMap(change -> Stream.ofNullable(change.row()))
                        .map(row -> row.getBytes(StandardCharsets.UTF_8)));
    }

    Optional<WriteSet.Key> owner(TableRules rules, UniqueValue value) {
        Table written = tables.get(rules.descriptor().name());
        Optional<WriteSet.Key> committed = rules.index().owner(value);
        return written == null ? committed : written.owners().getOrDefault(value, committed);
    }

    /** Keeps others from locking a whole table until the transaction ends, and returns the definition to write it with. */
    public TableRules enter(ProjectEdits.EditableTable table, Runnable whileWaiting) {
        provisional = new HashSet<>(); // also for FOR UPDATE in a write, whose locks have to stay
        lock(List.of(new RowLocks.Key(RowLocks.Kind.WRITE, table.descriptor().name(), "")), whileWaiting);
        TableRules rules = table.rules();
        rules.index().load(table::present);
        return rules;
    }

    /**
     * Queues a statement that is a transaction by itself behind others of its kind on the same table, so that it sees all they write. It gives up
     * its turn before it waits for a row, so turns cause no deadlock.
     */
    public void takeTurn(String table, Runnable whileWaiting) {
        RowLocks.Key turn = new RowLocks.Key(RowLocks.Kind.TURN, table, "");
        if (locked.size() <= 1 && kept.isEmpty() && turns.isEmpty() && locks.lock(this, turn, whileWaiting)) {
            turns.add(turn);
        } else {
            giveUpTurn();
        }
    }

    public void giveUpTurn() {
        if (!turns.isEmpty()) {
            locks.unlock(this, turns);
            turns.clear();
        }
    }

    /**
     * Locks the rows that a statement writes, and then its unique values. A statement that has started again keeps the locks that it still
     * needs, so that it makes progress. It releases the others, and its values before it waits for a row: the holder of that row may need them.
     */
    public void lock(WriteSet changes, Runnable whileWaiting) {
        String table = changes.rules().descriptor().name();
        List<RowLocks.Key> rows = rowKeys(table, changes.rowLocks());
        List<RowLocks.Key> values = rowKeys(table, changes.valueLocks());
        Set<RowLocks.Key> unneeded = new HashSet<>(provisional);
        rows.forEach(unneeded::remove);
        Set<RowLocks.Key> heldValues = new HashSet<>();
        for (RowLocks.Key value : values) {
            if (unneeded.remove(value)) {
                heldValues.add(value);
            }
        }
        release(unneeded);
        provisional.addAll(lock(rows, () -> {
            release(heldValues);
            whileWaiting.run();
        }));
        provisional.addAll(lock(values, whileWaiting));
    }

    private static List<RowLocks.Key> rowKeys(String table, List<String> rows) {
        return rows.stream()
                .map(row -> new RowLocks.Key(RowLocks.Kind.ROW, table, row))
                .toList();
    }

    /** Releases some of the provisional locks, and empties the set. */
    private void release(Set<RowLocks.Key> keys) {
        if (!keys.isEmpty()) {
            provisional.removeAll(keys);
            locked.removeAll(keys);
            locks.unlock(this, keys);
            keys.clear();
        }
    }

    /**
     * Returns whether it has the lock.
     *
     * @param whileWaiting null not to wait
     */
    public boolean lockRow(String table, WriteSet.Key row, @Nullable Runnable whileWaiting) {
        return acquire(new RowLocks.Key(RowLocks.Kind.ROW, table, row.json()), whileWaiting);
    }

    /** The same for all writes to a table. */
    public boolean lockTable(String table, @Nullable Runnable whileWaiting) {
        return acquire(new RowLocks.Key(RowLocks.Kind.TABLE, table, ""), whileWaiting);
    }

    /** The same for an advisory lock. */
    public boolean lockAdvisory(String name, boolean outlastsTransaction, @Nullable Runnable whileWaiting) {
        RowLocks.Key key = new RowLocks.Key(RowLocks.Kind.ADVISORY, "", name);
        giveUpTurn();
        if (whileWaiting != null) {
            var unused = locks.lock(this, key, whileWaiting);
        } else if (locks.tryLock(this, key) == RowLocks.Outcome.BUSY) {
            return false;
        }
        if (outlastsTransaction) {
            kept.merge(key, 1, Integer::sum);
        } else if (!locked.contains(key)) {
            noteLocks();
            locked.add(key);
        }
        return true;
    }

    /** Locks values that foreign keys refer to: against their removal, or for it. */
    void lockReferenced(String table, Collection<String> values, boolean removes, Runnable whileWaiting) {
        RowLocks.Kind kind = removes ? RowLocks.Kind.REFERENCED : RowLocks.Kind.REFERENCE;
        lock(values.stream().map(value -> new RowLocks.Key(kind, table, value)).toList(), whileWaiting);
    }

    /** Has a rollback to any earlier position run something. */
    void onRollback(Runnable action) {
        undo.add(action);
    }

    /** Returns whether the session had it. */
    public boolean unlockAdvisory(String name) {
        RowLocks.Key key = new RowLocks.Key(RowLocks.Kind.ADVISORY, "", name);
        boolean isHeld = kept.containsKey(key);
        if (kept.computeIfPresent(key, (same, count) -> count > 1 ? count - 1 : null) == null
                && !locked.contains(key)) {
            locks.unlock(this, List.of(key));
        }
        return isHeld;
    }

    public void unlockAllAdvisory() {
        locks.unlock(
                this,
                kept.keySet().stream().filter(key -> !locked.contains(key)).toList());
        kept.clear();
    }

    /** From any thread. */
    public boolean isWaiting() {
        return locks.isWaiting(this);
    }

    private boolean acquire(RowLocks.Key key, @Nullable Runnable whileWaiting) {
        if (whileWaiting != null) {
            lock(List.of(key), whileWaiting);
            return true;
        }
        RowLocks.Outcome outcome = locks.tryLock(this, key);
        if (outcome == RowLocks.Outcome.TAKEN) {
            noteLocks();
            locked.add(key);
        }
        return outcome != RowLocks.Outcome.BUSY;
    }

    /** A rollback to this point releases the locks that follow. */
    private void noteLocks() {
        int before = locked.size();
        undo.add(() -> unlockFrom(before));
    }

    /** Returns the locks that the transaction did not have before. */
    private List<RowLocks.Key> lock(List<RowLocks.Key> keys, Runnable whileWaiting) {
        noteLocks();
        List<RowLocks.Key> taken = new ArrayList<>();
        Runnable waiting = () -> {
            giveUpTurn();
            whileWaiting.run();
        };
        for (RowLocks.Key key : keys) {
            if (locks.lock(this, key, waiting)) {
                locked.add(key);
                taken.add(key);
            }
        }
        return taken;
    }

    /** @param first past the end if its statement has released provisional locks since */
    private void unlockFrom(int first) {
        List<RowLocks.Key> keys = locked.subList(Math.min(first, locked.size()), locked.size());
        if (!keys.isEmpty()) {
            keys.removeIf(kept::containsKey);
            locks.unlock(this, keys);
            keys.clear();
        }
    }

    /**
     * Adds the changes of a statement, whose rows are locked. Fails if a key is not unique.
     *
     * @param present the table with the committed versions of these rows
     */
    public void add(WriteSet statement, TableView present, String verb, String tag) {
        provisional = new HashSet<>();
        String name = statement.rules().descriptor().name();
        Table table = hasChanged(name)
                ? Objects.requireNonNull(tables.get(name))
                : new Table(statement.rules(), new LinkedHashMap<>(), new HashMap<>());
        requireSame(table.rules(), statement.rules());
        Map<List<String>, ProjectEdits.Change> records = statement.records(present);
        long added = statement.characters();
        requireRoom(characters + added);
        putAll(tables, Map.of(name, table));
        putAll(table.changes(), records);
        putAll(table.owners(), statement.owners());
        characters += added;
        audits.add(editor.entry(verb, name, tag));
        undo.add(() -> {
            characters -= added;
            audits.remove(audits.size() - 1);
        });
    }

    private <K, V> void putAll(Map<K, V> map, Map<K, V> entries) {
        Map<K, V> replaced = new HashMap<>();
        entries.forEach(
                (key, value) -> Optional.ofNullable(map.put(key, value)).ifPresent(old -> replaced.put(key, old)));
        undo.add(() -> {
            entries.keySet().forEach(map::remove);
            map.putAll(replaced);
        });
    }

    static void requireRoom(long characters) {
        if (characters > MAX_CHARACTERS) {
            throw new SqlFailure(
                    SqlState.LIMIT_EXCEEDED,
                    "one transaction can write " + (MAX_CHARACTERS >> 20) + " MB",
                    "Divide it into several.");
        }
    }

    /** Null until the transaction has run DDL. */
    public @Nullable DdlTransaction ddl() {
        return ddl;
    }

    /** For a statement that changes definitions. A rollback to any earlier position undoes it. */
    public DdlTransaction beginDdl() {
        DdlTransaction open = ddl != null ? ddl : editor.project().beginDdl();
        undo.add(
                ddl != null
                        ? open.savepoint()
                        : () -> {
                            ddl = null;
                            open.close();
                        });
        ddl = open;
        return open;
    }

    /** Has the commit record a statement in the audit log. */
    public void auditDdl(String tag, String target, @Nullable String detail) {
        ddlAudits.add(editor.entry(tag, target, detail));
        undo.add(() -> ddlAudits.remove(ddlAudits.size() - 1));
    }

    public Collection<ProjectEdits.Change> changesOf(String table) {
        Table written = tables.get(table);
        return written == null ? List.of() : written.changes().values();
    }

    /** DDL has taken over the changes of a table. */
    public void forget(String table) {
        Table written = tables.remove(table);
        if (written != null) {
            undo.add(() -> tables.put(table, written));
        }
    }

    /** The present position, for {@link #rollBackTo}. */
    public int mark() {
        return undo.size();
    }

    /** @param mark 0 for the beginning */
    public void rollBackTo(int mark) {
        giveUpTurn();
        while (undo.size() > mark) {
            undo.remove(undo.size() - 1).run();
        }
    }

    /**
     * Commits, or else rolls back and throws.
     *
     * @param validate see {@link ProjectEdits#commit}
     * @return its DDL, which the caller closes; null if it has none
     */
    public @Nullable DdlTransaction commit(Runnable validate, Runnable checkCanceled, boolean isSynchronous) {
        try {
            List<ProjectEdits.TableChanges> all = tables.values().stream()
                    .filter(table -> !table.changes().isEmpty())
                    .map(table -> new ProjectEdits.TableChanges(
                            table.rules(), table.changes().values()))
                    .toList();
            DdlTransaction definitions = ddl;
            if (definitions != null) {
                giveUpTurn();
                definitions.commit(
                        all,
                        (rows, decide) -> {
                            commitRows(
                                    rows,
                                    () -> {
                                        validate.run();
                                        decide.run();
                                    },
                                    checkCanceled);
                            ddlAudits.forEach(Audit::record);
                            editor.project().sync();
                        },
                        checkCanceled);
            } else if (!all.isEmpty()) {
                commitRows(all, validate, checkCanceled);
            }
            ddl = null;
            undo.clear();
            tables.clear();
            characters = 0;
            unlockFrom(0);
            Audit.recordWrites(audits);
            audits.clear();
            ddlAudits.clear();
            if (isSynchronous && !all.isEmpty() && definitions == null) {
                editor.project().sync();
            }
            return definitions;
        } finally {
            rollBackTo(0);
        }
    }

    private void commitRows(List<ProjectEdits.TableChanges> rows, Runnable validate, Runnable checkCanceled) {
        editor.project().commit(rows, validate, checkCanceled);
        tables.values().forEach(table -> table.rules().index().apply(table.owners()));
    }
}
