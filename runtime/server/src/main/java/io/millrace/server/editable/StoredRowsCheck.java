package io.millrace.server.editable;

import io.millrace.backbone.TopicInfo;
import io.millrace.backbone.Topics;
import io.millrace.kafka.CompactedTopic;
import io.millrace.kafka.ConsumerProfile;
import io.millrace.kafka.KafkaClients;
import io.millrace.serve.log.ExactJson;
import io.millrace.serve.table.TableColumn;
import io.millrace.serve.table.TableDescriptor;
import io.millrace.sql.edit.RowEncoding;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/** Compares the topic of an editable table with its definition, which may have changed since the rows were written. */
public final class StoredRowsCheck {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private StoredRowsCheck() {}

    /** Why the rows do not fit; empty if they do. See {@link DefinitionCheck#requireFit}. */
    static Optional<String> mismatch(String bootstrapServers, TableDescriptor table, boolean clearsHistory) {
        KafkaClients clients = KafkaClients.of(bootstrapServers, "millrace-edits");
        try (Topics topics = new Topics(clients, TIMEOUT)) {
            if (!topics.list().contains(table.topic())) {
                return Optional.empty();
            }
            TopicInfo info = topics.describe(table.topic());
            if (info.partitions() != 1 || !"compact".equals(info.config().get("cleanup.policy"))) {
                return Optional.of("topic " + table.topic() + " is not a compacted topic with one partition");
            }
            Map<ByteBuffer, Optional<String>> liveRows = new HashMap<>();
            Optional<String> ofHistory = scan(clients, table, liveRows);
            if (ofHistory.isPresent() && liveRows.isEmpty()) {
                if (clearsHistory) {
                    topics.delete(table.topic());
                }
                return Optional.empty();
            }
            return liveRows.values().stream()
                    .flatMap(Optional::stream)
                    .findFirst()
                    .or(() -> ofHistory);
        }
    }

    /**
     * Overwritten rows count too, since a new reader replays them, but they may have NULL in a column that has been filled since.
     *
     * @param liveRows receives, by key, why the current row does not fit
     */
    private static Optional<String> scan(
            KafkaClients clients, TableDescriptor table, Map<ByteBuffer, Optional<String>> liveRows) {
        RowEncoding current = new RowEncoding(table);
        RowEncoding overwritten = new RowEncoding(withNullableColumns(table));
        Set<String> mismatches = new LinkedHashSet<>();
        read(clients, table.topic(), record -> {
            Optional<String> mismatch = current.mismatch(record.key(), record.value());
            if (mismatch.isPresent()) {
                overwritten.mismatch(record.key(), record.value()).ifPresent(mismatches::add);
            }
            if (record.value() == null) {
                liveRows.remove(ByteBuffer.wrap(record.key()));
            } else {
                liveRows.put(ByteBuffer.wrap(record.key()), mismatch);
            }
        });
        return mismatches.stream().findFirst();
    }

    /** Whether a reader could replay all records with this definition, once its columns are filled. */
    public static boolean historyFits(KafkaClients clients, TableDescriptor table) {
        return scan(clients, withNullableColumns(table), new HashMap<>()).isEmpty();
    }

    private static TableDescriptor withNullableColumns(TableDescriptor table) {
        List<TableColumn> columns =
                table.storedColumns().stream().map(TableColumn::nullable).toList();
        return TableDescriptor.keyed(table.name(), columns, table.primaryKey(), table.topic());
    }

    /** The columns in which a current row of a topic has a value, whether or not they are declared; empty if it has no rows. */
    static Set<String> filledColumns(KafkaClients clients, String topic) {
        if (!exists(clients, topic)) {
            return Set.of();
        }
        Map<Set<String>, Set<String>> shared = new HashMap<>();
        Set<String> filled = new TreeSet<>();
        CompactedTopic.readAll(clients, topic, row -> shared.computeIfAbsent(filledIn(row.value()), names -> names))
                .values()
                .forEach(filled::addAll);
        return filled;
    }

    private static Set<String> filledIn(byte[] row) {
        return ExactJson.tree(row).properties().stream()
                .filter(column -> !column.getValue().isNull())
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }

    public static boolean exists(KafkaClients clients, String topic) {
        try (Topics topics = new Topics(clients, TIMEOUT)) {
            return topics.list().contains(topic);
        }
    }

    /** Whether a topic has the records before an offset, and no further one. */
    static boolean endsAt(KafkaClients clients, String topic, long offset) {
        TopicPartition partition = new TopicPartition(topic, 0);
        AtomicBoolean hasMore = new AtomicBoolean();
        try (Consumer<byte[], byte[]> consumer = clients.consumer(ConsumerProfile.SCAN)) {
            long end = consumer.endOffsets(List.of(partition), TIMEOUT).getOrDefault(partition, 0L);
            if (end != offset + 1) {
                return end == offset;
            }
            // The last offset may be the marker of a transaction.
            consumer.assign(List.of(partition));
            consumer.seek(partition, offset);
            read(consumer, partition, record -> hasMore.set(true));
            return !hasMore.get();
        }
    }

    private static void read(
            KafkaClients clients, String topic, java.util.function.Consumer<ConsumerRecord<byte[], byte[]>> handler) {
        TopicPartition partition = new TopicPartition(topic, 0);
        try (Consumer<byte[], byte[]> consumer = clients.consumer(ConsumerProfile.SCAN)) {
            consumer.assign(List.of(partition));
            consumer.seekToBeginning(List.of(partition));
            read(consumer, partition, handler);
        }
    }

    private static void read(
            Consumer<byte[], byte[]> consumer,
            TopicPartition partition,
            java.util.function.Consumer<ConsumerRecord<byte[], byte[]>> handler) {
        long end = consumer.endOffsets(List.of(partition), TIMEOUT).getOrDefault(partition, 0L);
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (consumer.position(partition, TIMEOUT) < end) {
            if (System.nanoTime() - deadline > 0) {
                throw new KafkaException("topic " + partition.topic() + " cannot be read to its end");
            }
            for (ConsumerRecord<byte[], byte[]> record : consumer.poll(Duration.ofMillis(50))) {
                deadline = System.nanoTime() + TIMEOUT.toNanos();
                handler.accept(record);
            }
        }
    }
}
