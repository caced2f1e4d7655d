package io.millrace.connect.kafka;

import static io.millrace.connect.kafka.StagedEvents.size;

import io.millrace.kafka.EpochHeaders;
import io.millrace.kafka.ServedFormat.EpochHeader;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongFunction;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/** Sends the parts of one pipeline into an open transaction, and collects the events that were not taken. */
final class TransactionAttempt {
    /** What the lengths of parts may take more in one event than in another. */
    private static final int SIZE_MARGIN = 32;

    private static final long MARKER = -1;

    private final List<TransactionPart> content;
    private final EpochHeaders headers;
    private final SendFailures<Failed> failed = new SendFailures<>();

    /** The number of calls of the producer that have returned. */
    private long sentCount;

    /** @param index among the events of the part, or {@link #MARKER} */
    record Failed(TransactionPart part, long index, ProducerRecord<byte[], byte[]> event, Exception reason) {}

    TransactionAttempt(List<TransactionPart> content, EpochHeaders headers) {
        this.content = content;
        this.headers = headers;
    }

    /** @param markerOf for the last epoch of a table */
    void send(TransactionalProducer producer, LongFunction<EpochMarkers.Marker> markerOf) {
        Map<TransactionalTable, TransactionPart> lastParts = new LinkedHashMap<>();
        for (TransactionPart part : content) {
            part.beginAttempt();
            boolean isServed = part.table().servedTopic() != null;
            if (!producer.sendColumns(part, headers)) {
                part.forEachEvent(
                        (event, index) -> send(producer, part, index, isServed ? headers.mark(event) : event, event));
            }
            part.markers().forEach(marker -> send(producer, part, MARKER, marker, marker));
            lastParts.put(part.table(), part);
        }
        for (TransactionPart last : lastParts.values()) {
            EpochMarkers markers = last.table().markers();
            if (markers != null) {
                ProducerRecord<byte[], byte[]> event = markers.event(markerOf.apply(last.epoch()));
                send(producer, last, MARKER, event, event);
            }
        }
    }

    private void send(
            TransactionalProducer producer,
            TransactionPart part,
            long index,
            ProducerRecord<byte[], byte[]> sent,
            ProducerRecord<byte[], byte[]> event) {
        long number = sentCount;
        producer.send(sent, (metadata, exception) -> {
            if (exception != null) {
                failed.add(
                        new Failed(part, index, event, exception),
                        number,
                        new TopicPartition(sent.topic(), metadata == null ? -1 : metadata.partition()),
                        exception);
            } else if (index != MARKER) {
                part.acknowledged(index, sent, metadata);
            }
        });
        sentCount++;
    }

    EpochHeader header() {
        return headers.header();
    }

    /** Without the events that may only have been given the refusal of another one. */
    List<Failed> failed() {
        return failed.certain(sentCount);
    }

    /** Moves refused events out, and with them those that are larger: a topic would refuse them one transaction after the other. */
    void leaveOutRefused(boolean isCompressed) {
        Map<TransactionPart, Map<Long, Exception>> refused = new HashMap<>();
        Map<String, Failed> tooLarge = new HashMap<>();
        for (Failed event : failed()) {
            if (Refusals.isOfTheEvent(event.reason())) {
                refused.computeIfAbsent(event.part(), first -> new HashMap<>()).put(event.index(), event.reason());
            }
            if (Refusals.isOfItsSize(event.reason()) && !isCompressed) {
                tooLarge.merge(
                        event.event().topic(),
                        event,
                        (one, other) -> size(one.event()) <= size(other.event()) ? one : other);
            }
        }
        content.forEach(part -> leaveOut(part, refused.getOrDefault(part, Map.of()), tooLarge));
    }

    private static void leaveOut(TransactionPart part, Map<Long, Exception> refused, Map<String, Failed> tooLarge) {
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
                part.refused().add(part.table().refusals().letter(event, reason));
                if (part.table().deletesRefusedKeys() && event.key() != null && event.value() != null) {
                    // The previous row of the key must not pass for the current one.
                    left.add(new ProducerRecord<>(
                            event.topic(), event.partition(), event.timestamp(), event.key(), null, event.headers()));
                }
            }
        });
        part.replace(left);
    }
}
