package io.millrace.app.pipeline;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.base.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoredSecretsTest {
    private static final String PLAIN = """
            {"sql":"CREATE TABLE t WITH (password = 'a$1\\\\b', url = 'x://u:pw2@h'); SELECT count(*), '${secret:0}'",\
            "planJson":"{\\"token\\" : \\"tok3\\"}","tables":[{"options":{"password":"a$1\\\\b"}}]}""";

    @TempDir
    private Path folder;

    private String restored(String json) throws IOException {
        ObjectNode plan = Json.mapper().readValue(json, ObjectNode.class);
        StoredSecrets.restore(plan, folder, new Addresses("broker", "registry"));
        return plan.toString();
    }

    @Test
    void aPlanLosesItsSecretsAndKeepsItsMeaning() throws IOException {
        String stored = StoredSecrets.separate(PLAIN, folder);

        assertThat(stored).contains("count(*)").doesNotContain("a$1", "pw2", "tok3");
        assertThat(StoredSecrets.separate(stored, folder)).isEqualTo(stored);
        assertThat(restored(stored)).isEqualTo(PLAIN);
    }

    @Test
    void theFormatIsStable() throws IOException {
        String stored = "{\"sql\":\"password = '${secret:1}'\",\"hasSecrets\":true}";
        assertThatThrownBy(() -> restored(stored)).hasMessageContaining("plan.json.secrets lacks a password");

        Files.writeString(folder.resolve("plan.json.secrets"), "[\"old\",\"new\"]");

        assertThat(restored(stored)).isEqualTo("{\"sql\":\"password = 'new'\"}");
    }
}
