package io.millrace.kafka;

import static io.millrace.kafka.BrokerFixture.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class TopicFollowerTest {
    static BrokerFixture broker;

    final BlockingQueue<String> calls = new LinkedBlockingQueue<>();
    TopicFollower follower;

    @BeforeAll
    static void startBroker(@TempDir Path folder) {
        broker = new BrokerFixture(folder);
    }

    @AfterAll
    static void stopBroker() {
        broker.close();
    }

    @BeforeEach
    void startFollower() {
        KafkaClients clients = broker.clients();
        follower = new TopicFollower(
                "test-follower", clients.bootstrapServers(), () -> clients.consumer(ConsumerProfile.FOLLOW));
        follower.start();
    }

    @AfterEach
    void stopFollower() {
        follower.close();
    }

    @Test
    void isCurrentAfterAnAbortedTransactionAndBeforeAnOpenOne() throws Exception {
        String topic = follow(broker.newTopic());
        broker.write(topic, "a=1");
        try (Producer<byte[], byte[]> aborted = broker.begin(topic, "a=2")) {
            aborted.abortTransaction();
        }
        try (Producer<byte[], byte[]> open = broker.begin(topic, "a=3")) {
            follower.current(List.of(topic)).get();
            assertThat(calls).containsExactly("a=1");

            open.commitTransaction();
            // Three records and two transaction markers.
            follower.reached(new TopicPartition(topic, 0), 5).get();
            assertThat(calls).containsExactly("a=1", "a=3");
        }
    }

    @Test
    void waitsForAnOffsetOfATopicThatIsCreatedLater() throws Exception {
        follow("later");
        CompletableFuture<Void> reached = follower.reached(new TopicPartition("later", 0), 1);
        follower.current(List.of("later")).get();
        assertThat(reached).isNotDone();

        broker.topics().createIfMissing(CompactedTopic.newTopic("later", Map.of()));
        broker.write("later", "a=1");
        reached.get();
        assertThat(calls).containsExactly("a=1");
    }

    @Test
    void reportsARecreatedTopicBeforeItsFirstRecord() throws Exception {
        String topic = follow(broker.newTopic());
        broker.write(topic, "a=1", "b=1", "c=1");
        follower.current(List.of(topic)).get();
        calls.clear();

        broker.recreate(topic);
        broker.write(topic, "d=1");
        assertThat(List.of(calls.take(), calls.take())).containsExactly("dropped before " + Long.MAX_VALUE, "d=1");
    }

    @Test
    void resumesAfterAnOutageWithoutRepeatingRecords() throws Exception {
        String topic = follow(broker.newTopic());
        broker.write(topic, "a=1");
        follower.current(List.of(topic)).get();

        broker.stop();
        CompletableFuture<Void> duringOutage = follower.current(List.of(topic));
        broker.restart();
        duringOutage.get();
        broker.write(topic, "b=1");
        follower.current(List.of(topic)).get();
        assertThat(calls).containsExactly("a=1", "b=1");
    }

    @Test
    void skipsWhatASinkHasAlreadyAndGivesItTheRest() throws Exception {
        String topic = broker.newTopic();
        String other = follow(broker.newTopic());
        AtomicLong ahead = new AtomicLong(3);
        follow(topic, ahead::get);
        broker.write(topic, "a=1");
        follower.current(List.of(topic)).get();
        broker.write(topic, "b=1");
        broker.write(other, "x=1");
        assertThat(calls.take()).isEqualTo("x=1");

        broker.write(topic, "c=1", "d=1");
        follower.current(List.of(topic)).get();
        assertThat(calls).containsExactly("d=1");

        calls.clear();
        ahead.set(6);
        broker.write(topic, "e=1");
        broker.write(topic, "f=1", "g=1");
        assertThat(calls.take()).as("without a request").isEqualTo("g=1");
    }

    @Test
    void closingFailsThoseWhoWait() throws Exception {
        CompletableFuture<Void> never = follower.reached(new TopicPartition(follow(broker.newTopic()), 0), 1);
        follower.close();
        assertThatThrownBy(never::get).hasRootCauseMessage("The follower is closed.");
    }

    String follow(String topic) {
        return follow(topic, () -> 0);
    }

    private String follow(String topic, LongSupplier unneededBefore) {
        follower.follow(topic, new TopicFollower.RecordSink() {
            @Override
            public long unneededBefore(int partition) {
                return unneededBefore.getAsLong();
            }

            @Override
            public void accept(ConsumerRecord<byte[], byte[]> record) {
                calls.add(text(record.key()) + "=" + text(record.value()));
            }

            @Override
            public void dropped(int partition, long firstOffset) {
                calls.add("dropped before " + firstOffset);
            }
        });
        return topic;
    }
}
