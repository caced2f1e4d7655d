package io.millrace.sql.session;

import io.millrace.serve.table.ReadPoint;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A session's transaction: which moment it reads, when its writes commit, and how long settings and cursors last. Outside {@code BEGIN}, the
 * statements up to the end of a query message or to a Sync form an implicit one.
 */
public final class Transaction {
    private final Runnable onEnd;
    private final Settings initial;
    private final List<Savepoint> savepoints = new ArrayList<>();
    private Settings settings;

    /** Without what {@code SET LOCAL} has changed. */
    private Settings lasting;

    private boolean hasFailed;
    private @Nullable ReadPoint point;

    /** Null where nothing can be written. */
    private @Nullable Writes writes;

    /** @param name null for the beginning of the transaction */
    private record Savepoint(@Nullable String name, Settings settings, Settings lasting, int writes) {}

    Transaction(Settings initial, Runnable onEnd) {
        this.initial = initial;
        this.settings = initial;
        this.lasting = initial;
        this.onEnd = onEnd;
    }

    public boolean isOpen() {
        return !savepoints.isEmpty();
    }

    public boolean hasFailed() {
        return hasFailed;
    }

    void writeWith(Writes newWrites) {
        writes = newWrites;
    }

    /** A statement has failed. What nothing can commit any more is rolled back at once, so that its locks hold nobody up. */
    public void fail() {
        hasFailed = isOpen();
        rollBackWrites(isOpen() ? savepoints.get(savepoints.size() - 1).writes() : 0);
    }

    private void rollBackWrites(int mark) {
        if (writes != null) {
            writes.pending().rollBackTo(mark);
        }
    }

    /** Commits the implicit transaction, unless {@code BEGIN} has taken it over. */
    public void endImplicit() {
        if (writes != null && !isOpen()) {
            writes.commit();
        }
    }

    boolean isSerializable() {
        return isOpen() && settings.get(Settings.ISOLATION).equals("serializable");
    }

    Settings settings() {
        return settings;
    }

    /** @param value null for the one that the session began with */
    void set(String name, @Nullable String value, boolean isLocal) {
        String wanted = value == null ? initial.get(name) : value;
        if (isLocal) {
            requireOpen("a setting for one transaction");
        }
        settings = settings.with(name, wanted);
        lasting = isLocal ? lasting : lasting.with(name, wanted);
        if (name.equalsIgnoreCase(Settings.DEFAULT_ISOLATION)) {
            set(Settings.ISOLATION, wanted, isLocal);
        } else if (name.equalsIgnoreCase(Settings.DEFAULT_READ_ONLY)) {
            set(Settings.READ_ONLY, wanted, isLocal);
        }
    }

    void resetAll() {
        settings = initial;
        lasting = initial;
    }

    /** Whether all its statements read the moment of the first. */
    boolean keepsMoment() {
        return isOpen() && !settings.get(Settings.ISOLATION).startsWith("read");
    }

    /** What all statements of a transaction that {@linkplain #keepsMoment keeps its moment} read. */
    ReadPoint point(Supplier<ReadPoint> first) {
        point = Objects.requireNonNullElseGet(point, first);
        return point;
    }

    void begin() {
        if (!isOpen()) {
            savepoints.add(new Savepoint(null, settings, lasting, 0));
            if (writes != null) {
                writes.pending().giveUpTurn();
            }
            settings = settings.with(Settings.ISOLATION, settings.get(Settings.DEFAULT_ISOLATION));
        }
    }

    /** Whether it was committed. */
    boolean end(boolean commits) {
        boolean isCommitted = false;
        try {
            if (commits && !hasFailed) {
                if (writes != null) {
                    writes.commit();
                }
                isCommitted = true;
            } else if (writes != null) {
                writes.rollBack();
            }
            return isCommitted;
        } finally {
            if (isOpen() && !isCommitted) {
                lasting = savepoints.get(0).lasting();
            }
            settings = lasting;
            savepoints.clear();
            hasFailed = false;
            point = null;
            onEnd.run();
        }
    }

    void save(String name) {
        requireOpen("SAVEPOINT");
        Session.requireRoom(savepoints.size(), Session.MAX_NAMES, "savepoints");
        savepoints.add(new Savepoint(
                name, settings, lasting, writes == null ? 0 : writes.pending().mark()));
    }

    void release(String name) {
        savepoints.subList(find(name), savepoints.size()).clear();
    }

    void rollBackTo(String name) {
        int place = find(name);
        savepoints.subList(place + 1, savepoints.size()).clear();
        settings = savepoints.get(place).settings();
        lasting = savepoints.get(place).lasting();
        rollBackWrites(savepoints.get(place).writes());
        hasFailed = false;
    }

    private int find(String name) {
        int place = savepoints.stream().map(Savepoint::name).toList().lastIndexOf(name);
        if (place < 0) {
            throw new SqlFailure(SqlState.UNKNOWN_SAVEPOINT, "savepoint \"" + name + "\" does not exist");
        }
        return place;
    }

    void requireOpen(String what) {
        if (!isOpen()) {
            throw new SqlFailure(SqlState.NO_TRANSACTION, what + " needs a transaction", "Send BEGIN first.");
        }
    }
}
