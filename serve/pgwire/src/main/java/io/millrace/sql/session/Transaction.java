package io.millrace.sql.session;

import io.millrace.serve.table.HeldPoint;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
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
    private @Nullable HeldPoint point;
    private @Nullable Instant startTime;
    private @Nullable Instant statementTime;

    /** Whether the present message has several statements, to which {@code SET LOCAL} applies as it does after {@code BEGIN}. */
    private boolean isImplicitBlock;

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
        if (!isOpen()) {
            if (writes != null) {
                writes.rollBack();
            }
            reset();
        }
    }

    /** What {@code now()} gives. */
    public Instant startTime() {
        startTime = Objects.requireNonNullElseGet(startTime, Transaction::now);
        return startTime;
    }

    Instant statementTime() {
        return Objects.requireNonNullElseGet(statementTime, this::startTime);
    }

    void beginStatement() {
        statementTime = startTime == null ? startTime() : now();
    }

    private static Instant now() {
        return Instant.now().truncatedTo(ChronoUnit.MICROS);
    }

    void setImplicitBlock(boolean isBlock) {
        isImplicitBlock = isBlock;
    }

    boolean isInBlock() {
        return isOpen() || isImplicitBlock;
    }

    void requireBlock(String what) {
        if (!isImplicitBlock) {
            requireOpen(what);
        }
    }

    private void reset() {
        settings = lasting;
        startTime = null;
        if (point != null) {
            point.close();
            point = null;
        }
    }

    /** {@code AND CHAIN}: ends the transaction, and begins one with the same modes. */
    boolean chain(boolean commits) {
        requireOpen("AND CHAIN");
        Settings before = settings;
        boolean isCommitted = end(commits);
        begin();
        keepModes(before);
        return isCommitted;
    }

    private void keepModes(Settings before) {
        for (String mode : List.of(Settings.ISOLATION, Settings.READ_ONLY)) {
            settings = settings.with(mode, before.get(mode));
        }
    }

    boolean hasReadOnePoint() {
        return point == null || point.isConsistent();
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
        if (!isOpen()) {
            reset();
        }
    }

    boolean isSerializable() {
        return isInBlock() && settings.get(Settings.ISOLATION).equals("serializable");
    }

    Settings settings() {
        return settings;
    }

    /** @param value null for the one that the session began with */
    void set(String name, @Nullable String value, boolean isLocal) {
        String wanted = value == null ? initial.get(name) : value;
        if (isLocal) {
            requireBlock("a setting for one transaction");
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
        Settings before = settings;
        settings = initial;
        lasting = initial;
        if (isInBlock()) {
            keepModes(before);
        }
    }

    /** Whether all its statements read the moment of the first. */
    boolean keepsMoment() {
        return isInBlock() && !settings.get(Settings.ISOLATION).startsWith("read");
    }

    /** What all statements of a transaction that {@linkplain #keepsMoment keeps its moment} read. */
    HeldPoint point(Supplier<HeldPoint> first) {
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
            savepoints.clear();
            hasFailed = false;
            reset();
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
