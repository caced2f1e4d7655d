package io.millrace.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.app.rules.Protection;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ListedConditionsTest {
    private static final String FORMAT_1 = """
            {"format": 1, "known": ["feed"], "tables": {"feed": {
              "topic": "millrace.served.feed", "definition": "d", "earlier": [], "isRolledBack": true,
              "policies": [{"name": "own", "restrictive": false, "roles": ["public"], "alternatives": [[{
                "left": {"kind": "COLUMN", "parts": ["tenant"]}, "operator": "EQ",
                "right": {"kind": "CLAIM", "parts": ["org"], "casts": [{"type": "varchar", "modifiers": [3]}]}}]]}]}}}""";

    @TempDir
    private Path folder;

    @Test
    void readsTheFirstFormat() throws IOException {
        Path copy = folder.resolve("copy");
        Protection stored = Protection.read(Files.writeString(folder.resolve("policies.json"), FORMAT_1))
                .orElseThrow();
        assertThat(stored.tables().get("feed").policies().get(0).condition().using())
                .isEqualTo("\"tenant\" = (auth.jwt() -> 'org' #>> '{}')::\"varchar\"(3)");
        stored.write(copy);
        assertThat(Protection.read(copy)).contains(stored);
    }

    @Test
    void anUnknownOperatorIsNotIgnored() throws IOException {
        Path file = Files.writeString(folder.resolve("policies.json"), FORMAT_1.replace("EQ", "FUTURE"));

        assertThatThrownBy(() -> Protection.read(file)).hasMessageContaining("cannot be read");
    }
}
