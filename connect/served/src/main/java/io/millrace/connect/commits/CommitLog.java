package io.millrace.connect.commits;

import io.millrace.base.Causes;
import io.millrace.base.DamagedFileException;
import io.millrace.base.Threads;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.kafka.LocalLog;
import io.millrace.kafka.LogOverlay;
import io.millrace.kafka.OverlayWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.jspecify.annotations.Nullable;

/**
 * The commit log of an embedded broker. An epoch commits by one append of its columns, which gives each row its offset in the table's topic.
 * Tables and other pipelines get the rows at once, and the topics a moment later.
 *
 * <p>No Kafka client can notice the delay as an inconsistency: before the broker tells the offsets of a topic, it has the topic's rows
 * exported, and before it lets another writer append, it takes the topic away from the log. Thread-safe.
 */
public final class CommitLog implements LogOverlay, AutoCloseable {
    /** How the client ids of all Millrace processes start. */
    private static final String OWN_CLIENTS = "millrace";

    private static final long REQUEST_TIMEOUT_SECONDS = 10;
    private static final long CLOSE_MILLIS = 2_000;

    /** A request that the broker has admitted has been appended by then. */
    private static final long OTHER_WRITER_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final int MAX_REMEMBERED_TOPICS = 10_000;

    private final LocalLog log;
    private final CommitQueue queue;
    private final Exporter exporter;
    private final Map<String, Reservation> reservations = new ConcurrentHashMap<>();
    private final Map<String, LogWriter> byTransactionalId = new ConcurrentHashMap<>();
    private final LocalReaders readers = new LocalReaders(this::reserved);

    /** By topic, when another program last wrote to it. */
    private final Map<String, Long> producedNanos = new ConcurrentHashMap<>();

    private volatile @Nullable Subscription subscription;
    private volatile Predicate<String> hasReaders = topic -> false;
    private volatile boolean isClosed;

    private record Reservation(ReservedTopic topic, LogWriter writer) {}

    private record Subscription(CommitSubscriber subscriber, String clientId) {}

    private CommitLog(LocalLog log) throws IOException {
        this.log = log;
        this.queue = new CommitQueue(new CommitFiles(log.folder(), 1));
        this.exporter = new Exporter(log, queue, topic -> readers.isRead(topic) || hasReaders.test(topic));
    }

    /** Exports what an earlier process has left, and opens the log. Close it before the broker. */
    public static CommitLog open(LocalLog log) {
        try {
            return CompletableFuture.supplyAsync(
                            () -> recover(log), task -> Threads.startDaemon("millrace-export", task))
                    .join();
        } catch (CompletionException e) {
            if (Causes.root(e) instanceof DamagedFileException damage) {
                throw new MillraceException(
                        ErrorCode.DATA,
                        "The commit log " + log.folder().resolve(damage.file()) + " is damaged: " + damage.reason(),
                        "The file is unchanged. Restore the project from a backup. Or move the files "
                                + LocalLog.OVERLAY_FILE_PREFIX
                                + "* out of that folder, which can lose recent writes to editable tables;"
                                + " then start again, run 'millrace verify', and reset the views that differ.",
                        e);
            }
            throw new MillraceException(
                    ErrorCode.IO,
                    "The commit log in " + log.folder() + " cannot be opened: " + e.getCause(),
                    "Check the free space and the permissions of that folder, and start again.",
                    e);
        }
    }

