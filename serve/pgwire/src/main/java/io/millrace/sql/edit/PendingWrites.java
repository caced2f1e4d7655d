package io.millrace.sql.edit;

import io.millrace.serve.table.TableDescriptor;
import io.millrace.serve.table.TableMoment;
import io.millrace.sql.table.Scannable;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What one transaction has written and locked, until it commits or rolls back. Each step has an entry in a log that undoes it, and a
 * savepoint is a position in that log. For the thread of a session.
 */
public final class PendingWrites {

    static final long MAX_CHARACTERS = 64 << 20;

    private final Editor editor;
    private final RowLocks locks;
    private final Map<String, Table> tables = new TreeMap<>();
    private final List<Runnable> undo = new ArrayList<>();
    private final List<RowLocks.Key> locked = new ArrayList<>();
    private final List<Runnable> audits = new ArrayList<>();
    private final List<RowLocks.Key> turns = new ArrayList<>();
    private long characters;

    /** @param changes by key */
    private record Table(TableDescriptor descriptor, Map<String, ProjectEdits.Change> changes) {}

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

    /** A table as this transaction sees it. Later writes do not affect the result, so an open cursor keeps its rows. */
    public Scannable over(TableMoment moment) {
        Table written = tables.get(moment.descriptor().name());
        if (written == null || written.changes().isEmpty()) {
            return Scannable.of(moment);
        }
        requireSame(written.descriptor(), moment.descriptor());
        return Scannable.of(
                moment,
                List.copyOf(written.changes().keySet()),
                written.changes().values().stream()
                        .flatMap(change -> Stream.ofNullable(change.row()))
                        .toList());
    }

    /** Fails if the definition of a table has changed since a transaction used it. */
    public static void requireSame(TableDescriptor used, @Nullable TableDescriptor now) {
        if (!used.equals(now)) {
            throw new SqlFailure(
                    SqlState.TABLE_CHANGED,
                    "table \"" + used.name() + "\" was added or redefined during the transaction",
                    "Run it again.");
        }
    }

    /** Whether the transaction sees a row with this key. */
    boolean has(TableMoment moment, WriteSet.Key key) {
        Table written = tables.get(moment.descriptor().name());
        ProjectEdits.Change change = written == null ? null : written.changes().get(key.json());
        return change != null ? change.row() != null : moment.get(key.parts()) != null;
    }

    /** The JSON of a row that the transaction sees. */
    String row(TableMoment moment, WriteSet.Key key) {
        Table written = tables.get(moment.descriptor().name());
        ProjectEdits.Change change = written == null ? null : written.changes().get(key.json());
        return change != null
                ? Objects.requireNonNull(change.row())
                : new String(Objects.requireNonNull(moment.get(key.parts())).json(), StandardCharsets.UTF_8);
    }

    /**
     * Queues a statement that is a transaction by itself behind others of its kind on the same table, so that it sees all they write. It gives up
     * its turn before it waits for a row, so turns cause no deadlock.
     */
    public void takeTurn(String table, Runnable whileWaiting) {
        RowLocks.Key turn = new RowLocks.Key(table, "");
        if (undo.isEmpty() && turns.isEmpty() && locks.lock(this, turn, whileWaiting)) {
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

    /** Locks the rows that a statement writes. */
    public void lock(WriteSet changes, Runnable whileWaiting) {
        int before = locked.size();
        undo.add(() -> unlockFrom(before));
        Runnable waiting = () -> {
            giveUpTurn();
            whileWaiting.run();
        };
        for (WriteSet.Key row : changes.keys()) {
            RowLocks.Key key = new RowLocks.Key(changes.table().name(), row.json());
            if (locks.lock(this, key, waiting)) {
                locked.add(key);
            }
        }
    }

    private void unlockFrom(int first) {
        List<RowLocks.Key> keys = locked.subList(first, locked.size());
        if (!keys.isEmpty()) {
            locks.unlock(this, keys);
            keys.clear();
        }
    }

    /**
     * Adds the changes of a statement, whose rows are locked. Fails if a key is not unique.
     *
     * @param present the table with the committed versions of these rows
     */
    public void add(WriteSet statement, TableMoment present, String verb, String tag) {
        TableDescriptor descriptor = statement.table();
        List<ProjectEdits.Change> records = statement.records(key -> has(present, key));
        Table table = hasChanged(descriptor.name())
                ? Objects.requireNonNull(tables.get(descriptor.name()))
                : new Table(descriptor, new LinkedHashMap<>());
        requireSame(table.descriptor(), descriptor);
        long added = statement.characters();
        requireRoom(characters + added);
        Table earlier = tables.put(descriptor.name(), table);
        List<ProjectEdits.Change> replaced = new ArrayList<>();
        for (ProjectEdits.Change record : records) {
            Optional.ofNullable(table.changes().put(record.key(), record)).ifPresent(replaced::add);
        }
        characters += added;
        audits.add(() -> editor.audit(verb, descriptor.name(), tag));
        undo.add(() -> {
            records.forEach(record -> table.changes().remove(record.key()));
            replaced.forEach(record -> table.changes().put(record.key(), record));
            tables.compute(descriptor.name(), (name, now) -> earlier);
            characters -= added;
            audits.remove(audits.size() - 1);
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

    /** Has something undone if the transaction rolls back. It must not throw. */
    public void onRollback(Runnable action) {
        undo.add(action);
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
     */
    public void commit(Runnable validate, Runnable checkCanceled, boolean isSynchronous) {
        try {
            List<ProjectEdits.TableChanges> all = tables.values().stream()
                    .filter(table -> !table.changes().isEmpty())
                    .map(table -> new ProjectEdits.TableChanges(
                            table.descriptor(), table.changes().values()))
                    .toList();
            if (!all.isEmpty()) {
                editor.project().commit(all, validate, checkCanceled);
            }
            undo.clear();
            tables.clear();
            characters = 0;
            unlockFrom(0);
            audits.forEach(Runnable::run);
            audits.clear();
            if (isSynchronous && !all.isEmpty()) {
                editor.project().sync();
            }
        } finally {
            rollBackTo(0);
        }
    }
}
