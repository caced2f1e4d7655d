package io.millrace.sql.session;

import io.millrace.access.Role;
import io.millrace.base.privileges.Privilege;
import io.millrace.serve.table.ReadPoint;
import io.millrace.serve.table.TableDescriptor;
import io.millrace.serve.table.TableMoment;
import io.millrace.sql.edit.DdlTransaction;
import io.millrace.sql.edit.Editor;
import io.millrace.sql.edit.ForeignKeys;
import io.millrace.sql.edit.PendingWrites;
import io.millrace.sql.edit.ProjectEdits;
import io.millrace.sql.edit.RowExpression;
import io.millrace.sql.edit.RowLocks;
import io.millrace.sql.edit.Sequences;
import io.millrace.sql.edit.TableRules;
import io.millrace.sql.edit.TableView;
import io.millrace.sql.edit.WriteSet;
import io.millrace.sql.table.SqlTable;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** A session's access to editable tables: its rights, its isolation from other writers, and what it has not committed yet. */
final class Writes implements ForeignKeys.Tables {

    private final Session session;
    private final Editor editor;
    private final PendingWrites pending;
    private final ForeignKeys foreignKeys;

    /** By name, the tables that a serializable transaction has read, at the moment that it reads. */
    private final Map<String, TableMoment> read = new HashMap<>();

    Writes(Session session, Editor editor, RowLocks locks) {
        this.session = session;
        this.editor = editor;
        this.pending = new PendingWrites(editor, locks);
        this.foreignKeys = new ForeignKeys(pending, this);
    }

    ForeignKeys foreignKeys() {
        return foreignKeys;
    }

    Editor editor() {
        return editor;
    }

    PendingWrites pending() {
        return pending;
    }

    /** A table that the client may write. */
    ProjectEdits.EditableTable table(String verb, String name, Privilege... needed) {
        editor.require(Role.WRITE, verb, name);
        ProjectEdits.EditableTable table = table(name);
        session.rights().require(table.descriptor()); // row counts and key conflicts tell what a table holds
        for (Privilege privilege : needed) {
            session.rights().require(table.descriptor().name(), privilege);
        }
        return table;
    }

    /** An editable table as the transaction has defined it. */
    @Override
    public ProjectEdits.EditableTable table(String name) {
        DdlTransaction ddl = pending.ddl();
        return ddl == null ? editor.project().table(name) : ddl.table(name);
    }

    @Override
    public List<String> referencing(String table) {
        DdlTransaction ddl = pending.ddl();
        return ddl == null ? editor.project().referencing(table) : ddl.referencing(table);
    }

    @Override
    public RowExpression.Environment environment() {
        return session.functions();
    }

    @Override
    public boolean isEditable(String name) {
        try {
            var unused = table(name);
            return true;
        } catch (SqlFailure notEditable) {
            return false;
        }
    }

    Sequences sequences() {
        DdlTransaction ddl = pending.ddl();
        return ddl == null ? editor.project().sequences() : ddl.sequences();
    }

    /** Called before a statement reads the table that it is going to write. Returns the definition to write it with. */
    TableRules begin(String verb, ProjectEdits.EditableTable table) {
        session.requireWritable(verb);
        TableRules rules = pending.enter(table, waiting());
        if (session.transaction().isOpen()) {
            pending.giveUpTurn();
        } else {
            pending.takeTurn(table.descriptor().name(), waiting());
        }
        return rules;
    }

    void lockTable(String verb, String name, boolean waits) {
        String table = table(verb, name).descriptor().name();
        session.requireWritable(verb);
        if (!pending.lockTable(table, waits ? waiting() : null)) {
            throw busy('"' + table + '"');
        }
    }

    static SqlFailure busy(String what) {
        return new SqlFailure(
                SqlState.LOCK_TIMEOUT,
                "could not obtain lock on " + what,
                "pg_stat_activity lists the open transactions.");
    }

