package io.millrace.connect.kafka;

import static io.millrace.connect.kafka.StagedEvents.size;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.DeadLetter;
import io.millrace.dataflow.Steps;
import io.millrace.kafka.EpochHeaders;
import io.millrace.kafka.ProducerProfile;
import io.millrace.kafka.ServedFormat;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.ObjLongConsumer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.InvalidProducerEpochException;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.TransactionAbortedException;
import org.jspecify.annotations.Nullable;

/**
 * Writes one transaction after the other under one transactional id, each until it is committed. What the broker refuses for
 * what it is leaves the transaction, which is then written again. So it is after trouble that passes: a broker that is away, a
 * transaction that was open for too long.
 *
 * <p>Whoever starts under an id ends what another process has left open there, and fences that process if it still runs. Whether
 * a transaction was committed whose answer was lost, the markers tell, and also whether there is such a successor. Used by one
 * thread.
 */
final class Transactions implements AutoCloseable {
    /** A new broker creates its transaction log for the first producer that needs it. */
    private static final Duration FIRST_CONNECT = Duration.ofSeconds(5);

    /** So long after it was fenced a process looks for the marker of the one that has taken over. */
    private static final long SUCCESSOR_MILLIS = 3_000;

    private static final long SUCCESSOR_POLL_MILLIS = 50;

    /** What brokers allow if nobody has set 'transaction.max.timeout.ms'. */
    private static final int LONGEST_TIMEOUT_MILLIS = 900_000;

    /** What the lengths of parts may take more in one event than in another. */
    private static final int SIZE_MARGIN = 32;

    private static final long MARKER = -1;

    private final ClientProperties properties;
    private final String transactionalId;
    private final String lineage;
    private final BrokerRetries retries;
    private final String process = UUID.randomUUID().toString();

    // Run state.
    private final List<TransactionalTable> tables = new ArrayList<>();
    private final Map<String, Long> servedEpochs = new HashMap<>();

    /** By table, until its first commit: the process of the marker that was found. */
    private final Map<TransactionalTable, String> predecessors = new HashMap<>();

    private int timeoutMillis;
    private volatile @Nullable Producer<byte[], byte[]> producer;

    /** @param lineage the id of what the numbers of epochs count */
    Transactions(ClientProperties properties, String transactionalId, String lineage, BrokerRetries retries) {
        this.properties = properties;
        this.transactionalId = transactionalId;
        this.lineage = lineage;
        this.retries = retries;
        this.timeoutMillis = properties.transactionTimeoutMillis();
    }

    /** What a table has of an epoch, and what had to leave it. */
    static final class Part {
        private final TransactionalTable table;
        private final long epoch;
        private final List<DeadLetter> refused = new ArrayList<>();
        private final List<ProducerRecord<byte[], byte[]>> markers = new ArrayList<>();
        private final Map<TopicPartition, Long> ends = new ConcurrentHashMap<>();
        private boolean tracksEnds;
        private List<StagedEvents> staged;

        Part(TransactionalTable table, long epoch, List<StagedEvents> staged) {
            this.table = table;
            this.epoch = epoch;
            this.staged = staged;
            staged.forEach(events -> refused.addAll(events.refused()));
            staged.forEach(events -> markers.addAll(events.markers()));
            this.tracksEnds = table.servedTopic() != null;
        }

        /** Has {@link #ends} filled, which is otherwise done only for served tables. */
        void trackEnds() {
            tracksEnds = true;
        }

        long epoch() {
            return epoch;
        }

        /** The offset behind the last of these events in each partition. Complete once they are committed. */
        Map<TopicPartition, Long> ends() {
            return ends;
        }

        private long eventCount() {
            return staged.stream().mapToLong(StagedEvents::eventCount).sum();
        }

        /** An event that waits on disk is another object each time, so it is known by its index. */
        private void forEachEvent(ObjLongConsumer<ProducerRecord<byte[], byte[]>> action) {
            long index = 0;
            for (StagedEvents events : staged) {
                for (ProducerRecord<byte[], byte[]> event : events) {
                    action.accept(event, index++);
                }
            }
        }

        /** Deletes the files of its events. */
        void release() {
            staged.forEach(StagedEvents::close);
        }
    }

    /**
     * An event that was not taken.
     *
     * @param index among the events of the part, or {@link #MARKER}
     */
    private record Failed(Part part, long index, ProducerRecord<byte[], byte[]> event, Exception reason) {}

