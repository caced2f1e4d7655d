package io.millrace.connect.opensearch;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.millrace.base.HttpClients;
import io.millrace.base.Json;
import io.millrace.connect.ErrorTable;
import io.millrace.connect.Fault;
import io.millrace.connect.HttpFailure;
import io.millrace.connect.Patience;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Sends requests, to the next of the server's addresses when one does not answer. Thread-safe. */
final class SearchServer {
    private static final ObjectMapper JSON = Json.exactMapper();

    /** Where nothing else is configured, or nobody may ask. */
    private static final long USUAL_REQUEST_BYTES = 100L << 20;

    private final SearchOptions options;
    private final HttpClient client;
    private volatile int current;

    SearchServer(SearchOptions options) {
        this.options = options;
        this.client =
                HttpClients.create(options.connectTimeout(), options.trust().context());
    }

    /**
     * What the server says.
     *
     * @param body as JSON; a missing node if it is none
     */
    record Answer(int status, JsonNode body) {
        ErrorTable.Entry error() {
            return SearchErrors.ofRequest(status, body.path("error").isObject());
        }

        /** Why a request was refused as a whole. */
        String reason() {
            JsonNode error = body.path("error");
            return "HTTP " + status
                    + (error.isObject()
                            ? ": " + ItemAnswer.reason(error)
                            : error.isTextual() ? ": " + error.asText() : "");
        }
    }

    /** Waits for the server before the pipeline runs. Returns how many bytes it takes with one request. */
    long look() throws InterruptedException {
        Duration limit = options.patience();
        Patience patience =
                patience(limit == null ? Patience.atStart(options.hosts().get(0).getHost()) : limit);
        while (true) {
            try {
                Answer answer = send("GET", "/_nodes/http?filter_path=nodes.*.http.max_content_length_in_bytes", null);
                if (answer.status() == 401) {
                    throw refusal(answer);
                } else if (answer.status() / 100 == 2 || answer.error().fault() != Fault.RETRY) {
                    patience.answered();
                    return maxRequestBytes(answer.body());
                }
                patience.noAnswer(new IOException(answer.reason()));
            } catch (IOException e) {
                patience.noAnswer(e);
            }
        }
    }

    /** Any of the nodes may get the request. */
    private static long maxRequestBytes(JsonNode answer) {
        long least = USUAL_REQUEST_BYTES;
        for (JsonNode node : answer.path("nodes")) {
            least = Math.min(
                    least, node.path("http").path("max_content_length_in_bytes").asLong(least));
        }
        return least;
    }

    /** @param limit null: as long as it takes */
    Patience patience(@Nullable Duration limit) {
        return new Patience(options.server(), options.table(), limit, SearchOptions.PATIENCE.key());
    }

    /** The body of the answer to a request with JSON. A refusal that may pass is an {@link IOException}. */
    JsonNode ask(String method, String path, Object body) throws IOException, InterruptedException {
        Answer answer = send(method, path, JSON.writeValueAsBytes(body));
        if (answer.status() == 200) {
            return answer.body();
        } else if (answer.error().fault() == Fault.RETRY) {
            throw new IOException(answer.reason());
        }
        throw refusal(answer);
    }

    static String pathOf(String index) {
        return "/" + URLEncoder.encode(index, StandardCharsets.UTF_8);
    }

    /** That nothing can be written. */
    MillraceException refusal(Answer answer) {
        return refusal(answer.error().code(), answer.reason(), answer.error().hint());
    }

    MillraceException refusal(ErrorCode code, String reason, @Nullable String hint) {
        return new MillraceException(code, options.server() + " refuses: " + reason, hint, null)
                .with("table", options.table());
    }

    /**
     * Asks each address once, until one answers.
     *
     * @param body what to post; null: none
     * @throws IOException if nobody answers, with the reason of the last one
     */
    Answer send(String method, String path, byte @Nullable [] body) throws IOException, InterruptedException {
        IOException failure = new IOException("no address");
        for (int i = 0; i < options.hosts().size(); i++) {
            int host = current;
            try {
                return send(options.hosts().get(host), method, path, body);
            } catch (IOException e) {
                failure = new IOException(HttpFailure.reason(e, options.connectTimeout(), options.requestTimeout()), e);
                current = (host + 1) % options.hosts().size();
            }
        }
        throw failure;
    }

    private Answer send(URI host, String method, String path, byte @Nullable [] body)
            throws IOException, InterruptedException {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(host + path))
                .timeout(options.requestTimeout())
                .header("Accept", "application/json");
        if (options.authorization() != null) {
            request.header("Authorization", options.authorization());
        }
        if (body == null) {
            request.method(method, HttpRequest.BodyPublishers.noBody());
        } else {
            request.header("Content-Type", path.startsWith("/_bulk") ? "application/x-ndjson" : "application/json")
                    .method(method, HttpRequest.BodyPublishers.ofByteArray(body));
        }
        HttpResponse<byte[]> response =
                HttpClients.send(client, request.build(), HttpResponse.BodyHandlers.ofByteArray());
        return new Answer(response.statusCode(), parse(response.body()));
    }

    private static JsonNode parse(byte[] body) throws IOException {
        try {
            return JSON.readTree(body);
        } catch (JsonProcessingException e) {
            return MissingNode.getInstance();
        }
    }
}
