package io.millrace.connect.kafka;

import io.millrace.base.Backoff;
import io.millrace.base.Threads;
import io.millrace.connect.feed.Feed;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A feed on its thread. The process has one for each topic, for all that read it: the first who takes it starts it, and when the last has
 * left it, it ends. What fails outside is tried again after growing pauses.
 */
final class RunningFeed {
    private static final Logger LOG = LoggerFactory.getLogger(RunningFeed.class);
    private static final Backoff BACKOFF = Backoff.exponential(Duration.ofMillis(500), Duration.ofSeconds(30));

    /** After so long a run what fails next is something new. */
    private static final long STEADY_MILLIS = 60_000;

    private static final long STOP_MILLIS = 5_000;
    private static final Map<String, RunningFeed> RUNNING = new HashMap<>();

    private final String table;
    private final Supplier<Feed> feeds;
    private final Supplier<FeedLog> logs;
    private final CompletableFuture<Void> failure = new CompletableFuture<>();
    private final Thread thread;
    private volatile @Nullable String waitingFor;
    private volatile @Nullable FeedLog log;
    private volatile boolean stopped;
    private int users;

    private RunningFeed(String table, ClassLoader classes, Supplier<Feed> feeds, Supplier<FeedLog> logs) {
        this.table = table;
        this.feeds = feeds;
        this.logs = logs;
        this.thread = Threads.daemon("feed " + table, this::run);
        this.thread.setContextClassLoader(classes);
    }

    /**
     * Starts a feed, or joins one that runs.
     *
     * @param place broker and topic
     * @param classes what the thread of the feed sees
     */
    static RunningFeed take(
            String place, String table, ClassLoader classes, Supplier<Feed> feeds, Supplier<FeedLog> logs) {
        synchronized (RUNNING) {
            RunningFeed running = RUNNING.get(place);
            if (running == null || running.failure.isDone()) {
                running = new RunningFeed(table, classes, feeds, logs);
                RUNNING.put(place, running);
                running.thread.start();
            }
            running.users++;
            return running;
        }
    }

    /** Leaves it; whoever took it does so once. */
    void leave() {
        synchronized (RUNNING) {
            if (--users > 0) {
                return;
            }
            RUNNING.values().remove(this);
        }
        stopped = true;
        thread.interrupt();
        try {
            thread.join(STOP_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void run() {
        long failures = 0;
        while (!stopped) {
            long begunNanos = System.nanoTime();
            try (FeedLog opened = logs.get()) {
                log = opened;
                String position = opened.open();
                try (Feed feed = feeds.get()) {
                    waitingFor = null;
                    feed.run(position, opened);
                }
                throw new IllegalStateException("the connection has ended");
            } catch (InterruptedException e) {
                return;
            } catch (MillraceException e) {
                if (e.code() != ErrorCode.UNAVAILABLE) {
                    failure.completeExceptionally(e);
                    return;
                }
                report(e);
            } catch (Exception e) {
                report(e);
            } catch (Throwable e) {
                failure.completeExceptionally(e);
                return;
            }
            if (TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begunNanos) > STEADY_MILLIS) {
                failures = 0;
            }
            try {
                TimeUnit.MILLISECONDS.sleep(BACKOFF.delay(++failures).toMillis());
            } catch (InterruptedException e) {
                return;
            }
        }
    }

    private void report(Exception problem) {
        if (stopped) {
            return;
        }
        if (waitingFor == null) {
            waitingFor =
                    "the source of table " + table + ", since " + Instant.now().truncatedTo(ChronoUnit.SECONDS);
        }
        Throwable root = problem;
        while (root.getCause() != null && root.getCause() != root) {
            root = root.getCause();
        }
        LOG.warn(
                "Table {} gets no new events for now; it is tried again: {}{}",
                table,
                problem.getMessage(),
                root == problem ? "" : ", because of " + root);
    }

    /** What it waits for, for people; null while it does not. */
    @Nullable
    String waitingFor() {
        FeedLog opened = log;
        String broker = opened == null ? null : opened.waitingFor();
        return broker != null ? broker : waitingFor;
    }

    /** Waits until it fails for good. */
    void awaitFailure() throws Exception {
        try {
            failure.get();
        } catch (java.util.concurrent.ExecutionException e) {
            if (e.getCause() instanceof Exception cause) {
                throw cause;
            }
            throw e;
        }
    }
}
