package io.millrace.server.leader;

import io.millrace.base.Liveness;
import io.millrace.base.Threads;
import io.millrace.kafka.LeaderGate;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * This process's term. One thread compares it with the broker's, periodically and on demand, so concurrent writers share a request. Only another
 * term ends it; an outage does not.
 */
final class Lead implements LeaderGate, AutoCloseable {
    private static final long INTERVAL_NANOS = LEASE.toNanos() / 3;

    private final Liveness.Watch liveness = new Liveness.Watch("confirms that this process leads the project");
    private final Terms terms;
    private final Thread thread;

    /** When the last request that confirmed the term was sent. */
    private volatile long confirmedNanos;

    private volatile boolean isLost;
    private volatile boolean isClosed;
    private volatile @Nullable KafkaException failure;
    private boolean isRequested;

    private Lead(Terms terms, @Nullable Term term, long begunNanos) {
        this.terms = terms;
        this.confirmedNanos = begunNanos;
        this.thread = Threads.daemon("leader-term", liveness.vital(() -> watch(term)));
    }

    static Lead take(Terms terms) throws InterruptedException {
        long now = System.nanoTime();
        Term term = terms.begin();
        var unused = terms.current(); // fails now if the cluster cannot confirm terms
        Lead lead = new Lead(terms, term, now);
        lead.thread.start();
        return lead;
    }

    /** Takes the lead in the background, as soon as the broker answers. Nothing is confirmed until then. */
    static Lead takeLater(Terms terms) {
        Lead lead = new Lead(terms, null, System.nanoTime() - LEASE.toNanos());
        lead.thread.start();
        return lead;
    }

    private void watch(@Nullable Term first) {
        Term term = first;
        try {
            while (!isLost && !isClosed) {
                awaitRequest();
                long sentNanos = System.nanoTime();
                try {
                    Optional<Term> current = terms.current();
                    if (term != null && current.isPresent()) {
                        publish(current.get().equals(term), sentNanos);
                    } else {
                        // Kafka forgets an idle id after a week. A successor would have renewed it like this.
                        term = terms.begin();
                    }
                } catch (KafkaException e) {
                    if (term == null
                            && (e instanceof AuthorizationException || e instanceof UnsupportedVersionException)) {
                        LoggerFactory.getLogger(Lead.class)
                                .warn(
                                        "This process will not notice if another machine takes over, so run only one: {}",
                                        e.getMessage());
                        close();
                    }
                    failure = e;
                    TimeUnit.NANOSECONDS.sleep(INTERVAL_NANOS);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized void awaitRequest() throws InterruptedException {
        long due = confirmedNanos + INTERVAL_NANOS;
        while (!isRequested && due - System.nanoTime() > 0) {
            TimeUnit.NANOSECONDS.timedWait(this, due - System.nanoTime());
        }
        isRequested = false;
    }

    private synchronized void publish(boolean isConfirmed, long sentNanos) {
        if (isConfirmed) {
            confirmedNanos = sentNanos;
        } else {
            isLost = true;
        }
        failure = null;
        notifyAll();
    }

    @Override
    public void confirm(Duration maxAge, Duration timeout) {
        long oldestNanos = System.nanoTime() - maxAge.toNanos();
        if (!isDecided(oldestNanos)) {
            awaitDecision(oldestNanos, timeout);
        }
        if (isLost) {
            throw new ProducerFencedException("another process has taken over the project");
        }
    }

    private boolean isDecided(long oldestNanos) {
        return confirmedNanos - oldestNanos > 0 || isLost || isClosed;
    }

    private synchronized void awaitDecision(long oldestNanos, Duration timeout) {
        long deadline = System.nanoTime() + TimeUnit.NANOSECONDS.convert(timeout);
        isRequested = true;
        notifyAll();
        try {
            while (!isDecided(oldestNanos)) {
                long remaining = deadline - System.nanoTime();
                if (remaining <= 0) {
                    throw new TimeoutException(
                            "the broker has not confirmed that this process still leads the project", failure);
                }
                TimeUnit.NANOSECONDS.timedWait(this, remaining);
            }
        } catch (InterruptedException e) {
            throw new InterruptException(e);
        }
    }

    boolean isLost() {
        return isLost;
    }

    Duration sinceConfirmed() {
        return Duration.ofNanos(System.nanoTime() - confirmedNanos);
    }

    /** Unless the lead was lost, clients that outlive the server in this JVM are no longer checked. */
    @Override
    public synchronized void close() {
        liveness.close();
        isClosed = true;
        thread.interrupt();
        notifyAll();
    }
}
