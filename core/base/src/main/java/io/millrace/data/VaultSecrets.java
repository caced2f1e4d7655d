package io.millrace.data;

import io.millrace.base.HttpClients;
import io.millrace.base.TlsContexts;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.databind.JsonNode;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.databind.ObjectMapper;
import org.jspecify.annotations.Nullable;

/** Reads key-value secrets of Vault as {@code vault kv get} does, with the same variables of the environment. */
public final class VaultSecrets {
    private static final Duration ANSWER = Duration.ofSeconds(10);

    private final Map<String, String> environment;

    public VaultSecrets(Map<String, String> environment) {
        this.environment = environment;
    }

    /** @param name such as {@code secret/shop/db:password} */
    public String read(String name) {
        int end = name.lastIndexOf(':');
        if (end < 0) {
            throw failure(ErrorCode.OPTION, name, "it names no field", "Write ${vault:" + name + ":FIELD}.");
        } else if (!environment.containsKey("VAULT_ADDR")) {
            throw failure(ErrorCode.OPTION, name, "VAULT_ADDR is not set", "Set it where Millrace is started.");
        }
        String field = name.substring(end + 1);
        JsonNode secret;
        try {
            secret = secret(name, name.substring(0, end));
        } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
            throw failure(
                    ErrorCode.UNAVAILABLE,
                    name,
                    "Vault cannot be reached (" + e + ")",
                    "Check VAULT_ADDR and VAULT_CACERT.");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw failure(ErrorCode.UNAVAILABLE, name, "the start was interrupted", null);
        }
        if (!secret.hasNonNull(field)) {
            List<String> fields = new ArrayList<>();
            secret.fieldNames().forEachRemaining(fields::add);
            throw failure(
                    ErrorCode.NOT_FOUND,
                    name,
                    "the secret has no field '" + field + "'." + NearestName.sentence(field, fields),
                    null);
        }
        JsonNode value = secret.get(field);
        return value.isValueNode() ? value.asText() : value.toString();
    }

    /** A store that keeps versions has its secrets one step further down, in the path and in the answer. */
    private JsonNode secret(String name, String path)
            throws IOException, InterruptedException, GeneralSecurityException {
        HttpClient client = HttpClients.create(ANSWER, tls());
        JsonNode store = ask(client, name, "sys/internal/ui/mounts/" + path);
        String mount = store.path("path").asText();
        return store.path("options").path("version").asText().equals("2") && path.startsWith(mount)
                ? ask(client, name, mount + "data/" + path.substring(mount.length()))
                        .path("data")
                : ask(client, name, path);
    }

    private JsonNode ask(HttpClient client, String name, String path) throws IOException, InterruptedException {
        String encoded = URLEncoder.encode(path, StandardCharsets.UTF_8)
                .replace("%2F", "/")
                .replace("+", "%20");
        HttpRequest.Builder request = HttpRequest.newBuilder(
                        URI.create(environment.get("VAULT_ADDR").replaceFirst("/+$", "") + "/v1/" + encoded))
                .timeout(ANSWER);
        token().ifPresent(token -> request.header("X-Vault-Token", token.replaceAll("[^!-~]", "")));
        Optional.ofNullable(environment.get("VAULT_NAMESPACE"))
                .ifPresent(space -> request.header("X-Vault-Namespace", space));
        HttpResponse<byte[]> answer =
                HttpClients.send(client, request.build(), HttpResponse.BodyHandlers.ofByteArray());
        return switch (answer.statusCode()) {
            case 200 -> new ObjectMapper().readTree(answer.body()).path("data");
            case 404 -> throw failure(ErrorCode.NOT_FOUND, name, "Vault has no such secret", null);
            case 403 ->
                throw failure(
                        ErrorCode.UNAVAILABLE,
                        name,
                        "Vault refuses the token for this path",
                        "Check the path, and VAULT_TOKEN or ~/.vault-token.");
            default ->
                throw failure(
                        ErrorCode.UNAVAILABLE,
                        name,
                        "Vault answers " + answer.statusCode(),
                        "'vault status' says whether it is sealed.");
        };
    }

    /** None is needed behind an agent that adds its own. */
    private Optional<String> token() throws IOException {
        if (environment.containsKey("VAULT_TOKEN")) {
            return Optional.of(environment.get("VAULT_TOKEN"));
        }
        Path file = Path.of(environment.getOrDefault("HOME", ""), ".vault-token");
        return Files.exists(file) ? Optional.of(Files.readString(file)) : Optional.empty();
    }

    private @Nullable SSLContext tls() throws IOException, GeneralSecurityException {
        String authority = environment.get("VAULT_CACERT");
        return authority == null
                ? null
                : TlsContexts.create(
                        null, TlsContexts.trustCertificates(Path.of(authority)).getTrustManagers());
    }

    private static MillraceException failure(ErrorCode code, String name, String why, @Nullable String hint) {
        return new MillraceException(code, "${vault:" + name + "} has no value: " + why, hint, null);
    }
}
