package io.millrace.sql.session;

import static java.util.Objects.requireNonNull;

import java.net.InetSocketAddress;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** What {@code pg_stat_activity} shows of one connection. Its own thread writes it, and any other reads it. */
public final class Activity {
    private static final int MAX_QUERY_LENGTH = 1_024;

    private final int processId;
    private final InetSocketAddress address;
    private final Runnable cancel;
    private final Runnable terminate;
    private final Instant connected = Instant.now();
    private volatile @Nullable State state;

    private record State(
            Session session,
            Settings settings,
            String word,
            Instant since,
            @Nullable Instant transactionStart,
            String query,
            Instant queryStart) {}

    public Activity(int processId, InetSocketAddress address, Runnable cancel, Runnable terminate) {
        this.processId = processId;
        this.address = address;
        this.cancel = cancel;
        this.terminate = terminate;
    }

    public void running(Session session, String query) {
        Instant begun = session.transaction().startTime();
        Instant now = Instant.now();
        state = new State(
                session,
                session.settings(),
                "active",
                now,
                begun,
                query.substring(0, Math.min(query.length(), MAX_QUERY_LENGTH)),
                now);
    }

    public void idle(Session session) {
        Transaction transaction = session.transaction();
        State last = state;
        String word = transaction.hasFailed()
                ? "idle in transaction (aborted)"
                : transaction.isOpen() ? "idle in transaction" : "idle";
        state = new State(
                session,
                session.settings(),
                word,
                Instant.now(),
                transaction.isOpen() ? transaction.startTime() : null,
                last == null ? "" : last.query,
                last == null ? connected : last.queryStart);
    }

    int processId() {
        return processId;
    }

    /** Empty until the client has logged in. */
    Optional<String> user() {
        return Optional.ofNullable(state).map(now -> now.settings.user());
    }

    void signal(boolean terminates) {
        (terminates ? terminate : cancel).run();
    }

    /** By column. It needs a {@link #user}. */
    Map<String, @Nullable Object> row(boolean showsDetails) {
        State now = requireNonNull(state);
        Map<String, @Nullable Object> row = new HashMap<>();
        row.put("pid", processId);
        row.put("usename", now.settings.user());
        row.put("application_name", now.settings.get("application_name"));
        row.put("query", showsDetails ? now.query : "<insufficient privilege>");
        if (showsDetails) {
            row.put("client_addr", address.getAddress().getHostAddress());
            row.put("client_port", address.getPort());
            row.put("backend_start", connected);
            row.put("xact_start", now.transactionStart);
            row.put("query_start", now.queryStart);
            row.put("state_change", now.since);
            row.put("state", now.word);
            row.put(
                    "wait_event_type",
                    now.session.waitsForLock() ? "Lock" : now.word.equals("active") ? null : "Client");
        }
        return row;
    }
}
