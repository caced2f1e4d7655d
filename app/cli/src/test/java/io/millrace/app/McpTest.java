package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.access.AccessFolder;
import io.millrace.access.Role;
import io.millrace.testkit.AllGranted;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The tools of {@code millrace mcp}, called by the official TypeScript client, against a server with logins. */
@Tag("slow")
@Tag("programs")
class McpTest {
    private static final String SQL = """
            CREATE TABLE sales (country STRING, amount DECIMAL(10, 2)) WITH (
              'connector' = 'kafka', 'topic' = 'sales', 'properties.bootstrap.servers' = '${BROKER}',
              'scan.startup.mode' = 'earliest-offset', 'format' = 'json');
            CREATE MATERIALIZED VIEW totals AS SELECT country, SUM(amount) AS total FROM sales GROUP BY country;
            CREATE TABLE wages (name STRING PRIMARY KEY);
            """;

    @TempDir
    private static Path home;

    private static Path project;
    private static AccessFolder access;
    private static RunningFolder server;

    @BeforeAll
    static void start() throws Exception {
        McpClient.install();
        project = Files.createDirectory(home.resolve("shop"));
        Files.writeString(project.resolve("shop.sql"), SQL);
        Files.writeString(project.resolve("access.sql"), AllGranted.SQL);
        access = new AccessFolder(home.resolve("secure"));
        access.certify(List.of("localhost", "127.0.0.1"), Instant.now());
        Files.writeString(home.resolve("rita"), access.addUser("rita", Role.READ, "unused") + "\n");
        Files.writeString(home.resolve("olga"), access.addUser("olga", Role.OPERATE, "unused"));
        server = new RunningFolder(project, 1, "--secure=" + access.path(), "--outside-port=0", "--wait-for-apply");
        server.post(
                "/api/topics/sales",
                List.of(
                        Map.of("country", "Österreich", "amount", "12.50"),
                        Map.of("country", "NO", "amount", "much"),
                        Map.of("country", "NO", "amount", "more")));
        RunningFolder.until(
                "the editable table is served",
                () -> server.get("/api/tables/wages").has("rows"));
        try (Connection connection = DriverManager.getConnection("jdbc:postgresql://127.0.0.1:"
                        + URI.create(server.place().sql()).getPort() + "/millrace");
                Statement statement = connection.createStatement()) {
            statement.execute("INSERT INTO wages VALUES ('Ann')");
            statement.execute("REVOKE SELECT ON wages FROM PUBLIC");
        }
        RunningFolder.until(
                "all has arrived",
                () -> server.text("/api/tables/totals").contains("12.50")
                        && server.text("/api/tables/wages").contains("Ann")
                        && server.get("/api/dead-letters").path("deadLetters").size() == 2);
    }

    @AfterAll
    static void stop() {
        if (server != null) {
            server.close();
        }
    }

    private static String[] loggedIn(String user) {
        return new String[] {
            "mcp",
            project.toString(),
            "--user=" + user,
            "--password-file=" + home.resolve(user),
            "--ca-file=" + access.trusted()
        };
    }

