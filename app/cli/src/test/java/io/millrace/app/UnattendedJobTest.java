package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.app.demo.TopicContents;
import io.millrace.backbone.BrokerOptions;
import io.millrace.backbone.EmbeddedBroker;
import io.millrace.backbone.TopicSpec;
import io.millrace.backbone.Topics;
import io.millrace.testkit.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Jobs for Kubernetes that a build pipeline writes: each in a fresh checkout, without a server. They run on real clusters in application mode. */
@Tag("slow")
@Tag("extended")
@Tag("cluster")
class UnattendedJobTest {
    private static final String SQL = """
            SET 'execution.checkpointing.interval' = '1 s';
            CREATE TABLE sales (shop STRING, cents INT) WITH ('connector' = 'kafka', 'topic' = 'sales',
              'properties.bootstrap.servers' = '${BROKER}', 'scan.startup.mode' = 'earliest-offset', 'format' = 'json');
            CREATE MATERIALIZED VIEW takings AS SELECT shop, SUM(cents) AS cents FROM sales WHERE cents > %d GROUP BY shop;
            """;

    @TempDir
    private Path state;

    @TempDir
    private Path output;

    private String brokers;
    private Path checkout;

    @Test
    void aJobKeepsItsStateIsReplacedOnlyOnRequestAndComesBack() throws Exception {
        try (EmbeddedBroker broker = EmbeddedBroker.start(BrokerOptions.onAnyPort());
                FakeOperator operator = new FakeOperator(state, output)) {
            // The pods of this test do reach the loopback interface; 'deploy' refuses its usual spellings.
            brokers = broker.bootstrapServers().replaceFirst(".*:", "127.1:");
            try (Topics topics = Topics.of(broker)) {
                topics.create(TopicSpec.of("sales"));
            }
            sell("a", 3);
            sell("b", 20);
            operator.apply(write(0));
            DeployTest.awaitRow(brokers, "takings", "\"cents\":20");

            operator.apply(write(0));
            sell("b", 30);
            DeployTest.awaitRow(brokers, "takings", "\"cents\":50");
            assertThat(takings().count("\"cents\":3}")).as("not computed again").isOne();
            operator.delete();

            operator.apply(write(10));
            RunningFolder.until(
                    "it refuses", () -> operator.ask("/exceptions").contains("another version of it has run"));
            assertThat(takings().count("\"shop\":\"a\"")).isPositive();
            operator.delete();

            operator.apply(write(10, "--begin-anew"));
            sell("b", 40);
            DeployTest.awaitRow(brokers, "takings", "\"cents\":90");
            assertThat(takings().count("\"shop\":\"a\"")).isZero();

            try (RunningFolder up = new RunningFolder(checkout, 1, "--broker", brokers)) {
                up.awaitRows("takings", "b 90");
                up.expire("sales");
                try (CommandProcess back = CommandProcess.start(
                        output, "deploy", checkout.resolve("till.sql").toString(), "--to", "here")) {
                    RunningFolder.until(
                            "deploy waits",
                            () -> back.err().contains("}}'") || !back.process().isAlive());
                    operator.patch(back.err());
                    assertThat(back.await(Await.LIMIT)).as(back.err()).isZero();
                }
                sell("b", 11);
                up.awaitRows("takings", "b 101");
            }
        }
    }

    private TopicContents takings() {
        return TopicContents.allEvents(brokers, "millrace.served.takings");
    }

    private void sell(String shop, int cents) {
        succeed("send", "sales", "{\"shop\": \"%s\", \"cents\": %d}".formatted(shop, cents), "--broker", brokers);
    }

    private String write(int minimum, String... options) throws Exception {
        checkout = Files.createTempDirectory(state, "checkout");
        String file = CommandRun.file(checkout, "till.sql", SQL.formatted(minimum));
        Path manifest = output.resolve("job.yaml");
        succeed(Stream.concat(
                        Stream.of(
                                "deploy",
                                file,
                                "--to=kubernetes",
                                "--broker=" + brokers,
                                "--savepoints=" + state.toUri(),
                                "--output=" + manifest),
                        Stream.of(options))
                .toArray(String[]::new));
        return Files.readString(manifest);
    }

    private static void succeed(String... arguments) {
        CommandRun run = CommandRun.of(arguments);
        assertThat(run.exitCode()).as(run.err()).isZero();
    }
}
