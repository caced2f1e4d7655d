package io.millrace.serve.alert;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.kafka.InternalTopics;
import io.millrace.kafka.TopicFollower;
import io.millrace.serve.log.EventWriter;
import io.millrace.serve.log.ExactJson;
import io.millrace.serve.objective.ErrorBudget;
import java.io.IOException;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The compacted topic {@value #TOPIC}, and what it holds now. A key is {@code KIND/ID}, a value the JSON of that kind's record. The
 * topic has one partition, so what is left of a write after a crash is its beginning.
 */
final class AlertLog implements TopicFollower.RecordSink {
    static final String TOPIC = InternalTopics.ALERTS;

    private static final Logger LOG = LoggerFactory.getLogger(AlertLog.class);
    private static final Map<String, String> SETTINGS =
            Map.of("cleanup.policy", "compact", "segment.ms", "600000", "segment.bytes", String.valueOf(16 << 20));

    final Shelf<Alert> alerts = new Shelf<>("alert/", Alert.class);
    final Shelf<Signature> acknowledgements = new Shelf<>("acknowledgement/", Signature.class);
    final Shelf<Silence> silences = new Shelf<>("silence/", Silence.class);
    final Shelf<OutboxEntry> outbox = new Shelf<>("message/", OutboxEntry.class);
    final Shelf<TableWatch.Position> positions = new Shelf<>("position/", TableWatch.Position.class);
    final Shelf<ErrorBudget.Spent> budgets = new Shelf<>("budget/", ErrorBudget.Spent.class);

    private final List<Shelf<?>> shelves = List.of(alerts, acknowledgements, silences, outbox, positions, budgets);
    private final TopicFollower follower;
    private final EventWriter writer;

    /** A record to be written; null deletes. */
    record Entry(String key, @Nullable Object value) {}

    /** The records of one kind, as far as the topic has been read; for any thread. */
    static final class Shelf<T> {
        private final String prefix;
        private final Class<T> type;
        private final Map<String, T> byId = new ConcurrentHashMap<>();

        private Shelf(String prefix, Class<T> type) {
            this.prefix = prefix;
            this.type = type;
        }

        Map<String, T> all() {
            return Collections.unmodifiableMap(byId);
        }

        Entry entry(String id, @Nullable T value) {
            return new Entry(prefix + id, value);
        }

        private void take(String key, byte @Nullable [] json) throws IOException {
            if (key.startsWith(prefix)) {
                T value = json == null ? null : ExactJson.MAPPER.readValue(json, type);
                byId.compute(key.substring(prefix.length()), (id, before) -> value);
            }
        }
    }

    AlertLog(TopicFollower follower, EventWriter writer) {
        this.follower = follower;
        this.writer = writer;
    }

    @Override
    public void accept(ConsumerRecord<byte[], byte[]> record) {
        String key = record.key() == null ? "" : new String(record.key(), UTF_8);
        try {
            for (Shelf<?> shelf : shelves) {
                shelf.take(key, record.value());
            }
        } catch (IOException e) {
            LOG.warn(
                    "A record of {} cannot be read and is left out (offset={}): {}",
                    TOPIC,
                    record.offset(),
                    e.getMessage());
        }
    }

    /** Done when the shelves have all that is in the topic now. */
    CompletableFuture<Void> current() {
        return follower.current(List.of(TOPIC));
    }

    /** @throws LogUnavailableException if it is not certain that the log has them all */
    void write(Collection<Entry> entries) {
        writer.create(TOPIC, SETTINGS);
        writer.write(
                TOPIC,
                entries.stream()
                        .map(entry -> new EventWriter.Event(
                                entry.key().getBytes(UTF_8),
                                entry.value() == null ? null : ExactJson.bytes(entry.value())))
                        .toList());
    }
}