    /**
     * Takes over a table from whatever process wrote it before.
     *
     * @param announcement is committed with a marker, which tells that process why it was fenced; null to leave its marker until the
     *     first epoch
     * @return the last epoch of this lineage that was committed, 0 if there is none
     */
    long takeOver(TransactionalTable table, @Nullable StagedEvents announcement) throws InterruptedException {
        if (producer == null) {
            connect(FIRST_CONNECT);
        }
        tables.add(table);
        if (table.markers() == null) {
            return 0;
        }
        EpochMarkers.Marker last =
                table.markers().lastAfterFencing(marker -> !marker.writer().equals(transactionalId));
        long epoch = last != null && last.lineage().equals(lineage) ? last.epoch() : 0;
        if (last != null) {
            predecessors.put(table, last.process());
        }
        if (announcement != null) {
            commit(List.of(new Part(table, epoch, List.of(announcement))));
        }
        return epoch;
    }

    /** Commits events, in order, and for each table the number of the last epoch that they belong to. */
    void commit(List<Part> content) throws InterruptedException {
        try {
            retries.retry(() -> {
                while (!isCommitted(content)) {
                    // Something has left it.
                }
                return true;
            });
        } finally {
            content.forEach(Part::release);
        }
        content.forEach(part -> part.table.refusals().add(part.refused));
        for (Part part : content) {
            predecessors.remove(part.table);
            if (part.table.servedTopic() != null && part.eventCount() > 0) {
                servedEpochs.put(part.table.servedTopic(), lastEpoch(content));
            }
        }
    }

    private static long lastEpoch(List<Part> content) {
        return content.get(content.size() - 1).epoch;
    }

    private EpochHeaders headers(List<Part> content) {
        Map<String, Long> rows = new LinkedHashMap<>();
        for (TransactionalTable table : tables) {
            if (table.servedTopic() != null) {
                rows.put(table.servedTopic(), 0L);
            }
        }
        for (Part part : content) {
            if (part.table.servedTopic() != null) {
                rows.merge(part.table.servedTopic(), part.eventCount(), Long::sum);
            }
        }
        return new EpochHeaders(ServedFormat.shortId(process), lastEpoch(content), rows, servedEpochs);
    }

