package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.base.Json;
import io.millrace.data.Secrets;
import io.millrace.planner.Planner;
import io.millrace.planner.PlannerOptions;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.text.Script;
import io.millrace.planner.text.SqlFile;
import io.millrace.server.project.FolderClaim;
import io.millrace.testkit.PostgresServer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A plan has the reference to a secret where the SQL has it, and never its value. */
class PlannedSecretsTest {
    @TempDir
    private Path folder;

    private String reference(String name, String value) throws IOException {
        return "${file:" + Files.writeString(folder.resolve(name), value) + "}";
    }

    private static PlannedScript plan(String sql) {
        return Planner.plan(
                Script.read(List.of(new SqlFile("test.sql", sql)), Map.of()),
                PlannerOptions.defaults().withCacheDirectory(null));
    }

    @Test
    void optionsAndConstantsThatEqualASecretStayAsWritten() throws IOException {
        assertThat(Secrets.resolve(reference("port", "7654321"))).isEqualTo("7654321");

        PlannedScript script = plan("""
                CREATE TABLE numbers (n INT) WITH ('connector' = 'datagen', 'rows-per-second' = '7654321');
                CREATE TABLE shown (n INT, label STRING) WITH ('connector' = 'print');
                INSERT INTO shown SELECT n, '7654321' FROM numbers""");

        assertThat(script.compiled().json()).doesNotContain("${file:");
        assertThat(script.sources().get(0).options()).containsEntry("rows-per-second", "7654321");
    }

    @Test
    @Tag("slow")
    void aPasswordInClearTextIsInNoStoredPlan() throws Exception {
        String secret = "it''s-\"hidden\"";
        Files.writeString(folder.resolve("millrace.yaml"), "dialect: postgres\n");
        Files.writeString(folder.resolve("shop.sql"), """
                CREATE TABLE sales (id int) WITH (connector = 'kafka', topic = 'sales', format = 'json',
                  properties.bootstrap.servers = '${BROKER}', scan.startup.mode = 'earliest-offset', properties.ssl.key.password = '%1$s');
                CREATE TABLE hook (id int) WITH (connector = 'webhook', url = 'http://ann:hidden@127.0.0.1:1/', 'header.Authorization' = '%1$s');
                CREATE MATERIALIZED VIEW sold AS SELECT count(*) AS n FROM sales;""".formatted(secret));

        for (int count = 1; count <= 2; count++) {
            try (RunningFolder up = new RunningFolder(folder, 1)) {
                up.post("/api/topics/sales", Map.of("id", count));
                up.awaitRows("sold", String.valueOf(count));
            }
        }

        assertThat(FolderClaim.journalToWrite(folder)).content().contains("sold resumes");
        assertThat(filesWith("hidden", folder.resolve(".millrace"))).containsOnly("plan.json.secrets");
        assertThat(filesWith("s-\\\"hidden", CommandRun.cache())).isEmpty();
    }

    private static List<String> filesWith(String text, Path root) throws IOException {
        List<String> names = new ArrayList<>();
        try (Stream<Path> files = Files.walk(root)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                if (file.toString().contains(".json")
                        && Files.readString(file, StandardCharsets.ISO_8859_1).contains(text)) {
                    names.add(file.getFileName().toString());
                }
            }
        }
        return names;
    }

    @Test
    @Tag("programs")
    void theTablesOfACatalogGetItsReferences() throws Exception {
        try (PostgresServer database = PostgresServer.start()) {
            database.execute("CREATE ROLE zq_4 LOGIN SUPERUSER PASSWORD 'it''s-hidden'; CREATE TABLE items (id int)");
            String server = "jdbc:postgresql://127.0.0.1:" + database.port();
            String url = reference("url", server);
            String user = reference("user", "zq_4");
            String password = reference("password", "it's-hidden");

            PlannedScript script = plan("""
                    CREATE CATALOG db WITH ('type' = 'jdbc', 'base-url' = '%s', 'default-database' = 'postgres', 'username' = '%s', 'password' = '%s');
                    CREATE TABLE copied LIKE db.postgres.items;
                    CREATE TABLE shown (id INT) WITH ('connector' = 'print', 'print-identifier' = 'zq_4');
                    INSERT INTO shown SELECT id FROM db.postgres.items UNION ALL SELECT id FROM copied""".formatted(url, user, password));

            assertThat(Json.mapper().writeValueAsString(script)).doesNotContain("s-hidden", server);
            assertThat(script.sources())
                    .hasSize(2)
                    .allSatisfy(table -> assertThat(table.options())
                            .containsAllEntriesOf(
                                    Map.of("url", url + "/postgres", "username", user, "password", password)));
            assertThat(script.compiled().json()).contains(password, "\"print-identifier\" : \"zq_4\"");
        }
    }
}
