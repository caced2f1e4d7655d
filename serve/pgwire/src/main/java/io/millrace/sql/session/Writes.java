package io.millrace.sql.session;

import io.millrace.access.Role;
import io.millrace.serve.table.ReadPoint;
import io.millrace.serve.table.TableDescriptor;
import io.millrace.serve.table.TableMoment;
import io.millrace.sql.edit.Editor;
import io.millrace.sql.edit.PendingWrites;
import io.millrace.sql.edit.ProjectEdits;
import io.millrace.sql.edit.RowLocks;
import io.millrace.sql.edit.WriteSet;
import io.millrace.sql.table.SqlTable;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** A session's access to editable tables: its rights, its isolation from other writers, and what it has not committed yet. */
final class Writes {

    private final Session session;
    private final Editor editor;
    private final PendingWrites pending;

    /** By name, the tables that a serializable transaction has read, at the moment that it reads. */
    private final Map<String, TableMoment> read = new HashMap<>();

    private boolean keepsDefinitions;

    Writes(Session session, Editor editor, RowLocks locks) {
        this.session = session;
        this.editor = editor;
        this.pending = new PendingWrites(editor, locks);
    }

    Editor editor() {
        return editor;
    }

    PendingWrites pending() {
        return pending;
    }

    /** A table that the client may write. */
    ProjectEdits.EditableTable table(String verb, String name) {
        editor.require(Role.WRITE, verb, name);
        ProjectEdits.EditableTable table = editor.project().table(name);
        session.rights().require(table.descriptor()); // row counts and key conflicts tell what a table holds
        return table;
    }

    /** Called before a statement reads the table that it is going to write. */
    void begin(String verb, ProjectEdits.EditableTable table) {
        session.requireWritable(verb);
        if (session.transaction().isOpen()) {
            pending.giveUpTurn();
        } else {
            pending.takeTurn(table.descriptor().name(), waiting());
        }
    }

    static TableMoment momentOf(TableDescriptor table, ReadPoint point) {
        TableMoment moment = point.moments().get(table.name());
        PendingWrites.requireSame(table, moment == null ? null : moment.descriptor());
        SqlTable.requireReadable(table.name(), Objects.requireNonNull(moment).state(), moment.isSettled());
        return moment;
    }

    /**
     * Locks the rows that a statement has computed from a moment of their table.
     *
     * @return false if one of them has changed since, so that the statement has to start again
     */
    boolean lock(WriteSet changes, TableMoment moment, ProjectEdits.EditableTable table) {
        pending.lock(changes, waiting());
        TableMoment present = table.present();
        PendingWrites.requireSame(moment.descriptor(), present.descriptor());
        boolean isOutdated = changes.isOutdated(moment, present);
        if (isOutdated && session.transaction().keepsMoment()) {
            throw conflict(
                    "due to concurrent update of \"" + moment.descriptor().name() + "\"");
        }
        session.checkCanceled();
        return !isOutdated;
    }

    private Runnable waiting() {
        long timeoutMillis = session.settings().lockMillis();
        AtomicLong sinceNanos = new AtomicLong();
        return () -> {
            session.cancellation().checkWaiting();
            sinceNanos.compareAndSet(0, System.nanoTime());
            if (timeoutMillis > 0
                    && TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - sinceNanos.get()) >= timeoutMillis) {
                throw new SqlFailure(
                        SqlState.LOCK_TIMEOUT,
                        "canceling statement due to lock timeout",
                        "Another transaction has written the same row, and has not ended.");
            }
        };
    }

    /** A serializable transaction commits its writes only if no editable table that it has read has changed. */
    void noteSerializableRead(TableMoment table) {
        read.put(table.descriptor().name(), table);
    }

    /**
     * A definition is about to be dropped or replaced, which nothing undoes. What the same message creates then stays too, since it may be what
     * takes its place.
     */
    void keepDefinitions() {
        commit();
        keepsDefinitions = true;
    }

    /** Has something that was created removed if the transaction rolls back. */
    void onRollback(Runnable removal) {
        if (!keepsDefinitions || session.transaction().isOpen()) {
            pending.onRollback(removal);
        }
    }

    void endMessage() {
        keepsDefinitions = false;
    }

    void commit() {
        try {
            pending.commit(
                    () -> read.forEach(this::requireUnchanged),
                    session::checkCanceled,
                    session.settings().commitsSynchronously());
        } finally {
            read.clear();
        }
    }

    private void requireUnchanged(String name, TableMoment moment) {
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
