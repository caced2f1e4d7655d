package io.millrace.connect.kafka;

import io.millrace.base.Backoff;
import io.millrace.base.Causes;
import io.millrace.base.Threads;
import io.millrace.connect.feed.Feed;
import io.millrace.connect.feed.FeedOrigin;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.data.Secrets;
import io.millrace.dataflow.SourceProblem;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A feed on its thread. The process has one for each topic or stream, for all that read it: the first who takes it starts it, and when the last has
 * left it, it ends. What fails outside is tried again after growing pauses.
 *
 * <p>The feed runs with the options of its oldest reader. When that one leaves, it restarts if the next one's options differ, so an
 * edited password or timeout takes effect when the new version of a pipeline takes over.
 */
final class RunningFeed {
    private static final Logger LOG = LoggerFactory.getLogger(RunningFeed.class);
    private static final Backoff BACKOFF = Backoff.exponential(Duration.ofMillis(500), Duration.ofSeconds(30));

    /** After so long a run what fails next is something new. */
    private static final long STEADY_MILLIS = 60_000;

    /** After a failure, a feed that writes no event counts as recovered when it has run for this long. */
    private static final long RECOVERY_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final long STOP_MILLIS = 5_000;

    /** By {@link #place}. Its lock guards {@link #runner} and all changes of {@link #readers}. */
    private static final Map<String, RunningFeed> RUNNING = new HashMap<>();

    private final List<FeedSubscription> readers = new CopyOnWriteArrayList<>();
    private final StreamBoundaries boundaries;
    private volatile @Nullable Runner runner;
    private volatile @Nullable Thread removal;

    private RunningFeed(String place) {
        this.boundaries = new StreamBoundaries(place);
    }

    /** @param writer the name of a feed's topic, or of a stream */
    static String place(String bootstrapServers, String writer) {
        return bootstrapServers + "/" + writer;
    }

    static boolean isRead(String place) {
        synchronized (RUNNING) {
            RunningFeed running = RUNNING.get(place);
            return running != null && !running.readers.isEmpty();
        }
    }

    /** What the feed of a topic reads; null unless it is connected, and has one. */
    static @Nullable FeedOrigin originOf(String bootstrapServers, String topic) {
        return writing(bootstrapServers, topic)
                .map(running -> running.runner)
                .map(current -> current.attempt)
                .map(attempt -> attempt.feed().origin())
                .orElse(null);
    }

    /** See {@link StreamBoundaries#sync}. It fails if no stream of this process writes the topic. */
    static CompletableFuture<Long> sync(String bootstrapServers, String topic) {
        return writing(bootstrapServers, topic)
                .map(running -> running.boundaries.sync())
                .orElseGet(
                        () -> CompletableFuture.failedFuture(new IllegalStateException("No stream writes " + topic)));
    }

    private static Optional<RunningFeed> writing(String bootstrapServers, String topic) {
        synchronized (RUNNING) {
            return RUNNING.entrySet().stream()
                    .filter(running -> running.getKey().startsWith(place(bootstrapServers, "")))
                    .map(Map.Entry::getValue)
                    .filter(running -> running.activeReaders().stream()
                            .anyMatch(reader -> reader.topic().name().equals(topic)))
                    .findFirst();
        }
    }

    /** Starts to remove a stream that nobody reads. A reader that comes meanwhile starts it again when that has ended. */
    static void remove(String place, FeedSubscription.Setup setup) {
        synchronized (RUNNING) {
            if (!RUNNING.containsKey(place)) {
                RunningFeed running = new RunningFeed(place);
                RUNNING.put(place, running);
                running.removal = Threads.startDaemon("stream removal", () -> running.removeResources(setup));
            }
        }
    }

    private void removeResources(FeedSubscription.Setup setup) {
        Thread.currentThread().setContextClassLoader(setup.classes());
        try (FeedLog log = setup.logs().get();
                Feed feed = setup.feeds().get()) {
            log.open(List::of, boundaries);
            feed.removeResources(log);
            log.eraseStream();
        } catch (Exception e) {
            LOG.warn(
                    "A stream that no table reads any more could not be removed: {}",
                    Secrets.hide(String.valueOf(e.getMessage())));
        } finally {
            synchronized (RUNNING) {
                if (readers.isEmpty()) {
                    RUNNING.values().remove(this);
                }
            }
        }
    }

