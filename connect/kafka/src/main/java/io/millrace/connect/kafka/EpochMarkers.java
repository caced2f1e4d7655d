package io.millrace.connect.kafka;

import com.fasterxml.jackson.core.io.JsonStringEncoder;
import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.base.Json;
import io.millrace.kafka.CompactedTopic;
import io.millrace.kafka.InternalTopics;
import io.millrace.kafka.SharedTopic;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.FenceProducersOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.jspecify.annotations.Nullable;

/**
 * Remembers on a broker which epoch a table has: a transaction that writes rows writes the number of their last epoch, too. All
 * pipelines share a small compacted topic, in JSON for whoever looks.
 *
 * <pre>
 * {"writer":"millrace-shop-revenue"}   {"lineage":"6f1c…","epoch":48213,"process":"0b7e…"}
 * </pre>
 *
 * The same topic says which lineage has written the rows that readers see in a served table with a key:
 *
 * <pre>
 * {"table":"millrace.served.revenue"}   {"lineage":"6f1c…"}
 * </pre>
 */
final class EpochMarkers {
    static final String TOPIC = InternalTopics.EPOCHS;

    private static final int FENCE_TIMEOUT_MILLIS = 5_000;
    private static final SharedTopic MARKERS = new SharedTopic(TOPIC);

    private static volatile @Nullable String lastFencedShared;

    private final ClientProperties properties;
    private final BrokerRetries retries;
    private final String writer;
    private final byte[] key;

    /**
     * The last epoch of a table that is at its destination.
     *
     * @param lineage the id of what the epoch's number counts
     * @param epoch its number; 0 before the first one
     * @param process who wrote it: another one has taken over if it is not us
     * @param writer the transactional id under which it is written: another table's or that of a {@link SharedProducer}, if they are written together
     * @param alone beside a shared id, the pipeline's own, under which it may be written too; else null
     */
    record Marker(
            String lineage,
            long epoch,
            String process,
            String writer,
            @Nullable String alone) {}

    /** @param writer of the table: who writes under another name has epochs of its own */
    EpochMarkers(ClientProperties properties, BrokerRetries retries, String writer) {
        this.writer = writer;
        this.properties = properties;
        this.retries = retries;
        this.key = Json.bytes(Json.mapper().createObjectNode().put("writer", writer));
    }

    static NewTopic topic() {
        return CompactedTopic.newMarkerTopic(TOPIC);
    }

    /** Makes a lineage the owner of the served table in a topic. */
    static ProducerRecord<byte[], byte[]> ownerEvent(String topic, String lineage) {
        return new ProducerRecord<>(
                TOPIC,
                0,
                ownerKey(topic),
                Json.bytes(Json.mapper().createObjectNode().put("lineage", lineage)));
    }

    private static byte[] ownerKey(String topic) {
        return Json.bytes(Json.mapper().createObjectNode().put("table", topic));
    }

    /** The lineage of the newest {@link #ownerEvent}; null if there is none. */
    @Nullable
    String owner(String topic) throws InterruptedException {
        Marker marker = last(ownerKey(topic));
        return marker == null ? null : marker.lineage();
    }

    /** A marker of who writes the table alone, and only once. */
    ProducerRecord<byte[], byte[]> event(String lineage, long epoch, String process) {
        return event(new Marker(lineage, epoch, process, writer, null));
    }

    /** Called for every epoch, so it builds no tree. */
    ProducerRecord<byte[], byte[]> event(Marker marker) {
        StringBuilder value = new StringBuilder(128);
        appendQuoted(marker.lineage(), value.append("{\"lineage\":"));
        value.append(",\"epoch\":").append(marker.epoch());
        appendQuoted(marker.process(), value.append(",\"process\":"));
        if (!marker.writer().equals(writer)) {
            appendQuoted(marker.writer(), value.append(",\"writer\":"));
        }
        if (marker.alone() != null) {
            appendQuoted(marker.alone(), value.append(",\"alone\":"));
        }
        return new ProducerRecord<>(TOPIC, 0, key, value.append('}').toString().getBytes(StandardCharsets.UTF_8));
    }

    private static void appendQuoted(String text, StringBuilder json) {
        JsonStringEncoder.getInstance().quoteAsString(text, json.append('"'));
        json.append('"');
    }

    /**
     * The newest marker; null if there is none. Waits for transactions of others that are open: what has been committed behind
     * them is not visible before.
     */
    @Nullable
    Marker last() throws InterruptedException {
        return last(key);
    }

    private @Nullable Marker last(byte[] wanted) throws InterruptedException {
        byte[] value = retries.retry(() -> MARKERS.latest(properties.clients(), wanted))
                .orElse(null);
        try {
            return value == null ? null : marker(Json.mapper().readTree(value));
        } catch (IOException e) {
            throw new UncheckedIOException("the marker of " + writer + " in topic " + TOPIC + " is not valid JSON", e);
        }
    }

    /**
     * The newest marker, read after its writer has been fenced.
     *
     * @param needsFencing whether a transactional id of a marker has yet to be fenced
     */
    @Nullable
    Marker lastAfterFencing(BiPredicate<Marker, String> needsFencing) throws InterruptedException {
        Set<List<String>> fenced = new HashSet<>();
        while (true) {
            Marker last = last();
            int before = fenced.size();
            if (last != null) {
                fenceWriters(last, id -> needsFencing.test(last, id) && fenced.add(List.of(id, last.process())));
            }
            if (fenced.size() == before) {
                return last;
            }
        }
    }

    private void fenceWriters(Marker marker, Predicate<String> needsFencing) throws InterruptedException {
        String alone = marker.alone();
        if (alone != null
                && needsFencing.test(marker.writer())
                && !SharedProducer.revoke(marker.writer(), marker.process())) {
            fenceShared(marker.writer());
        }
        String own = alone == null ? marker.writer() : alone; // second; see Transactions
        if (needsFencing.test(own)) {
            fence(own);
        }
    }

    /** A shared id is never used again once it is fenced, so that is done once for all its tables. */
    void fenceShared(String transactionalId) throws InterruptedException {
        if (!transactionalId.equals(lastFencedShared)) {
            fence(transactionalId);
            lastFencedShared = transactionalId;
        }
    }

    /** Ends the open transaction of an id, and stops its producer from writing. */
    void fence(String transactionalId) throws InterruptedException {
        retries.retry(() -> {
            SharedAdmin shared = SharedAdmin.take(properties);
            try {
                shared.admin()
                        .fenceProducers(
                                Set.of(transactionalId), new FenceProducersOptions().timeoutMs(FENCE_TIMEOUT_MILLIS))
                        .all()
                        .get();
            } finally {
                shared.release();
            }
            return true;
        });
    }

    /** The broker, while it does not answer; else null. From any thread. */
    @Nullable
    String waitingFor() {
        return retries.waitingFor();
    }

    private Marker marker(JsonNode value) {
        return new Marker(
                value.path("lineage").asText(),
                value.path("epoch").asLong(),
                value.path("process").asText(),
                value.path("writer").asText(writer),
                value.path("alone").textValue());
    }
}
