package io.millrace.connect.kafka;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.Steps;
import io.millrace.kafka.EpochHeaders;
import io.millrace.kafka.KafkaClients;
import io.millrace.kafka.ServedFormat;
import io.millrace.kafka.ServedFormat.EpochHeader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.InvalidProducerEpochException;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.TransactionAbortedException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes one transaction after the other, each until it is committed. What the broker refuses for what it is leaves the transaction, which is
 * then written again. So it is after trouble that passes: a broker that is away, a transaction that was open for too long.
 *
 * <p>A process that starts under a transactional id ends what another one has left open there, and fences that process if it still runs. Whether
 * a transaction was committed whose answer was lost, the markers tell, and also whether there is such a successor.
 *
 * <p>Small epochs of served tables go to the {@link SharedProducer} instead, once a transaction under the own id has put the shared id into
 * their markers. A successor fences the shared id first, and then the own one. So if the own producer starts again and the shared one can
 * still commit afterwards, no successor has passed it. Used by one thread at a time.
 */
final class Transactions implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Transactions.class);

    /** A new broker creates its transaction log for the first producer that needs it. */
    private static final Duration FIRST_CONNECT = Duration.ofSeconds(5);

    /** So long after it was fenced a process looks for the marker of the one that has taken over. */
    private static final long SUCCESSOR_NANOS = TimeUnit.SECONDS.toNanos(3);

    private static final long SUCCESSOR_POLL_MILLIS = 50;

    /** What brokers allow if nobody has set 'transaction.max.timeout.ms'. */
    private static final int LONGEST_TIMEOUT_MILLIS = 900_000;

    /** More would keep the other pipelines of a shared transaction waiting. */
    private static final long MAX_SHARED_EVENTS = 16_384;

    private static final long MAX_SHARED_BYTES = 4 << 20;

    /** After its own transaction has failed, a pipeline stays out of shared ones for this time. */
    private static final long ISOLATION_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** A transaction of this size is worth the change to a {@link BatchProducer}. */
    private static final int MIN_EVENTS_TO_RECONNECT = 1_000;

    private final ClientProperties properties;
    private final String transactionalId;
    private final String lineage;
    private final BrokerRetries retries;
    private final String process = UUID.randomUUID().toString();

    // Run state.
    private final List<TransactionalTable> tables = new ArrayList<>();
    private final Map<String, Long> servedEpochs = new HashMap<>();
    private final Map<String, ServedFormat.Share> shares = new ConcurrentHashMap<>();

    /** By table, until its first commit: the process of the marker that was found. */
    private final Map<TransactionalTable, String> predecessors = new HashMap<>();

    /** The tables whose markers name the id of {@link #lease}. */
    private final Set<TransactionalTable> leased = new HashSet<>();

    /** The prefix of transactional ids; null unless all tables may share transactions with other pipelines. */
    private volatile @Nullable String sharedPrefix;

    private long isolatedUntilNanos = System.nanoTime();
    private int timeoutMillis;
    private volatile boolean isClosed;
    private @Nullable TransactionAttempt lastAttempt;
    private volatile SharedProducer.@Nullable Lease lease;
    private volatile @Nullable TransactionalProducer producer;

    /** @param lineage the id of what the numbers of epochs count */
    Transactions(ClientProperties properties, String transactionalId, String lineage, BrokerRetries retries) {
        this.properties = properties;
        this.transactionalId = transactionalId;
        this.lineage = lineage;
        this.retries = retries;
        this.timeoutMillis = properties.transactionTimeoutMillis();
    }

    /**
     * Takes over a table from whatever process wrote it before.
     *
     * @param announcement is committed with a marker, which tells that process why it was fenced; null to leave its marker until the
     *     first epoch
     * @return the last epoch of this lineage that was committed, 0 if there is none
     */
    long takeOver(TransactionalTable table, @Nullable StagedEvents announcement) throws InterruptedException {
        if (tables.isEmpty()) {
            connect(FIRST_CONNECT);
        }
        sharedPrefix = tables.isEmpty() || sharedPrefix != null ? table.sharedPrefix() : null;
        List<TransactionalTable> others = List.copyOf(tables);
        tables.add(table);
        if (producer instanceof BatchProducer && !wantsBatches()) {
            disconnect();
        }
        EpochMarkers markers = table.markers();
        if (markers == null) {
            return 0;
        }
        // After a failure the predecessor may have continued, so its marker is read again.
        return retries.retry(() -> {
            if (producer == null) {
                var unused = reconnect(others);
            }
            EpochMarkers.Marker last = markers.lastAfterFencing((marker, id) ->
                    !id.equals(transactionalId) && !marker.process().equals(process));
            long epoch = last != null && last.lineage().equals(lineage) ? last.epoch() : 0;
            if (last != null && !last.process().equals(process)) {
                predecessors.put(table, last.process());
            }
            if (announcement != null) {
                List<TransactionPart> content = List.of(new TransactionPart(table, epoch, List.of(announcement)));
                if (!tryCommit(content)) {
                    throw new TimeoutException("the marker was refused");
                }
                var unused = committed(content);
            }
            return epoch;
        });
    }

    /** Commits events, in order, and for each table the number of the last epoch that they belong to. Returns what {@link #committed} does. The caller releases the parts. */
    EpochHeader commit(List<TransactionPart> content) throws InterruptedException {
        if (producer instanceof RecordProducer && wantsBatches()) {
            if (sharedPrefix == null && content.get(0).eventCount() >= MIN_EVENTS_TO_RECONNECT) {
                disconnect();
            } else {
                disconnectIfShared();
            }
        }
        retries.retry(() -> {
            while (!wasCommitted(content) && !tryCommit(content)) {
                // Something has left it.
            }
            return true;
        });
        return committed(content);
    }

    /**
     * Submits the same to the shared producer; null if it is not for that. If the outcome is true, {@link #committed} has to follow.
     * Otherwise {@link #disconnect} and {@link #commit} have to.
     */
    @Nullable
    CompletableFuture<Boolean> share(List<TransactionPart> content) {
        SharedProducer.Lease held = lease;
        long events = 0;
        long bytes = 0;
        for (TransactionPart part : content) {
            if (!leased.contains(part.table())) {
                return null;
            }
            events += part.eventCount();
            bytes += part.bytes();
        }
        boolean isSmall = events <= MAX_SHARED_EVENTS && bytes <= MAX_SHARED_BYTES;
        if (held == null
                || !held.isValid()
                || sharedPrefix == null
                || !isSmall
                || System.nanoTime() - isolatedUntilNanos < 0) {
            return null;
        }
        TransactionAttempt attempt = newAttempt(content);
        return held.commit(shared -> attempt.send(shared, epoch -> marker(epoch, held)));
    }

    /** Returns the header of the rows of served tables. */
    EpochHeader committed(List<TransactionPart> content) {
        for (TransactionPart part : content) {

            part.table().refusals().add(part.refused());
            predecessors.remove(part.table());
            if (part.table().servedTopic() != null && part.eventCount() > 0) {
                servedEpochs.put(part.table().servedTopic(), lastEpoch(content));
            }
        }
        EpochHeader header = Objects.requireNonNull(lastAttempt).header();
        lastAttempt = null;
        return header;
    }

    /** For the headers of the next transactions. From any thread, while none is being written. */
    void describe(String topic, ServedFormat.Share share) {
        shares.put(topic, share);
    }

    /** Follows {@link #commit}; see {@link TransactionalProducer#handOver}. */
    void handOver() {
        TransactionalProducer own = producer;
        if (own != null) {
            own.handOver();
        }
    }

    private static long lastEpoch(List<TransactionPart> content) {
        return content.get(content.size() - 1).epoch();
    }

    private TransactionAttempt newAttempt(List<TransactionPart> content) {
        TransactionAttempt attempt = new TransactionAttempt(content, headers(content));
        lastAttempt = attempt;
        return attempt;
    }

    private EpochHeaders headers(List<TransactionPart> content) {
        Map<String, Long> rows = new LinkedHashMap<>();
        for (TransactionalTable table : tables) {
            if (table.servedTopic() != null) {
                rows.put(table.servedTopic(), 0L);
            }
        }
        for (TransactionPart part : content) {
            if (part.table().servedTopic() != null) {
                rows.merge(part.table().servedTopic(), part.eventCount(), Long::sum);
            }
        }
        return new EpochHeaders(ServedFormat.shortId(process), lastEpoch(content), rows, servedEpochs, shares);
    }

    private EpochMarkers.Marker marker(long epoch, SharedProducer.@Nullable Lease named) {
        return named == null
                ? new EpochMarkers.Marker(lineage, epoch, process, transactionalId, null)
                : new EpochMarkers.Marker(lineage, epoch, process, named.id(), transactionalId);
    }

    /** Connects if that is needed; returns whether the last attempt was committed, although its answer was lost. */
    private boolean wasCommitted(List<TransactionPart> content) throws InterruptedException {
        if (producer != null) {
            return false;
        }
        TransactionPart any = content.get(0);
        EpochMarkers.Marker last = reconnect(lease == null && predecessors.isEmpty() ? List.of(any.table()) : tables)
                .get(any.table());
        return lastAttempt != null
                && last != null
                && last.process().equals(process)
                && epochOf(any.table(), last) >= any.epoch();
    }

    /**
     * Starts the own producer again, and returns the markers of some tables.
     *
     * @throws MillraceException if another process has taken one of them over
     * @throws TimeoutException if it is to be tried again later
     */
    private Map<TransactionalTable, EpochMarkers.Marker> reconnect(List<TransactionalTable> checked)
            throws InterruptedException {
        SharedProducer.Lease held = lease;
        boolean wasValid = held != null && held.isValid();
        if (held != null && !wasValid) {
            Long fencedNanos = held.fencedNanos();
            if (held.hasEnded()) {
                Objects.requireNonNull(tables.get(0).markers()).fenceShared(held.id());
            }
            awaitSuccessor(checked, fencedNanos == null ? System.nanoTime() : fencedNanos + SUCCESSOR_NANOS);
        }
        boolean isChecked = false;
        try {
            connect(Duration.ZERO);
            Map<TransactionalTable, EpochMarkers.Marker> markers = new HashMap<>();
            leased.removeAll(Set.copyOf(checked));
            for (TransactionalTable table : checked) {
                // A predecessor that has seen no marker of ours may have continued, also under a new shared id.
                EpochMarkers.Marker last = table.markers() == null
                        ? null
                        : table.markers()
                                .lastAfterFencing((marker, id) -> !id.equals(transactionalId)
                                        && marker.process().equals(predecessors.get(table)));
                long epoch = epochOf(table, last);
                if (last != null) {
                    markers.put(table, last);
                }
                if (held != null && wasValid && marker(epoch, held).equals(last)) {
                    confirm(held, table, epoch);
                }
            }
            isChecked = true;
            return markers;
        } finally {
            if (!isChecked) {
                disconnect();
            }
        }
    }

    /** Writes a table's marker again, to learn that the shared producer has not been fenced. */
    private void confirm(SharedProducer.Lease held, TransactionalTable table, long epoch) throws InterruptedException {
        leased.add(table);
        ProducerRecord<byte[], byte[]> event =
                Objects.requireNonNull(table.markers()).event(marker(epoch, held));
        try {
            if (!held.commit(shared -> {
                        shared.send(event, (metadata, failure) -> {});
                    })
                    .get()) {
                throw new TimeoutException("a shared transaction has failed");
            }
        } catch (ExecutionException e) {
            throw new IllegalStateException(e);
        }
    }

    /** The lease that the next markers name; null if none. */
    private SharedProducer.@Nullable Lease leaseToName() throws InterruptedException {
        SharedProducer.Lease held = lease;
        String prefix = sharedPrefix;
        if (prefix != null && (held == null || held.hasEnded())) {
            SharedProducer.Lease next = SharedProducer.lease(
                    properties, prefix, process, tables.get(0).sendsBatches());
            if (next != null) {
                leased.clear();
                lease = next;
                if (held != null) {
                    held.close();
                }
                held = next;
            }
        }
        return sharedPrefix != null && held != null && held.isValid() ? held : null;
    }

    /**
     * Tries once, with the own producer, which is connected.
     *
     * @return false if it is to be tried again at once
     * @throws TimeoutException if it is to be tried again later
     */
    private boolean tryCommit(List<TransactionPart> content) throws InterruptedException {
        TransactionalProducer own = Objects.requireNonNull(producer);
        SharedProducer.Lease named = leaseToName();
        TransactionAttempt attempt = newAttempt(content);
        content.forEach(part -> leased.remove(part.table()));
        long begunNanos = System.nanoTime();
        try {
            own.beginTransaction();
            Steps.done("transaction begun");
            attempt.send(own, epoch -> marker(epoch, named));
            Steps.done("transaction filled");
            commit(own);
            Steps.done("transaction committed");
        } catch (KafkaException e) {
            if (e instanceof InterruptException) {
                throw retries.translate(e);
            }
            long openMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begunNanos);
            isolatedUntilNanos = System.nanoTime() + ISOLATION_NANOS;
            prepareRetry(own, content.get(0).table(), attempt, e, openMillis);
            return false;
        }
        if (own instanceof RecordProducer) {
            content.forEach(this::requireFetch);
        }
        if (named != null) {
            content.forEach(part -> leased.add(part.table()));
        }
        return true;
    }

    /** Readers in this process need not wait for the batches of this part. */
    private void requireFetch(TransactionPart part) {
        for (TopicPartition partition : part.ends().keySet()) {
            Optional.ofNullable(SharedConsumer.tailOf(properties, partition)).ifPresent(FetchedTail::requireFetch);
        }
    }

    /** At the start and after a failure, Kafka's producer is used, because it finds and explains what is wrong. */
    private boolean wantsBatches() {
        return !tables.isEmpty()
                && tables.stream().allMatch(TransactionalTable::sendsBatches)
                && System.nanoTime() - isolatedUntilNanos >= 0;
    }

    /** Once asked for, a commit cannot be taken back: it is asked for until there is an answer. */
    private void commit(TransactionalProducer own) {
        while (true) {
            try {
                own.commitTransaction();
                return;
            } catch (TimeoutException e) {
                retries.noAnswer(e);
            }
        }
    }

    /** Returns if the next attempt can follow at once, without the refused events. */
    private void prepareRetry(
            TransactionalProducer own,
            TransactionalTable any,
            TransactionAttempt attempt,
            KafkaException failure,
            long openMillis)
            throws InterruptedException {
        if (isClosed) {
            throw new InterruptedException("the sink was closed");
        } else if (own instanceof BatchProducer && !isFenced(failure)) {
            LOG.debug("Kafka's producer repeats a transaction of {}.", transactionalId, failure);
            disconnect();
            return;
        }
        boolean isUsable = !isFenced(failure) && isAborted(own);
        List<TransactionAttempt.Failed> reasons = attempt.failed();
        Exception first = failure;
        String topic = null;
        TransactionalTable table = any;
        boolean isAnyRefused = false;
        for (TransactionAttempt.Failed event : reasons) {
            if (Refusals.isOfTheEvent(event.reason())) {
                isAnyRefused = true;
            } else if (first == failure && !isConsequence(event.reason())) {
                first = event.reason();
                topic = event.event().topic();
                table = event.part().table();
            }
        }
        if (isFenced(failure) || isFenced(first)) {
            disconnect();
            failIfFollowed(first, openMillis);
        } else if (!isUsable || reasons.isEmpty()) {
            disconnect(); // it may be committed, which the markers tell
            if (table.markers() == null && !isUsable && reasons.isEmpty()) {
                throw table.refusals().failure(first, null);
            }
        }
        if (isAnyRefused) {
            attempt.leaveOutRefused(properties.compresses());
        } else if (Refusals.needsUser(first)) {
            throw table.refusals().failure(first, topic);
        } else {
            throw new TimeoutException(first.getMessage(), first);
        }
    }

    private boolean isAborted(TransactionalProducer own) {
        while (true) {
            try {
                own.abortTransaction();
                return true;
            } catch (TimeoutException e) {
                retries.noAnswer(e);
            } catch (KafkaException e) {
                return false;
            }
        }
    }

    static boolean isFenced(Exception exception) {
        for (Throwable cause = exception; cause != null; cause = cause.getCause()) {
            if (cause instanceof ProducerFencedException || cause instanceof InvalidProducerEpochException) {
                return true;
            }
        }
        return false;
    }

    /** Whether the event failed because another one had. */
    private static boolean isConsequence(Exception exception) {
        return exception instanceof TransactionAbortedException || Refusals.isOfAnotherEvent(exception);
    }

    /** Fails if another process has taken over: a transaction that was open for too long looks the same. */
    private void failIfFollowed(Exception cause, long openMillis) throws InterruptedException {
        if (tables.get(0).markers() == null) {
            throw fenced(tables.get(0), cause);
        }
        boolean mayHaveTimedOut = openMillis >= timeoutMillis;
        if (mayHaveTimedOut) {
            // Much may have to go over a slow line; the same would end so again.
            timeoutMillis = Math.max(timeoutMillis, Math.min(4 * timeoutMillis, LONGEST_TIMEOUT_MILLIS));
        }
        awaitSuccessor(tables, System.nanoTime() + (mayHaveTimedOut ? 0 : SUCCESSOR_NANOS));
    }

    /** Fails if the marker of a successor appears until then. It looks at least once. */
    private void awaitSuccessor(List<TransactionalTable> watched, long untilNanos) throws InterruptedException {
        // All pipelines of a shared producer may wait at once, so they look less and less often.
        for (long pauseMillis = SUCCESSOR_POLL_MILLIS; ; pauseMillis *= 2) {
            long leftMillis = TimeUnit.NANOSECONDS.toMillis(untilNanos - System.nanoTime());
            for (TransactionalTable table : watched) {
                if (table.markers() != null) {
                    epochOf(table, table.markers().last());
                }
            }
            if (leftMillis <= 0) {
                return;
            }
            TimeUnit.MILLISECONDS.sleep(Math.min(pauseMillis, leftMillis));
        }
    }

    /** The cluster, while it does not answer; else null. From any thread. */
    @Nullable
    String waitingFor() {
        String own = retries.waitingFor();
        SharedProducer.Lease held = lease;
        return own != null || held == null ? own : held.waitingFor();
    }

    /** Closes the own producer if all tables can do without it. */
    void disconnectIfShared() {
        SharedProducer.Lease held = lease;
        if (sharedPrefix != null
                && held != null
                && held.isValid()
                && leased.containsAll(tables)
                && System.nanoTime() - isolatedUntilNanos >= 0) {
            disconnect();
        }
    }

    /** Whether the own producer runs, and {@link #disconnectIfShared} may close it some time. */
    boolean hasSpareProducer() {
        return producer != null && sharedPrefix != null;
    }

    /** The epoch of a marker; fails if it is of a process that has taken over. */
    private long epochOf(TransactionalTable table, EpochMarkers.@Nullable Marker marker) {
        if (marker == null) {
            return 0;
        }
        if (!marker.process().equals(process) && !marker.process().equals(predecessors.get(table))) {
            throw fenced(table, null);
        }
        return marker.lineage().equals(lineage) ? marker.epoch() : 0;
    }

    private MillraceException fenced(TransactionalTable table, @Nullable Exception cause) {
        return fenced(transactionalId, properties, table.name(), cause);
    }

    static MillraceException fenced(
            String transactionalId, ClientProperties properties, String table, @Nullable Exception cause) {
        return new MillraceException(
                        ErrorCode.IN_USE,
                        "another process has taken over writing to this table, as '" + transactionalId
                                + "' on Kafka at " + properties.bootstrapServers(),
                        "Stop one of the two. If they are to write side by side, start one under another name, or give its"
                                + " table another 'sink.transactional-id-prefix'.",
                        cause)
                .with("table", table);
    }

    /** @param unreported how long it may take before the broker is reported as unavailable */
    private TransactionalProducer connect(Duration unreported) throws InterruptedException {
        long reportNanos = System.nanoTime() + unreported.toNanos();
        try {
            KafkaClients clients =
                    properties.clients().transactional(transactionalId, Duration.ofMillis(timeoutMillis));
            TransactionalProducer opened =
                    wantsBatches() ? new BatchProducer(clients, properties) : new RecordProducer(clients);
            producer = opened;
            retries.retry(() -> {
                while (true) {
                    try {
                        opened.initTransactions();
                        return true;
                    } catch (TimeoutException e) {
                        if (System.nanoTime() - reportNanos >= 0) {
                            throw e;
                        }
                    }
                }
            });
            return opened;
        } catch (KafkaException e) {
            throw retries.translate(e);
        }
    }

    /** The next commit starts the own producer again, and reads the markers. */
    void disconnect() {
        TransactionalProducer own = producer;
        producer = null;
        if (own != null) {
            own.disconnect();
        }
    }

    @Override
    public void close() {
        isClosed = true;
        SharedProducer.Lease held = lease;
        if (held != null) {
            held.close();
        }
        TransactionalProducer own = producer;
        if (own != null) {
            own.close(); // aborts what is open
        }
    }
}
