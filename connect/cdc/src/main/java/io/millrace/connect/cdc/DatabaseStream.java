package io.millrace.connect.cdc;

import io.millrace.base.Pacer;
import io.millrace.connect.cdc.StreamTable.Phase;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads a database's log for all of its tables, and moves each table through its {@link Phase}s. The log is read again from the last
 * boundary when a table joins or leaves. It runs on the feed's thread.
 */
final class DatabaseStream implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DatabaseStream.class);
    /** Between two looks while a table joins, or something else is under way. */
    private static final long BUSY_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final long WRITERS_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final long CLOCK_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long PING_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long QUIET_PING_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(3);
    private static final long RESCAN_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long LAG_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** A connection that delivers no heartbeat for this long is dead. */
    private static final long SILENCE_NANOS = TimeUnit.SECONDS.toNanos(60);

    /** How long a copy waits for the pipelines that are being planned. Each that reads another column would restart it. */
    private static final long PLANNING_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** Catching up for less than this is not reported. */
    private static final long BRIEF_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final String CATCHING_UP = "is catching up with the database's log";

    private final Database database;
    private final Catalog catalog;
    private final StreamState state;
    private final TableChecks checks;
    private final Runnable onConnected;
    private final Semaphore hasRecords = new Semaphore(0);
    private final StreamRequests requests;
    private final Backfill.Context context;
    private final Backfills backfills;
    private final CommitWaits waits;
    private final Pacer.StreamGate gate = Pacer.OF_PROCESS.streamGate();

    /** Whether another thread has asked for something since the last look. */
    private volatile boolean isAsked;

    // Run state.
    private @Nullable Log log;
    private boolean hasConnected;
    private long heardNanos;
    private long writersDueNanos = System.nanoTime();
    private long clockDueNanos = System.nanoTime();
    private long pingDueNanos = System.nanoTime();
    private long lagDueNanos = System.nanoTime();
    private @Nullable Clock clock;

    /** How many inspections there had been when the settings of the log were last compared. */
    private long comparedInspections = -1;

    /** One connection to the log. */
    private record Log(
            Map<String, String> config,
            List<StreamTable> tables,
            LogReader reader,
            LogCursor cursor,
            ChangeRouter router) {}

    /** The database's time when its log ended at a position. */
    private record Clock(long timeMillis, long position) {}

    DatabaseStream(
            Database database,
            Catalog catalog,
            StreamState state,
            TableChecks checks,
            StreamRequests requests,
            Runnable onConnected) {
        this.database = database;
        this.catalog = catalog;
        this.state = state;
        this.checks = checks;
        this.onConnected = onConnected;
        this.requests = requests;
        this.context = new Backfill.Context(database, catalog, state, checks, hasRecords::release);
        this.backfills = new Backfills(context);
        this.waits = new CommitWaits(state.log);
        state.log.onRequest(this::ask);
        requests.onRequest(this::ask);
    }

    private void ask() {
        isAsked = true;
        hasRecords.release();
    }

    /** Runs until it fails, or no reader is left. */
    void run() throws Exception {
        checks.inspectSoon();
        while (true) {
            boolean isBusy = step();
            if (isSteady()) {
                followUntilDue(Objects.requireNonNull(log));
            } else if (!isBusy) {
                var unused = hasRecords.tryAcquire(BUSY_WAIT_NANOS, TimeUnit.NANOSECONDS);
            } else if (Thread.interrupted()) {
                throw new InterruptedException();
            }
        }
    }

    /** Does all that is due; returns whether there may be more. */
    private boolean step() throws Exception {
        hasRecords.drainPermits();
        isAsked = false;
        if (checks.isDue()) {
            checks.inspectAll(log != null && state.offset == null);
            if (hasConnected) {
                catalog.releaseLog();
            }
        }
        ping();
        if (log == null || (hasConnected && !isSteady())) {
            startLog();
        }
        boolean waitsForTurn = isSteady() && gate.waitNanos() > 0;
        boolean isBusy = waitsForTurn || (log != null && readLog(log));
        isBusy |= backfills.apply(log != null && hasConnected ? log.cursor() : null);
        if (log != null && hasConnected) {
            measureLag(log.cursor());
            advanceTables(log.cursor());
            requests.serve(context, log.cursor());
        }
        state.publish();
        if (log != null && hasConnected) {
            waits.serve(catalog, log.cursor());
        }
        state.tables().forEach(this::report);
        return isBusy;
    }

    /** Whether all tables are current, and nobody waits for the stream. */
    private boolean isSteady() {
        return hasConnected
                && comparedInspections == checks.inspections()
                && clock == null
                && state.areAllCurrent()
                && backfills.isEmpty()
                && requests.isEmpty()
                && waits.isEmpty()
                && (state.pause == null || state.pause.isOver());
    }

    /** Only passes transactions on, in the rounds of the {@link Pacer}, until something else is due. */
    private void followUntilDue(Log running) throws Exception {
        boolean hasInput = true;
        for (long leftNanos; !isAsked && isSteady() && (leftNanos = untilDueNanos()) > 0; ) {
            long waitNanos =
                    !hasInput ? leftNanos : running.reader().isFull() ? 0 : Math.min(leftNanos, gate.waitNanos());
            if (waitNanos > 0) {
                hasInput |= hasRecords.tryAcquire(waitNanos, TimeUnit.NANOSECONDS);
            } else if (Thread.interrupted()) {
                throw new InterruptedException();
            } else {
                hasRecords.drainPermits();
                hasInput = false;
                var unused = readLog(running);
                state.publish();
            }
        }
    }

    private long untilDueNanos() {
        long now = System.nanoTime();
        long untilClock = state.log.needsTime() ? clockDueNanos - now : Long.MAX_VALUE;
        return Math.min(checks.untilDueNanos(), Math.min(pingDueNanos - now, untilClock));
    }

    /**
     * Fails when the database has ended its ordinary sessions. PostgreSQL does that first when it shuts down, and then waits until the
     * reader of its log has left.
     */
    private void ping() throws SQLException, InterruptedException {
        if (log != null && System.nanoTime() - pingDueNanos >= 0) {
            catalog.requireAsynchronous();
            state.lag.setClock(catalog.clockMillis());
            state.acknowledge();
            pingDueNanos = System.nanoTime() + (isSteady() ? QUIET_PING_INTERVAL_NANOS : PING_INTERVAL_NANOS);
        }
    }

    /** Without fast heartbeats, the cursor would not reach the end of a quiet log in time. */
    private void measureLag(LogCursor cursor) throws SQLException {
        if (database.hasFastHeartbeats() && System.nanoTime() - lagDueNanos >= 0) {
            long end = catalog.logEnd();
            cursor.await(end);
            state.lag.onPositions(end, Math.max(cursor.position(), catalog.sentPosition()));
            lagDueNanos = System.nanoTime() + LAG_INTERVAL_NANOS;
        }
    }

    /** Connects to the log, or reconnects if it does not deliver exactly the stream's tables. */
    private void startLog() throws Exception {
        List<StreamTable> tables = state.joinedTables().stream()
                .filter(table -> table.phase() != Phase.IMPORTED)
                .toList();
        if (state.names == null || tables.stream().noneMatch(DatabaseStream::isPublished) || checks.isFresh()) {
            return;
        }
        comparedInspections = checks.inspections();
        Map<String, String> config = database.logConfig(
                catalog,
                state.names,
                tables.stream().map(table -> table.selection).toList(),
                state.log.name());
        if (log != null
                && log.config().equals(config)
                && log.tables().equals(tables)
                && tables.stream().allMatch(table -> table.isStreamed)) {
            return;
        }
        stopLog();
        state.storeNextOffset();
        state.write(false);
        catalog.requireAsynchronous();
        checks.require(catalog.awaitRelease());
        String diverged = state.offset == null ? null : catalog.whyDiverged(state.offset);
        if (diverged != null) {
            throw new LogLostException(diverged);
        }
        LogCursor cursor = catalog.cursor(state.offset);
        tables.forEach(table -> table.isStreamed = true);
        LogReader reader = database.readLog(config, state.offset, hasRecords::release);
        state.onStored(reader::acknowledge);
        log = new Log(config, tables, reader, cursor, new ChangeRouter(state, checks, catalog, tables, null));
    }

    private void stopLog() {
        if (log != null) {
            log.reader().close();
            log.router().close();
        }
        log = null;
        hasConnected = false;
        clock = null;
        for (StreamTable table : state.tables()) {
            table.rollBack();
            table.isStreamed = false;
            table.horizon = StreamTable.NO_HORIZON;
            if (table.widening != null) {
                table.widening.horizon = StreamTable.NO_HORIZON;
            }
        }
    }

    private static boolean isPublished(StreamTable table) {
        return table.inspection != null && table.inspection.gap() == null;
    }

    /** Applies what the log has delivered; returns whether that was more than heartbeats. */
    private boolean readLog(Log running) throws Exception {
        List<SourceRecord> records;
        try {
            records = running.reader().take();
        } catch (Exception e) {
            throw Objects.requireNonNullElse(LogLostException.from(e), e);
        }
        if (records.isEmpty()
                && hasConnected
                && database.hasFastHeartbeats()
                && System.nanoTime() - heardNanos > SILENCE_NANOS) {
            throw new MillraceException(ErrorCode.UNAVAILABLE, "the database has sent nothing for a minute");
        }
        catalog.awaitVisible(records);
        running.router().applyUnread(running.reader().takeUnread());
        LogCursor cursor = running.cursor();
        boolean hasChanges = false;
        for (SourceRecord record : records) {
            RecordKind kind = RecordKind.of(record);
            hasChanges |= kind != RecordKind.HEARTBEAT || !hasConnected;
            if (kind == RecordKind.ROW) {
                state.lag.onChange(ChangeRecords.timeMillis((Struct) record.value()));
            }
            if (state.pause != null) {
                state.pause.before(record, kind, cursor, state);
            }
            if (cursor.advance(record, kind)) {
                running.router().endTransaction();
                state.commit(cursor.offset());
                passHorizons(running.tables(), cursor.position());
            } else if (!cursor.isReplaying()) {
                running.router().apply(record, kind);
            }
            if (!hasConnected && state.offset != null && kind != RecordKind.OTHER) {
                hasConnected = true;
                onConnected.run();
                if (!state.tables().stream().allMatch(DatabaseStream::isPublished)) {
                    checks.inspectSoon();
                }
            }
        }
        state.lag.afterRead();
        if (!records.isEmpty()) {
            heardNanos = System.nanoTime(); // applying them can take long
        }
        if (hasChanges) {
            pingDueNanos -= Math.max(0, pingDueNanos - System.nanoTime() - PING_INTERVAL_NANOS);
            gate.takeTurn();
        }
        return hasChanges;
    }

    /** Called between two transactions. */
    private void passHorizons(List<StreamTable> tables, long position) throws InterruptedException {
        if (clock != null && clock.position() <= position) {
            state.timeMillis = Math.max(state.timeMillis, clock.timeMillis());
            clock = null;
        }
        for (StreamTable table : tables) {
            if (table.isStreamed && table.widening != null && table.widening.horizon <= position) {
                table.passWidening(state.log);
            }
            if (table.horizon > position || !table.isStreamed) {
                continue;
            }
            if (table.awaitsNewReader()) {
                table.mayBeSkipped = false;
                table.isStreamed = false;
            } else if (table.phase() == Phase.WAITING && table.selection.copies()) {
                beginCopy(table);
            } else if (table.keyless != null && !table.keyless.endRound(state)) {
                table.backfillDueNanos = System.nanoTime() + RESCAN_PAUSE_NANOS;
                beginCopy(table);
            } else {
                table.enter(Phase.CURRENT);
            }
        }
    }

    private void beginCopy(StreamTable table) throws InterruptedException {
        if (table.hasOutdatedKeys) {
            // Deleting the old form of a key after its new form was written would delete the row.
            state.log.forEachKeyWhere(table.topic, headers -> true, key -> state.deleteUncopied(table, key));
            table.hasOutdatedKeys = false;
        }
        table.enter(Phase.COPYING);
        table.copy = new StreamTable.Copy(state.log.end(table.topic), Map.of(), state.log.isEmpty(table.topic), 0);
    }

    /** Sets the horizons that are missing, and starts backfills. */
    private void advanceTables(LogCursor cursor) throws Exception {
        boolean looksForWriters = System.nanoTime() - writersDueNanos >= 0;
        if (looksForWriters) {
            writersDueNanos = System.nanoTime() + WRITERS_INTERVAL_NANOS;
        }
        List<StreamTable> unmarked = new ArrayList<>();
        List<StreamTable> unfilled = new ArrayList<>();
        List<Widening> widenings = advanceWidenings(looksForWriters, unfilled);
        for (StreamTable table : state.tables()) {
            boolean isRead = isRead(table);
            Phase phase = table.phase();
            boolean isFilled = table.backfill != null && table.widening == null;
            if (!table.isStreamed || table.horizon != StreamTable.NO_HORIZON || isFilled) {
                continue;
            }
            if (phase == Phase.CATCHING_UP) {
                unmarked.add(table);
            } else if (phase == Phase.WAITING
                    && isRead
                    && (table.schema != null || !table.selection.copies())
                    && !awaitsReaders(table, table.nanosInPhase(), looksForWriters)
                    && haveWritersEnded(table, looksForWriters)) {
                unmarked.add(table);
            } else if (phase == Phase.DRAINING && table.awaitsNewReader()) {
                if (isRead && haveWritersEnded(table, looksForWriters)) {
                    unmarked.add(table);
                }
            } else if (isRead
                    && (phase == Phase.COPYING
                            || (phase == Phase.DRAINING && haveWritersEnded(table, looksForWriters)))) {
                unfilled.add(table);
            }
        }
        boolean readsClock = clock == null && System.nanoTime() - clockDueNanos >= 0 && state.log.needsTime();
        if (readsClock || !unmarked.isEmpty() || !widenings.isEmpty()) {
            long timeMillis = readsClock ? catalog.clockMillis() : 0;
            long position = catalog.markLog(cursor.position());
            cursor.await(position);
            unmarked.forEach(table -> table.horizon = position);
            widenings.forEach(widening -> widening.horizon = position);
            if (readsClock) {
                clock = new Clock(timeMillis, position);
                clockDueNanos = System.nanoTime() + CLOCK_INTERVAL_NANOS;
            }
        }
        if (!cursor.isInTransaction()) {
            passHorizons(state.tables(), cursor.position());
        }
        backfills.start(unfilled);
    }

    /**
     * Returns the widenings that need a horizon. Their tables have been published all along, so no open transaction is waited for.
     *
     * @param unfilled gets the tables that need a backfill
     */
    private List<Widening> advanceWidenings(boolean looks, List<StreamTable> unfilled) {
        List<Widening> unmarked = new ArrayList<>();
        for (StreamTable table : state.tables()) {
            Widening widening = table.widening;
            if (widening == null || widening.horizon != StreamTable.NO_HORIZON || !table.isStreamed || !isRead(table)) {
                continue;
            }
            if (widening.phase() == Phase.COPYING) {
                unfilled.add(table);
            } else if (widening.phase() == Phase.CATCHING_UP || !awaitsReaders(table, widening.nanosInPhase(), looks)) {
                unmarked.add(widening);
            }
        }
        return unmarked;
    }

    private static boolean isRead(StreamTable table) {
        return isPublished(table) && !table.readers.isEmpty();
    }

    private boolean awaitsReaders(StreamTable table, long waitedNanos, boolean looks) {
        return !table.keepsAllColumns() && waitedNanos < PLANNING_NANOS && (!looks || state.log.expectsReaders());
    }

    /** The changes that a transaction made before its table was published are not in the log, so a backfill has to see them. */
    private boolean haveWritersEnded(StreamTable table, boolean looks) throws SQLException {
        Set<String> awaited = table.writers;
        if (awaited == null || (looks && !awaited.isEmpty())) {
            Set<String> open = new HashSet<>(
                    catalog.writers(Objects.requireNonNull(table.inspection).tables()));
            if (awaited != null) {
                open.retainAll(awaited);
            }
            table.writers = open;
            return open.isEmpty();
        }
        return awaited.isEmpty();
    }

    private void report(StreamTable table) {
        String ofAll = table.readers.isEmpty() ? null : progress(table);
        String ofWidening = table.widening == null ? ofAll : progress(table, table.widening);
        if (ofWidening != null && table.progress != null && table.progress.takeLogTurn(System.nanoTime())) {
            LOG.info("Table {} {}.", table.name(), ofWidening);
        }
        for (TableReader reader : table.readers) {
            boolean isHeldBack = table.holdsBack(reader);
            String progress = isHeldBack ? ofWidening : ofAll;
            reader.reader()
                    .reportProgress(
                            progress == null ? null : "Table " + reader.table().name() + " " + progress + ".");
            reader.reader().reportLag(state.lag.millis());
            if (hasConnected && table.isStreamed && table.phase() == Phase.CURRENT && !table.isPartial && !isHeldBack) {
                reader.reader().admit();
            }
        }
    }

    private static String progress(StreamTable table, Widening widening) {
        return widening.phase() == Phase.CATCHING_UP ? CATCHING_UP : copyProgress(table);
    }

    private static String copyProgress(StreamTable table) {
        return table.progress == null
                ? "is waiting for its turn to be copied"
                : "is being copied from the database: " + table.progress.text(table.copiedRows, System.nanoTime());
    }

    private @Nullable String progress(StreamTable table) {
        return switch (table.phase()) {
            case CURRENT -> null;
            case CATCHING_UP -> table.nanosInPhase() < BRIEF_NANOS ? null : CATCHING_UP;
            case COPYING -> copyProgress(table);
            case IMPORTED, DRAINING -> "is moving to the stream of its database";
            case WAITING -> {
                if (table.inspection != null && !isPublished(table)) {
                    yield state.offset == null
                            ? "is waiting for the replication slot or a lock, to be added to the publication"
                            : "is waiting for a lock, to be added to the publication";
                }
                yield table.writers == null || table.writers.isEmpty()
                        ? "is joining the stream of its database"
                        : "is waiting for open transactions that have written to it";
            }
        };
    }

    @Override
    public void close() throws SQLException {
        if (log != null) {
            log.reader().stop();
        }
        try {
            backfills.close();
        } finally {
            stopLog();
        }
    }
}
