package io.millrace.serve.http;

import io.millrace.access.Claims;
import io.millrace.base.Json;
import io.millrace.base.RowPolicy;
import io.millrace.base.privileges.Privilege;
import io.millrace.data.MillraceException;
import io.millrace.serve.rights.UserRights;
import io.millrace.serve.table.ChangeFilter;
import io.millrace.serve.table.JsonBytes;
import io.millrace.serve.table.QueryException;
import io.millrace.serve.table.ServedTable;
import io.millrace.serve.table.StoredRow;
import io.millrace.serve.table.TableChange;
import io.millrace.serve.table.TableMoment;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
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
final class ChangeStream implements TableChange.Listener, AsyncResponse.Body {
    private static final int CHUNK_BYTES = 32 << 10;

    private final Request request;
    private final ServedTable table;
    private final UnaryOperator<byte[]> shown;
    private final ChangeFilter filter;
    private final HttpApi.Limits limits;
    private final BlockingQueue<TableChange> queue;
    private final Runnable wake;
    private final List<RowPolicy> policies;

    // Run state.
    private ByteArrayOutputStream buffer = new ByteArrayOutputStream();
    private @Nullable Start start;
    private Iterator<TableChange> ofPolicies = Collections.emptyIterator();
    private long snapshotRows;
    private List<String> reported = List.of();
    private boolean hasEnded;
    private volatile List<String> warnings = List.of();
    private volatile long sentNanos = System.nanoTime();
    private volatile boolean overflowed;

    /**
     * What a client asks for.
     *
     * @param known the number of the last change that it has; null if it has none
     * @param rights its rights at the time of the call
     */
    record Request(
            VisibleRows visible,
            ChangeFilter filter,
            boolean withSnapshot,
            @Nullable Long known,
            Supplier<UserRights> rights,
            @Nullable Claims claims) {}

    /** What precedes the changes. */
    private record Start(Iterator<StoredRow> rows, long sequence, List<String> warnings) {}

    /** @param wake called when {@link #next} may have something; it must not block */
    ChangeStream(Request request, HttpApi.Limits limits, Runnable wake) {
        this.request = request;
        this.table = request.visible().table();
        this.shown = table.forHttp();
        this.filter = request.filter();
        this.limits = limits;
        this.wake = wake;
        this.policies = request.visible().condition().policies();
        this.queue = new LinkedBlockingQueue<>(limits.queuedChanges());
    }

    ServedTable table() {
        return table;
    }

    @Override
    public void changed(TableChange change) {
        if (overflowed) {
            return;
        } else if (!queue.offer(change)) {
            overflowed = true;
            queue.clear();
        }
        wake.run();
    }

    /** Starts to listen. It may scan the table. */
    void begin() throws IOException {
        Long known = request.known();
        ServedTable.Snapshot snapshot = filter.listen(this, known == null ? Long.MAX_VALUE : known);
        try {
            if (known != null) {
                // Nobody knows which rows a policy gave the client before, and a needless deletion would reveal a key.
                // A client can name any change, also one from before its grant.
                UserRights rights = request.rights().get();
                boolean canResume = table.descriptor().appendOnly()
                        || (request.visible().condition().isAll()
                                && !rights.hasPolicies(table.descriptor())
                                && rights.has(table.descriptor().name(), Privilege.HISTORY));
                catchUp(canResume ? snapshot.missed() : null);
            }
            start = startAt(snapshot.moment());
        } catch (QueryException e) {
            end("dropped", String.valueOf(e.getMessage()), e.hint());
        }
    }

    private Start startAt(TableMoment whole) {
        if (!request.withSnapshot()) {
            filter.skip(whole);
            return new Start(Collections.emptyIterator(), whole.sequence(), List.of());
        }
        TableMoment moment = whole.where(request.visible().condition());
        TableMoment recent = moment.recent();
        return new Start(
                filter.snapshot(recent),
                moment.sequence(),
                recent.size() == moment.size()
                        ? moment.warnings()
                        : List.of(String.format(
                                Locale.ROOT,
                                "The snapshot has the newest %,d rows only. SQL reads the older ones.",
                                recent.size())));
    }

    private void catchUp(@Nullable List<TableChange> missed) throws IOException {
        if (missed == null) {
            events().event(
                            "missed",
                            told(
                                    "Some changes after this client's last one are no longer available.",
                                    "Discard the rows you have, and connect with ?snapshot=true to get the current ones."));
            return;
        }
        for (TableChange change : missed) {
            send(filter.applyEarlier(change));
        }
    }

