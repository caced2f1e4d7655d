package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.backbone.BrokerOptions;
import io.millrace.backbone.EmbeddedBroker;
import io.millrace.kafka.KafkaClients;
import io.millrace.testkit.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One epoch in which a join makes several times as many bytes of rows as the heap has. */
@Tag("slow")
@Tag("extended")
@Tag("isolated")
class FanOutTest {
    @TempDir
    private Path folder;

    @Test
    void twentyMillionRowsOfAJoinReachAnAggregateWithinASmallHeap() throws Exception {
        String result = run(4_000, 5_000, """
                SELECT COUNT(*) AS n, SUM(pairs) AS pairs, SUM(total) AS total
                FROM (SELECT a.id, COUNT(*) AS pairs, SUM(a.id + b.id) AS total, MAX(b.region) AS region
                      FROM a JOIN b ON a.region = b.region GROUP BY a.id)
                WHERE region = 'north'""");

        assertThat(result).containsPattern("4000\\D+20000000\\D+89980000000");
    }

    /** The state of the inner aggregate exceeds the heap too. */
    @Test
    void nineMillionGroupsOfOneEpochAreCountedWithinASmallHeap() throws Exception {
        String result = run(3_000, 3_000, """
                SELECT COUNT(*) AS n, SUM(pairs) AS pairs
                FROM (SELECT COUNT(*) AS pairs FROM a JOIN b ON a.region = b.region GROUP BY a.id, b.id)""");

        assertThat(result).containsPattern("9000000\\D+9000000");
    }

    @Test
    void fourMillionRowsOfAJoinReachATopicWithinASmallHeap() throws Exception {
        try (EmbeddedBroker broker = EmbeddedBroker.start(BrokerOptions.onAnyPort());
                Admin admin = KafkaClients.of(broker.bootstrapServers(), "test").admin()) {
            run(2_000, 2_000, """
                    CREATE TABLE pairs (a BIGINT, b BIGINT) WITH ('connector' = 'kafka', 'topic' = 'pairs',
                      'properties.bootstrap.servers' = '%s', 'format' = 'json');
                    INSERT INTO pairs SELECT a.id, b.id FROM a JOIN b ON a.region = b.region""".formatted(broker.bootstrapServers()));

            TopicPartition partition = new TopicPartition("pairs", 0);
            assertThat(admin.listOffsets(Map.of(partition, OffsetSpec.latest()))
                            .partitionResult(partition)
                            .get()
                            .offset())
                    .isEqualTo(4_000_000);
        }
    }

    private String run(int leftRows, int rightRows, String query) throws Exception {
        String script = table("a", leftRows) + table("b", rightRows) + query;
        try (CommandProcess process = CommandProcess.start(folder, Main.class, List.of("-Xmx160m"), "sql", script)) {
            assertThat(process.await(Await.LIMIT)).as(process.err()).isZero();
            return process.out();
        }
    }

    private String table(String name, int rows) throws Exception {
        Path file = Files.writeString(
                folder.resolve(name + ".csv"),
                IntStream.range(0, rows).mapToObj(id -> id + ",north\n").collect(Collectors.joining()));
        return "CREATE TABLE %s (id BIGINT, region STRING) WITH ('connector' = 'filesystem', 'path' = '%s', 'format' = 'csv');\n"
                .formatted(name, file);
    }
}
