package io.millrace.app.rules;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.base.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProtectionTest {
    private static final String FORMAT_2 = """
            {"format": 2, "known": ["feed"], "tables": {"feed": {
              "topic": "millrace.served.feed", "definition": "d", "earlier": [], "isRolledBack": false,
              "policies": [{"name": "own", "restrictive": false, "roles": ["staff"], "members": ["ann"], "anyOf": [],
                "condition": {"using": "n > 0", "path": {"schemas": ["shop"]}, "selectOnly": true, "check": ""}}]}}}""";

    private static final String FORMAT_4 = """
            {"format": 4, "known": ["feed"], "tables": {"feed": {
              "topic": "millrace.served.feed", "definition": "d", "earlier": [], "isRolledBack": false,
              "policies": [{"name": "due", "restrictive": false, "roles": ["public"], "members": [], "anyOf": [], "condition": {
                "using": "due < now()", "path": {"schemas": ["shop"]}, "selectOnly": true, "check": "", "zone": "Asia/Tokyo"}}]}},
              "withheld": {"feed": {"server": "shop", "isFromAll": false, "roles": ["ann"], "others": ["bob"], "isLifted": false}}}""";

    @TempDir
    private Path folder;

    @Test
    void aDamagedFileIsNotTakenForAMissingOne() throws IOException {
        Path file = Files.writeString(folder.resolve("policies.json"), FORMAT_2.substring(0, 50));

        assertThatThrownBy(() -> Protection.read(file)).hasMessageContaining("cannot be read");
    }

    @Test
    void readsAndWritesTheFourthFormat() throws IOException {
        Path copy = folder.resolve("copy");
        Protection.read(Files.writeString(folder.resolve("policies.json"), FORMAT_4))
                .orElseThrow()
                .write(copy);
        for (String part : List.of("tables", "withheld")) {
            assertThat(Json.mapper().readTree(copy.toFile()).path(part))
                    .isEqualTo(Json.mapper().readTree(FORMAT_4).path(part));
        }
    }

    @Test
    void readsAndWritesTheSecondFormat() throws IOException {
        Path copy = folder.resolve("copy");
        Protection.read(Files.writeString(folder.resolve("policies.json"), FORMAT_2))
                .orElseThrow()
                .write(copy);
        assertThat(Json.mapper().readTree(copy.toFile()).path("tables"))
                .isEqualTo(Json.mapper().readTree(FORMAT_2).path("tables"));
    }
}
