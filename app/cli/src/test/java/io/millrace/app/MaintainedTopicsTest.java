package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.backbone.BrokerOptions;
import io.millrace.backbone.EmbeddedBroker;
import io.millrace.base.Json;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A pipeline writes maintained tables with NULL keys and hidden columns to a real topic, where a reader finds the query's rows. */
@Tag("slow")
@Tag("extended")
class MaintainedTopicsTest {
    /** Norway leads, falls to the third place and returns; two groups end with the same count. */
    private static final String SALES = """
            {"country":"Norway","amount":8,"tags":["a"]}
            {"amount":5,"tags":["a"]}
            {"country":"Finland","amount":2}
            {"country":"Finland","amount":9}
            {"amount":5,"tags":["b",null]}
            {"country":"Norway","amount":20,"tags":["a"]}
            {"country":"Chile","amount":1}
            """;

    private static final String TABLES = """
            CREATE VIEW sums AS SELECT country, SUM(amount) AS revenue FROM sales GROUP BY country;
            CREATE TABLE revenue AS SELECT * FROM sums;
            CREATE MATERIALIZED VIEW total AS SELECT COUNT(*) AS n FROM sales;
            CREATE MATERIALIZED VIEW counts AS SELECT COUNT(*) AS n FROM sales GROUP BY country;
            CREATE MATERIALIZED VIEW tagged AS SELECT tags, MAP['n', revenue] AS m
              FROM sales JOIN sums ON sales.country = sums.country WHERE sales.country = 'Norway';
            CREATE MATERIALIZED TABLE top2 AS SELECT * FROM
              (SELECT *, ROW_NUMBER() OVER (ORDER BY revenue DESC) AS place FROM sums) WHERE place <= 2;
            """;

    @TempDir
    private Path folder;

    @Test
    void readersFindTheRowsOfTheQuery() throws Exception {
        String source =
                "CREATE TABLE sales (country STRING, amount INT, tags ARRAY<STRING>) WITH ('connector' = 'filesystem',"
                        + " 'format' = 'json', 'path' = '" + CommandRun.file(folder, "sales.json", SALES) + "');\n";
        try (EmbeddedBroker broker = EmbeddedBroker.start(BrokerOptions.onAnyPort())) {
            CommandRun run = run(broker, source + TABLES);
            assertThat(run.exitCode()).as(run.err()).isZero();

            assertThat(rows(broker, "revenue"))
                    .containsEntry("{\"country\":null}", "{\"country\":null,\"revenue\":10}")
                    .hasSize(4);
            assertThat(rows(broker, "total")).isEqualTo(Map.of("{\"$row\":0}", "{\"n\":7,\"$row\":0}"));
            assertThat(rows(broker, "counts").keySet())
                    .containsExactlyInAnyOrder(
                            "{\"n\":1,\"$n\":1}", "{\"n\":2,\"$n\":1}", "{\"n\":2,\"$n\":2}", "{\"n\":2,\"$n\":3}");
            assertThat(rows(broker, "tagged").keySet())
                    .containsExactlyInAnyOrder(
                            "{\"tags\":[\"a\"],\"m\":{\"n\":28},\"$n\":1}",
                            "{\"tags\":[\"a\"],\"m\":{\"n\":28},\"$n\":2}");
            assertThat(rows(broker, "top2").values())
                    .containsExactlyInAnyOrder(
                            "{\"country\":\"Norway\",\"revenue\":28,\"place\":1}",
                            "{\"country\":\"Finland\",\"revenue\":11,\"place\":2}");
        }
    }

    @Test
    void aRunReadsAMaintainedTable() throws Exception {
        try (EmbeddedBroker broker = EmbeddedBroker.start(BrokerOptions.onAnyPort())) {
            String newest = """
                    CREATE TABLE newest (country STRING NULL, ts TIMESTAMP(3), WATERMARK FOR ts AS SOURCE_WATERMARK(),
                      PRIMARY KEY (country) NOT ENFORCED) WITH ('connector' = 'served', 'scan.bounded.mode' = 'latest-offset');
                    CREATE TABLE shown (n BIGINT) WITH ('connector' = 'print');
                    """;
            String row = "VALUES (CAST(NULL AS STRING), TIMESTAMP '2024-05-01 10:00:00') ON CONFLICT DO DEDUPLICATE";
            run(broker, newest + "INSERT INTO newest " + row);

            CommandRun read =
                    run(broker, newest + "INSERT INTO shown SELECT YEAR(ts) FROM newest WHERE country IS NULL");
            assertThat(read.out()).as(read.err()).contains("+I[2024]");
        }
    }

    private CommandRun run(EmbeddedBroker broker, String sql) throws Exception {
        String file = CommandRun.file(folder, "run.sql", sql);
        return CommandRun.of("run", file, "--broker", broker.bootstrapServers());
    }

    /** The last value of each key in a table's topic. */
    private static Map<String, String> rows(EmbeddedBroker broker, String table) throws Exception {
        CommandRun read =
                CommandRun.of("read", "millrace.served." + table, "--json", "--broker", broker.bootstrapServers());
        assertThat(read.exitCode()).as(read.err()).isZero();
        Map<String, String> rows = new HashMap<>();
        for (String line : read.out().lines().toList()) {
            JsonNode record = Json.mapper().readTree(line);
            rows.compute(
                    record.path("key").asText(),
                    (key, old) -> record.path("value").textValue());
        }
        return rows;
    }
}
