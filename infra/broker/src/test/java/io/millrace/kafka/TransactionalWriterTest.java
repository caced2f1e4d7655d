package io.millrace.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.backbone.BrokerOptions;
import io.millrace.backbone.EmbeddedBroker;
import io.millrace.backbone.TopicSpec;
import io.millrace.backbone.Topics;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class TransactionalWriterTest {
    private static final Duration LIMIT = Duration.ofMinutes(3);

    private static EmbeddedBroker broker;
    private static KafkaClients clients;

    @BeforeAll
    static void start() {
        broker = EmbeddedBroker.start(BrokerOptions.onAnyPort()
                .withBrokerSettings(Map.of(
                        "transactional.id.expiration.ms", "3000",
                        "transaction.remove.expired.transaction.cleanup.interval.ms", "100")));
        clients = KafkaClients.of(broker.bootstrapServers(), "test");
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    @Test
    void writesOnceAfterTheBrokerHasForgottenItsId() throws Exception {
        TransactionalWriter writer = connect("quiet");
        try {
            assertThat(writer.send(() -> records("quiet", "a")))
                    .containsEntry("quiet", new TransactionalWriter.Offsets(0, 1));
            writer.commit();
            awaitForgotten("quiet");

            assertThat(writer.send(() -> records("quiet", "b", "c")))
                    .containsEntry("quiet", new TransactionalWriter.Offsets(2, 4)); // offset 1 is the marker
            writer.commit();

            awaitForgotten("quiet");
            assertThatThrownBy(() -> writer.sendOnce(records("quiet", "d"))).matches(TransactionalWriter::hasExpired);
        } finally {
            writer.close();
        }
    }

    @Test
    void doesNotTakeTheIdBackFromASuccessor() {
        TransactionalWriter fenced = connect("taken");
        TransactionalWriter successor = connect("taken");
        try {
            var unused = successor.send(() -> records("taken", "a")); // an id does not expire in a transaction

            assertThatThrownBy(() -> fenced.send(() -> records("taken", "b"))).isInstanceOf(KafkaException.class);
            successor.commit();
        } finally {
            fenced.close();
            successor.close();
        }
    }

    /** @param name of the id and of a topic */
    private static TransactionalWriter connect(String name) {
        try (Topics topics = Topics.of(broker)) {
            topics.create(TopicSpec.of(name));
        }
        TransactionalWriter writer =
                new TransactionalWriter(clients.transactional(name, LIMIT), ProducerProfile.INTERACTIVE);
        writer.connect();
        return writer;
    }

    private static Stream<ProducerRecord<byte[], byte[]>> records(String topic, String... values) {
        return Stream.of(values).map(value -> new ProducerRecord<>(topic, value.getBytes(UTF_8)));
    }

    private static void awaitForgotten(String id) throws Exception {
        long deadline = System.nanoTime() + LIMIT.toNanos();
        try (Admin admin = clients.admin()) {
            while (admin.listTransactions().all().get().stream()
                    .anyMatch(listed -> listed.transactionalId().equals(id))) {
                assertThat(deadline - System.nanoTime()).isPositive();
                Thread.sleep(50);
            }
        }
    }
}
