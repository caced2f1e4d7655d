package io.millrace.connect.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.backbone.BrokerOptions;
import io.millrace.backbone.EmbeddedBroker;
import io.millrace.backbone.TopicSpec;
import io.millrace.backbone.Topics;
import io.millrace.dataflow.Lineage;
import io.millrace.dataflow.Sink;
import io.millrace.testkit.SinkContract;
import io.millrace.testkit.TestRow;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** In transactions, as pipelines with state write. */
@Tag("slow")
class KafkaSinkContractTest extends SinkContract {
    private static final String TOPIC = "contract";
    private static BrokerOptions options;
    private static EmbeddedBroker broker;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        options = BrokerOptions.onAnyPort().withDataDirectory(folder);
        broker = EmbeddedBroker.start(options);
        options = options.withExactPort(broker.port());
        try (Topics topics = Topics.of(broker)) {
            topics.create(TopicSpec.of(TOPIC).with("max.message.bytes", "1000"));
        }
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    /** A pipeline that does not stop in time is interrupted, and must still close its other sinks and its state folder. */
    @Test
    void anInterruptedThreadCanCloseIt() throws Exception {
        boolean staysInterrupted;
        try (Sink sink = newSink()) {
            sink.open();
            sink.resume(new Lineage("interrupted", "first"));
            Thread.currentThread().interrupt();
        } finally {
            staysInterrupted = Thread.interrupted();
        }
        assertThat(staysInterrupted).isTrue();
    }

    @Override
    protected Sink newSink() {
        return KafkaConnector.ofEvents()
                .createSink(request(Map.of(
                        "connector",
                        "kafka",
                        "topic",
                        TOPIC,
                        "format",
                        "json",
                        "properties.bootstrap.servers",
                        broker.bootstrapServers(),
                        "properties.max.block.ms",
                        "1000")));
    }

    @Override
    protected Collection<Integer> storedIds() {
        return KafkaFixture.readCommitted(broker, TOPIC).stream()
                .map(event -> Integer.valueOf(event.value().replaceAll("\\D", "")))
                .toList();
    }

    @Override
    protected boolean isExactlyOnce() {
        return true;
    }

    @Override
    protected List<BadRow> badRows() {
        return List.of(new BadRow("too large", id -> TestRow.row(id, "x".repeat(2_000)), "'max.message.bytes'"));
    }

    @Override
    protected List<PassingFault> passingFaults() {
        return List.of(
                new PassingFault("a restart", () -> broker.close(), () -> broker = EmbeddedBroker.start(options)));
    }

    @Override
    protected List<LastingFault> lastingFaults() {
        Sink rival = newSink();
        return List.of(new LastingFault(
                "a second process",
                () -> {
                    rival.open();
                    rival.resume(new Lineage("contract", "rival"));
                },
                rival::close,
                "another process has taken over"));
    }
}
