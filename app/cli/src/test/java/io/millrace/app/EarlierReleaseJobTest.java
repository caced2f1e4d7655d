package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.backbone.BrokerOptions;
import io.millrace.backbone.EmbeddedBroker;
import io.millrace.backbone.TopicSpec;
import io.millrace.backbone.Topics;
import io.millrace.testkit.Await;
import io.millrace.testkit.RequiredProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two jobs that the program of the last release has deployed. Their events expire, so only their state has the sums. */
@Tag("slow")
@Tag("extended")
@Tag("cluster")
@Tag("programs")
class EarlierReleaseJobTest {
    private static final String CHECKPOINTS = "SET 'execution.checkpointing.interval' = '1 s';\n";
    private static final String TAKINGS = CHECKPOINTS
            + "CREATE MATERIALIZED VIEW takings AS SELECT shop, SUM(cents) AS cents FROM sales GROUP BY shop";

    private final Path release = RequiredProgram.findRelease("832a71ce6");

    @TempDir
    private Path state;

    @TempDir
    private Path folder;

    @Test
    void theyAreEditedAndBroughtBackWithTheirState() throws Exception {
        CommandRun.file(folder, "sales.sql", """
                CREATE TABLE sales (shop STRING, cents INT) WITH ('connector' = 'kafka', 'topic' = 'sales',
                  'properties.bootstrap.servers' = '${BROKER}', 'scan.startup.mode' = 'earliest-offset', 'format' = 'json');""");
        String takings = CommandRun.file(folder, "takings.sql", TAKINGS);
        String receipts = CommandRun.file(
                folder,
                "receipts.sql",
                CHECKPOINTS
                        + "CREATE MATERIALIZED VIEW receipts AS SELECT shop, COUNT(*) AS n FROM sales GROUP BY shop");
        FlinkDialect.exempt(folder);
        try (FlinkProcesses flink = FlinkProcesses.start(state);
                EmbeddedBroker broker = EmbeddedBroker.start(BrokerOptions.onAnyPort())) {
            String brokers = broker.bootstrapServers();
            try (Topics topics = Topics.of(broker)) {
                topics.create(TopicSpec.of("sales"));
            }
            succeed(
                    "send",
                    "sales",
                    "{\"shop\": \"a\", \"cents\": 3}",
                    "{\"shop\": \"b\", \"cents\": 20}",
                    "--broker",
                    brokers);
            Process server = startRelease(
                    "up", folder.toString(), "--broker", brokers, "--port=0", "--sql-port=0", "--registry-port=0");
            try {
                DeployTest.awaitRow(brokers, "takings", "\"cents\":20");
                DeployTest.awaitRow(brokers, "receipts", "\"n\":1");
                for (String file : List.of(takings, receipts)) {
                    Process deploy = startRelease("deploy", file, "--engine=native", "--to", flink.place());
                    Await.until("deploy has ended", () -> !deploy.isAlive());
                    assertThat(Files.readString(state.resolve("deploy.log"))).contains("It has kept its state");
                }
            } finally {
                server.destroyForcibly().waitFor();
            }

            try (RunningFolder up = new RunningFolder(folder, 2, "--broker", brokers)) {
                sell(up, "b", 30);
                up.awaitRows("takings", "a 3", "b 50");
                up.awaitRows("receipts", "a 1", "b 2");
                up.expire("sales");

                CommandRun.file(folder, "takings.sql", TAKINGS + " HAVING SUM(cents) > 10");
                succeed("deploy", takings);
                sell(up, "b", 40);
                up.awaitRows("takings", "b 90");

                assertThat(succeed("deploy", takings, "--to", "here")).contains("with the state that it had there");
                assertThat(succeed("deploy", receipts, "--to", "here")).contains("with the state that it had there");
                sell(up, "a", 8);
                up.awaitRows("takings", "a 11", "b 90");
                up.awaitRows("receipts", "a 2", "b 3");
            }
        }
    }

    private Process startRelease(String... arguments) throws IOException {
        ProcessBuilder command = new ProcessBuilder(Stream.concat(Stream.of(release.toString()), Stream.of(arguments))
                .toList());
        command.environment()
                .put(
                        "MILLRACE_JAVA_OPTIONS",
                        "-Xmx1g -Djava.io.tmpdir=" + state + " -Dmillrace.cache=" + state.resolve("plans"));
        return command.redirectErrorStream(true)
                .redirectOutput(state.resolve(arguments[0] + ".log").toFile())
                .start();
    }

    private static void sell(RunningFolder up, String shop, int cents) throws Exception {
        up.post("/api/topics/sales", List.of(Map.of("shop", shop, "cents", cents)));
    }

    private static String succeed(String... arguments) {
        CommandRun run = CommandRun.of(arguments);
        assertThat(run.exitCode()).as(run.err()).isZero();
        return run.err();
    }
}
