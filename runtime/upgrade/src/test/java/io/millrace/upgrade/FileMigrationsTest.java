package io.millrace.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.app.pipeline.PipelineStates;
import io.millrace.app.pipeline.ProjectFormat;
import io.millrace.base.AtomicFile;
import io.millrace.base.Json;
import io.millrace.planner.text.SqlWarning;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FileMigrationsTest {
    private static final String A = "a".repeat(16);
    private static final String B = "b".repeat(16);
    private static final String C = "c".repeat(16);
    private static final String D = "d".repeat(16);

    private PipelineStates states;
    private Path shop;

    @BeforeEach
    void create(@TempDir Path home) throws IOException {
        states = new PipelineStates(home.resolve("pipelines"), "localhost:9092");
        shop = Files.createDirectories(states.root().resolve("shop"));
    }

    private void migrate() {
        ProjectFormat.beside(states.root()).migrate(states, null);
    }

    @Test
    void theFirstLayoutIsRefusedUntilItHasAManifest() throws IOException {
        Files.writeString(shop.resolve("current"), A + "\nnext " + B + "\nbefore " + C + "\nolder " + D + "\n");
        Files.writeString(shop.resolve("moved"), "4a0e\nf6e8");
        Files.writeString(shop.resolve("lineages"), """
                {"version":1,"lineages":["6f1c"],"acceptsAny":false,"stamps":{"a":"2026"}}""");
        for (String name : List.of(A, B, B + ".replacement", "delivered/1", "delivered/2.new")) {
            Files.createDirectories(shop.resolve(name));
        }
        assertThatThrownBy(() -> states.folderOf("shop")).hasMessageContaining("layout from before format 1");

        migrate();

        JsonNode expected = Json.mapper().readTree("""
                {"format": 1, "versions": {"current": "%1$s", "next": "%2$s", "before": "%3$s", "undone": "", "older": ["%4$s"]},
                 "folders": {"%1$s": "%1$s", "%2$s": "%2$s.replacement"}, "delivered": ["1"], "moved": ["4a0e", "f6e8"],
                 "lineages": {"lineages": ["6f1c"], "acceptsAny": false, "stamps": {"a": "2026"}}}""".formatted(A, B, C, D));
        assertThat(Json.mapper().readTree(shop.resolve("manifest.json").toFile()))
                .isEqualTo(expected);
        assertThat(shop).isDirectoryNotContaining("glob:**/{current,lineages,moved}");
        assertThat(states.folderOf("shop")).contains(shop.resolve(A));
        assertThat(states.knownLineages("shop").lineages()).containsExactly("6f1c");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "{\"version\":1,\"linea", "{\"version\":1}", "{\"version\":2}"})
    void theOnlyStateSurvivesDamagedFiles(String text) throws IOException {
        Files.createDirectory(shop.resolve(A));
        Files.writeString(shop.resolve("current"), text);
        Files.writeString(shop.resolve("lineages"), text);

        migrate();

        assertThat(states.folderOf("shop")).contains(shop.resolve(A));
        assertThat(states.knownLineages("shop")).isNull();
    }

    @Test
    void aWarningOfARemovedKindIsRead() throws IOException {
        String stored = "{\"kind\": \"CLOCK\", \"message\": \"It reads the clock once\", \"hint\": \"\"}";

        assertThat(Json.mapper().readValue(stored, SqlWarning.class).kind()).isEqualTo(SqlWarning.Kind.OTHER);
    }

    @Test
    void aPlanLosesItsSecretsAndKeepsItsTime() throws IOException {
        Path plan = shop.resolve("points/1/plan.json");
        AtomicFile.write(plan, "{\"sql\":\"CREATE TABLE t WITH (password = 'tiger')\"}");
        Files.setLastModifiedTime(plan, FileTime.fromMillis(1000));
        AtomicFile.write(shop.resolve(A + "/plan.json"), "{\"damag");

        migrate();

        assertThat(plan).content().doesNotContain("tiger");
        assertThat(plan.resolveSibling("plan.json.secrets")).content().contains("tiger");
        assertThat(Files.getLastModifiedTime(plan).toMillis()).isEqualTo(1000);
    }
}
