package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.backbone.BrokerException;
import io.millrace.backbone.Topics;
import io.millrace.testkit.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Events stay until a table states a retention, and rows that depend on expired ones until the user agrees. */
@Tag("slow")
class RetentionTest {
    private static final String SALES = """
            CREATE TABLE sales (cents int) WITH ('connector' = 'kafka', 'topic' = 'sales', 'format' = 'json',
              'properties.bootstrap.servers' = '${BROKER}', 'scan.startup.mode' = 'earliest-offset' %s);
            CREATE MATERIALIZED VIEW total AS SELECT sum(cents) AS cents FROM sales;
            """;
    private static final String OTHERS = """
            CREATE TABLE hooks (action text)
            WITH ('connector' = 'webhook', 'route' = 'hooks', 'signature' = 'github', 'secret' = 'octo' %s);
            CREATE TABLE copies (cents int) WITH ('connector' = 'served' %s);
            INSERT INTO copies SELECT cents FROM sales;
            CREATE MATERIALIZED VIEW recent %s AS SELECT cents FROM sales;
            """;
    private static final List<String> TOPICS =
            List.of("sales", "millrace.feed.hooks", "millrace.served.copies", "millrace.served.recent");

    @TempDir
    private Path folder;

    @Test
    void topicsFollowTheRetentionsThatTheirTablesState() throws Exception {
        write("", "", "", "");
        try (RunningFolder up = start();
                Topics topics = new Topics(up.place().broker(), Await.LIMIT)) {
            awaitDays(topics, 0, 0, 0, 0);
            up.post("/api/topics/sales", Map.of("cents", 5));
            up.awaitRows("total", "5");

            write(
                    ", 'retention' = '30 d'",
                    ", 'log.retention' = '7 d'",
                    ", 'retention' = '2 d'",
                    "WITH (retention = '3 d')");
            awaitDays(topics, 30, 7, 2, 3);
            up.awaitRows("total", "5");
            topics.setRetention("millrace.served.recent", Duration.ofDays(1));
        }

        write("", ", 'log.retention' = '7 d'", "", "WITH (retention = '3 d')");
        try (RunningFolder up = start();
                Topics topics = new Topics(up.place().broker(), Await.LIMIT)) {
            awaitDays(topics, 0, 7, 0, 3);

            write(", 'retention' = 'a while'", "", "", "");
            RunningFolder.until(
                    "the mistake is reported", () -> up.text("/api/pipelines").contains("not a valid retention"));
            awaitDays(topics, 0, 0, 0, 0);
        }
    }

    @Test
    void theWeekThatEarlierReleasesChoseIsRemoved() throws Exception {
        write("", "", "", "");
        try (RunningFolder up = start();
                Topics topics = new Topics(up.place().broker(), Await.LIMIT)) {
            awaitDays(topics, 0, 0, 0, 0);
            // They gave a week to feeds and declared served tables, so the other two are the user's choice.
            for (String topic : TOPICS) {
                topics.setRetention(topic, Duration.ofDays(topic.endsWith("recent") ? 9 : 7));
            }
            awaitDays(topics, 7, 7, 7, 9);
        }
        Files.delete(folder.resolve(".millrace/broker/format"));
        try (RunningFolder up = start();
                Topics topics = new Topics(up.place().broker(), Await.LIMIT)) {
            awaitDays(topics, 7, 0, 0, 9);
        }
    }

    @Test
    void aResetNeedsConsentOnlyIfEventsAreGone() throws Exception {
        Files.writeString(folder.resolve("total.sql"), SALES.formatted(""));
        try (RunningFolder up = new RunningFolder(folder, 1, "--dialect=postgres")) {
            up.post("/api/topics/sales", Map.of("cents", 5));
            up.awaitRows("total", "5");
            up.command("reset", "total");
            up.awaitRows("total", "5");

            up.expire("sales");
            CommandRun refused = CommandRun.of("reset", "total", "--folder=" + folder);
            assertThat(refused.exitCode()).isEqualTo(2);
            assertThat(refused.err()).contains("cannot be computed again", "sales", "--yes");
            up.post("/api/topics/sales", Map.of("cents", 2));
            up.awaitRows("total", "7");

            up.command("reset", "total", "--yes");
            up.awaitRows("total", "2");
            assertThat(CommandRun.of("status", "--folder=" + folder).out()).containsPattern("Disk: .* of .* free\\. ");
        }
    }

    private RunningFolder start() throws Exception {
        return new RunningFolder(folder, started -> started >= 3, "--dialect=postgres");
    }

    private void write(String sales, String hooks, String copies, String recent) throws Exception {
        Files.writeString(folder.resolve("total.sql"), SALES.formatted(sales));
        Files.writeString(folder.resolve("others.sql"), OTHERS.formatted(hooks, copies, recent));
    }

    /** @param days of each of the {@link #TOPICS}; 0: forever */
    private static void awaitDays(Topics topics, Integer... days) throws Exception {
        List<String> expected = List.of(days).stream()
                .map(each -> each == 0 ? "-1" : "" + Duration.ofDays(each).toMillis())
                .toList();
        RunningFolder.until("the retentions are " + List.of(days), () -> {
            try {
                return expected.equals(TOPICS.stream()
                        .map(topic -> topics.describe(topic).config().get("retention.ms"))
                        .toList());
            } catch (BrokerException e) {
                return false; // a topic is being created
            }
        });
    }
}
