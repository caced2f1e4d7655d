package io.millrace.app.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.app.pipeline.PipelineRuntime;
import io.millrace.app.pipeline.Terminal;
import io.millrace.planner.text.Script;
import io.millrace.planner.text.SqlFile;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

class StateTransferTest {
    private static final String TABLES = """
            CREATE TABLE sales (country STRING, amount INT) WITH ('connector' = 'kafka', 'topic' = 'sales',
              'properties.bootstrap.servers' = 'kafka:9092', 'scan.startup.mode' = 'earliest-offset', 'format' = 'json');
            CREATE TABLE refunds (country STRING, amount INT) WITH ('connector' = 'kafka', 'topic' = 'refunds',
              'properties.bootstrap.servers' = 'kafka:9092', 'scan.startup.mode' = 'earliest-offset', 'format' = 'json');
            CREATE TABLE revenue (country STRING, revenue INT, PRIMARY KEY (country) NOT ENFORCED) WITH ('connector' = 'served');
            CREATE TABLE other (country STRING, amount INT, PRIMARY KEY (country) NOT ENFORCED) WITH ('connector' = 'served');
            CREATE TABLE copies (country STRING) WITH ('connector' = 'served');
            """;

    private static final String SUM = "INSERT INTO revenue SELECT country, SUM(amount) FROM sales GROUP BY country;";

    private static PipelineRuntime runtime;

    @BeforeAll
    static void open() {
        System.setProperty(
                "millrace.cache",
                Path.of("target", "test-plans").toAbsolutePath().toString());
        runtime = PipelineRuntime.create("kafka:9092", new Terminal(false));
    }

    @AfterAll
    static void close() {
        runtime.close();
    }

    @Test
    void statementsAndNamesMayChangePlaces() {
        String copies = "INSERT INTO copies SELECT country FROM sales WHERE amount > 10;";
        String before = plan(SUM);
        StateTransfer.Outcome outcome =
                StateTransfer.of(before, plan(copies + SUM.replace("(amount)", "(amount) AS r")));
        assertThat(outcome.lost()).isEmpty();
        assertThat(number(outcome.planJson())).isEqualTo(number(before));
        assertThat(outcome.outdated()).containsExactly("copies"); // which would lack the earlier sales
    }

    @Test
    void whatFollowsStateMayChange() {
        assertThat(lost(SUM, SUM.replace("SUM(amount)", "SUM(amount) * 2"))).isEmpty();
    }

    @Test
    void aTableWhoseQueryChangesIsOutdated() {
        String having = SUM.replace("country;", "country HAVING SUM(amount) > 1;");
        assertThat(outdated(SUM, SUM.replace("SUM(amount)", "SUM(amount) * 2"))).containsExactly("revenue");
        assertThat(outdated(having, having.replace("> 1", "> 2"))).containsExactly("revenue");
        assertThat(outdated(SUM, SUM.replace("sales", "refunds"))).containsExactly("revenue");
        assertThat(outdated(SUM, SUM + "INSERT INTO copies SELECT country FROM refunds;"))
                .isEmpty();
    }

    @Test
    void aLogIsNeverOutdated() {
        String copy = "INSERT INTO refunds SELECT country, amount FROM sales WHERE amount < 0;";
        assertThat(outdated(copy, copy.replace("< 0", "< -5"))).isEmpty();
    }

    @Test
    void stateOfOtherRowsIsNotTakenOver() {
        assertThat(lost(SUM, SUM.replace("FROM sales", "FROM sales WHERE amount > 0")))
                .singleElement()
                .asString()
                .startsWith("GroupAggregate(");
    }

    @Test
    void whatIsNewHasToSeeAllOfItsInput() {
        String most = "INSERT INTO other SELECT country, MAX(amount) FROM %s GROUP BY country;";
        assertThat(lost(SUM, SUM + most.formatted("sales"))).hasSize(1);
        assertThat(lost(SUM, SUM + most.formatted("refunds"))).isEmpty();
    }

    private static List<String> lost(String before, String after) {
        return StateTransfer.of(plan(before), plan(after)).lost();
    }

    private static List<String> outdated(String before, String after) {
        return StateTransfer.of(plan(before), plan(after)).outdated();
    }

    /** Of the node with the sums. */
    private static String number(String plan) {
        return plan.replaceFirst(
                "(?s)^.*\"id\" ?: ?(\\d+)\\s*,\\s*\"type\" ?: ?\"stream-exec-group-aggregate.*$", "$1");
    }

    private static String plan(String inserts) {
        SqlFile file = new SqlFile("shop.sql", TABLES + inserts);
        return runtime.plan(Script.read(List.of(file), Map.of())).planJson();
    }
}
