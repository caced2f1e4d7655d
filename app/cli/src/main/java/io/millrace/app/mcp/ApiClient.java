package io.millrace.app.mcp;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.access.LocalToken;
import io.millrace.base.HttpClients;
import io.millrace.base.Json;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.server.project.FolderClaim;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * The part of a server's HTTP API that changes nothing.
 *
 * <p>A server ignores the login of a plain HTTP request from its own machine, and grants it every right. So a client with a login uses
 * HTTPS only, and never falls back.
 */
public final class ApiClient {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration RESPONSE_TIMEOUT = Duration.ofMinutes(2);

    private final Supplier<URI> address;
    private final Supplier<Optional<String>> token;
    private final @Nullable Login login;
    private final HttpClient http;

    private ApiClient(Supplier<URI> address, Supplier<Optional<String>> token, @Nullable Login login) {
        this.token = token;
        this.address = address;
        this.login = login;
        this.http = HttpClients.create(CONNECT_TIMEOUT, login == null ? null : login.tls());
        if (login != null) {
            login.authorization(); // reports a missing file at the start
        }
    }

    /** A client of the server that runs a folder at the time of each request; it may start later, or move to another port. */
    public static ApiClient ofFolder(Path folder, @Nullable Login login) {
        return new ApiClient(() -> addressOf(folder, login != null), () -> FolderClaim.token(folder), login);
    }

    /** Looking for the server tries a file lock, which two threads of a process must not do at once. */
    private static synchronized URI addressOf(Path folder, boolean needsTls) {
        String url = FolderClaim.find(folder)
                .orElseThrow(() -> new MillraceException(
                        ErrorCode.UNAVAILABLE,
                        "No server is running for " + folder.toAbsolutePath().normalize(),
                        "Start it with 'millrace up', then try again.",
                        null))
                .url();
        return URI.create(needsTls ? url.replaceFirst("^http:", "https:") : url);
    }

    public static ApiClient ofUrl(URI url, @Nullable Login login) {
        if (url.getHost() == null
                || url.getUserInfo() != null
                || !String.valueOf(url.getScheme()).matches("https?")) {
            throw new MillraceException(
                    ErrorCode.USAGE,
                    "--url is not the address of a server",
                    "Give one such as https://shop.example.com:8080, and log in with --user.",
                    null);
        }
        if (login != null && !url.getScheme().equals("https")) {
            throw new MillraceException(
                    ErrorCode.USAGE,
                    "A login needs TLS, but --url starts with http://",
                    "Use https:// and the same port.",
                    null);
        }
        return new ApiClient(() -> url, Optional::empty, login);
    }

    static String encode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }

    ObjectNode get(String path) {
        return send(request(path).GET());
    }

    ObjectNode query(String sql, int limit) {
        String body = Json.mapper()
                .createObjectNode()
                .put("sql", sql)
                .put("limit", limit)
                .toString();
        return send(request("/api/sql")
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(body)));
    }

    ObjectNode plan() {
        return send(request("/api/plan").POST(HttpRequest.BodyPublishers.noBody()));
    }

    /** The server shows a project's SQL to operators only. The same holds for what is planned from the files. */
    void requireRightToSeeSql() {
        if (login != null && !get("/api/project").path("operator").asBoolean()) {
            throw new MillraceException(
                    ErrorCode.USAGE,
                    login.user() + " may not see the project's SQL, which needs the role operate",
                    "Run 'millrace mcp' with a user who has that role.",
                    null);
        }
    }

    private HttpRequest.Builder request(String path) {
        HttpRequest.Builder request = HttpRequest.newBuilder(address.get().resolve(path))
                .header("Accept", "application/json")
                .timeout(RESPONSE_TIMEOUT);
        if (login != null) {
            return request.header("Authorization", login.authorization());
        }
        token.get().ifPresent(text -> request.header(LocalToken.HEADER, text));
        return request;
    }

    private ObjectNode send(HttpRequest.Builder builder) {
        HttpRequest request = builder.build();
        String server = request.uri().getScheme() + "://" + request.uri().getAuthority();
        try {
            return read(http.send(request, HttpResponse.BodyHandlers.ofByteArray()), server);
        } catch (SSLException e) {
            throw new MillraceException(
                    ErrorCode.UNAVAILABLE,
                    "TLS with " + server + " failed: " + e.getMessage(),
                    "Start the server with --host or --secure, and give 'millrace mcp' its ca.pem with --ca-file.",
                    e);
        } catch (IOException e) {
            throw new MillraceException(
                    ErrorCode.UNAVAILABLE,
                    "The server at " + server + " does not respond (" + e + ")",
                    "Check that 'millrace up' runs there"
                            + (login == null ? "." : ", with --host or --secure so that it accepts logins."),
                    e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new MillraceException(ErrorCode.UNAVAILABLE, "The request was interrupted", "Try again.", e);
        }
    }

    private ObjectNode read(HttpResponse<byte[]> response, String server) {
        JsonNode body = parse(response.body());
        if (response.statusCode() == 200 && body instanceof ObjectNode object) {
            return object;
        }
        JsonNode error = body.path("error");
        if (!error.hasNonNull("message")) {
            throw new MillraceException(
                    ErrorCode.UNAVAILABLE,
                    "The response of " + server + " (status " + response.statusCode() + ") is not from Millrace",
                    "Check the address.",
                    null);
        }
        boolean needsLogin =
                response.statusCode() == 401 || error.path("code").asText().equals("needs_tls");
        throw new MillraceException(
                response.statusCode() < 500 ? ErrorCode.USAGE : ErrorCode.UNAVAILABLE,
                error.path("message").asText(),
                needsLogin
                        ? "Run 'millrace mcp' with the --user and --password-file of a user from 'millrace secure', and an https:// address."
                        : error.path("hint").asText(null),
                null);
    }

    /** Decimals keep their digits. */
    private static JsonNode parse(byte[] body) {
        try {
            return Json.exactMapper().readTree(body);
        } catch (IOException e) {
            return MissingNode.getInstance();
        }
    }
}
