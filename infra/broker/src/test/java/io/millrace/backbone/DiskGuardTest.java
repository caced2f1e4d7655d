package io.millrace.backbone;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.base.DiskSpace;
import io.millrace.kafka.InternalTopics;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.SecurityDisabledException;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.server.authorizer.Action;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The disk counts as nearly full when the reserve is larger than it. */
class DiskGuardTest {

    @TempDir
    private Path folder;

    private static void reserve(long bytes) {
        System.setProperty(DiskSpace.RESERVE_PROPERTY, Long.toString(bytes));
    }

    @AfterEach
    void forgetReserve() {
        System.clearProperty(DiskSpace.RESERVE_PROPERTY);
    }

    @Test
    @Tag("slow")
    void eventsAreRefusedWhileReadsAndCommandsWork() throws Exception {
        reserve(0);
        try (EmbeddedBroker broker = EmbeddedBroker.start(BrokerOptions.onAnyPort());
                KafkaProducer<String, String> producer = new KafkaProducer<>(
                        Map.of("bootstrap.servers", broker.bootstrapServers()),
                        new StringSerializer(),
                        new StringSerializer());
                Admin admin = Admin.create(Map.of("bootstrap.servers", broker.bootstrapServers()))) {
            assertThat(send(producer, "orders")).isNull();

            reserve(Long.MAX_VALUE);
            Throwable refusal = null;
            while (refusal == null) {
                refusal = send(producer, "orders");
            }

            assertThat(refusal).isInstanceOf(PolicyViolationException.class).hasMessageContaining("is nearly full");
            assertThat(broker.shareLog().diskSpace().isLow()).isTrue();
            assertThat(send(producer, InternalTopics.TABLES)).isNull();
            try (KafkaConsumer<String, String> consumer = Clients.consumer(broker.bootstrapServers(), "billing")) {
                consumer.assign(List.of(new TopicPartition("orders", 0)));
                assertThat(consumer.poll(Clients.LIMIT)).isNotEmpty();
            }
            admin.deleteTopics(List.of(InternalTopics.TABLES)).all().get();
            assertThatThrownBy(() ->
                            admin.describeAcls(AclBindingFilter.ANY).values().get())
                    .hasCauseInstanceOf(SecurityDisabledException.class);

            reserve(0);
            while (refusal != null) {
                refusal = send(producer, "orders");
            }
            assertThat(broker.failure()).isEmpty();
        }
    }

    private static @Nullable Throwable send(KafkaProducer<String, String> producer, String topic)
            throws InterruptedException {
        try {
            producer.send(new ProducerRecord<>(topic, "event")).get();
            return null;
        } catch (ExecutionException e) {
            return e.getCause();
        }
    }

    @Test
    void eventsAreRefusedBeforeSegmentsTakeAllDescriptors() {
        reserve(0);
        DiskGuard guard = new DiskGuard(folder);

        guard.noteSegments(2_561, 4_096);
        assertThatThrownBy(() -> guard.check(writeTo("orders"))).hasMessageContaining("may open only 4096");
        guard.check(writeTo(InternalTopics.SERVED_PREFIX + "totals"));

        guard.noteSegments(2_560, 4_096);
        guard.check(writeTo("orders"));
    }

    private static List<Action> writeTo(String topic) {
        return List.of(new Action(
                AclOperation.WRITE,
                new ResourcePattern(ResourceType.TOPIC, topic, PatternType.LITERAL),
                1,
                true,
                true));
    }

    @Test
    void feedsWaitAtOnceAndResultsWhenMostOfTheReserveIsUsed() {
        DiskSpace low = new DiskSpace(folder, 50, 1_000, 100);
        DiskSpace critical = new DiskSpace(folder, 20, 1_000, 100);
        String table = InternalTopics.SERVED_PREFIX + "totals";

        assertThatThrownBy(() -> DiskGuard.check(InternalTopics.FEED_PREFIX + "devices", low))
                .isInstanceOf(RetriableException.class);
        DiskGuard.check(table, low);
        assertThatThrownBy(() -> DiskGuard.check(table, critical)).isInstanceOf(RetriableException.class);
        DiskGuard.check(InternalTopics.VERSIONS, critical);
    }

    @Test
    void theBallastMakesRoomForAStartOnAFullDisk() {
        reserve(0);
        try (DataDirectory directory = DataDirectory.open(folder)) {
            directory.addBallast();
        }
        assertThat(folder.resolve("ballast")).hasSize(8 << 20);

        reserve(Long.MAX_VALUE);
        try (DataDirectory directory = DataDirectory.open(folder)) {
            directory.addBallast();
        }
        assertThat(folder.resolve("ballast")).doesNotExist();
    }
}
