package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.app.pipeline.PipelineStates;
import io.millrace.base.FileTrees;
import io.millrace.base.Json;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Edited entries of the plan cache stand in for a faulty planner, and their deletion for an upgrade. {@link UpgradeTest} has real faults. */
@Tag("slow")
class OutdatedPlansTest {
    private static final String SQL = """
            CREATE TABLE sales (id INT PRIMARY KEY, cents INT, price DECIMAL(10, 2));
            SET 'table.sql-dialect' = 'flink';
            CREATE MATERIALIZED VIEW divided AS SELECT id, 777001 / cents AS v FROM sales;
            CREATE MATERIALIZED VIEW refused AS SELECT COUNT(*) AS n FROM sales;
            SET 'table.sql-dialect' = 'postgres';
            CREATE MATERIALIZED VIEW scaled AS SELECT id, cents * 777001 / 1 AS v, price FROM sales;
            CREATE MATERIALIZED VIEW above AS SELECT sum(v) AS v, sum(price) AS price FROM scaled WHERE price >= 0.5;
            CREATE MATERIALIZED VIEW inexact AS SELECT sum(price::float8) AS price FROM sales;
            """;

    @TempDir
    private Path folder;

    @Test
    void verifyFindsAWrongPlanAndAResetReplacesIt() throws Exception {
        Path file = Files.writeString(folder.resolve("shop.sql"), SQL);
        new RunningFolder(folder, 5).close();
        FileTrees.delete(folder.resolve(".millrace"));
        for (Path entry : cacheEntries()) {
            edit(entry, json -> replace(json.withObject("/script"), "planJson", "777001", "555001"));
        }
        try (RunningFolder up = new RunningFolder(folder, 5)) {
            up.command("sql", "INSERT INTO sales VALUES (1, 1, 1.25)");
            up.awaitRows("above", "555001 1.25");
            awaitVerified(
                    "scaled different duckdb",
                    "divided equal fresh-plan",
                    "refused equal fresh-plan",
                    "inexact equal fresh-plan",
                    "above unverifiable duckdb");
        }

        for (Path entry : cacheEntries()) {
            Files.delete(entry);
        }
        Files.writeString(file, SQL.replace("COUNT", "RETIRED_COUNT"));
        PipelineStates states = new PipelineStates(folder.resolve(".millrace/broker/pipelines"), "");
        edit(
                states.folderOf("refused").orElseThrow().resolve("plan.json"),
                json -> replace(json.without("revision"), "sql", "COUNT", "RETIRED_COUNT"));
        try (RunningFolder up = new RunningFolder(folder, 5)) {

            awaitVerified("divided different fresh-plan");

            up.command("reset", "scaled");
            up.awaitRows("above", "777001 1.25");
            awaitVerified("scaled equal duckdb", "above equal duckdb");

            refusedSqlKeepsRunningUntilItIsEdited(up, file);
        }
    }

    /** The plan of another comparison stands in for one that is wrong for NaN. */
    @Test
    void aCorrectionKeepsItsStateOnRequest() throws Exception {
        String sql = """
        SET 'table.sql-dialect' = 'postgres';
        CREATE TABLE readings (site int, level float8) WITH ('connector' = 'kafka', 'topic' = 'readings', 'format' = 'json',
          'properties.bootstrap.servers' = '${BROKER}', 'scan.startup.mode' = 'earliest-offset');
        CREATE MATERIALIZED VIEW high AS SELECT site, count(*) AS n FROM readings WHERE 5 <> level GROUP BY site;
        """;
        Path file = Files.writeString(folder.resolve("high.sql"), sql);
        try (RunningFolder up = new RunningFolder(folder, 1)) {
            up.post("/api/topics/readings", Map.of("site", 1, "level", 7));
            up.awaitRows("high", "1 1");
            up.expire("readings");
        }
        Files.writeString(file, sql.replace("<>", "<"));
        PipelineStates states = new PipelineStates(folder.resolve(".millrace/broker/pipelines"), "");
        edit(states.folderOf("high").orElseThrow().resolve("plan.json"), json -> {
            json.withObject("/revision").put("number", 5);
            replace(json, "sql", "< >", "<");
            replace(json, "sql", "<>", "<");
        });

        try (RunningFolder up = new RunningFolder(folder, 1)) {
            RunningFolder.until(
                    "the correction waits", () -> up.text("/api/pipelines").contains("--keep-state"));
            assertThat(up.text("/api/pipelines")).contains("continues with the new plan");
            assertThat(up.text("/health")).contains("plans its SQL differently");

            up.command("apply", "high", "--keep-state");
            RunningFolder.until(
                    "it is healthy",
                    () -> up.get("/health").path("status").asText().equals("ok"));
            up.post("/api/topics/readings", List.of(Map.of("site", 1, "level", 1), Map.of("site", 1, "level", "NaN")));
            up.awaitRows("high", "1 2");
        }
    }

