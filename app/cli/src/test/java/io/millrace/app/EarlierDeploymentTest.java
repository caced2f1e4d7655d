package io.millrace.app;

import static io.millrace.app.CommandRun.succeed;
import static io.millrace.app.DeployTest.awaitRow;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.app.demo.TopicContents;
import io.millrace.backbone.BrokerOptions;
import io.millrace.backbone.EmbeddedBroker;
import io.millrace.backbone.TopicSpec;
import io.millrace.backbone.Topics;
import io.millrace.base.Json;
import io.millrace.flink.cluster.FlinkCluster;
import io.millrace.flink.job.TrackedTableFactory;
import io.millrace.testkit.Await;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.Map;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A job that release 58da9967 has deployed. The sample has the file, and the record and the jar as that release's {@code deploy} wrote them,
 * except that the libraries in the jar are empty. The test puts those back, and replaces the addresses.
 */
@Tag("slow")
@Tag("extended")
@Tag("cluster")
class EarlierDeploymentTest {
    private static final String SAMPLE = "src/test/resources/deployment-58da9967.zip";
    private static final String JAR = "till-e2b68592.jar";
    private static final String SAMPLE_BROKER = "127.0.0.1:33791";
    private static final String SAMPLE_CLUSTER = "http://127.0.0.1:30190";

    @TempDir
    private Path state;

    @TempDir
    private Path folder;

    @Test
    void keepsItsKindItsStateAndEveryCommand() throws Exception {
        try (FlinkProcesses flink = FlinkProcesses.start(state);
                EmbeddedBroker broker = EmbeddedBroker.start(BrokerOptions.onAnyPort());
                Topics topics = Topics.of(broker)) {
            String brokers = broker.bootstrapServers();
            String project = "--folder=" + folder;
            Path file = folder.resolve("till.sql");
            topics.create(TopicSpec.of("sales"));
            startSample(flink, brokers);
            sell(brokers, 100);
            awaitRow(brokers, "takings", "\"cents\":100");

            assertThat(succeed("status", project)).containsPattern("till +running +flink");
            assertThat(succeed("stop", "till", project)).contains("till: stopped");
            sell(brokers, 20);
            succeed("start", "till", project);
            awaitRow(brokers, "takings", "\"cents\":120");
            assertThat(CommandRun.of("deploy", file.toString(), "--engine=native", "--broker", brokers)
                            .err())
                    .contains("already, as Flink SQL");

            Files.writeString(file, """
                    CREATE TABLE copies (cents INT) WITH ('connector' = 'kafka', 'topic' = 'copies',
                      'properties.bootstrap.servers' = '${BROKER}', 'format' = 'json');
                    INSERT INTO copies SELECT cents FROM sales;
                    """, StandardOpenOption.APPEND);
            String optimizer = "SET 'millrace.optimizer' = 'flink'";
            assertThat(CommandRun.of("deploy", file.toString(), "--broker", brokers)
                            .err())
                    .contains("the current job keeps running", optimizer);
            Files.writeString(file, optimizer + ";\n" + Files.readString(file));
            assertThat(succeed("deploy", file.toString(), "--broker", brokers))
                    .contains("till continues with the new SQL");
            assertThat(record().has("engine")).isFalse();
            sell(brokers, 3);
            awaitRow(brokers, "takings", "\"cents\":123");
            Await.until(
                    "the sale is copied",
                    () -> TopicContents.allEvents(brokers, "copies").count("\"cents\":3") > 0);
            assertThat(TopicContents.allEvents(brokers, "copies").count("cents"))
                    .as("the job has not read its input again")
                    .isEqualTo(1);
            assertThat(succeed("logs", "till", project)).contains("continues with the new SQL");

            assertThat(succeed("deploy", file.toString(), "--to", "here", "--yes"))
                    .contains("'millrace up' runs it from now on");
            try (RunningFolder up = new RunningFolder(folder, 1, "--broker", brokers)) {
                sell(brokers, 4_000);
                up.awaitRows("takings", "4123");
            }
        }
    }

    private Path deployed(String name) {
        return folder.resolve(".millrace/deployed").resolve(name);
    }

    private JsonNode record() throws IOException {
        return Json.mapper().readTree(deployed("till.json").toFile());
    }

    /** Unpacks the sample, and submits its jar as that release did. */
    private void startSample(FlinkProcesses flink, String brokers) throws IOException {
        Files.createDirectories(deployed(""));
        try (ZipFile sample = new ZipFile(SAMPLE);
                ZipInputStream in = new ZipInputStream(sample.getInputStream(sample.getEntry(JAR)));
                ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(deployed(JAR)))) {
            Files.copy(sample.getInputStream(sample.getEntry("till.sql")), folder.resolve("till.sql"));
            Files.writeString(
                    deployed("till.json"),
                    new String(
                                    sample.getInputStream(sample.getEntry("till.json"))
                                            .readAllBytes(),
                                    UTF_8)
                            .replace(SAMPLE_BROKER, brokers)
                            .replace(SAMPLE_CLUSTER, flink.address().toString()));
            for (ZipEntry entry = in.getNextEntry(); entry != null; entry = in.getNextEntry()) {
                out.putNextEntry(new ZipEntry(entry.getName()));
                if (entry.getName().startsWith("lib/")) {
                    Files.copy(library(entry.getName().replaceFirst("^lib/(.*?)-\\d.*", "$1")), out);
                } else if (entry.getName().startsWith("millrace/")) {
                    out.write(new String(in.readAllBytes(), UTF_8)
                            .replace(SAMPLE_BROKER, brokers)
                            .getBytes(UTF_8));
                } else {
                    in.transferTo(out);
                }
            }
        }
        Map<String, String> options = Map.of(
                "pipeline.name",
                "till",
                TrackedTableFactory.RUN,
                record().at("/progress/run").asText());
        new FlinkCluster(flink.address())
                .start(
                        deployed(JAR),
                        new FlinkCluster.Start(record().path("jobId").asText(), null, options));
    }

    private static Path library(String artifact) {
        String all = System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
        return Arrays.stream(all.split(File.pathSeparator))
                .map(Path::of)
                .filter(jar -> jar.getFileName().toString().matches(artifact + "-\\d.*\\.jar"))
                .findFirst()
                .orElseThrow();
    }

    private static void sell(String brokers, int cents) {
        succeed("send", "sales", "{\"cents\": " + cents + "}", "--broker", brokers);
    }
}
