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
import java.util.Set;
import org.apache.kafka.connect.source.SourceRecord;

/** Starts the {@link Fill}s that the tables of a stream need, and tries those again that fail. Used by the stream's thread. */
final class Fills implements AutoCloseable {
    /** Several, so that a small table need not wait for a large one. Each takes a few connections of the database. */
    private static final int MAX_RUNNING = 3;

    private static final Backoff RETRIES = Backoff.exponential(Duration.ofSeconds(1), Duration.ofSeconds(30));

    private final Fill.Context context;
    private final List<Fill> running = new ArrayList<>();

    Fills(Fill.Context context) {
        this.context = context;
    }

    /** @param tables those that are ready for a fill */
    void start(List<StreamTable> tables) throws Exception {
        List<StreamTable> due = new ArrayList<>(tables);
        due.removeIf(table -> table.fill != null || System.nanoTime() - table.fillDueNanos < 0);
        while (!due.isEmpty() && running.size() < MAX_RUNNING) {
            StreamTable first = due.remove(0);
            running.add(
                    first.phase() == Phase.DRAINING
                            ? Fill.drain(context, first)
                            : Fill.copy(context, batch(first, due)));
        }
    }

    /** Takes the tables from a list that can be copied together with one. After a failure, each is copied alone. */
    private static List<StreamTable> batch(StreamTable first, List<StreamTable> due) {
        List<StreamTable> batch = new ArrayList<>(List.of(first));
        Set<String> names = new HashSet<>(first.sourceNames());
        for (StreamTable other : due) {
            if (first.fillFailures + other.fillFailures == 0
                    && other.phase() == Phase.COPYING
                    && Fill.copyConfig(other).equals(Fill.copyConfig(first))
                    && Collections.disjoint(names, other.sourceNames())) {
                batch.add(other);
                names.addAll(other.sourceNames());
            }
        }
        due.removeAll(batch);
        return batch;
    }

    /** Applies what has been read; returns whether there was anything. */
    boolean apply() throws Exception {
        boolean hasRecords = false;
        for (Fill fill : List.copyOf(running)) {
            List<SourceRecord> records = take(fill);
            hasRecords |= !records.isEmpty();
            try {
                if (!records.isEmpty()) {
                    fill.apply(records);
                }
            } catch (LogLostException e) {
                fill.tables().forEach(table -> context.checks().startOver(table, e.reason()));
            }
            if (fill.tables().isEmpty()) {
                running.remove(fill);
                fill.close();
            }
        }
        return hasRecords;
    }

    private List<SourceRecord> take(Fill fill) {
        try {
            return fill.take();
        } catch (Exception e) {
            fill.tables().forEach(table -> fail(table, e));
            context.checks().inspectSoon();
            return List.of();
        }
    }

    private void fail(StreamTable table, Exception failure) {
        LogLostException lost = LogLostException.from(failure);
        if (lost != null && table.phase() == Phase.DRAINING) {
            context.checks().startOver(table, lost.reason());
            return;
        }
        Throwable root = Causes.root(failure);
        table.setFill(null);
        table.fillFailure = new Finding(
                ErrorCode.UNAVAILABLE,
                "Table " + table.name() + " could not be copied: " + Secrets.hide(String.valueOf(root.getMessage())),
                "It will be retried.");
        table.fillDueNanos =
                System.nanoTime() + RETRIES.delay(++table.fillFailures).toNanos();
    }

    @Override
    public void close() throws SQLException {
        for (Fill fill : running) {
            fill.close();
        }
        running.clear();
    }
}
