package io.millrace.app.control;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.millrace.access.LocalToken;
import io.millrace.base.HttpClients;
import io.millrace.base.Json;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** The API of a running {@code millrace up}. */
final class ServiceClient implements PipelineAccess {
    private static final Duration CONNECT_LIMIT = Duration.ofSeconds(3);
    /** A pipeline that starts may have to wait for its sources. */
    private static final Duration ANSWER_LIMIT = Duration.ofMinutes(2);

    /** After this, a command does the check itself. */
    private static final Duration CHECK_LIMIT = Duration.ofSeconds(60);

    private final URI address;
    private final @Nullable String token;
    private @Nullable HttpClient http;

    /** @param token see {@link LocalToken}; null for none */
    ServiceClient(URI address, @Nullable String token) {
        this.token = token;
        this.address = address;
    }

    @Override
    public URI address() {
        return address;
    }

    @Override
    public JsonNode pipelines() {
        return get("/api/pipelines").path("pipelines");
    }

    @Override
    public JsonNode control(String pipeline, String action) throws InterruptedException {
        return post(request(path(pipeline, action)));
    }

    JsonNode history(String pipeline) {
        return get(path(pipeline, "history"));
    }

    JsonNode removedPipelines() {
        return get("/api/history");
    }

    /** Has the server read its files, and waits until its pipelines have taken them up. */
    void awaitFiles() {
        JsonNode progress = exchange("POST", "/api/revisions", ANSWER_LIMIT, this::answer);
        while (!progress.path("changing").isEmpty()) {
            progress = get("/api/revisions/" + progress.path("revision").asLong() + "?wait=30");
        }
    }

    /** Waits as long as it takes. */
    JsonNode plan(@Nullable String draft, boolean comparesRows) throws InterruptedException {
        String path = "/api/plan?diff=" + comparesRows + (draft == null ? "" : "&draft=" + encoded(draft));
        return post(untimedRequest(path));
    }

    JsonNode check(String request) {
        return exchange("POST", "/api/check?request=" + request, CHECK_LIMIT, this::answer);
    }

    /** Null if the server is of a release without a memory budget. */
    @Nullable
    JsonNode memory() {
        JsonNode memory = getIfKnown("/api/memory");
        return memory.isMissingNode() ? null : memory;
    }

    /** Null if the server does not tell. */
    @Nullable
    JsonNode cpu() {
        return getIfKnown("/api/cpu").optional("cpu").filter(JsonNode::isObject).orElse(null);
    }

    /** Null if the server keeps nothing on disk. */
    @Nullable
    JsonNode disk() {
        return getIfKnown("/api/disk")
                .optional("disk")
                .filter(JsonNode::isObject)
                .orElse(null);
    }

    /** What {@code /health} says, whether the server is healthy or not. */
    JsonNode health() {
        return get("/health", (status, body) -> answer(status == 503 ? 200 : status, body));
    }

    private static String path(String pipeline, String action) {
        return "/api/pipelines/" + encoded(pipeline) + "/" + action;
    }

    static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }

    /** Waits as long as it takes. */
    JsonNode backUp(@Nullable String request) throws InterruptedException {
        return post(untimedRequest("/api/backups" + (request == null ? "" : "?request=" + request)));
    }

    /** The state of the configured backups; null if there are none, or the server does not know of backups. */
    @Nullable
    JsonNode backups() {
        JsonNode status = getIfKnown("/api/backups");
        return status.hasNonNull("location") ? status : null;
    }

    /** Starts a verification, and returns it. */
    JsonNode verify(String query) throws InterruptedException {
        return post(request("/api/verify?" + query)).path("run");
    }

    /** The one that runs or ran last; a null node if there is none. Decimals in its rows keep their digits. */
    JsonNode verification() {
        return get("/api/verify", (status, body) -> {
                    try {
                        return status == 200 ? Json.exactMapper().readTree(body) : answer(status, body);
                    } catch (IOException e) {
                        throw noAnswer(e);
                    }
                })
                .path("run");
    }

    void cancelVerification() throws InterruptedException {
        var unused = send(request("/api/verify").DELETE().build());
    }

    private HttpRequest.Builder request(String path) {
        return untimedRequest(path).timeout(ANSWER_LIMIT);
    }

    private HttpRequest.Builder untimedRequest(String path) {
        HttpRequest.Builder request = HttpRequest.newBuilder(address.resolve(path));
        return token == null ? request : request.header(LocalToken.HEADER, token);
    }

    /** Not with {@link HttpClient}, which sets up TLS for any address: that takes longer than all the rest of {@code status}. */
    private JsonNode get(String path) {
        return get(path, this::answer);
    }

    /** A missing node if the server has nothing at that path. */
    private JsonNode getIfKnown(String path) {
        return get(path, (status, body) -> status == 404 ? MissingNode.getInstance() : answer(status, body));
    }

    private JsonNode get(String path, BiFunction<Integer, byte[], JsonNode> reader) {
        return exchange("GET", path, ANSWER_LIMIT, reader);
    }

    /** Only for requests that can be repeated, as {@link HttpURLConnection} does if a connection breaks. */
    private JsonNode exchange(
            String method, String path, Duration limit, BiFunction<Integer, byte[], JsonNode> reader) {
        try {
            HttpURLConnection connection =
                    (HttpURLConnection) address.resolve(path).toURL().openConnection();
            connection.setRequestMethod(method);
            connection.setInstanceFollowRedirects(false);
            connection.setRequestProperty("Accept", "application/json");
            if (token != null) {
                connection.setRequestProperty(LocalToken.HEADER, token);
            }
            connection.setConnectTimeout((int) CONNECT_LIMIT.toMillis());
            connection.setReadTimeout((int) limit.toMillis());
            int status = connection.getResponseCode();
            try (InputStream body = status < 400 ? connection.getInputStream() : connection.getErrorStream()) {
                return reader.apply(status, body == null ? new byte[0] : body.readAllBytes());
            }
        } catch (IOException e) {
            throw noAnswer(e);
        }
    }

    private JsonNode post(HttpRequest.Builder request) throws InterruptedException {
        return send(request.POST(HttpRequest.BodyPublishers.noBody()).build());
    }

    private JsonNode send(HttpRequest request) throws InterruptedException {
        if (http == null) {
            http = HttpClients.create(CONNECT_LIMIT);
        }
        try {
            HttpResponse<byte[]> response = http.send(request, HttpResponse.BodyHandlers.ofByteArray());
            return answer(response.statusCode(), response.body());
        } catch (IOException e) {
            throw noAnswer(e);
        }
    }

    private MillraceException noAnswer(IOException cause) {
        return new MillraceException(
                ErrorCode.UNAVAILABLE,
                "No Millrace server answers at " + address,
                "Check that 'millrace up' is running there; it prints its address when it starts.",
                cause);
    }

    private JsonNode answer(int status, byte[] text) {
        JsonNode body = read(text);
        if (status != 200) {
            JsonNode error = body.path("error");
            if (error.path("code").asText().equals("rows_would_be_lost")) {
                throw new LossException(error.path("message").asText());
            }
            throw new MillraceException(
                    status == 404 ? ErrorCode.NOT_FOUND : ErrorCode.UNAVAILABLE,
                    error.path("message").asText("The answer was " + status),
                    error.path("hint").asText(null),
                    null);
        }
        return body;
    }

    private JsonNode read(byte[] text) {
        try {
            return Json.parse(text);
        } catch (IOException e) {
            throw new MillraceException(
                    ErrorCode.UNAVAILABLE, "The server at " + address + " is not Millrace", "Check the address.", e);
        }
    }
}
