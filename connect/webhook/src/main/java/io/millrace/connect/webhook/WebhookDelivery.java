package io.millrace.connect.webhook;

import io.millrace.base.Backoff;
import io.millrace.base.HttpClients;
import io.millrace.base.Threads;
import io.millrace.connect.ErrorTable;
import io.millrace.connect.Fault;
import io.millrace.connect.RefusedRows;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.DeadLetter;
import java.net.http.HttpClient;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delivers rows one after the other on a thread of its own. Whoever hands rows over learns when all of them have arrived or
 * were refused, and waits only while too many are on their way.
 *
 * <p>A row that the server did not take, and may take later ({@link Answer}), is sent again after pauses that double and are
 * spread by chance, or as long as the server asks for. Some errors, such as 500, do not say whether the server or the row is to
 * blame. After some attempts the rows of other keys are then tried first, and the row is refused only when it has twice failed all its attempts
 * directly after the server took another row. An outage does that to one row once, however long it lasts.
 */
final class WebhookDelivery implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(WebhookDelivery.class);
    private static final long CLOSE_MILLIS = 1_000;

    /** Attempts after the first one, until other rows are tried first. */
    private static final int ATTEMPTS_IN_PLACE = 5;

    /** Failures in a row that nobody is told of: servers are busy for a moment every day. */
    private static final int QUIET_FAILURES = 3;

    private final WebhookOptions options;
    private final RefusedRows refused;
    private final Requests requests;
    private final Backoff backoff;
    private final Thread thread;

    /** Guards what follows. */
    private final Object lock = new Object();

    private final Deque<Row> waiting = new ArrayDeque<>();

    private boolean closing;
    private @Nullable MillraceException failure;

    // Run state of the thread.
    /** False from when a row has failed all its attempts in place until the server takes one. */
    private boolean takesRows = true;

    private int failuresInARow;
    private volatile @Nullable String waitingFor;

    /** Rows that were handed over together. */
    private static final class Handed {
        final CompletableFuture<Void> done = new CompletableFuture<>();
        int left;

        Handed(int rows) {
            this.left = rows;
        }
    }

    /** @param key equal for rows that must keep their order; null if the table has no primary key */
    record Request(@Nullable Object key, byte[] body) {}

    /** A row on its way. */
    private static final class Row {
        final @Nullable Object key;
        final byte[] body;
        final Handed handed;
        int failures;

        /** Ambiguous failures since it came to the front. */
        int failuresInPlace;

        /** Whether it has failed all its attempts in place before, directly after the server took another row. */
        boolean isSuspect;

        Row(Request request, Handed handed) {
            this.key = request.key();
            this.body = request.body();
            this.handed = handed;
        }
    }

    WebhookDelivery(WebhookOptions options, RefusedRows refused) {
        this.refused = refused;
        this.options = options;
        this.backoff = Backoff.exponential(options.backoff(), options.maxBackoff());
        // HTTP/2 is negotiated with TLS only: see Requests.prepare.
        this.requests = new Requests(
                options,
                HttpClients.builder(options.timeout(), null)
                        .version(HttpClient.Version.HTTP_2)
                        .build());
        this.thread = Threads.daemon("webhook " + options.table(), this::run);
        thread.start();
    }

    /**
     * Hands rows over; waits while the queue has no room for them, unless it is empty.
     *
     * @return completes when each of them was taken or refused
     */
    CompletableFuture<Void> offer(List<Request> bodies) throws InterruptedException {
        Handed handed = new Handed(bodies.size());
        synchronized (lock) {
            while (!waiting.isEmpty() && waiting.size() + bodies.size() > options.queueRows()) {
                lock.wait();
            }
            if (failure != null) {
                return CompletableFuture.failedFuture(failure);
            }
            bodies.forEach(body -> waiting.add(new Row(body, handed)));
            lock.notifyAll();
        }
        if (bodies.isEmpty()) {
            handed.done.complete(null);
        }
        return handed.done;
    }

    /** What delivery waits for, and since when; null while it does not. */
    @Nullable
    String waitingFor() {
        return waitingFor;
    }

    private void run() {
        try {
            for (Row row = next(); row != null; row = next()) {
                settle(row, requests.send(row.body));
            }
        } catch (InterruptedException e) {
            LOG.debug("Delivery stopped (table={}).", options.table());
        } catch (MillraceException e) {
            fail(e);
        }
    }

    private void fail(MillraceException cause) {
        List<Row> left;
        synchronized (lock) {
            failure = cause;
            left = List.copyOf(waiting);
            waiting.clear();
            lock.notifyAll();
        }
        left.forEach(row -> row.handed.done.completeExceptionally(cause));
    }

    /** The first row, which stays where it is until it is settled; null when there will be none. */
    private @Nullable Row next() throws InterruptedException {
        synchronized (lock) {
            while (waiting.isEmpty() && !closing) {
                lock.wait();
            }
            return closing ? null : waiting.peek();
        }
    }

    private void settle(Row row, Answer answer) throws InterruptedException {
        ErrorTable.Entry error = answer.error();
        if (error != null && error.fault() == Fault.RETRY) {
            retry(row, answer);
            return;
        }
        serverAnswers();
        if (error == null) {
            takesRows = true;
            remove(row, null);
        } else if (error.fault() == Fault.ROW
                || options.retries() != null) { // 'retry.attempts' asks that no row blocks others
            remove(row, answer.reason() + (error.hint() == null ? "" : ": " + error.hint()));
        } else {
            throw error.failure("the webhook does not accept rows: " + answer.reason(), null)
                    .with("table", options.table());
        }
    }

    private void retry(Row row, Answer answer) throws InterruptedException {
        row.failures++;
        failuresInARow++;
        Integer retries = options.retries();
        boolean isOutOfAttempts = retries == null && answer.mayBeOfRow() && ++row.failuresInPlace > ATTEMPTS_IN_PLACE;
        if (retries != null ? row.failures > retries : isOutOfAttempts && takesRows && row.isSuspect) {
            remove(row, answer.reason() + ": given up after " + attempts(row.failures));
            return;
        }
        if (isOutOfAttempts || (answer.mayBeOfRow() && !takesRows)) {
            row.isSuspect |= takesRows;
            takesRows = false;
            letOthersGoFirst(row);
        }
        long pauseMillis = backoff.delay(failuresInARow, answer.retryAfter()).toMillis();
        tellOfTrouble(answer, pauseMillis);
        TimeUnit.MILLISECONDS.sleep(pauseMillis);
    }

    private static String attempts(int count) {
        return count == 1 ? "one attempt" : count + " attempts";
    }

    private void letOthersGoFirst(Row row) {
        row.failuresInPlace = 0;
        synchronized (lock) {
            Predicate<Row> isOfKey = other -> other == row || (row.key != null && row.key.equals(other.key));
            List<Row> ofKey = waiting.stream().filter(isOfKey).toList();
            waiting.removeIf(isOfKey);
            waiting.addAll(ofKey);
        }
    }

    private void remove(Row row, @Nullable String refusal) {
        boolean isLast;
        synchronized (lock) {
            waiting.remove();
            if (refusal != null) {
                refused.add(DeadLetter.refused(null, row.body, options.table(), refusal));
            }
            row.handed.left--;
            isLast = row.handed.left == 0;
            lock.notifyAll();
        }
        if (isLast) {
            row.handed.done.complete(null);
        }
    }

    private void tellOfTrouble(Answer answer, long pauseMillis) {
        if (waitingFor == null) {
            waitingFor = "the server of webhook '" + options.table() + "' (" + answer.reason() + "), since "
                    + Instant.now().truncatedTo(ChronoUnit.SECONDS);
        }
        boolean isRare = Integer.bitCount(failuresInARow) == 1; // the 4th, 8th, 16th
        if (failuresInARow > QUIET_FAILURES && isRare) {
            LOG.warn(
                    "Webhook '{}' does not accept rows: {}. They wait; the next attempt is in {} s.",
                    options.table(),
                    answer.reason(),
                    Math.max(1, pauseMillis / 1_000));
        }
    }

    private void serverAnswers() {
        if (failuresInARow > QUIET_FAILURES) {
            LOG.info("Webhook '{}' answers again.", options.table());
        }
        failuresInARow = 0;
        waitingFor = null;
    }

    /** What is left was not delivered, and whoever handed it over was not told that it was. */
    @Override
    public void close() {
        int left;
        synchronized (lock) {
            closing = true;
            left = waiting.size();
            lock.notifyAll();
        }
        thread.interrupt();
        Threads.join(thread, CLOSE_MILLIS);
        if (left > 0) {
            LOG.warn(
                    "{} rows for webhook '{}' were not delivered before the pipeline stopped. They are sent after the next"
                            + " start if the source keeps its positions (a 'properties.group.id') or is read from its"
                            + " beginning.",
                    left,
                    options.table());
        }
    }
}
