package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.app.pipeline.PipelineStates;
import io.millrace.backbone.BrokerOptions;
import io.millrace.backbone.EmbeddedBroker;
import io.millrace.backbone.TopicSpec;
import io.millrace.backbone.Topics;
import io.millrace.base.FileTrees;
import io.millrace.connect.file.FileLocation;
import io.millrace.engine.recovery.StoredProgress;
import io.millrace.kafka.CompactedTopic;
import io.millrace.kafka.KafkaClients;
import io.millrace.testkit.MinioServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** With an external broker: a lost machine, and state that is missing or old. */
@Tag("slow")
@Tag("programs")
class LostStateTest {
    @TempDir
    private Path folder;

    private Path shop;
    private String broker;
    private RunningFolder up;

    @BeforeEach
    void writeSql() throws IOException {
        shop = folder.resolve("shop");
        NumberedEvents.writeSql(shop);
        // Without a sink that leaves markers.
        Files.writeString(shop.resolve("plain.sql"), """
                SET 'execution.checkpointing.interval' = '300 ms';
                CREATE TABLE plain (n BIGINT) WITH ('connector' = 'kafka', 'properties.bootstrap.servers' = '${BROKER}',
                  'format' = 'json', 'topic' = 'plain', 'sink.delivery-guarantee' = 'at-least-once');
                INSERT INTO plain SELECT n FROM events WHERE n < 5;
                """);
    }

    @Test
    void aNewMachineResumesFromS3AndOldStateWaits() throws Exception {
        try (EmbeddedBroker log = EmbeddedBroker.start(BrokerOptions.onAnyPort().withAutoCreateTopics(true));
                Topics topics = Topics.of(log);
                MinioServer s3 = MinioServer.start()) {
            broker = log.bootstrapServers();
            List.of("events", "copies", "plain").forEach(topic -> topics.create(TopicSpec.of(topic)));
            s3.settings().forEach(System::setProperty);
            try {
                Files.createDirectory(FileLocation.of("s3://millrace"));
                String[] options = {"--broker=" + broker, "--state-store=s3://millrace/state"};
                List<Long> events = loseTheMachine(s3, options);
                try (RunningFolder resumed = new RunningFolder(shop, NumberedEvents.PIPELINES + 1, options)) {
                    up = resumed;
                    NumberedEvents.assertResults(up, events);
                    aBackupInS3Restores();
                    oldAndMissingStateWait();
                }
            } finally {
                s3.settings().keySet().forEach(System::clearProperty);
            }
        }
    }

    /** Kills a server under load, and deletes its disk and the oldest events. Returns all events. */
    private List<Long> loseTheMachine(MinioServer s3, String[] options) throws Exception {
        List<String> jvm = new ArrayList<>(List.of("-Dmillrace.cache=" + CommandRun.cache()));
        s3.settings().forEach((name, value) -> jvm.add("-D" + name + "=" + value));
        String[] arguments = Stream.concat(
                        Stream.of("up", "shop", "--port=0", "--sql-port=0", "--registry-port=0", "--workers=1"),
                        Stream.of(options))
                .toArray(String[]::new);
        try (CommandProcess first = CommandProcess.start(folder, Main.class, jvm, arguments)) {
            RunningFolder.until(
                    "it runs",
                    () -> first.err().contains("Ctrl-C") || !first.process().isAlive());
            assertThat(first.process().isAlive()).as(first.err()).isTrue();
            send(0, 10);
            NumberedEvents sender = new NumberedEvents(broker, 10);
            try (sender) {
                for (String pipeline : List.of("totals", "copies", "plain")) {
                    awaitSnapshotBeyondFirstEvent(pipeline);
                }
                RunningFolder.until(
                        "it is busy",
                        () -> NumberedEvents.read(broker, "copies").size() > 2_000);
                first.process().destroyForcibly().waitFor();
            }
        }
        List<Long> events = NumberedEvents.read(broker, "events");
        try (Admin admin = KafkaClients.of(broker, "expiry").admin()) {
            admin.deleteRecords(Map.of(new TopicPartition("events", 0), RecordsToDelete.beforeOffset(1)))
                    .all()
                    .get();
        }
        FileTrees.delete(shop.resolve(".millrace"));
        return events;
    }

    /** A snapshot may be of an epoch without events, so this waits for one that began after the pipeline had delivered rows. */
    private void awaitSnapshotBeyondFirstEvent(String pipeline) throws Exception {
        String topic = pipeline.equals("totals") ? "millrace.served.totals" : pipeline;
        RunningFolder.until(pipeline + " has delivered rows", () -> hasRecords(topic));
        long epoch = Objects.requireNonNull(StoredProgress.lastEpoch(version(state(pipeline))))
                .epoch();
        RunningFolder.until(
                "the store has a later snapshot of " + pipeline, () -> newestSnapshot(pipeline) > epoch + 1);
    }

    private boolean hasRecords(String topic) {
        try (CompactedTopic log = CompactedTopic.committed(KafkaClients.of(broker, "test"), topic)) {
            return log.endOffsets().values().stream().anyMatch(end -> end > 0);
        } catch (UnknownTopicOrPartitionException e) {
            return false;
        }
    }