    /**
     * Tries once.
     *
     * @return false if it is to be tried again at once
     * @throws TimeoutException if it is to be tried again later
     */
    private boolean isCommitted(List<Part> content) throws InterruptedException {
        Producer<byte[], byte[]> own = producer;
        if (own == null) {
            own = connect(Duration.ZERO);
            Part any = content.get(0);
            EpochMarkers.Marker last =
                    any.table.markers() == null ? null : any.table.markers().last();
            if (last != null
                    && epochOf(any.table, last) >= any.epoch
                    && last.process().equals(process)) {
                return true; // it was, and the answer was lost
            }
        }
        List<Failed> failed = new ArrayList<>();
        long begunNanos = System.nanoTime();
        try {
            own.beginTransaction();
            Steps.done("transaction begun");
            Map<TransactionalTable, Part> lastParts = new LinkedHashMap<>();
            EpochHeaders headers = headers(content);
            Producer<byte[], byte[]> sender = own;
            for (Part part : content) {
                part.ends.clear(); // of an attempt that was aborted
                boolean isServed = part.table.servedTopic() != null;
                part.forEachEvent((event, index) ->
                        send(sender, part, index, isServed ? headers.mark(event) : event, event, failed));
                part.markers.forEach(marker -> send(sender, part, MARKER, marker, marker, failed));
                lastParts.put(part.table, part);
            }
            for (Part last : lastParts.values()) {
                EpochMarkers markers = last.table.markers();
                if (markers != null) {
                    ProducerRecord<byte[], byte[]> event =
                            markers.event(new EpochMarkers.Marker(lineage, last.epoch, process, transactionalId));
                    send(own, last, MARKER, event, event, failed);
                }
            }
            Steps.done("transaction filled");
            commit(own);
            Steps.done("transaction committed");
            return true;
        } catch (KafkaException e) {
            if (e instanceof InterruptException) {
                throw retries.translate(e);
            }
            long openMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begunNanos);
            return repeat(own, content, failed, e, openMillis);
        }
    }

    private static void send(
            Producer<byte[], byte[]> own,
            Part part,
            long index,
            ProducerRecord<byte[], byte[]> sent,
            ProducerRecord<byte[], byte[]> event,
            List<Failed> failed) {
        var unused = own.send(sent, (metadata, exception) -> {
            if (exception != null) {
                synchronized (failed) {
                    failed.add(new Failed(part, index, event, Refusals.reasonInTransaction(exception)));
                }
            } else if (part.tracksEnds && index != MARKER) {
                // A batch that is retried can be acknowledged after a later one.
                part.ends.merge(
                        new TopicPartition(metadata.topic(), metadata.partition()), metadata.offset() + 1, Math::max);
            }
        });
    }

    /** Once asked for, a commit cannot be taken back: it is asked for until there is an answer. */
    private void commit(Producer<byte[], byte[]> own) {
        while (true) {
            try {
                own.commitTransaction();
                return;
            } catch (TimeoutException e) {
                retries.noAnswer(e);
            }
        }
    }

    /** Makes ready for another try; whether it is needed. */
    private boolean repeat(
            Producer<byte[], byte[]> own,
            List<Part> content,
            List<Failed> failed,
            KafkaException failure,
            long openMillis)
            throws InterruptedException {
        boolean isUsable = !isFenced(failure) && isAborted(own);
        List<Failed> reasons;
        synchronized (failed) {
            reasons = List.copyOf(failed);
        }
        Exception first = failure;
        String topic = null;
        TransactionalTable table = content.get(0).table;
        boolean isAnyRefused = false;
        for (Failed event : reasons) {
            if (Refusals.isOfTheEvent(event.reason())) {
                isAnyRefused = true;
            } else if (first == failure && !isConsequence(event.reason())) {
                first = event.reason();
                topic = event.event().topic();
                table = event.part().table;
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
            leaveOut(content, reasons);
            return false;
        }
        if (Refusals.needsUser(first)) {
            throw table.refusals().failure(first, topic);
        }
        throw new TimeoutException(first.getMessage(), first);
    }

    private boolean isAborted(Producer<byte[], byte[]> own) {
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

    private static boolean isFenced(Exception exception) {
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

    /** Moves refused events out, and with them those that are larger: a topic would refuse them one transaction after the other. */
    private void leaveOut(List<Part> content, List<Failed> failed) {
        Map<Part, Map<Long, Exception>> refused = new HashMap<>();
        Map<String, Failed> tooLarge = new HashMap<>();
        for (Failed event : failed) {
            if (Refusals.isOfTheEvent(event.reason())) {
                refused.computeIfAbsent(event.part(), first -> new HashMap<>()).put(event.index(), event.reason());
            }
            if (Refusals.isOfItsSize(event.reason()) && !properties.compresses()) {
                tooLarge.merge(
                        event.event().topic(),
                        event,
                        (one, other) -> size(one.event()) <= size(other.event()) ? one : other);
            }
        }
        content.forEach(part -> leaveOut(part, refused.getOrDefault(part, Map.of()), tooLarge));
    }

    private static void leaveOut(Part part, Map<Long, Exception> refused, Map<String, Failed> tooLarge) {
        StagedEvents left = new StagedEvents();
        part.forEachEvent((event, index) -> {
            Exception reason = refused.get(index);
            Failed smaller = tooLarge.get(event.topic());
            if (reason == null && smaller != null && size(event) > size(smaller.event()) + SIZE_MARGIN) {
                reason = smaller.reason();
            }
            if (reason == null) {
                left.add(event);
            } else {
                part.refused.add(part.table.refusals().letter(event, reason));
                if (part.table.servedTopic() != null && event.key() != null && event.value() != null) {
                    // The previous row of the key must not pass for the current one.
                    left.add(new ProducerRecord<>(
                            event.topic(), event.partition(), event.timestamp(), event.key(), null, event.headers()));
                }
            }
        });
        part.release();
        part.staged = List.of(left);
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
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(mayHaveTimedOut ? 0 : SUCCESSOR_MILLIS);
        do {
            for (TransactionalTable table : tables) {
                if (table.markers() != null) {
                    epochOf(table, table.markers().last());
                }
            }
            TimeUnit.MILLISECONDS.sleep(SUCCESSOR_POLL_MILLIS);
        } while (System.nanoTime() < deadline);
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
    private Producer<byte[], byte[]> connect(Duration unreported) throws InterruptedException {
        long reportNanos = System.nanoTime() + unreported.toNanos();
        try {
            Producer<byte[], byte[]> opened = properties
                    .clients()
                    .transactional(transactionalId, Duration.ofMillis(timeoutMillis))
                    .producer(ProducerProfile.TRANSACTIONAL_SINK);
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

    private void disconnect() {
        Producer<byte[], byte[]> own = producer;
        producer = null;
        if (own != null) {
            own.close(Duration.ZERO);
        }
    }

    @Override
    public void close() {
        Producer<byte[], byte[]> own = producer;
        if (own != null) {
            Delivery.closeProducer(own); // aborts what is open
        }
    }
}
