package io.millrace.serve.http;

import io.millrace.serve.table.ChangeFilter;
import io.millrace.serve.table.JsonBytes;
import io.millrace.serve.table.QueryException;
import io.millrace.serve.table.ServedTable;
import io.millrace.serve.table.StoredRow;
import io.millrace.serve.table.TableChange;
import io.millrace.serve.table.TableMoment;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * One client's stream of a table's changes.
 *
 * <p>The follower's thread offers changes to a bounded queue and never waits. A client that reads more slowly than the
 * table changes fills the queue; it then gets {@code event: dropped} and the end of the stream, and starts again with
 * a snapshot. Nothing is left out silently.
 */
final class ChangeStream implements TableChange.Listener {

    private static final long STEP_MILLIS = 250;

    private final ServedTable table;
    private final UnaryOperator<byte[]> shown;
    private final ChangeFilter filter;
    private final Supplier<List<String>> staleness;
    private final StreamSlots slots;
    private final long heartbeatMillis;
    private final int queueLimit;
    private final BlockingQueue<TableChange> queue;
    private volatile boolean overflowed;

    ChangeStream(
            ServedTable table,
            ChangeFilter filter,
            Supplier<List<String>> staleness,
            StreamSlots slots,
            int queueLimit,
            long heartbeatMillis) {
        this.staleness = staleness;
        this.table = table;
        this.shown = table.forHttp();
        this.filter = filter;
        this.slots = slots;
        this.queueLimit = queueLimit;
        this.heartbeatMillis = heartbeatMillis;
        this.queue = new ArrayBlockingQueue<>(queueLimit);
    }

    @Override
    public void changed(TableChange change) {
        if (!overflowed && !queue.offer(change)) {
            overflowed = true;
            queue.clear();
        }
    }

    /**
     * Writes the changes from now on.
     *
     * @param known the number of the last change that the client has; null if it has none
     */
    void write(EventStream events, boolean withSnapshot, @Nullable Long known)
            throws IOException, InterruptedException {
        ServedTable.Snapshot snapshot = table.listen(this, known == null ? Long.MAX_VALUE : known);
        try {
            if (known != null) {
                catchUp(events, snapshot.missed());
            }
            TableMoment moment = snapshot.moment();
            long rows = 0;
            List<String> warnings = List.of();
            if (withSnapshot) {
                TableMoment recent = moment.recent();
                for (Iterator<StoredRow> each = filter.snapshot(recent); each.hasNext(); rows++) {
                    events.event("snapshot", snapshotData(each.next()));
                }
                warnings = recent.size() == moment.size()
                        ? moment.warnings()
                        : List.of(String.format(
                                Locale.ROOT,
                                "The snapshot has the newest %,d rows only. SQL reads the older ones.",
                                recent.size()));
            } else {
                filter.skip(moment);
            }
            events.event("ready", moment.sequence(), readyData(rows, moment.sequence(), warnings));
            events.flush();
            follow(events);
        } catch (QueryException e) {
            events.event("dropped", told(String.valueOf(e.getMessage()), e.hint()));
            events.flush();
        } finally {
            table.unlisten(this);
        }
    }

    private void catchUp(EventStream events, @Nullable List<TableChange> missed) throws IOException {
        if (missed == null) {
            events.event(
                    "missed",
                    told(
                            "Some changes after this client's last one are no longer available.",
                            "Discard the rows you have, and connect with ?snapshot=true to get the current ones."));
            return;
        }
        for (TableChange change : missed) {
            send(events, filter.applyEarlier(change));
        }
    }

    /** Whether there was a change to send. */
    private boolean send(EventStream events, @Nullable TableChange change) throws IOException {
        if (change != null) {
            events.event("change", change.sequence(), changeData(change));
        }
        return change != null;
    }

    private void follow(EventStream events) throws IOException, InterruptedException {
        List<TableChange> taken = new ArrayList<>();
        long quietSince = System.nanoTime();
        List<String> reported = List.of();
        long checkedNanos = System.nanoTime() - TimeUnit.MILLISECONDS.toNanos(STEP_MILLIS);
        while (slots.open()) {
            if (System.nanoTime() - checkedNanos >= TimeUnit.MILLISECONDS.toNanos(STEP_MILLIS)) {
                checkedNanos = System.nanoTime();
                reported = reportStaleness(events, reported);
            }
            TableChange first = queue.poll(STEP_MILLIS, TimeUnit.MILLISECONDS);
            byte[] end = first == null || overflowed ? end() : null;
            if (end != null) {
                events.event("dropped", end);
                events.flush();
                return;
            }
            boolean hasSent = false;
            if (first != null) {
                taken.add(first);
                queue.drainTo(taken);
                for (TableChange change : taken) {
                    hasSent |= send(events, filter.apply(change));
                }
                taken.clear();
            }
            if (hasSent) {
                events.flush();
                quietSince = System.nanoTime();
            } else if (System.nanoTime() - quietSince >= TimeUnit.MILLISECONDS.toNanos(heartbeatMillis)) {
                events.heartbeat();
                quietSince = System.nanoTime();
            }
        }
    }

    private List<String> reportStaleness(EventStream events, List<String> reported) throws IOException {
        List<String> warnings = staleness.get();
        if (!warnings.equals(reported)) {
            events.event("warnings", JsonResponses.bytes(Map.of("warnings", warnings)));
            events.flush();
        }
        return warnings;
    }

    /** Why the stream ends here, or null if it goes on. */
    private byte @Nullable [] end() {
        if (overflowed) {
            return told(
                    "This client reads more slowly than the table changes: " + queueLimit + " changes were waiting.",
                    "Connect again with ?snapshot=true to start from the current rows.");
        }
        return table.hasEnded()
                ? told(
                        "The table is not served any more, has other columns, or is being rebuilt from its topic.",
                        "GET /api/tables lists the tables.")
                : null;
    }

    private static byte[] told(String reason, String hint) {
        return new JsonBytes()
                .ascii("{\"reason\":")
                .quoted(reason)
                .ascii(",\"hint\":")
                .quoted(hint)
                .ascii("}")
                .toByteArray();
    }

    private byte[] snapshotData(StoredRow row) {
        JsonBytes json = new JsonBytes().ascii("{\"op\":\"snapshot\",\"key\":");
        json = table.descriptor().appendOnly() ? json.ascii("null") : json.raw(shown.apply(table.keyOf(row)));
        return json.ascii(",\"row\":")
                .raw(shown.apply(filter.project(row.json())))
                .ascii("}")
                .toByteArray();
    }

    private static byte[] readyData(long rows, long sequence, List<String> warnings) {
        JsonBytes json = new JsonBytes()
                .ascii("{\"snapshotRows\":")
                .number(rows)
                .ascii(",\"sequence\":")
                .number(sequence);
        if (!warnings.isEmpty()) {
            json.ascii(",\"warnings\":").raw(JsonResponses.bytes(warnings));
        }
        return json.ascii("}").toByteArray();
    }

    private byte[] changeData(TableChange change) {
        byte[] key = change.key();
        byte[] row = change.row();
        JsonBytes json =
                new JsonBytes().ascii("{\"op\":").quoted(change.operation().word());
        json.ascii(",\"key\":");
        json = key == null ? json.ascii("null") : json.raw(shown.apply(key));
        json.ascii(",\"row\":");
        json = row == null ? json.ascii("null") : json.raw(shown.apply(filter.project(row)));
        return json.ascii(",\"timestamp\":")
                .number(change.timestampMillis())
                .ascii("}")
                .toByteArray();
    }
}
