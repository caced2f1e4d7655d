package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.backbone.BrokerOptions;
import io.millrace.backbone.EmbeddedBroker;
import io.millrace.backbone.TopicSpec;
import io.millrace.backbone.Topics;
import io.millrace.testkit.Await;
import io.millrace.testkit.PostgresServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * {@code millrace run --state} writes to a real database, and is killed again and again while events come. In the end every row is there
 * once: one table has no key, so that whatever came twice would be there twice.
 *
 * <p>{@code -Dkills=N -Dkills.seed=M} kills N times, in another way for each M.
 */
@Tag("programs")
@Tag("isolated")
@Tag("gate")
class JdbcKillTest {
    private static final int KILLS = Integer.getInteger("kills", 1);
    private static final long SEED = Long.getLong("kills.seed", 1);

    /** Sent before each start. */
    private static final int ROWS = 30_000;

    private static final String SCRIPT = """
            SET 'execution.checkpointing.interval' = '300 ms';
            CREATE TABLE source (n INT) WITH ('connector' = 'kafka', 'topic' = 'numbers', 'format' = 'csv',
              'properties.bootstrap.servers' = '${BROKER}', 'scan.startup.mode' = 'earliest-offset');
            CREATE TABLE numbers (n INT) WITH ('table-name' = 'numbers', DATABASE);
            CREATE TABLE sums (k INT, n BIGINT, total BIGINT, PRIMARY KEY (k) NOT ENFORCED) WITH ('table-name' = 'sums', DATABASE);
            INSERT INTO numbers SELECT n FROM source;
            INSERT INTO sums SELECT MOD(n, 100), COUNT(*), SUM(CAST(n AS BIGINT)) FROM source GROUP BY MOD(n, 100);
            """;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder;

    private int sent;

    @Test
    void everyRowIsInTheDatabaseOnce() throws Exception {
        Random random = new Random(SEED);
        try (PostgresServer server = PostgresServer.start();
                EmbeddedBroker broker =
                        EmbeddedBroker.start(BrokerOptions.onAnyPort().withDataDirectory(folder.resolve("broker")));
                Topics topics = new Topics(broker.bootstrapServers(), Await.LIMIT)) {
            topics.create(TopicSpec.of("numbers").withPartitions(2));
            server.execute(
                    "CREATE TABLE numbers (n int); CREATE TABLE sums (k int PRIMARY KEY, n bigint, total bigint)");
            String database = "'connector' = 'jdbc', 'url' = '" + server.jdbcUrl() + "', 'username' = '"
                    + PostgresServer.USER + "', 'password' = ''";
            Path script = folder.resolve("numbers.sql");
            Files.writeString(script, SCRIPT.replace("DATABASE", database));
            String[] arguments = {
                "run",
                script.toString(),
                "--state",
                folder.resolve("state").toString(),
                "--broker",
                broker.bootstrapServers()
            };
            for (int kill = 0; kill < KILLS; kill++) {
                send(broker.bootstrapServers(), ROWS);
                // Just after a commit of which the process does not learn any more, or before one.
                String step = kill % 2 == 0 ? "transaction committed" : "transaction filled";
                int times = 1 + random.nextInt(10);
                try (CommandProcess process = KilledAtStep.start(folder, step, times, arguments)) {
                    // Epochs that wait share a transaction, so a fixed input may need fewer than that.
                    Await.until("it is killed", () -> {
                        send(broker.bootstrapServers(), 10);
                        return process.process().waitFor(300, TimeUnit.MILLISECONDS);
                    });
                    assertThat(process.process().exitValue()).as(process.err()).isEqualTo(137);
                }
            }
            send(broker.bootstrapServers(), ROWS);
            try (CommandProcess last = CommandProcess.start(folder, arguments)) {
                String sums = "100|" + sent + "|" + sent * (sent + 1L) / 2;
                Await.until(
                        "all rows are there",
                        () -> (count(server) >= sent
                                        && server.execute("SELECT COUNT(*), SUM(n), SUM(total) FROM sums")
                                                .equals(sums))
                                || !last.process().isAlive());
                assertThat(server.execute("SELECT COUNT(*), COUNT(DISTINCT n) FROM numbers"))
                        .as(last.err())
                        .isEqualTo(sent + "|" + sent);
                assertThat(server.execute("SELECT COUNT(*), SUM(n), SUM(total) FROM sums"))
                        .isEqualTo(sums);
            }
        }
    }

    private void send(String broker, int rows) {
        try (KafkaProducer<String, String> producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", broker), new StringSerializer(), new StringSerializer())) {
            for (int end = sent + rows; sent < end; ) {
                var unused = producer.send(new ProducerRecord<>("numbers", String.valueOf(++sent)));
            }
        }
    }

    private static int count(PostgresServer server) throws Exception {
        return Integer.parseInt(server.execute("SELECT COUNT(*) FROM numbers"));
    }
}
