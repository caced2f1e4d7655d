package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.data.Secrets;
import io.millrace.data.VaultSecrets;
import io.millrace.testkit.Await;
import io.millrace.testkit.RequiredProgram;
import io.millrace.testkit.ServerProcess;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Passwords come from a real Vault, over TLS. */
@Tag("programs")
class VaultTest {
    @Test
    void readsWhatVaultKvPutHasWritten() throws Exception {
        String vault = RequiredProgram.findFromCondaForge("vault", "vault").toString();
        try (ServerProcess server = ServerProcess.start((port, folder) -> List.of(
                "env",
                "HOME=" + folder,
                vault,
                "server",
                "-dev-tls",
                "-dev-tls-cert-dir=" + folder,
                "-dev-no-store-token",
                "-dev-root-token-id=root",
                "-dev-listen-address=127.0.0.1:" + port))) {
            Await.until("it is unsealed", () -> server.log().contains("Root Token"));
            Map<String, String> environment = new HashMap<>(Map.of(
                    "HOME",
                    server.folder().toString(),
                    "VAULT_ADDR",
                    "https://127.0.0.1:" + server.port(),
                    "VAULT_CACERT",
                    server.folder().resolve("vault-ca.pem").toString(),
                    "VAULT_TOKEN",
                    "root"));
            run(environment, vault, "secrets", "enable", "-path=team/old", "-version=1", "kv");
            run(environment, vault, "kv", "put", "team/old/db", "password=first");
            run(environment, vault, "kv", "put", "secret/shop/main db", "password=it's \"second\"");

            VaultSecrets secrets = new VaultSecrets(environment);
            assertThat(secrets.read("team/old/db:password")).isEqualTo("first");
            assertThat(secrets.read("secret/shop/main db:password")).isEqualTo("it's \"second\"");
            assertThatThrownBy(() -> secrets.read("team/old/db:pasword"))
                    .hasMessageContaining("no field 'pasword'. Did you mean 'password'?");
            assertThatThrownBy(() -> secrets.read("secret/other:password")).hasMessageContaining("no such secret");
            environment.put("VAULT_TOKEN", "guessed");
            assertThatThrownBy(() -> secrets.read("team/old/db:password")).hasMessageContaining("refuses the token");
            environment.remove("VAULT_CACERT");
            assertThatThrownBy(() -> secrets.read("team/old/db:password"))
                    .hasMessageContaining("SSLHandshakeException");
        }
    }

    @Test
    void aReferenceNamesAField() {
        assertThatThrownBy(() -> Secrets.resolve("${vault:secret/shop}")).hasMessageContaining("it names no field");
    }

    private static void run(Map<String, String> environment, String... command) throws Exception {
        List<String> whole = new ArrayList<>(List.of("env"));
        environment.forEach((name, value) -> whole.add(name + "=" + value));
        whole.addAll(List.of(command));
        ServerProcess.run(whole);
    }
}