    private static long newestSnapshot(String pipeline) throws IOException {
        try (Stream<Path> bases = Files.list(FileLocation.of("s3://millrace/state/pipelines/" + pipeline + "/bases"))) {
            Optional<Path> base = bases.findFirst();
            return Pattern.compile("snapshot-(\\d+)\"")
                    .matcher(base.isEmpty() ? "" : Files.readString(base.get()))
                    .results()
                    .mapToLong(match -> Long.parseLong(match.group(1)))
                    .max()
                    .orElse(0);
        } catch (NoSuchFileException e) {
            return 0;
        }
    }

    private static Path version(Path pipeline) {
        return new PipelineStates(Objects.requireNonNull(pipeline.getParent()), "")
                .folderOf(String.valueOf(pipeline.getFileName()))
                .orElseThrow();
    }

    private void aBackupInS3Restores() {
        assertThat(command("backup", "s3://millrace/backups").exitCode()).isZero();
        Path copy = folder.resolve("copy");
        assertThat(CommandRun.of("restore", "s3://millrace/backups", copy.toString())
                        .out())
                .contains("It has no log", "copies: copies may get rows a second time");
        assertThat(version(copy.resolve(".millrace/pipelines/totals")))
                .isNotEmptyDirectory()
                .hasFileName(String.valueOf(version(state("totals")).getFileName()));
    }

    private void oldAndMissingStateWait() throws Exception {
        long before = NumberedEvents.sum(up, "totals", "events");
        command("stop", "totals");
        copy(state("totals"), folder.resolve("old"));
        assertRuns(command("start", "totals"));
        send(-10, 0);
        RunningFolder.until("it has delivered more", () -> NumberedEvents.sum(up, "totals", "events") == before + 10);
        command("stop", "totals");
        FileTrees.delete(state("totals"));
        copy(folder.resolve("old"), state("totals"));
        assertThat(command("start", "totals").err()).contains("is older than what it has delivered", "--keep-state");
        assertRuns(command("apply", "totals", "--keep-state"));
        send(-20, -10);
        RunningFolder.until("it has resumed", () -> NumberedEvents.sum(up, "totals", "events") == before + 20);

        // A power failure takes the last records from the same folder.
        command("stop", "totals");
        loseTheLastEpochs(state("totals"));
        assertRuns(command("start", "totals"));

        command("stop", "totals", "copies", "plain");
        for (String name : List.of("totals", "copies", "plain")) {
            FileTrees.delete(state(name));
            assertThat(command("start", name).err()).contains(name + " waits for a decision", "its state is missing");
        }
        assertThat(command("apply", "totals", "--keep-state").err()).contains("is not possible");
        assertThat(NumberedEvents.sum(up, "totals", "events")).isEqualTo(before + 20);
        assertRuns(command("apply", "totals", "--rebuild"));
        RunningFolder.until(
                "it lacks the expired event", () -> NumberedEvents.sum(up, "totals", "events") == before + 19);
        assertRuns(command("reset", "copies", "plain", "--yes"));
        assertRuns(command("restart", "totals", "copies", "plain"));

        // The old copy does not know the rebuilt state.
        command("stop", "totals");
        FileTrees.delete(state("totals"));
        copy(folder.resolve("old"), state("totals"));
        assertThat(command("start", "totals").err()).contains("was written from a later state");
    }

    private static void loseTheLastEpochs(Path pipeline) throws IOException {
        Path version = version(pipeline);
        long last = Objects.requireNonNull(StoredProgress.lastEpoch(version)).epoch();
        try (Stream<Path> files = Files.list(version)) {
            for (Path file : files.toList()) {
                String name = file.getFileName().toString();
                if (name.matches("(snapshot|epochs)-\\d+") && Long.parseLong(name.replaceAll("\\D", "")) > last) {
                    Files.delete(file);
                }
            }
        }
        try (Stream<Path> files = Files.list(version)) {
            Path newest = files.filter(file -> file.getFileName().toString().startsWith("epochs-"))
                    .max(Comparator.comparing(
                            file -> Long.parseLong(file.getFileName().toString().substring(7))))
                    .orElseThrow();
            Files.write(newest, new byte[0]);
        }
        assertThat(Objects.requireNonNull(StoredProgress.lastEpoch(version)).epoch())
                .isLessThan(last);
    }

    private Path state(String pipeline) {
        return shop.resolve(".millrace/pipelines").resolve(pipeline);
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file)), StandardCopyOption.COPY_ATTRIBUTES);
            }
        }
    }

    private void send(int from, int to) {
        Stream<String> events = IntStream.range(from, to).mapToObj(n -> "{\"n\": " + n + ", \"shop\": 1}");
        String[] arguments = Stream.concat(Stream.of("send", "--broker", broker, "events"), events)
                .toArray(String[]::new);
        assertThat(CommandRun.of(arguments).exitCode()).isZero();
    }

    private CommandRun command(String... arguments) {
        return CommandRun.of(Stream.concat(Stream.of(arguments), Stream.of("-C", shop.toString()))
                .toArray(String[]::new));
    }

    private static void assertRuns(CommandRun run) {
        assertThat(run.exitCode()).as(run.err()).isZero();
        assertThat(run.out().lines()).allMatch(line -> line.endsWith(": running"));
    }
}
