package io.millrace.app.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.app.pipeline.ScriptGraphs;
import io.millrace.data.Secrets;
import io.millrace.planner.Planner;
import io.millrace.planner.PlannerOptions;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.text.Script;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class FeedPasswordsTest {
    private static final String SQL = """
            CREATE TABLE orders (id INT PRIMARY KEY NOT ENFORCED) WITH ('connector' = 'postgres-cdc', 'hostname' = 'localhost',
              'properties.bootstrap.servers' = 'localhost:1',
              'database-name' = 'shop', 'table-name' = 'orders', 'username' = 'u', 'password' = '${env:SHOP}');
            CREATE TABLE copies (id INT PRIMARY KEY NOT ENFORCED) WITH ('connector' = 'jdbc', 'url' = 'jdbc:postgresql://localhost/reports',
              'table-name' = 'copies', 'username' = 'u', 'password' = '${env:REPORTS}');
            INSERT INTO copies SELECT * FROM orders;
            """;

    @Test
    void aClusterNeedsOnlyThePasswordsThatItUses() {
        assertThat(placeholders(SQL)).containsOnlyKeys("${env:SHOP}");
        assertThat(placeholders(SQL.replace("REPORTS", "SHOP"))).isEmpty();
    }

    private static Map<String, String> placeholders(String sql) {
        PlannedScript script = Secrets.withPlaceholders(
                Map.of("${env:SHOP}", "a", "${env:REPORTS}", "b"),
                () -> Planner.plan(
                        Script.of("test.sql", sql), PlannerOptions.defaults().withCacheDirectory(null)));
        return FeedPasswords.placeholders(script, ScriptGraphs.connectors(FeedPasswordsTest.class.getClassLoader()));
    }
}