    /** The server is on this machine, where a request without TLS would get every right. */
    @Test
    void aReaderGetsWhatTheRoleAndTheRightsOnTablesAllow() throws Exception {
        try (McpClient rita = McpClient.ofProcess(home, loggedIn("rita"))) {
            RunningFolder.until(
                    "the table is restricted", () -> !rita.text("list_tables").contains("wages"));
            assertThat(rita.json("list_tables").findValuesAsText("name")).containsExactly("totals");
            assertThat(rita.json("list_tables", "search", "x").path("tables")).isEmpty();
            JsonNode totals = rita.json("describe_table", "table", "totals");
            assertThat(totals.path("columns").findValuesAsText("name")).containsExactly("country", "total");
            assertThat(totals.path("primaryKey")).hasToString("[\"country\"]");
            assertThat(rita.text("query", "sql", "SELECT * FROM totals")).contains("[[\"Österreich\",12.50]]");
            assertThat(rita.error("describe_table", "table", "total")).contains("Did you mean 'totals'?");

            assertThat(rita.error("describe_table", "table", "wages")).contains("no table 'wages' that you may read");
            assertThat(rita.error("query", "sql", "SELECT * FROM wages")).contains("permission denied");
            assertThat(rita.error("plan")).contains("rita", "operate");
            assertThat(rita.error("check")).contains("rita", "operate");
            assertThat(rita.error("explain", "name", "totals")).contains("rita", "operate");

            JsonNode pipeline = rita.json("status").at("/pipelines/0");
            assertThat(pipeline.path("state").asText()).isEqualTo("running");
            assertThat(pipeline.has("sources")).isFalse();
            assertThat(rita.json("status", "pipeline", pipeline.path("name").asText())
                            .findValuesAsText("topic"))
                    .contains("sales");

            assertThat(rita.text("dead_letters", "topic", "sales"))
                    .contains("much", "more")
                    .doesNotContain("truncated");
            JsonNode newest = rita.json("dead_letters", "limit", 1);
            assertThat(newest.path("deadLetters")).hasSize(1);
            assertThat(newest.path("note").asText()).contains("cut after 1");
            assertThat(rita.json("dead_letters", "pipeline", "a&b c").path("deadLetters"))
                    .isEmpty();

            JsonNode many = rita.json("query", "sql", "SELECT * FROM generate_series(1, 5000)");
            assertThat(many.path("rows")).hasSize(100);
            assertThat(many.path("note").asText()).contains("cut after 100", "'limit'");
            assertThat(rita.error("query", "sql", "SELECT 1", "limit", 5000)).contains("limit", "1000");
            assertThat(rita.error("query", "query", "SELECT 1")).contains("sql");

            assertThat(rita.inParallel("list_tables", 40)).hasSize(40).allMatch(text -> text.contains("totals"));

            Files.writeString(home.resolve("rita"), "wrong");
            assertThat(rita.error("list_tables")).contains("--password-file");
        }
    }

    @Test
    void anOperatorChecksAndPlansAnEditButChangesNothing() throws Exception {
        Path outside = Files.writeString(home.resolve("outside.csv"), "secret\n42\n");
        try (McpClient olga = McpClient.ofThread(loggedIn("olga"))) {
            assertThat(olga.tools())
                    .hasSize(8)
                    .allMatch(tool -> tool.at("/annotations/readOnlyHint").asBoolean());
            for (String sql : List.of(
                    "DELETE FROM wages",
                    "DELETE FROM wages RETURNING name",
                    "WITH gone AS (DELETE FROM wages RETURNING name) SELECT * FROM gone",
                    "EXPLAIN ANALYZE DELETE FROM wages",
                    "SELECT 1; DELETE FROM wages",
                    "GRANT SELECT ON wages TO PUBLIC",
                    "DROP MATERIALIZED VIEW totals",
                    "COPY wages TO '" + home.resolve("copy.csv") + "'",
                    "SELECT * FROM read_csv('" + outside + "')")) {
                assertThat(olga.error("query", "sql", sql)).as(sql).contains("Hint: ");
            }
            assertThat(olga.text("query", "sql", "SELECT * FROM wages")).contains("[[\"Ann\"]]");

            assertThat(olga.json("plan").path("pipelines")).isEmpty();
            assertThat(olga.text("check")).isEqualTo("No errors or warnings.");
            assertThat(olga.text("explain", "name", "totals")).contains("Aggregate", "keeps");
            assertThat(olga.error("explain", "name", outside.toString())).contains("No pipeline is named");

            Path edit = project.resolve("largest.sql");
            Files.writeString(edit, "CREATE MATERIALIZED VIEW largest AS\nSELECT MAX(amout) AS m FROM sales;");
            assertThat(olga.text("check")).contains("largest.sql:2:12: error:", "amout");
            assertThat(olga.error("explain", "name", "largest")).contains("largest.sql:2:12: error:");
            Files.delete(edit);
            Files.writeString(project.resolve("shop.sql"), SQL.replace("SUM(", "MAX("));
            assertThat(olga.text("plan")).contains("\"name\":\"totals\",\"action\":\"rebuild\"");
        }
    }

    @Test
    void withAnAddressAndNoFolderNoToolReadsFiles() throws Exception {
        try (McpClient local =
                McpClient.ofThread("mcp", "--url=" + server.place().url())) {
            assertThat(local.tools())
                    .map(tool -> tool.path("name").asText())
                    .containsExactly("list_tables", "describe_table", "query", "status", "dead_letters", "plan");
            assertThat(local.json("list_tables").findValuesAsText("name")).containsExactly("totals", "wages");
        }
    }
}