    StreamBoundaries boundaries() {
        return boundaries;
    }

    /** Starts a feed, or joins one that runs. */
    static RunningFeed take(String place, FeedSubscription reader) {
        synchronized (RUNNING) {
            RunningFeed running = RUNNING.computeIfAbsent(place, RunningFeed::new);
            running.readers.add(reader);
            running.boundaries.wakeStream();
            FeedLog log = running.log();
            if (log != null) {
                log.stopAtGap(reader);
            }
            if (running.runner == null || running.readers.stream().anyMatch(FeedSubscription::yields)) {
                running.chooseRunner();
            }
            if (running.runner != null && running.runner.admitsAtOnce) {
                reader.admitUnchecked();
            }
            return running;
        }
    }

    /** Leaves it; whoever took it does so once. */
    void leave(FeedSubscription reader) {
        FeedLog log = log();
        if (log != null) {
            log.awaitPositionBehindGap(STOP_MILLIS);
        }
        Runner stopped;
        synchronized (RUNNING) {
            readers.remove(reader);
            boundaries.wakeStream();
            if (readers.isEmpty()) {
                RUNNING.values().remove(this);
            }
            stopped = chooseRunner();
        }
        if (stopped != null) {
            stopped.awaitEnd();
        }
    }

    /** Has the feed run with the options of the oldest reader, or not at all; returns the runner that was stopped for that. */
    private @Nullable Runner chooseRunner() {
        Runner before = runner;
        List<FeedSubscription> active = activeReaders();
        if (before != null && !active.isEmpty() && before.runsFor(active.get(0))) {
            return null;
        }
        if (before != null) {
            before.isStopped = true;
            before.thread.interrupt();
        }
        Runner next = active.isEmpty() ? null : new Runner(active.get(0), before);
        runner = next;
        if (next != null) {
            next.thread.start();
        }
        return before;
    }

    private @Nullable FeedLog log() {
        Runner current = runner;
        return current == null ? null : current.log;
    }

    private List<FeedSubscription> activeReaders() {
        return readers.stream()
                .filter(reader -> !reader.hasFailed())
                .sorted(Comparator.comparing(FeedSubscription::yields))
                .toList();
    }

    /** What it waits for, for people; null while it does not. */
    @Nullable
    String waitingFor() {
        Runner current = runner;
        return current == null ? null : current.waitingFor();
    }

    /** Why a reader's table is not up to date; null if it is. */
    @Nullable
    SourceProblem problem(FeedSubscription reader) {
        Runner current = runner;
        SourceProblem outage = current == null ? null : current.outage();
        return outage != null ? outage : reader.problem(current != null && current.isConnected());
    }

    /** One start of the feed, up to its next failure. */
    private record Attempt(Feed feed, FeedLog log, long startNanos) {
        boolean hasRecovered() {
            return feed.isConnected() && (log.hasWrittenEvents() || System.nanoTime() - startNanos > RECOVERY_NANOS);
        }
    }

    /** Runs the feed with one set of options, until it is stopped or fails permanently. */
    private final class Runner {
        private final String table;
        private final FeedSubscription.Setup setup;
        private final Thread thread;
        private long maxPauseMillis = Long.MAX_VALUE;
        private volatile boolean isStopped;
        private volatile boolean admitsAtOnce;
        private volatile @Nullable FeedLog log;
        private volatile @Nullable Attempt attempt;
        private volatile @Nullable SourceProblem lastFailure;

        Runner(FeedSubscription owner, @Nullable Runner predecessor) {
            this.table = owner.table().name();
            this.setup = owner.setup();
            this.thread = Threads.daemon("feed " + table, () -> {
                if (predecessor != null) {
                    predecessor.awaitEnd();
                }
                run();
            });
            this.thread.setContextClassLoader(setup.classes());
        }

