package io.millrace.serve.table;

import io.millrace.serve.store.RowSnapshot;
import io.millrace.serve.store.Spiller;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Lets one thread at a time change a table, and publishes the results as immutable versions. Readers never wait for a commit: they get the version
 * before it.
 *
 * <p>A version costs more than a record, so records outside a commit are published when a reader asks. That reader waits for at most the current record.
 */
final class TableVersions implements Spiller.Guard {
    private static final AtomicLong CREATED = new AtomicLong();

    private final long lockOrder = CREATED.incrementAndGet();
    private final Supplier<Version> capture;

    // The locks, in the order in which they are taken.
    private final ReentrantLock writing = new ReentrantLock();
    private final Object singleRecord = new Object();
    private final Object publication;

    /** Guarded by {@link #publication}. */
    private final Set<Runnable> awaitingCommit = new HashSet<>();

    private final AtomicLong revealed = new AtomicLong();
    private volatile Version published;

    /** Never true during a commit. */
    private volatile boolean hasUnpublishedRecords;

    /** The life cycle of a table. */
    enum Phase {
        /** It is reading what its topic had when it was registered. */
        LOADING,
        /** It may lack the rest of the epochs that were under way by then. */
        LOADED,
        /** It has whole epochs only. */
        SETTLED,
        /** It is no longer served. */
        ENDED,
        /** The same, with only some of its rows. */
        ENDED_EARLY;

        boolean hasEnded() {
            return this == ENDED || this == ENDED_EARLY;
        }

        boolean isWhole() {
            return this == SETTLED || this == ENDED;
        }
    }

    /** @param refill null unless a pipeline is filling the table again */
    record Version(
            Phase phase,
            RowSnapshot rows,
            long generation,
            long sequence,
            @Nullable Long epoch,
            @Nullable Refill refill,
            Totals totals) {
        Version in(Phase next) {
            return new Version(next, rows, generation, sequence, epoch, refill, totals);
        }
    }

    record Refill(String pipeline, long sinceMillis) {}

    record Totals(long changes, long malformed, @Nullable String lastMalformed) {}

    /**
     * @param publication shared by all tables, and held only to exchange versions
     * @param capture gives the table as it is, as a version in the first phase
     */
    TableVersions(Object publication, Supplier<Version> capture) {
        this.publication = publication;
        this.capture = capture;
        this.published = capture.get();
    }

    /** Changes some tables, which readers see at one moment. Within a commit, it may name only tables of that commit. */
    static <T> T commit(Collection<TableVersions> tables, Supplier<T> changes) {
        List<TableVersions> locked = new ArrayList<>(tables);
        locked.removeIf(table -> table.writing.isHeldByCurrentThread());
        locked.sort(Comparator.comparingLong(table -> table.lockOrder));
        locked.forEach(table -> table.writing.lock());
        try {
            locked.forEach(TableVersions::publishRecords);
            return changes.get();
        } finally {
            publishAndUnlock(locked);
        }
    }

    private static void publishAndUnlock(List<TableVersions> locked) {
        try {
            publish(locked);
        } finally {
            locked.forEach(table -> table.writing.unlock());
        }
    }

    @Override
    public <T> T exclusively(Supplier<T> action) {
        return commit(List.of(this), action);
    }

    void write(Runnable change) {
        var unused = exclusively(() -> {
            change.run();
            return true;
        });
    }

    /** For a change that takes microseconds. */
    void writeRecord(Runnable change) {
        if (writing.isHeldByCurrentThread()) {
            change.run();
            return;
        }
        writing.lock();
        try {
            synchronized (singleRecord) {
                hasUnpublishedRecords = true;
                change.run();
            }
        } finally {
            writing.unlock();
        }
    }

    private void publishRecords() {
        if (hasUnpublishedRecords && !Thread.holdsLock(singleRecord)) {
            synchronized (singleRecord) {
                if (hasUnpublishedRecords) {
                    publish(List.of(this));
                    hasUnpublishedRecords = false;
                }
            }
        }
    }

    private static void publish(List<TableVersions> tables) {
        if (tables.isEmpty()) {
            return;
        }
        Version[] next = new Version[tables.size()];
        Arrays.setAll(next, i -> tables.get(i).capture.get());
        List<Runnable> due = new ArrayList<>();
        Object publication = tables.get(0).publication;
        synchronized (publication) {
            for (int i = 0; i < next.length; i++) {
                TableVersions table = tables.get(i);
                table.published = next[i].in(table.phase());
                due.addAll(table.awaitingCommit);
                table.awaitingCommit.clear();
            }
            publication.notifyAll();
        }
        due.forEach(Runnable::run);
    }

    /** With every change that has ended. */
    Version current() {
        publishRecords();
        return published;
    }

    /** Of several tables, between two commits. */
    static List<Version> current(List<TableVersions> tables) {
        if (tables.size() < 2) {
            return tables.isEmpty() ? List.of() : List.of(tables.get(0).current());
        }
        List<Version> versions = new ArrayList<>(tables.size());
        tables.forEach(TableVersions::publishRecords);
        synchronized (tables.get(0).publication) {
            tables.forEach(table -> versions.add(table.published));
        }
        return versions;
    }

    /** Enough for all but the rows and their numbers. */
    Version lastPublished() {
        return published;
    }

    Phase phase() {
        return published.phase;
    }

    /** It does not wait for a commit, which may itself wait for the table to end. */
    void advance(UnaryOperator<Phase> next) {
        publishRecords();
        synchronized (publication) {
            published = published.in(phase().hasEnded() ? phase() : next.apply(phase()));
            publication.notifyAll();
        }
    }

    /** Whether readers see a change. If they do not, an action runs when they do; it must not block. */
    boolean isPublished(long sequence, Runnable later) {
        if (published.sequence >= sequence || current().sequence >= sequence) {
            return true;
        }
        synchronized (publication) {
            if (published.sequence < sequence) {
                awaitingCommit.add(later);
            }
            return published.sequence >= sequence;
        }
    }

    void reveal(long sequence) {
        revealed.accumulateAndGet(sequence, Math::max);
    }

    long revealed() {
        return revealed.get();
    }

    /** Whether a version has met the condition in time. */
    boolean await(Predicate<Version> condition, Duration timeout) {
        if (condition.test(published)) {
            return true;
        }
        long deadline = System.nanoTime() + timeout.toNanos();
        publishRecords();
        synchronized (publication) {
            try {
                while (!condition.test(published) && deadline - System.nanoTime() > 0) {
                    TimeUnit.NANOSECONDS.timedWait(publication, deadline - System.nanoTime());
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            return condition.test(published);
        }
    }
}
