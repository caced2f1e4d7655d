package io.millrace.sql.table;

import io.millrace.serve.store.UnreadableRowsException;
import io.millrace.serve.table.ChangeFilter;
import io.millrace.serve.table.QueryException;
import io.millrace.serve.table.RowCondition;
import io.millrace.serve.table.ServedTable;
import io.millrace.serve.table.StoredRow;
import io.millrace.serve.table.TableChange;
import io.millrace.serve.table.TableMoment;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import io.millrace.sql.type.ResultColumn;
import io.millrace.sql.type.SqlType;
import java.time.Duration;
import java.time.ZoneId;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The result of a {@code SUBSCRIBE}: the rows that are there, then every change, without an end. */
public final class Subscription implements Rows {

    private static final long MAX_WAITING_BYTES = 64 << 20;
    private static final int CHANGE_OVERHEAD_BYTES = 100;
    private static final long CHECK_MILLIS = 100;
    private static final Duration COMMIT_CHECK = Duration.ofMillis(5);

    private final SubscribeSyntax request;
    private final ServedTable served;
    private final RowCondition visible;
    private final ChangeFilter filter;
    private final int[] selected;
    private final Cancellation cancellation;
    private final Supplier<List<String>> staleness;
    private final Consumer<String> warn;
    private final TableChange.Listener listener = this::changed;
    private final BlockingQueue<Waiting> waiting = new LinkedBlockingQueue<>();
    private final AtomicLong waitingBytes = new AtomicLong();
    private Iterator<StoredRow> snapshot = Collections.emptyIterator();
    private @Nullable Long snapshotEpoch;
    private @Nullable Change ahead;
    private @Nullable Waiting taken;
    private Iterator<TableChange> ofPolicies = Collections.emptyIterator();
    private long checkedNanos = System.nanoTime();
    private List<String> reported = List.of();
    private volatile boolean isTooSlow;

    /** Changes are filtered when they are taken, since the table is locked while they are added. */
    private record Waiting(@Nullable Long epoch, TableChange change) {}

    /** @param json the row, or the key of one that was deleted unless the key is hidden */
    private record Change(
            @Nullable Long epoch,
            String operation,
            byte[] json,
            @Nullable String opaqueKey) {}

    /** The values of a statement's parameters. */
    public record Parameters(List<SqlType> types, List<@Nullable Object> values, ZoneId zone) {}

    /** @param warn sends a warning to the client; called on the thread that takes the rows */
    public Subscription(
            SubscribeSyntax request,
            Parameters parameters,
            SqlTables tables,
            Cancellation cancellation,
            Consumer<String> warn) {
        this.staleness = () -> tables.staleness(request.table().served());
        this.warn = warn;
        this.request = request;
        this.served = request.table().served();
        this.selected = request.selected();
        this.cancellation = cancellation;
        this.visible = request.table().visibleRows();
        this.filter =
                checked(() -> request.filter(visible, parameters.types(), parameters.values(), parameters.zone()));
        request.table().requireReadable();
        TableMoment moment = filter.listen(listener, Long.MAX_VALUE).moment();
        snapshotEpoch = moment.epoch();
        try {
            snapshot = checked(() -> begin(moment));
            reportStaleness();
        } catch (RuntimeException e) {
            served.unlisten(listener);
            throw e;
        }
    }

    private Iterator<StoredRow> begin(TableMoment moment) {
        if (!request.hasSnapshot()) {
            filter.skip(moment);
            return Collections.emptyIterator();
        }
        moment.warnings().forEach(warn);
        return filter.snapshot(moment);
    }

    private static <T> T checked(Supplier<T> step) {
        try {
            return step.get();
        } catch (UnreadableRowsException e) {
            throw SqlTable.unreadable(e);
        } catch (QueryException e) {
            throw new SqlFailure(SqlState.LIMIT_EXCEEDED, String.valueOf(e.getMessage()), e.hint());
        }
    }

    private void reportStaleness() {
        List<String> warnings = staleness.get();
        warnings.stream().filter(warning -> !reported.contains(warning)).forEach(warn);
        reported = warnings;
    }

    private void changed(TableChange change) {
        if (isTooSlow || waitingBytes.addAndGet(bytes(change)) > MAX_WAITING_BYTES) {
            isTooSlow = true;
            waiting.clear();
        } else {
            waiting.add(new Waiting(served.epoch(), change));
        }
    }