    /** Called now and then, from any thread, with the table's present warnings. */
    void tick(List<String> current) {
        boolean isDue = !current.equals(warnings)
                || table.hasEnded()
                || hasExpired()
                || needsHeartbeat()
                || filter.isOutdated();
        warnings = current;
        if (isDue) {
            wake.run();
        }
    }

    private boolean hasExpired() {
        Claims claims = request.claims();
        return claims != null && claims.hasExpired();
    }

    private boolean needsHeartbeat() {
        return System.nanoTime() - sentNanos >= TimeUnit.MILLISECONDS.toNanos(limits.heartbeatMillis());
    }

    @Override
    public byte @Nullable [] next() throws IOException {
        try {
            if (!hasEnded) {
                fill();
            }
        } catch (MillraceException e) {
            end("dropped", String.valueOf(e.getMessage()), "Connect again with ?snapshot=true.");
        } catch (QueryException e) {
            end("dropped", String.valueOf(e.getMessage()), e.hint());
        }
        byte[] chunk = buffer.toByteArray();
        if (chunk.length > 0) {
            buffer = new ByteArrayOutputStream();
            sentNanos = System.nanoTime();
        }
        return hasEnded && chunk.length == 0 ? null : chunk;
    }

    private void fill() throws IOException {
        int waiting = queue.size(); // these were made before the rights are checked
        if (hasExpired()) {
            Claims claims = request.claims();
            boolean isWithdrawn = claims != null && claims.isKeyWithdrawn().getAsBoolean();
            end(
                    "expired",
                    isWithdrawn ? "The token's key has been withdrawn." : "The token has expired.",
                    "Connect again with a new one.");
        } else if (!policies.equals(request.rights().get().policiesOf(table.descriptor()))) {
            end("dropped", "This client's rights to the table have changed.", "Connect again with ?snapshot=true.");
        } else if (start != null) {
            sendSnapshot(start);
        } else if (overflowed) {
            end(
                    "dropped",
                    "This client reads more slowly than the table changes: " + limits.queuedChanges()
                            + " changes were waiting.",
                    "Connect again with ?snapshot=true to start from the current rows.");
        } else if (table.hasEnded() && queue.isEmpty()) {
            end(
                    "dropped",
                    "The table is not served any more, has other columns, or is being rebuilt from its topic.",
                    "GET /api/tables lists the tables.");
        } else {
            sendChanges(waiting);
        }
    }

    private void sendSnapshot(Start first) throws IOException {
        while (first.rows().hasNext()) {
            if (buffer.size() >= CHUNK_BYTES) {
                return;
            }
            events().event("snapshot", snapshotData(first.rows().next()));
            snapshotRows++;
        }
        events().event("ready", first.sequence(), readyData(snapshotRows, first.sequence(), first.warnings()));
        start = null;
    }

    private void sendChanges(int count) throws IOException {
        if (!warnings.equals(reported)) {
            reported = warnings;
            events().event("warnings", Json.bytes(Map.of("warnings", reported)));
        }
        for (int left = count; buffer.size() < CHUNK_BYTES; ) {
            boolean isDue = left > 0 && isNextDue(); // first, because its commit may also change who is a member
            ofPolicies = ofPolicies.hasNext() ? ofPolicies : filter.followPolicies(queue::peek);
            if (ofPolicies.hasNext()) {
                send(ofPolicies.next());
            } else if (isDue) {
                left--;
                TableChange change = queue.poll();
                send(change == null ? null : filter.apply(change));
            } else {
                break;
            }
        }
        if (buffer.size() == 0 && needsHeartbeat()) {
            events().heartbeat();
        }
    }

    /** A change waits for its commit to end, unless the queue could overflow meanwhile. */
    private boolean isNextDue() {
        TableChange next = queue.peek();
        if (next == null || table.isCommitted(next, wake)) {
            return true;
        } else if (queue.size() < limits.queuedChanges() / 4) {
            return false;
        }
        table.reveal(next);
        return true;
    }

    private void send(@Nullable TableChange change) throws IOException {
        if (change != null) {
            events().event("change", change.sequence(), changeData(change));
        }
    }

    private void end(String event, String reason, String hint) throws IOException {
        events().event(event, told(reason, hint));
        hasEnded = true;
    }

    private EventStream events() {
        return new EventStream(buffer);
    }

    static byte[] told(String reason, String hint) {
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
            json.ascii(",\"warnings\":").raw(Json.bytes(warnings));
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