        boolean runsFor(FeedSubscription reader) {
            return !isStopped && setup.options().equals(reader.setup().options());
        }

        private void run() {
            long failures = 0;
            while (!isStopped) {
                long begunNanos = System.nanoTime();
                try {
                    runOnce();
                } catch (InterruptedException e) {
                    handOver();
                    return;
                } catch (MillraceException e) {
                    if (e.code() != ErrorCode.UNAVAILABLE) {
                        fail(e);
                        return;
                    }
                    report(e);
                } catch (Exception e) {
                    report(e);
                } catch (Throwable e) {
                    fail(e);
                    return;
                }
                if (TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begunNanos) > STEADY_MILLIS) {
                    failures = 0;
                }
                try {
                    TimeUnit.MILLISECONDS.sleep(
                            Math.min(maxPauseMillis, BACKOFF.delay(++failures).toMillis()));
                } catch (InterruptedException e) {
                    return;
                }
            }
        }

        private void runOnce() throws Exception {
            try (FeedLog opened = setup.logs().get()) {
                log = opened;
                Thread removing = removal;
                if (removing != null) {
                    removing.join();
                }
                String position = opened.open(() -> isStopped ? List.of() : activeReaders(), boundaries);
                try (Feed feed = setup.feeds().get()) {
                    maxPauseMillis = feed.maxRetryPause().toMillis();
                    attempt = new Attempt(feed, opened, System.nanoTime());
                    admitAll(!feed.checksReaders());
                    feed.run(position, opened);
                }
                throw new IllegalStateException("the connection has ended");
            } finally {
                lastFailure = outage();
                attempt = null;
            }
        }

        private void admitAll(boolean admits) {
            synchronized (RUNNING) {
                admitsAtOnce = admits;
                if (admits) {
                    readers.forEach(FeedSubscription::admitUnchecked);
                }
            }
        }

        /** The feed has given up because it had no reader left; one may have joined since. */
        private void handOver() {
            synchronized (RUNNING) {
                if (!isStopped) {
                    isStopped = true;
                    chooseRunner();
                }
            }
        }

        /** Ends the readers that have these options. The options of the others may work. */
        private void fail(Throwable reason) {
            synchronized (RUNNING) {
                if (!isStopped) {
                    readers.stream().filter(this::runsFor).forEach(reader -> reader.fail(reason));
                    chooseRunner();
                }
            }
        }

        private void report(Exception problem) {
            if (isStopped) {
                return;
            }
            Throwable root = Causes.root(problem);
            String message = Secrets.hide(tables() + " no new events for now; retrying: " + problem.getMessage()
                    + (root == problem ? "" : ", because of " + root));
            SourceProblem before = lastFailure;
            lastFailure = new SourceProblem(
                    message,
                    problem instanceof MillraceException known ? known.hint() : null,
                    before == null ? System.currentTimeMillis() : before.sinceMillis(),
                    false);
            if (before == null || !before.message().equals(message)) {
                LOG.warn("{}", message);
            }
            admitAll(true); // what the topic has can be read while the source is away
        }

        private String tables() {
            long others = readers.stream()
                            .map(reader -> reader.topic().name())
                            .distinct()
                            .count()
                    - 1;
            return "Table " + table + (others > 0 ? " and the other tables of its stream get" : " gets");
        }

        boolean isConnected() {
            Attempt current = attempt;
            return current != null && current.feed().isConnected();
        }

        /** The last failure, unless the feed has recovered from it. */
        @Nullable
        SourceProblem outage() {
            Attempt current = attempt;
            return current != null && current.hasRecovered() ? null : lastFailure;
        }

        @Nullable
        String waitingFor() {
            FeedLog opened = log;
            String broker = opened == null ? null : opened.waitingFor();
            SourceProblem outage = outage();
            if (broker != null || outage == null) {
                return broker;
            }
            return "the source of table " + table + ", since "
                    + Instant.ofEpochMilli(outage.sinceMillis()).truncatedTo(ChronoUnit.SECONDS);
        }

        void awaitEnd() {
            Threads.join(thread, STOP_MILLIS);
        }
    }
}
