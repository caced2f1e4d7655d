package io.millrace.app.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.backbone.BrokerOptions;
import io.millrace.backbone.EmbeddedBroker;
import io.millrace.backbone.TopicSpec;
import io.millrace.backbone.Topics;
import io.millrace.base.Threads;
import io.millrace.kafka.ConsumerProfile;
import io.millrace.kafka.KafkaClients;
import io.millrace.kafka.ProducerProfile;
import io.millrace.testkit.Await;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A broker is backed up while transactions commit and abort, and segments are compacted and deleted. {@code -Dbackups=N} does it N times. */
@Tag("slow")
class LogBackupTest {
    private static final int BACKUPS = Integer.getInteger("backups", 1);
    private static final Map<String, Map<String, String>> TOPICS = Map.of(
            "kept", Map.of("segment.ms", "200"),
            "compacted", Map.of("segment.ms", "50", "cleanup.policy", "compact", "min.cleanable.dirty.ratio", "0"),
            "expiring", Map.of("segment.ms", "50", "retention.bytes", "20000"));

    @TempDir
    private Path folder;

    private final AtomicLong committed = new AtomicLong();
    private volatile boolean isOver;

    @Test
    void everyTransactionIsInAllTopicsOrInNone() throws Exception {
        ProjectLayout project = layout(folder.resolve("shop"));
        BackupRepository repository =
                new BackupRepository(folder.resolve("backups").toString());
        Map<String, Long> committedBefore = new TreeMap<>();
        BrokerOptions options = options(project)
                .withBrokerSettings(Map.of(
                        "log.cleaner.backoff.ms",
                        "20",
                        "log.initial.task.delay.ms",
                        "0",
                        "log.retention.check.interval.ms",
                        "20",
                        "log.segment.delete.delay.ms",
                        "0"));
        try (EmbeddedBroker broker = EmbeddedBroker.start(options);
                Topics topics = Topics.of(broker)) {
            TOPICS.forEach((name, config) -> topics.create(new TopicSpec(name, 1, config)));
            FutureTask<Boolean> writer = new FutureTask<>(() -> write(broker), true);
            Threads.startDaemon("writer", writer);
            for (String topic : List.of("compacted", "expiring")) {
                Await.until(
                        topic + " has lost its first event",
                        () -> writer.isDone()
                                || read(broker, topic).stream().findFirst().orElse(1L) > 1);
            }
            for (int i = 0; i < BACKUPS; i++) {
                long wanted = committed.get() + 60;
                Await.until("more is committed", () -> committed.get() > wanted || writer.isDone());
                committedBefore.put(
                        repository.add(project, JobStates.SKIP, 0, true).id(), wanted);
            }
            isOver = true;
            assertThat(writer.get()).as("the producer saw no error").isTrue();
        }

        for (Map.Entry<String, Long> backup : committedBefore.entrySet()) {
            Path target = folder.resolve(backup.getKey());
            ProjectLayout restored = Restore.of(repository, backup.getKey()).into(target, () -> layout(target));
            try (EmbeddedBroker broker = EmbeddedBroker.start(options(restored));
                    Producer<byte[], byte[]> successor = producer(broker)) {
                successor.initTransactions(); // ends the transaction that was open
                List<Long> kept = read(broker, "kept");
                assertThat((long) kept.size()).isGreaterThan(backup.getValue());
                assertThat(kept)
                        .isEqualTo(
                                LongStream.rangeClosed(1, kept.size()).boxed().toList());
                for (String topic : List.of("compacted", "expiring")) {
                    assertThat(read(broker, topic))
                            .isSorted()
                            .doesNotHaveDuplicates()
                            .isSubsetOf(kept)
                            .endsWith((long) kept.size());
                }
            }
        }
    }

    /** Commits 1, 2, 3 … to all topics, and aborts negative numbers in between. */
    private void write(EmbeddedBroker broker) {
        try (Producer<byte[], byte[]> producer = producer(broker)) {
            producer.initTransactions();
            for (long round = 0; !isOver; round++) {
                boolean aborts = round % 4 == 3;
                long number = aborts ? -round : committed.get() + 1;
                producer.beginTransaction();
                for (String topic : TOPICS.keySet()) {
                    byte[] value = ByteBuffer.allocate(1_000).putLong(number).array();
                    var unused = producer.send(new ProducerRecord<>(topic, new byte[] {(byte) (round % 3)}, value));
                }
                producer.flush();
                if (aborts) {
                    producer.abortTransaction();
                } else {
                    producer.commitTransaction();
                    committed.set(number);
                }
            }
        }
    }

    private static Producer<byte[], byte[]> producer(EmbeddedBroker broker) {
        return KafkaClients.of(broker.bootstrapServers(), "writer")
                .transactional("writer", Duration.ofMinutes(1))
                .with("max.block.ms", "60000")
                .producer(ProducerProfile.TRANSACTIONAL_SINK);
    }

    private static List<Long> read(EmbeddedBroker broker, String topic) {
        List<Long> numbers = new ArrayList<>();
        TopicPartition partition = new TopicPartition(topic, 0);
        try (Consumer<byte[], byte[]> consumer = KafkaClients.of(broker.bootstrapServers(), "reader")
                .with("auto.offset.reset", "earliest")
                .consumer(ConsumerProfile.SCAN)) {
            consumer.assign(List.of(partition));
            consumer.seekToBeginning(List.of(partition));
            long end = consumer.endOffsets(List.of(partition)).get(partition);
            while (consumer.position(partition) < end) {
                consumer.poll(Duration.ofMillis(50))
                        .forEach(event ->
                                numbers.add(ByteBuffer.wrap(event.value()).getLong()));
            }
        }
        return numbers;
    }

    private static ProjectLayout layout(Path root) {
        return new ProjectLayout(root, root.resolve(".millrace/broker"), root.resolve(".millrace/secure"));
    }

    private static BrokerOptions options(ProjectLayout project) {
        return BrokerOptions.onAnyPort().withDataDirectory(project.home());
    }
}
