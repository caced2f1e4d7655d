package io.millrace.app.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.dataflow.OperatorFactory;
import io.millrace.engine.graph.GraphNode;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the operators of planned queries say about their state and their results, with the wrappers that the engine adds. */
@Tag("slow")
class OperatorResultsTest {
    private static final String TABLES = """
            CREATE TABLE events (device STRING, ts TIMESTAMP(3), n AS CAST(CHAR_LENGTH(device) AS BIGINT), WATERMARK FOR ts AS ts) WITH ('connector' = 'datagen');
            CREATE TABLE counts (device STRING, n BIGINT) WITH ('connector' = 'blackhole');
            CREATE VIEW latest AS SELECT device, n, ts FROM (SELECT *, ROW_NUMBER() OVER (PARTITION BY device ORDER BY ts DESC) AS r FROM events) WHERE r = 1;
            CREATE VIEW hourly AS SELECT * FROM TUMBLE(TABLE events, DESCRIPTOR(ts), INTERVAL '1' HOUR);
            INSERT INTO counts
            """;

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            GroupAggregate       | true  | true  | true  | SELECT device, SUM(n) FROM events GROUP BY device
            GroupAggregate       | true  | true  | false | SELECT device, LAST_VALUE(n) FROM events GROUP BY device
            GroupAggregate       | true  | false | false | SELECT /*+ STATE_TTL('events' = '1d') */ device, SUM(n) FROM events GROUP BY device
            Rank                 | true  | true  | true  | SELECT device, n FROM events ORDER BY n LIMIT 3
            Rank                 | true  | false | false | SELECT device, n FROM events LIMIT 3
            Deduplicate          | true  | true  | false | SELECT device, n FROM latest
            OverAggregate        | true  | true  | true  | SELECT device, SUM(n) OVER (PARTITION BY device ORDER BY n) FROM events
            WindowRank           | true  | false | false | SELECT device, n FROM (SELECT *, ROW_NUMBER() OVER (PARTITION BY window_start, window_end ORDER BY n) AS r FROM hourly) WHERE r < 3
            LocalWindowAggregate | false | false | false | SELECT device, SUM(n) FROM hourly GROUP BY device, window_start, window_end
            WatermarkAssigner    | false | false | false | SELECT device, SUM(n) FROM hourly GROUP BY device, window_start, window_end
            Calc                 | false | false | false | SELECT device, n FROM events WHERE ts > CURRENT_WATERMARK(ts)
            Calc                 | false | false | true  | SELECT UUID(), n FROM events
            """)
    void flags(String operator, boolean hasState, boolean emits, boolean accepts, String query) {
        List<GraphNode> nodes = LateRowsTest.graph(TABLES + query + ";").nodes();
        assertThat(nodes).extracting(GraphNode::name).contains(operator);
        List<OperatorFactory> factories = nodes.stream()
                .filter(node -> node.name().equals(operator))
                .map(node -> ((GraphNode.OperatorNode) node).factory())
                .toList();

        assertThat(factories).last().satisfies(factory -> {
            assertThat(!factory.stateDescription().isEmpty()).as("has state").isEqualTo(hasState);
            assertThat(factory.emitsResult()).as("emits its result").isEqualTo(emits);
        });
        assertThat(factories.stream().allMatch(OperatorFactory::acceptsResults))
                .as("accepts results")
                .isEqualTo(accepts);
    }
}
