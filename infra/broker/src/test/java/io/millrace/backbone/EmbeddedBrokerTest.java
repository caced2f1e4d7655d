package io.millrace.backbone;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.backbone.BrokerException.Reason;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class EmbeddedBrokerTest {
    private static final byte[] IPV6_LOOPBACK = {0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1};

    @TempDir
    private Path scratch;

    @Test
    void plainClientsProduceConsumeAndCommitOffsets() throws Exception {
        try (EmbeddedBroker broker = EmbeddedBroker.start(BrokerOptions.onAnyPort())) {
            Clients.send(broker.bootstrapServers(), "orders", "one", "two", "three");
            try (KafkaConsumer<String, String> first = Clients.consumer(broker.bootstrapServers(), "billing")) {
                first.subscribe(List.of("orders"));
                assertThat(Clients.take(first, 3)).containsExactly("one", "two", "three");
                first.commitSync();
            }
            Clients.send(broker.bootstrapServers(), "orders", "four");
            try (KafkaConsumer<String, String> second = Clients.consumer(broker.bootstrapServers(), "billing")) {
                second.subscribe(List.of("orders"));
                assertThat(Clients.take(second, 1)).containsExactly("four");
            }
            assertThat(broker.failure()).isEmpty();
        }
    }

    /** Kafka's own flushes are off, so that they cannot stand in. */
    @Test
    void syncsEachEventBeforeItIsAcknowledged(@TempDir Path data) throws Exception {
        try (EmbeddedBroker broker = EmbeddedBroker.start(BrokerOptions.onAnyPort()
                .withDataDirectory(data)
                .withBrokerSettings(Map.of("log.flush.interval.ms", "3600000")))) {
            for (int events = 1; events <= 10; events++) {
                Clients.send(broker.bootstrapServers(), "payments", "paid");
                assertThat(broker.segments().syncedEnd(new TopicPartition("payments", 0)))
                        .isEqualTo(events);
            }
        }
    }

    @Test
    void startsAndClosesQuickly() {
        // A wait for one of Kafka's timeouts would delay every attempt. A busy machine delays only some.
        long deadline = System.nanoTime() + Clients.LIMIT.toNanos();
        while (!isQuick()) {
            assertThat(deadline - System.nanoTime())
                    .as("some attempt starts within 3 s and closes within 5 s")
                    .isPositive();
        }
    }

    private static boolean isQuick() {
        long begin = System.nanoTime();
        EmbeddedBroker broker = EmbeddedBroker.start(BrokerOptions.onAnyPort());
        long started = System.nanoTime();
        broker.close();
        return Duration.ofNanos(started - begin).toSeconds() < 3
                && Duration.ofNanos(System.nanoTime() - started).toSeconds() < 5;
    }

    @Test
    void aDataDirectoryKeepsEventsOffsetsAndClusterId() throws Exception {
        BrokerOptions options = BrokerOptions.onAnyPort().withDataDirectory(scratch.resolve("log"));
        String clusterId;
        try (EmbeddedBroker broker = EmbeddedBroker.start(options)) {
            clusterId = broker.clusterId();
            assertThat(broker.isTemporary()).isFalse();
            Clients.send(broker.bootstrapServers(), "orders", "one", "two");
            try (KafkaConsumer<String, String> consumer = Clients.consumer(broker.bootstrapServers(), "billing")) {
                consumer.subscribe(List.of("orders"));
                Clients.take(consumer, 2);
                consumer.commitSync();
            }
        }
        try (EmbeddedBroker broker = EmbeddedBroker.start(options)) {
            assertThat(broker.clusterId()).isEqualTo(clusterId);
            assertThat(Clients.readAll(broker.bootstrapServers(), "orders", 2)).containsExactly("one", "two");
            Clients.send(broker.bootstrapServers(), "orders", "three");
            try (KafkaConsumer<String, String> consumer = Clients.consumer(broker.bootstrapServers(), "billing")) {
                consumer.subscribe(List.of("orders"));
                assertThat(Clients.take(consumer, 1)).containsExactly("three");
            }
        }
    }

    @Test
    void saysWhatADamagedLogHasLost() throws Exception {
        BrokerOptions options = BrokerOptions.onAnyPort().withDataDirectory(scratch.resolve("log"));
        try (EmbeddedBroker broker = EmbeddedBroker.start(options)) {
            Clients.send(broker.bootstrapServers(), "orders", "first", "second", "third");
            assertThat(broker.losses()).isEmpty();
            Clients.send(broker.bootstrapServers(), "millrace.served.t", "first", "second");
        }
        Path kafka = scratch.resolve("log/kafka");
        for (String partition : List.of("orders-0", "millrace.served.t-0")) {
            Path segment = kafka.resolve(partition).resolve("00000000000000000000.log");
            String events = Files.readString(segment, StandardCharsets.ISO_8859_1);
            Files.writeString(segment, events.replace("second", "s_cond"), StandardCharsets.ISO_8859_1);
        }
        // As after a crash, Kafka does not trust its log.
        Files.delete(kafka.resolve(".kafka_cleanshutdown"));
        Files.delete(kafka.resolve("recovery-point-offset-checkpoint"));
        try (EmbeddedBroker broker = EmbeddedBroker.start(options)) {
            assertThat(broker.losses())
                    .containsExactly(
                            "The log of millrace.served.t-0 was damaged when the broker stopped: the events from offset 1 to 1 were cut off. Millrace restores the rows that its commit log has.",
                            "The log of orders-0 was damaged when the broker stopped: the events from offset 1 to 2"
                                    + " are lost.");
            assertThat(Clients.readAll(broker.bootstrapServers(), "orders", 1)).containsExactly("first");
        }
    }

    @Test
    void aTemporaryDirectoryGoesWhenTheBrokerIsClosedHoweverOften() {
        EmbeddedBroker broker = EmbeddedBroker.start(BrokerOptions.onAnyPort());
        Path directory = broker.dataDirectory();
        assertThat(directory).isDirectory();
        broker.close();
        broker.close();
        assertThat(directory).doesNotExist();
        assertThat(broker.failure()).isEmpty();
    }

    @Test
    void leavesNoThreadBehind() throws Exception {
        EmbeddedBroker.start(BrokerOptions.onAnyPort()).close(); // what Kafka starts once per process
        Set<String> before = threadNames();
        EmbeddedBroker broker = EmbeddedBroker.start(BrokerOptions.onAnyPort());
        Clients.send(broker.bootstrapServers(), "orders", "one");
        broker.close();
        long deadline = System.nanoTime() + Clients.LIMIT.toNanos();
        while (!before.containsAll(threadNames()) && System.nanoTime() < deadline) {
            Thread.sleep(10);
        }
        assertThat(before).containsAll(threadNames());
    }

    private static Set<String> threadNames() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(Thread::isAlive)
                .map(Thread::getName)
                .collect(Collectors.toSet());
    }

    @Test
    void takesAnotherPortAndSaysSoWhenTheWantedOneIsTaken() throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                EmbeddedBroker broker =
                        EmbeddedBroker.start(BrokerOptions.defaults().withPort(taken.getLocalPort()))) {
            assertThat(broker.isOnOtherPort()).isTrue();
            assertThat(broker.port()).isNotEqualTo(taken.getLocalPort());
            Clients.send(broker.bootstrapServers(), "orders", "one");
        }
    }

    @Test
    void keepsTheWantedPortWhenItIsFree() throws Exception {
        int port;
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            port = free.getLocalPort();
        }
        try (EmbeddedBroker broker =
                EmbeddedBroker.start(BrokerOptions.defaults().withExactPort(port))) {
            assertThat(broker.port()).isEqualTo(port);
            assertThat(broker.isOnOtherPort()).isFalse();
            assertThat(broker.bootstrapServers()).isEqualTo("127.0.0.1:" + port);
        }
    }

    @Test
    void aTakenPortFailsWhenNoOtherWillDo() throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            BrokerOptions options = BrokerOptions.defaults()
                    .withExactPort(taken.getLocalPort())
                    .withDataDirectory(scratch.resolve("log"));
            assertThatThrownBy(() -> EmbeddedBroker.start(options))
                    .isInstanceOfSatisfying(
                            BrokerException.class,
                            failure -> assertThat(failure.reason()).isEqualTo(Reason.PORT_TAKEN))
                    .hasMessageContaining("Port " + taken.getLocalPort() + " on 127.0.0.1 is not free")
                    .hasMessageContaining("choose another port");
            // The failed start has let go of the directory.
            EmbeddedBroker.start(options.withPort(0)).close();
        }
    }

    @Test
    void answersOnBothLoopbackAddressesWhereTheMachineHasThem() throws Exception {
        try (EmbeddedBroker broker = EmbeddedBroker.start(BrokerOptions.onAnyPort())) {
            assertThat(answers("127.0.0.1", broker.port())).isTrue();
            assertThat(answers("::1", broker.port())).isEqualTo(hasIpv6Loopback());
            Clients.send("localhost:" + broker.port(), "orders", "one");
        }
    }

    private static boolean answers(String host, int port) {
        try (Socket socket = new Socket(host, port)) {
            return socket.isConnected();
        } catch (IOException e) {
            return false;
        }
    }

    private static boolean hasIpv6Loopback() {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getByAddress(IPV6_LOOPBACK))) {
            return socket.isBound();
        } catch (IOException e) {
            return false;
        }
    }

    @Test
    void aDirectoryServesOneBrokerAtATime() {
        BrokerOptions options = BrokerOptions.onAnyPort().withDataDirectory(scratch.resolve("log"));
        try (EmbeddedBroker broker = EmbeddedBroker.start(options)) {
            assertThatThrownBy(() -> EmbeddedBroker.start(options))
                    .isInstanceOfSatisfying(
                            BrokerException.class,
                            failure -> assertThat(failure.reason()).isEqualTo(Reason.DIRECTORY_LOCKED))
                    .hasMessageContaining(broker.dataDirectory().toString())
                    .hasMessageContaining("in use by another broker of this process");
            assertThat(broker.failure()).isEmpty();
        }
        EmbeddedBroker.start(options).close();
    }

    @Test
    void aFileIsNoDataDirectory() throws Exception {
        Path file = Files.writeString(scratch.resolve("file"), "here first");
        assertThatThrownBy(() -> EmbeddedBroker.start(BrokerOptions.onAnyPort().withDataDirectory(file.resolve("log"))))
                .isInstanceOfSatisfying(
                        BrokerException.class,
                        failure -> assertThat(failure.reason()).isEqualTo(Reason.DIRECTORY_UNWRITABLE))
                .hasMessageContaining(file.resolve("log").toString())
                .hasMessageContaining("cannot be written");
    }

    @Test
    void someoneElsesFilesAreLeftAlone() throws Exception {
        Path photo = scratch.resolve("log/kafka/photo.jpg");
        Files.createDirectories(photo.getParent());
        Files.writeString(photo, "not a log");
        assertThatThrownBy(
                        () -> EmbeddedBroker.start(BrokerOptions.onAnyPort().withDataDirectory(scratch.resolve("log"))))
                .isInstanceOfSatisfying(
                        BrokerException.class,
                        failure -> assertThat(failure.reason()).isEqualTo(Reason.DIRECTORY_DAMAGED))
                .hasMessageContaining("photo.jpg");
        assertThat(photo).hasContent("not a log");
    }

    @Test
    void anUnknownBrokerSettingNamesTheNearest() {
        assertThatThrownBy(() -> EmbeddedBroker.start(
                        BrokerOptions.onAnyPort().withBrokerSettings(Map.of("message.max.byte", "1000"))))
                .isInstanceOfSatisfying(
                        BrokerException.class,
                        failure -> assertThat(failure.reason()).isEqualTo(Reason.BAD_OPTION))
                .hasMessage("Kafka has no broker setting 'message.max.byte'. Did you mean 'message.max.bytes'?");
    }

    @Test
    void settingsTheBrokerNeedsForItselfAreRefused() {
        assertThatThrownBy(() ->
                        EmbeddedBroker.start(BrokerOptions.onAnyPort().withBrokerSettings(Map.of("node.id", "7"))))
                .hasMessageContaining("'node.id' is set by the embedded broker itself");
    }

    @Test
    void aSettingKafkaRefusesIsReportedAndNothingStaysOpen() {
        BrokerOptions options = BrokerOptions.onAnyPort().withDataDirectory(scratch.resolve("log"));
        assertThatThrownBy(() -> EmbeddedBroker.start(options.withBrokerSettings(Map.of("num.io.threads", "many"))))
                .isInstanceOf(BrokerException.class)
                .hasMessageContaining("did not start on the data directory " + scratch.resolve("log"))
                .hasMessageContaining("num.io.threads");
        EmbeddedBroker.start(options).close();
    }
}