    private static long bytes(TableChange change) {
        return (long) json(change).length + CHANGE_OVERHEAD_BYTES;
    }

    private static byte[] json(TableChange change) {
        StoredRow affected = change.affected();
        return affected != null ? affected.json() : Objects.requireNonNullElse(change.row(), change.key());
    }

    @Override
    public List<ResultColumn> columns() {
        return request.columns();
    }

    @Override
    public boolean wouldWait() {
        return !checked(() -> advance(0));
    }

    @Override
    public @Nullable Object[] next() {
        do {
            check();
        } while (!checked(() -> advance(CHECK_MILLIS)));
        Change change = Objects.requireNonNull(ahead);
        ahead = null;
        int first = change.opaqueKey() == null ? 2 : 3;
        Object[] row = new Object[first + selected.length];
        row[0] = change.epoch();
        row[1] = change.operation();
        row[2] = change.opaqueKey();
        System.arraycopy(request.table().values(change.json(), selected), 0, row, first, selected.length);
        return row;
    }

    /** Looks for the next row among those that are there, or that arrive first within a time; whether it has one. */
    private boolean advance(long waitMillis) {
        if (ahead == null && snapshot.hasNext()) {
            StoredRow row = snapshot.next();
            ahead = new Change(snapshotEpoch, "snapshot", row.json(), row.opaqueKey());
        }
        for (int left = Math.max(1, waiting.size()); ahead == null && left > 0; left--) {
            snapshot = Collections.emptyIterator(); // lets its rows go
            if (!ofPolicies.hasNext()) {
                taken = taken != null ? taken : poll(waitMillis);
                if (taken != null) {
                    awaitCommit(taken.change());
                }
                ofPolicies = filter.followPolicies(() -> Optional.ofNullable(taken != null ? taken : waiting.peek())
                        .map(Waiting::change)
                        .orElse(null));
            }
            Waiting next = taken;
            if (ofPolicies.hasNext()) {
                ahead = shown(next == null ? served.epoch() : next.epoch(), ofPolicies.next());
            } else if (next == null) {
                break;
            } else {
                taken = null;
                waitingBytes.addAndGet(-bytes(next.change()));
                TableChange change = filter.apply(next.change());
                ahead = change == null ? null : shown(next.epoch(), change);
            }
        }
        return ahead != null;
    }

    private static Change shown(@Nullable Long epoch, TableChange change) {
        StoredRow affected = change.affected();
        return new Change(
                epoch, change.operation().word(), json(change), affected == null ? null : affected.opaqueKey());
    }

    /** A change waits for its commit to end, unless too many could pile up meanwhile. */
    private void awaitCommit(TableChange change) {
        while (waitingBytes.get() < MAX_WAITING_BYTES / 4
                && !Thread.currentThread().isInterrupted()) {
            if (served.awaitCommitted(change, COMMIT_CHECK)) {
                return;
            }
            check();
        }
        served.reveal(change);
    }

    private @Nullable Waiting poll(long waitMillis) {
        try {
            return waiting.poll(waitMillis, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new SqlFailure(SqlState.CANCELED, "the server is stopping");
        }
    }

    private void check() {
        if (TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - checkedNanos) < CHECK_MILLIS) {
            return;
        }
        cancellation.checkEndless();
        checkedNanos = System.nanoTime();
        if (isTooSlow) {
            throw new SqlFailure(
                    SqlState.LIMIT_EXCEEDED,
                    "the subscription has fallen more than " + (MAX_WAITING_BYTES >> 20) + " MB behind",
                    "Subscribe again, or read the table's topic, which waits for slow readers.");
        } else if (served.hasEnded()) {
            throw new SqlFailure(
                    SqlState.TABLE_CHANGED,
                    "table \"" + served.descriptor().name() + "\" was removed or rebuilt, or has other columns now",
                    "Subscribe again.");
        }
        if (!request.table().hasPoliciesOf(visible)) {
            throw new SqlFailure(
                    SqlState.TABLE_CHANGED,
                    "the policies of table \"" + served.descriptor().name() + "\" have changed",
                    "Subscribe again.");
        }
        request.table().requireReadable();
        reportStaleness();
    }

    @Override
    public void close() {
        served.unlisten(listener);
    }
}
