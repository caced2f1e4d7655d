package io.millrace.app.rules;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.base.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProtectionTest {
    private static final String FORMAT_1 = """
            {"format": 1, "known": ["feed"], "tables": {"feed": {
              "topic": "millrace.served.feed", "definition": "d", "earlier": [], "isRolledBack": true,
              "policies": [{"name": "own", "restrictive": false, "roles": ["public"], "alternatives": [[{
                "left": {"kind": "COLUMN", "parts": ["tenant"]}, "operator": "EQ",
                "right": {"kind": "CLAIM", "parts": ["org"], "casts": [{"type": "varchar", "modifiers": [3]}]}}]]}]}}}""";

    @TempDir
    private Path folder;

    @Test
    void readsAndWritesTheFirstFormat() throws IOException {
        Path copy = folder.resolve("copy");
        Protection.read(Files.writeString(folder.resolve("policies.json"), FORMAT_1))
                .orElseThrow()
                .write(copy);

        assertThat(Json.mapper().readTree(copy.toFile()))
                .isEqualTo(Json.mapper().readTree(FORMAT_1));
    }

    @Test
    void aDamagedFileIsNotTakenForAMissingOne() throws IOException {
        Path file = Files.writeString(folder.resolve("policies.json"), FORMAT_1.substring(0, 50));

        assertThatThrownBy(() -> Protection.read(file)).hasMessageContaining("cannot be read");
    }
}
