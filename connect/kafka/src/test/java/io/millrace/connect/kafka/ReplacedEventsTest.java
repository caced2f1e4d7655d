package io.millrace.connect.kafka;

import static io.millrace.connect.kafka.KafkaFixture.all;
import static io.millrace.connect.kafka.KafkaFixture.await;
import static io.millrace.connect.kafka.KafkaFixture.sendValues;
import static io.millrace.connect.kafka.KafkaFixture.table;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.backbone.BrokerOptions;
import io.millrace.backbone.EmbeddedBroker;
import io.millrace.connect.kafka.KafkaFixture.Run;
import io.millrace.dataflow.InputDigest;
import io.millrace.dataflow.LastEvent;
import io.millrace.dataflow.Source;
import io.millrace.dataflow.SourceBatch;
import io.millrace.dataflow.SourceRequest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.record.TimestampType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A broker loses the end of a partition, as in a power failure, and gives the offsets to new events. */
class ReplacedEventsTest {

    private static final String TOPIC = "events";
    private static final String SPLIT = "events-0";

    @TempDir
    private Path folder;

    @Test
    @Tag("slow")
    void reusedOffsetsAreNoticedOnResumeAndWhileReading() throws Exception {
        BrokerOptions options = BrokerOptions.onAnyPort().withDataDirectory(folder);
        SourceBatch read;
        long keptBytes;
        try (EmbeddedBroker broker = EmbeddedBroker.start(options)) {
            send(broker, 0, 3);
            keptBytes = Files.size(segment());
            send(broker, 3, 6);
            try (Run run = new Run(source(broker), KafkaSourceCase.TYPE, Map.of())) {
                read = run.awaitRows(6).batches().get(0);
            }
        }
        try (FileChannel file = FileChannel.open(segment(), StandardOpenOption.WRITE)) {
            file.truncate(keptBytes);
        }
        forgetCleanShutdown();

        try (EmbeddedBroker broker = EmbeddedBroker.start(options);
                Source resumed = source(broker)) {
            // The reader's position is checked while the log is short, and is in range again when it fetches.
            assertThat(resumed.replaced(lastEvent(read, 6))).isEmpty();
            send(broker, 100, 105);
            try (Source late = source(broker)) {
                assertThat(late.replaced(lastEvent(read, 3))).isEmpty();
                assertThat(late.replaced(lastEvent(read, 4))).containsExactly(SPLIT);
                assertThat(late.replaced(lastEvent(read, 6))).containsExactly(SPLIT);
            }
            try (Run run = new Run(resumed, KafkaSourceCase.TYPE, Map.of(SPLIT, 6L))) {
                await(() -> run.positions().getOrDefault(SPLIT, 0L) == 8);
                assertThat(run.rows()).hasSize(5).startsWith("+I(100, null)");
            }
        }
    }

    @Test
    @Tag("slow")
    @Tag("extended")
    void aReaderWhoseLeaderIsReplacedGoesBackToTheFirstNewEvent() throws Exception {
        BrokerOptions options = BrokerOptions.onAnyPort().withDataDirectory(folder);
        EmbeddedBroker first = EmbeddedBroker.start(options);
        try {
            send(first, 0, 3);
            long keptBytes = Files.size(segment());
            send(first, 3, 6);
            try (Run run = new Run(source(first), KafkaSourceCase.TYPE, Map.of())) {
                assertThat(run.awaitRows(6).rows()).hasSize(6);
                run.setRoom(false); // until its position is in the log again
                first.close();
                try (FileChannel file = FileChannel.open(segment(), StandardOpenOption.WRITE)) {
                    file.truncate(keptBytes);
                }
                forgetCleanShutdown();
                try (EmbeddedBroker second = EmbeddedBroker.start(options.withExactPort(first.port()))) {
                    send(second, 100, 105);
                    run.setRoom(true);
                    await(() -> run.rows().contains("+I(104, null)"));
                    assertThat(run.rows()).hasSize(11).containsSequence("+I(5, null)", "+I(100, null)");
                }
            }
        } finally {
            first.close();
        }
    }

    @Test
    void theStoredFingerprintsDoNotChange() {
        assertThat(fingerprint(event(16, "a"))).isEqualTo(33_801_835_472L).isNotEqualTo(fingerprint(event(16, "b")));
        assertThat(fingerprint(event(17, "a"))).isEqualTo(33_794_068_883L);
        assertThat(Fingerprints.leaderEpoch(fingerprint(event(17, "a")))).isEqualTo(7);
    }

    private static long fingerprint(ConsumerRecord<ByteBuffer, ByteBuffer> event) {
        return Fingerprints.of(Events.of(List.of(event)), 0);
    }

    private static ConsumerRecord<ByteBuffer, ByteBuffer> event(long offset, String value) {
        return new ConsumerRecord<>(
                TOPIC,
                0,
                offset,
                1_000,
                TimestampType.CREATE_TIME,
                -1,
                value.length(),
                null,
                ByteBuffer.wrap(value.getBytes(StandardCharsets.UTF_8)),
                new RecordHeaders(),
                Optional.of(7));
    }

    private static Map<String, LastEvent> lastEvent(SourceBatch batch, long readTo) {
        InputDigest digest = batch.fingerprints().slice(0, readTo).digest();
        assertThat(digest.events()).isEqualTo(readTo);
        return Map.of(SPLIT, new LastEvent(digest.lastPosition(), digest.lastFingerprint(), readTo));
    }

    private static Source source(EmbeddedBroker broker) {
        SourceRequest request = all(table(
                KafkaSourceCase.TYPE,
                List.of(),
                "connector",
                "kafka",
                "topic",
                TOPIC,
                "properties.bootstrap.servers",
                broker.bootstrapServers(),
                "scan.startup.mode",
                "earliest-offset",
                "format",
                "json"));
        return KafkaConnector.ofEvents().createSource(request);
    }

    private static void send(EmbeddedBroker broker, int from, int to) {
        sendValues(
                broker,
                TOPIC,
                IntStream.range(from, to).mapToObj(id -> "{\"id\":" + id + "}").toArray(String[]::new));
    }

    private Path segment() throws IOException {
        return find(Path.of(SPLIT, "00000000000000000000.log"));
    }

    /** The broker then recovers its logs from what their files hold. */
    private void forgetCleanShutdown() throws IOException {
        Files.delete(find(Path.of(".kafka_cleanshutdown")));
        Files.delete(find(Path.of("recovery-point-offset-checkpoint")));
    }

    private Path find(Path end) throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            return files.filter(file -> file.endsWith(end)).findFirst().orElseThrow();
        }
    }
}
