package io.millrace.app.service;

import io.millrace.backbone.TopicInfo;
import io.millrace.backbone.Topics;
import io.millrace.kafka.ConsumerProfile;
import io.millrace.kafka.KafkaClients;
import io.millrace.serve.table.TableDescriptor;
import io.millrace.sql.edit.RowEncoding;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/** Compares the topic of an editable table with its definition, which may have changed since the rows were written. */
final class StoredRowsCheck {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private StoredRowsCheck() {}

    /** Why the rows do not fit; empty if they do. The topic of an empty table is deleted if its history does not fit. */
    static Optional<String> mismatch(String bootstrapServers, TableDescriptor table) {
        KafkaClients clients = KafkaClients.of(bootstrapServers, "millrace-edits");
        try (Topics topics = new Topics(clients, TIMEOUT)) {
            if (!topics.list().contains(table.topic())) {
                return Optional.empty();
            }
            TopicInfo info = topics.describe(table.topic());
            if (info.partitions() != 1 || !"compact".equals(info.config().get("cleanup.policy"))) {
                return Optional.of("topic " + table.topic() + " is not a compacted topic with one partition");
            }
            Set<ByteBuffer> liveKeys = new HashSet<>();
            Optional<String> mismatch = scan(clients, table, liveKeys);
            if (mismatch.isPresent() && liveKeys.isEmpty()) {
                topics.delete(table.topic());
                return Optional.empty();
            }
            return mismatch;
        }
    }

    /** Overwritten rows count too, since a new reader replays them. */
    private static Optional<String> scan(KafkaClients clients, TableDescriptor table, Set<ByteBuffer> liveKeys) {
        RowEncoding encoding = new RowEncoding(table);
        TopicPartition partition = new TopicPartition(table.topic(), 0);
        Optional<String> mismatch = Optional.empty();
        try (Consumer<byte[], byte[]> consumer = clients.consumer(ConsumerProfile.SCAN)) {
            consumer.assign(List.of(partition));
            consumer.seekToBeginning(List.of(partition));
            long end = consumer.endOffsets(List.of(partition), TIMEOUT).getOrDefault(partition, 0L);
            long deadline = System.nanoTime() + TIMEOUT.toNanos();
            while (consumer.position(partition, TIMEOUT) < end) {
                if (System.nanoTime() - deadline > 0) {
                    throw new KafkaException("topic " + table.topic() + " cannot be read to its end");
                }
                for (ConsumerRecord<byte[], byte[]> record : consumer.poll(Duration.ofMillis(50))) {
                    deadline = System.nanoTime() + TIMEOUT.toNanos();
                    mismatch = mismatch.isPresent() ? mismatch : encoding.mismatch(record.key(), record.value());
                    if (record.value() == null) {
                        liveKeys.remove(ByteBuffer.wrap(record.key()));
                    } else {
                        liveKeys.add(ByteBuffer.wrap(record.key()));
                    }
                }
            }
        }
        return mismatch;
    }
}
