package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.testkit.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.flink.table.functions.ScalarFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A view that computes for a long time is stale, and so is the view above it, until it has the same input. */
@Tag("slow")
public class BusyViewTest {
    private static final Set<String> BUSY = ConcurrentHashMap.newKeySet();

    @TempDir
    private Path folder;

    /** Takes as long as the test wants. */
    public static class Slowly extends ScalarFunction {
        private static final long serialVersionUID = 1;

        public Integer eval(String view, Integer value) throws Exception {
            Await.until(view + " may continue", () -> !BUSY.contains(view));
            return value;
        }
    }

    @Test
    void readsHealthAndMetricsShowTheAgeThroughLayers() throws Exception {
        Files.writeString(folder.resolve("views.sql"), """
                CREATE FUNCTION slowly AS '%s';
                CREATE TABLE scans (id INT) WITH ('connector' = 'kafka', 'topic' = 'scans', 'format' = 'json',
                  'properties.bootstrap.servers' = '${BROKER}', 'scan.startup.mode' = 'earliest-offset');
                CREATE MATERIALIZED VIEW base AS SELECT slowly('base', id) AS id FROM scans;
                CREATE MATERIALIZED VIEW above AS SELECT slowly('above', id) AS id FROM base;
                """.formatted(Slowly.class.getName()));
        try (RunningFolder up = new RunningFolder(folder, 2)) {
            up.post("/api/topics/scans", Map.of("id", 1));
            up.awaitRows("above", "1");
            BUSY.addAll(List.of("base", "above"));
            try {
                up.post("/api/topics/scans", Map.of("id", 2));
                Await.until("the input is overdue", () -> ageSeconds(up, "base") >= 11);
                assertStale(up, "base", "base");
                assertStale(up, "above", "base");

                BUSY.remove("base");
                Await.until("the first layer has caught up", () -> ageSeconds(up, "base") == 0);
                assertThat(up.get("/api/tables/base").path("warnings")).isEmpty();
                assertStale(up, "above", "above");
            } finally {
                BUSY.clear();
            }
            JsonNode current = up.get("/api/tables/above?wait=true");
            assertThat(current.path("rows")).hasSize(2);
            assertThat(current.path("warnings")).isEmpty();
            Await.until(
                    "it is healthy",
                    () -> up.get("/health").path("status").asText().equals("ok"));
        }
    }

    private static void assertStale(RunningFolder up, String view, String cause) throws Exception {
        assertThat(ageSeconds(up, view)).isGreaterThanOrEqualTo(10);
        assertThat(up.get("/api/tables/" + view).path("warnings"))
                .singleElement()
                .asString()
                .contains(view + " is stale: pipeline " + cause + " is behind");
        assertThat(up.get("/api/pipelines/" + view).path("healthy").asBoolean(true))
                .isFalse();
        assertThat(up.text("/health")).contains(view, "lack input that arrived");
    }

    private static double ageSeconds(RunningFolder up, String view) throws Exception {
        String metric = "millrace_pipeline_input_age_seconds{pipeline=\"" + view + "\"} ";
        return up.text("/metrics")
                .lines()
                .filter(line -> line.startsWith(metric))
                .mapToDouble(line -> Double.parseDouble(line.substring(metric.length())))
                .findFirst()
                .orElse(Double.NaN);
    }
}
