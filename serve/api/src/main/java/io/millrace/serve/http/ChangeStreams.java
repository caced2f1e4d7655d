package io.millrace.serve.http;

import io.javalin.http.Context;
import io.javalin.http.HandlerType;
import io.millrace.access.Claims;
import io.millrace.base.Threads;
import io.millrace.serve.table.RowPolicies;
import io.millrace.serve.table.ServedTable;
import io.millrace.serve.table.ServedTables;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The open change streams of a server: limits their number, and tells them about time and about their tables' warnings. */
final class ChangeStreams implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ChangeStreams.class);
    private static final ScheduledExecutorService TIMER = Threads.timerOnDemand("millrace-stream-timer");
    private static final long TICK_MILLIS = 250;

    /** So that one user of an application cannot take all streams. */
    private static final int MAX_PER_SUBJECT = 100;

    private final ServedTables tables;
    private final HttpApi.Limits limits;
    private final Map<ChangeStream, AsyncResponse> open = new ConcurrentHashMap<>();
    private volatile RowPolicies policies = RowPolicies.NONE;

    // Guarded by this.
    private final Map<String, Integer> bySubject = new HashMap<>();
    private @Nullable ScheduledFuture<?> ticks;
    private boolean isClosed;

    ChangeStreams(ServedTables tables, HttpApi.Limits limits) {
        this.tables = tables;
        this.limits = limits;
    }

    /**
     * {@code EventSource} gives up after any status but 200, and connects again after a stream that ends. So that is how it gets an error that will pass.
     * Returns whether the error was sent in this way.
     */
    static boolean endsForRetry(Context context, ApiException error) {
        if (error.status() != 503
                || !context.path().endsWith("/changes")
                || !EventStream.TYPE.equals(context.header("Accept"))) {
            return false;
        }
        try {
            new EventStream(EventStream.open(context.status(200)))
                    .event("dropped", ChangeStream.told(String.valueOf(error.getMessage()), error.hint()));
        } catch (IOException e) {
            // The client has left.
        }
        return true;
    }

    void open(Context context, ChangeStream.Request request) {
        AsyncResponse response = new AsyncResponse();
        ChangeStream stream = new ChangeStream(request, limits, response::wake);
        String subject =
                Optional.ofNullable(request.claims()).map(Claims::subject).orElse("");
        add(stream, response, subject);
        boolean hasStarted = false;
        try {
            if (context.method().equals(HandlerType.HEAD)) {
                var unused = EventStream.open(context);
            } else {
                stream.begin();
                stream.tick(tables.staleness(stream.table()));
                response.start(context, EventStream.open(context), stream);
                hasStarted = true;
            }
        } catch (IOException e) {
            // The client has left.
        } finally {
            response.whenEnded(() -> {
                stream.table().unlisten(stream);
                remove(stream, subject);
            });
            if (!hasStarted) {
                response.end();
            }
        }
    }

    private synchronized void add(ChangeStream stream, AsyncResponse response, String subject) {
        if (isClosed || open.size() >= limits.streams()) {
            throw StreamSlots.allTaken(limits.streams());
        } else if (!subject.isEmpty() && bySubject.getOrDefault(subject, 0) >= MAX_PER_SUBJECT) {
            throw StreamSlots.allTaken(MAX_PER_SUBJECT);
        }
        bySubject.merge(subject, 1, Integer::sum);
        open.put(stream, response);
        if (ticks == null) {
            ticks = TIMER.scheduleWithFixedDelay(this::tick, TICK_MILLIS, TICK_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private synchronized void remove(ChangeStream stream, String subject) {
        bySubject.computeIfPresent(subject, (same, count) -> count == 1 ? null : count - 1);
        open.remove(stream);
        if (open.isEmpty() && ticks != null) {
            ticks.cancel(false);
            ticks = null;
        }
    }

    private void tick() {
        try {
            RowPolicies current = tables.policies();
            if (!current.equals(policies)) {
                policies = current;
                open.values().forEach(AsyncResponse::wake);
            }
            Map<ServedTable, List<String>> warnings = new HashMap<>();
            open.keySet().forEach(stream -> stream.tick(warnings.computeIfAbsent(stream.table(), tables::staleness)));
        } catch (RuntimeException e) {
            LOG.warn("The change streams could not be checked.", e);
        }
    }

    @Override
    public void close() {
        synchronized (this) {
            isClosed = true;
        }
        open.values().forEach(AsyncResponse::end);
    }
}
