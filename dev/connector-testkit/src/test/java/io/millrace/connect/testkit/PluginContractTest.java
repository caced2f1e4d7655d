package io.millrace.connect.testkit;

import io.millrace.backbone.BrokerOptions;
import io.millrace.backbone.EmbeddedBroker;
import io.millrace.base.Json;
import io.millrace.connect.kafka.DefaultBroker;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.connect.connector.Task;
import org.apache.kafka.connect.file.FileStreamSinkConnector;
import org.apache.kafka.connect.file.FileStreamSourceConnector;
import org.apache.kafka.connect.file.FileStreamSourceTask;
import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** With Kafka's plugins for files. */
@Tag("slow")
@Tag("extended")
class PluginContractTest extends SourceContract implements KillContract {
    private static EmbeddedBroker broker;

    @TempDir
    private Path files;

    /** Gives the fields of each line. */
    public static final class JsonLines extends FileStreamSourceConnector {
        @Override
        public Class<? extends Task> taskClass() {
            return JsonLinesTask.class;
        }
    }

    public static final class JsonLinesTask extends FileStreamSourceTask {
        @Override
        public List<SourceRecord> poll() throws InterruptedException {
            List<SourceRecord> records = new ArrayList<>();
            for (SourceRecord line : Objects.requireNonNullElse(super.poll(), List.<SourceRecord>of())) {
                try {
                    records.add(new SourceRecord(
                            line.sourcePartition(),
                            line.sourceOffset(),
                            line.topic(),
                            null,
                            Json.mapper().readValue((String) line.value(), Map.class)));
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }
            return records;
        }
    }

    @BeforeAll
    static void startBroker() {
        broker = EmbeddedBroker.start(BrokerOptions.onAnyPort());
        System.setProperty(DefaultBroker.PROPERTY, broker.bootstrapServers());
    }

    @AfterAll
    static void stopBroker() {
        broker.close();
    }

    @Override
    protected String connector() {
        return "kafka-connect";
    }

    @Override
    protected Map<String, String> create(String name) {
        return Map.of(
                "connector",
                connector(),
                "config.connector.class",
                JsonLines.class.getName(),
                "config.file",
                files.resolve(name).toString(),
                "config.topic",
                name);
    }

    @Override
    protected void append(String name, List<List<Event>> events) throws IOException {
        Files.write(
                files.resolve(name),
                events.stream().flatMap(List::stream).map(Event::json).toList(),
                StandardOpenOption.CREATE,
                StandardOpenOption.APPEND);
    }

    @Override
    protected boolean appendWithGap(String name, List<Event> lost, List<Event> later) {
        return false;
    }

    /** A kill can separate a line from its end. */
    @Override
    public Log createLog(Path folder) {
        Path file = folder.resolve("lines");
        return new Log(
                Map.of(
                        "connector",
                        connector(),
                        "config.connector.class",
                        FileStreamSinkConnector.class.getName(),
                        "config.file",
                        file.toString()),
                false,
                () -> List.of(Files.readString(file).strip().split("}")));
    }
}
