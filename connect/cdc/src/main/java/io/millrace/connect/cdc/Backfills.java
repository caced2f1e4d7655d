package io.millrace.connect.cdc;

import io.millrace.base.Backoff;
import io.millrace.base.Causes;
import io.millrace.connect.cdc.StreamTable.Phase;
import io.millrace.data.ErrorCode;
import io.millrace.data.Secrets;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Starts the {@link Backfill}s that the tables of a stream need, and tries those again that fail. Used by the stream's thread. */
final class Backfills implements AutoCloseable {
    /** Several, so that a small table need not wait for a large one. Each takes a few connections of the database. */
    private static final int MAX_RUNNING = 3;

    private static final Backoff RETRIES = Backoff.exponential(Duration.ofSeconds(1), Duration.ofSeconds(30));

    private final Backfill.Context context;
    private final List<Backfill> running = new ArrayList<>();

    /** Those with rows that have been fetched and not applied. */
    private final Set<Backfill> fetched = new HashSet<>();

    Backfills(Backfill.Context context) {
        this.context = context;
    }

    boolean isEmpty() {
        return running.isEmpty();
    }

    /** @param tables those that are ready for a backfill */
    void start(List<StreamTable> tables) throws Exception {
        List<StreamTable> due = new ArrayList<>(tables);
        due.removeIf(table -> table.backfill != null || System.nanoTime() - table.backfillDueNanos < 0);
        while (!due.isEmpty() && running.size() < MAX_RUNNING) {
            StreamTable first = due.remove(0);
            if (first.phase() == Phase.DRAINING) {
                running.add(DebeziumBackfill.drain(context, first));
            } else if (PostgresCopy.supports(Backfill.copyConfig(first))) {
                startCopy(new PostgresBackfill(context, first));
            } else {
                startCopy(DebeziumBackfill.copy(context, batch(first, due)));
            }
        }
    }

    private void startCopy(Backfill copy) throws SQLException {
        running.add(copy);
        for (StreamTable table : copy.tables()) {
            long totalRows = 0;
            for (String source : table.sourceNames()) {
                String[] parts = source.split("\\.", 2);
                totalRows += context.catalog().size(parts[0], parts[1]).rows();
            }
            table.copiedRows = Objects.requireNonNull(table.copy).rows();
            table.progress = new CopyProgress(totalRows, table.copiedRows, System.nanoTime());
        }
    }

    /** Takes the tables from a list that can be copied together with one. After a failure, each is copied alone. */
    private static List<StreamTable> batch(StreamTable first, List<StreamTable> due) {
        List<StreamTable> batch = new ArrayList<>(List.of(first));
        Set<String> names = new HashSet<>(first.sourceNames());
        for (StreamTable other : due) {
            if (first.backfillFailures + other.backfillFailures == 0
                    && other.copy != null
                    && Backfill.copyConfig(other).equals(Backfill.copyConfig(first))
                    && Collections.disjoint(names, other.sourceNames())) {
                batch.add(other);
                names.addAll(other.sourceNames());
            }
        }
        due.removeAll(batch);
        return batch;
    }

    /**
     * Applies what has been read; returns whether there was anything.
     *
     * @param cursor null while the log is not read
     */
    boolean apply(@Nullable LogCursor cursor) throws Exception {
        boolean hasRecords = false;
        for (Backfill backfill : List.copyOf(running)) {
            try {
                if (!fetched.contains(backfill) && fetch(backfill)) {
                    fetched.add(backfill);
                }
                if (fetched.contains(backfill) && !backfill.awaitsLog(cursor)) {
                    fetched.remove(backfill);
                    hasRecords = true;
                    backfill.apply();
                }
            } catch (LogLostException e) {
                backfill.tables().forEach(table -> context.checks().startOver(table, e.reason()));
            }
            if (backfill.tables().isEmpty()) {
                running.remove(backfill);
                fetched.remove(backfill);
                backfill.close();
            }
        }
        return hasRecords;
    }

    private boolean fetch(Backfill backfill) {
        try {
            return backfill.fetch();
        } catch (Exception e) {
            backfill.tables().forEach(table -> fail(table, e));
            context.checks().inspectSoon();
            return false;
        }
    }

    private void fail(StreamTable table, Exception failure) {
        LogLostException lost = LogLostException.from(failure);
        if (lost != null && table.phase() == Phase.DRAINING) {
            context.checks().startOver(table, lost.reason());
            return;
        }
        Throwable root = Causes.root(failure);
        table.setBackfill(null);
        table.backfillFailure = new Finding(
                ErrorCode.UNAVAILABLE,
                "Table " + table.name() + " could not be copied: " + Secrets.hide(String.valueOf(root.getMessage())),
                "It will be retried.");
        table.backfillDueNanos =
                System.nanoTime() + RETRIES.delay(++table.backfillFailures).toNanos();
    }

    @Override
    public void close() throws SQLException {
        for (Backfill backfill : running) {
            backfill.close();
        }
        running.clear();
        fetched.clear();
    }
}