    /** A query that names both columns stands in for the planner that grouped by both. */
    @Test
    void aViewKeepsTheLongerKeyOfItsGroups() throws Exception {
        String sql = """
                SET 'table.sql-dialect' = 'postgres';
                CREATE TABLE shops (id int PRIMARY KEY, name text);
                CREATE TABLE sales (shop int) WITH (connector = 'kafka');
                CREATE MATERIALIZED VIEW sold AS SELECT s.id, s.name, count(*) AS n FROM shops s JOIN sales ON shop = s.id GROUP BY s.id, s.name;
                CREATE MATERIALIZED VIEW total AS SELECT sum(n) AS n FROM sold;
                """;
        Path file = Files.writeString(folder.resolve("shop.sql"), sql);
        try (RunningFolder up = new RunningFolder(folder, 2)) {
            up.command("sql", "INSERT INTO shops VALUES (1, 'a')");
            up.post("/api/topics/sales", Map.of("shop", 1));
            up.awaitRows("total", "1");
            up.expire("sales");
        }
        Files.writeString(file, sql.replace("BY s.id, s.name", "BY s.id"));
        PipelineStates states = new PipelineStates(folder.resolve(".millrace/broker/pipelines"), "");
        edit(states.folderOf("sold").orElseThrow().resolve("plan.json"), json -> {
            json.withObject("/revision").put("number", 9);
            replace(json, "sql", "by s . id , s . name", "by s . id");
        });
        try (RunningFolder up = new RunningFolder(folder, 2)) {
            up.post("/api/topics/sales", Map.of("shop", 1));
            RunningFolder.until(
                    "it counts or waits",
                    () -> up.text("/api/tables/total").contains("\"n\":2")
                            || up.text("/api/pipelines").contains("--keep-state"));
            assertThat(up.text("/api/pipelines")).doesNotContain("--keep-state");
            assertThat(up.get("/api/tables/sold/1,a?wait=true").path("n").asInt())
                    .isEqualTo(2);
        }
    }

    private void refusedSqlKeepsRunningUntilItIsEdited(RunningFolder up, Path file) throws Exception {
        assertThat(CommandRun.of("reset", "refused", "--folder=" + folder).err())
                .contains("cannot be reset");
        up.command("sql", "INSERT INTO sales VALUES (2, 1, 1)");
        assertThat(up.text("/health")).contains("this release refuses its SQL");
        assertThat(up.text("/api/tables/refused")).contains("read_unavailable", "may have wrong rows");

        Files.writeString(file, SQL);
        RunningFolder.until("the problem is gone", () -> !up.text("/health").contains("refuses"));
        up.awaitRows("refused", "2");
    }

    /** A comparison fails while a pipeline catches up. */
    private void awaitVerified(String... expected) throws Exception {
        List<String> results = new ArrayList<>();
        AtomicReference<String> last = new AtomicReference<>();
        assertThatCode(() -> RunningFolder.until("no comparison fails", () -> {
                    results.clear();
                    CommandRun verify = CommandRun.of("verify", "--json", "--folder=" + folder);
                    last.set(verify.out() + verify.err());
                    for (JsonNode result : Json.mapper().readTree(verify.out()).path("results")) {
                        results.add(result.path("table").asText() + " "
                                + result.path("outcome").asText() + " "
                                + result.path("method").asText());
                    }
                    return !results.isEmpty() && results.stream().noneMatch(result -> result.contains("failed"));
                }))
                .as(last::get)
                .doesNotThrowAnyException();
        assertThat(results).contains(expected);
    }

    private List<Path> cacheEntries() throws IOException {
        List<Path> own = new ArrayList<>();
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(CommandRun.cache(), "*.json")) {
            for (Path entry : entries) {
                if (Files.readString(entry).contains(folder.toString())) {
                    own.add(entry);
                }
            }
        }
        return own;
    }

    private static void edit(Path file, Consumer<ObjectNode> change) throws IOException {
        ObjectNode json = Json.mapper().readValue(file.toFile(), ObjectNode.class);
        change.accept(json);
        Files.writeString(file, json.toString());
    }

    private static void replace(ObjectNode json, String field, String text, String replacement) {
        json.put(field, json.path(field).asText().replace(text, replacement));
    }
}
