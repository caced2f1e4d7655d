package io.millrace.backbone;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.kafka.ConsumerProfile;
import io.millrace.kafka.KafkaClients;
import io.millrace.kafka.ProducerProfile;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ToLongFunction;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class LogCompactorTest {
    private static final TopicPartition HELD = new TopicPartition("held", 0);

    private final AtomicLong firstHeld = new AtomicLong(3);
    private final AtomicLong tableRows = new AtomicLong(7);

    @TempDir
    Path folder;

    @Test
    void compactsOnlyBeforeTheHoldAlsoAtAStart() throws Exception {
        try (EmbeddedBroker broker = start()) {
            fill(broker, HELD.topic());
            awaitOffsets(broker, HELD.topic(), 2L, 3L, 4L, 5L, 6L);
        }
        try (EmbeddedBroker broker = start()) {
            fill(broker, "free");
            awaitOffsets(broker, "free", 5L, 6L);
            awaitOffsets(broker, HELD.topic(), 2L, 3L, 4L, 5L, 6L);

            firstHeld.set(Long.MAX_VALUE);
            awaitOffsets(broker, HELD.topic(), 5L, 6L);
        }
    }

    @Test
    void leavesATopicAloneWhileItsTableHasAsManyRows() throws Exception {
        try (EmbeddedBroker broker = start()) {
            fill(broker, "table");
            fill(broker, "free");
            awaitOffsets(broker, "free", 5L, 6L);
            awaitOffsets(broker, "table", 0L, 1L, 2L, 3L, 4L, 5L, 6L);

            tableRows.set(1);
            awaitOffsets(broker, "table", 5L, 6L);
        }
    }

    private EmbeddedBroker start() {
        return EmbeddedBroker.start(
                BrokerOptions.onAnyPort()
                        .withDataDirectory(folder)
                        .withBrokerSettings(Map.of("log.cleaner.backoff.ms", "20")),
                new CompactionHolds() {
                    @Override
                    public ToLongFunction<TopicPartition> read() {
                        return partition -> partition.equals(HELD) ? firstHeld.get() : Long.MAX_VALUE;
                    }

                    @Override
                    public long liveKeys(String topic) {
                        return topic.equals("table") ? tableRows.get() : 0;
                    }
                });
    }

    /** Seven versions of one key from long ago, each in a segment of its own. */
    private static void fill(EmbeddedBroker broker, String topic) throws Exception {
        try (Topics topics = new Topics(broker.bootstrapServers(), Clients.LIMIT);
                Producer<byte[], byte[]> producer =
                        KafkaClients.of(broker.bootstrapServers(), "test").producer(ProducerProfile.INTERACTIVE)) {
            topics.create(new TopicSpec(
                    topic,
                    1,
                    Map.of("cleanup.policy", "compact", "segment.ms", "1", "min.cleanable.dirty.ratio", "0")));
            for (long i = 1; i <= 7; i++) {
                producer.send(new ProducerRecord<>(topic, 0, 1_000 * i, new byte[1], new byte[1]))
                        .get();
            }
        }
    }

    private static void awaitOffsets(EmbeddedBroker broker, String topic, Long... expected) {
        long deadline = System.nanoTime() + Clients.LIMIT.toNanos();
        List<Long> offsets = new ArrayList<>();
        try (Consumer<byte[], byte[]> consumer =
                KafkaClients.of(broker.bootstrapServers(), "test").consumer(ConsumerProfile.SCAN)) {
            consumer.assign(List.of(new TopicPartition(topic, 0)));
            do {
                offsets.clear();
                consumer.seekToBeginning(List.of());
                while (!offsets.contains(6L) && System.nanoTime() - deadline < 0) {
                    consumer.poll(Duration.ofMillis(50)).forEach(record -> offsets.add(record.offset()));
                }
            } while (offsets.size() > expected.length);
        }
        assertThat(offsets).containsExactly(expected);
    }
}
