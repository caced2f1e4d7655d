package io.millrace.app.control;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.base.Json;
import org.junit.jupiter.api.Test;

/** What {@code millrace status} prints of the API's answer. */
class StatusTextTest {
    @Test
    void memoryListsTheLargeOwners() throws Exception {
        String text = MemoryText.of(Json.mapper().readTree("""
                {"budgetBytes": 2000000000, "memoryBytes": 30000100, "diskBytes": 5000000000, "owners": [
                  {"kind": "table", "name": "orders", "part": "rows", "memoryBytes": 30000000, "diskBytes": 5000000000},
                  {"kind": "pipeline", "name": "tiny", "part": "Join", "memoryBytes": 100, "diskBytes": 0}]}
                """));

        assertThat(text)
                .containsPattern("MB in memory, of a budget of [\\d.]+ GB; [\\d.]+ GB on disk")
                .containsPattern("table orders\\W+rows\\W+[\\d.]+ MB\\W+[\\d.]+ GB")
                .doesNotContain("tiny");
    }

    @Test
    void listsTheOperatorsThatCostMost() throws Exception {
        JsonNode pipelines = Json.mapper().readTree("""
    [{"name": "sales", "nodes": [
      {"kind": "source", "title": "orders", "cpuSeconds": 0.25, "rowsIn": 9, "rowsOut": 9, "place": null},
      {"kind": "operator", "title": "join on id", "cpuSeconds": 12.5, "rowsIn": 4000, "rowsOut": 12, "place": "sales.sql:3:1"}]},
     {"name": "on_flink", "nodes": [{"kind": "operator", "title": "Calc", "cpuSeconds": null}]}]
    """);

        assertThat(OperatorText.of(pipelines, false))
                .containsPattern("sales +join on id +12.50 s +4,000 +12 +sales.sql:3:1")
                .doesNotContain("orders");
        assertThat(OperatorText.of(pipelines, true))
                .containsPattern("(?s)join on id.*source orders +0.25 s")
                .doesNotContain("on_flink");
    }

    @Test
    void saysWhatAPipelineCanGoOnFrom() throws Exception {
        String pipelines = """
                [{"name": "counts", "state": "running", "engine": "native", "healthy": true, "uptimeMillis": 65000,
                  "rowsIn": 4000, "rowsOut": 12, "deadLetters": 0, "lateRows": 9012, "restarts": 2, "committedEpoch": 48213,
                  "snapshot": {"atMillis": 88000, "bytes": 1288490189, "tookMillis": 340},
                  "note": "Waiting for room in /srv.", "sources": []},
                 {"name": "prices", "state": "stopped", "engine": "native", "healthy": true, "restarts": 0,
                  "committedEpoch": null, "snapshot": null, "note": null, "sources": []}]
                """;

        String text = StatusText.of(new ObjectMapper().readTree(pipelines), 100_000);

        assertThat(text)
                .containsPattern(
                        "counts +running +native +1 min +4,000 +12 +9,012 +0 +2 +48,213 +1.2 GB 12 s ago, in 0.3 s")
                .containsPattern("prices +stopped +native +0 +0 +0 +0 +0 *\n")
                .contains("\ncounts:\n  Waiting for room in /srv.\n")
                .contains("\ncounts:\n  9,012 rows were late and are not in the result");
    }

    @Test
    void namesTheTablesThatCommitUnlikeTheOthers() throws Exception {
        String pipelines = """
                [{"name": "a", "commitPaths": {"a": {"backend": "commit log", "reason": "it can"}}},
                 {"name": "b", "commitPaths": {"b": {"backend": "Kafka", "reason": "it must"}}},
                 {"name": "c", "commitPaths": {"c": {"backend": "commit log", "reason": "it can"}}}]
                """;

        assertThat(StatusText.of(new ObjectMapper().readTree(pipelines), 0))
                .endsWith("\nCommits of b: Kafka, because it must.\nOther commits: commit log, because it can.\n");
    }
}