    /** What a statement reads that needs no other table. */
    ReadPoint read(ProjectEdits.EditableTable table) {
        String name = table.descriptor().name();
        TableMoment present = table.present();
        return session.transaction().keepsMoment()
                ? session.read(List.of(name))
                : new ReadPoint(Map.of(name, present), List.of());
    }

    TableView view(TableRules rules, ReadPoint point) {
        TableDescriptor table = rules.descriptor();
        TableMoment moment = point.moments().get(table.name());
        PendingWrites.requireSame(table, moment == null ? null : moment.descriptor());
        SqlTable.requireReadable(table.name(), Objects.requireNonNull(moment).state(), moment.isSettled());
        return new TableView(rules, moment, pending);
    }

    /**
     * Locks the rows that a statement has computed from a moment of their table.
     *
     * @return false if one of them has changed since, so that the statement has to start again
     */
    boolean lock(WriteSet changes, TableView view, ProjectEdits.EditableTable table) {
        pending.lock(changes, waiting());
        TableMoment present = table.present();
        PendingWrites.requireSame(view.rules(), table.rules());
        return !mustRepeat(changes.isOutdated(view, present), present.descriptor());
    }

    /** Whether a statement has to start again. Fails if its transaction would read the same again. */
    boolean mustRepeat(boolean isOutdated, TableDescriptor table) {
        if (isOutdated && session.transaction().keepsMoment()) {
            throw conflict("due to concurrent update of \"" + table.name() + "\"");
        }
        session.checkCanceled();
        return isOutdated;
    }

    @Override
    public Runnable waiting() {
        AtomicLong sinceNanos = new AtomicLong();
        return () -> {
            session.cancellation().checkWaiting();
            long timeoutMillis = session.settings().lockMillis();
            sinceNanos.compareAndSet(0, System.nanoTime());
            if (timeoutMillis > 0
                    && TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - sinceNanos.get()) >= timeoutMillis) {
                throw new SqlFailure(
                        SqlState.LOCK_TIMEOUT,
                        "canceling statement due to lock timeout",
                        "Another transaction holds the lock, and has not ended. pg_stat_activity lists it.");
            }
        };
    }

    /** A serializable transaction commits its writes only if no editable table that it has read has changed. */
    void noteSerializableRead(TableMoment table) {
        if (!session.uncommittedTables().hidden().contains(table.descriptor().name())) {
            read.put(table.descriptor().name(), table);
        }
    }

    void commit() {
        try {
            foreignKeys.finish();
        } catch (RuntimeException e) {
            rollBack();
            throw e;
        }
        try (DdlTransaction ddl = pending.commit(
                () -> read.forEach(this::requireUnchanged),
                session::checkCanceled,
                session.settings().commitsSynchronously())) {
            if (ddl != null) {
                awaitReadable(ddl);
            }
        } finally {
            read.clear();
        }
    }

    /** Clients take an error of {@code COMMIT} for a rollback, so that only warns of a pipeline which does not run. */
    private void awaitReadable(DdlTransaction committed) {
        try {
            committed.awaitReadable().forEach(session::warn);
        } catch (SqlFailure e) {
            if (!session.transaction().isOpen()) {
                throw e;
            }
            session.warn(("The transaction is committed: " + e.getMessage() + ". " + Objects.toString(e.hint(), ""))
                    .strip());
        }
    }

    private void requireUnchanged(String name, TableMoment moment) {
        if (!session.transaction().hasReadOnePoint()) {
            throw conflict("because a view that the transaction has read was behind its tables");
        }
        if (editor.isEditable(name) && editor.project().table(name).present().sequence() != moment.sequence()) {
            throw conflict("because \"" + name + "\" has changed since the transaction read it");
        }
    }

    private static SqlFailure conflict(String reason) {
        return new SqlFailure(
                SqlState.TABLE_CHANGED, "could not serialize access " + reason, "Run the transaction again.");
    }

    void rollBack() {
        pending.rollBackTo(0);
        read.clear();
    }
}