    private static CommitLog recover(LocalLog log) {
        try {
            Recovery.run(log);
            CommitLog opened = new CommitLog(log);
            opened.exporter.start();
            log.attach(opened);
            return opened;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The log of the broker at this address, if that runs in this process and has one. */
    public static Optional<CommitLog> at(String bootstrapServers) {
        return LocalLog.at(bootstrapServers)
                .flatMap(LocalLog::overlay)
                .filter(CommitLog.class::isInstance)
                .map(CommitLog.class::cast);
    }

    /** A writer for one start of a pipeline, or for editable tables. Its commits never wait for the disk. */
    public LogWriter newWriter() {
        return new LogWriter(this, true);
    }

    @Override
    public OverlayWriter newWriter(String transactionalId) {
        return new BatchCommits(this, transactionalId);
    }

    /** Returns when no power failure takes the commits so far that have no input, such as those to editable tables. Callers that wait together share one flush. */
    public void syncEdits() throws IOException {
        queue.syncFile();
    }

    /**
     * Gives commits to the tables of this process from now on, in place of any earlier subscriber.
     *
     * @param clientId of the consumer with which they follow their topics; it is no reason to export sooner
     * @return ends the subscription
     */
    public synchronized Runnable subscribe(CommitSubscriber subscriber, String clientId) {
        Subscription added = new Subscription(subscriber, clientId);
        subscription = added;
        return () -> unsubscribe(added);
    }

    private synchronized void unsubscribe(Subscription ended) {
        if (ended.equals(subscription)) {
            subscription = null;
        }
    }

    /** Names the topics that a pipeline may read, even if it does not run now. Their export leaves out no row. It must not block. */
    public void keepEveryChange(Predicate<String> topics) {
        hasReaders = topics;
    }

    @Override
    public LocalLog.Partition over(TopicPartition name, LocalLog.Partition stored, Runnable onChange) {
        if (Export.MARKER_TOPICS.contains(name.topic())) {
            try {
                beforeOffsets(name.topic()); // markers have no offsets before their export
            } catch (RuntimeException e) {
                stored.close();
                throw e;
            }
        }
        return readers.open(name, stored, onChange);
    }

    @Override
    public long firstOwnOffset(TopicPartition name) {
        ReservedTopic topic = isClosed ? null : reserved(name.topic());
        return topic == null || topic.isDeleted() ? Long.MAX_VALUE : topic.firstOffset(name.partition());
    }

    @Override
    public void sync() throws IOException {
        queue.sync(log);
    }

    @Override
    public void beforeOffsets(String topic) {
        Reservation reservation = reservations.get(topic);
        if (Export.MARKER_TOPICS.contains(topic)) {
            await(queue.exportAll());
        } else if (reservation != null && reservation.topic().hasPending()) {
            await(queue.export(reservation.writer()));
        }
    }

    @Override
    public void beforeFetch(String topic, String clientId) {
        Reservation reservation = reservations.get(topic);
        Subscription tables = subscription;
        if (reservation == null || (tables != null && tables.clientId().equals(clientId))) {
            return;
        }
        boolean isFirst = reservation.topic().noteConsumer();
        if (clientId.startsWith(OWN_CLIENTS)) {
            reservation.topic().watch();
            beforeOffsets(topic);
        } else if (isFirst) {
            var unused = queue.export(reservation.writer());
        }
    }

    @Override
    public void beforeProduce(String topic, String clientId) {
        // Millrace's own writers finish, or are fenced, before a pipeline takes their topic.
        if (!clientId.startsWith(OWN_CLIENTS)) {
            long now = System.nanoTime();
            if (producedNanos.size() > MAX_REMEMBERED_TOPICS) {
                producedNanos.values().removeIf(then -> now - then > OTHER_WRITER_NANOS);
            }
            producedNanos.put(topic, now);
        }
        Reservation reservation = reservations.get(topic);
        if (reservation != null) {
            await(reservation.writer().release());
        }
    }

    @Override
    public void beforeFencing(String transactionalId) {
        LogWriter writer = byTransactionalId.get(transactionalId);
        if (writer != null) {
            await(writer.fence());
        }
    }

    /** Clients retry what fails here. */
    private void await(CompletableFuture<Void> exported) {
        try {
            exported.get(exporter.problem() == null ? REQUEST_TIMEOUT_SECONDS : 0, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException e) {
            throw new KafkaStorageException("Served tables are not exported yet.", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new KafkaStorageException("The broker is stopping.", e);
        }
    }

    private @Nullable ReservedTopic reserved(String topic) {
        Reservation reservation = reservations.get(topic);
        return reservation == null ? null : reservation.topic();
    }

    /** Null if the topic has no reservation. */
    @Nullable
    LogWriter writerOf(String topic) {
        Reservation reservation = reservations.get(topic);
        return reservation == null ? null : reservation.writer();
    }

    /** Whether the writer may assign the topic's offsets now. It is reserved first, so that a concurrent request sees one or the other. */
    boolean tryReserve(ReservedTopic topic, LogWriter writer) {
        Reservation wanted = new Reservation(topic, writer);
        if (reservations.putIfAbsent(topic.name(), wanted) != null) {
            return false;
        } else if (hasOtherWriter(topic.name()) || !topic.isSettled()) {
            reservations.remove(topic.name(), wanted);
            return false;
        }
        return true;
    }

    boolean hasOtherWriter(String topic) {
        Long then = producedNanos.get(topic);
        return then != null && System.nanoTime() - then < OTHER_WRITER_NANOS;
    }

    void unreserve(ReservedTopic topic, LogWriter writer) {
        reservations.remove(topic.name(), new Reservation(topic, writer));
    }

    @Nullable
    LogWriter claimantOf(String transactionalId) {
        return byTransactionalId.get(transactionalId);
    }

    void register(String transactionalId, LogWriter writer) {
        byTransactionalId.put(transactionalId, writer);
    }

    void unregister(String transactionalId, LogWriter writer) {
        byTransactionalId.remove(transactionalId, writer);
    }

    LocalLog localLog() {
        return log;
    }

    CommitQueue queue() {
        return queue;
    }

    LocalReaders readers() {
        return readers;
    }

    @Nullable
    CommitSubscriber subscriber() {
        Subscription tables = subscription;
        return tables == null ? null : tables.subscriber();
    }

    /** What commits have to wait for, for people; null if nothing. */
    public @Nullable String obstacle() {
        String problem = exporter.problem();
        if (log.diskSpace().isCritical()) {
            return "room on the disk of " + log.folder();
        } else if (problem != null) {
            return "the export to Kafka, which fails: " + problem;
        }
        return queue.isFull() ? "the export to Kafka, which is behind" : null;
    }

    /** Exports what is left, for two seconds at most; the next start does the rest. */
    @Override
    public void close() {
        queue.close();
        exporter.awaitEnd(CLOSE_MILLIS);
        isClosed = true;
        reservations.values().forEach(reservation -> reservation.topic().clear());
    }
}
