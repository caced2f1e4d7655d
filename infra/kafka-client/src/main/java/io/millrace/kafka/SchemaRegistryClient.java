package io.millrace.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.millrace.base.HttpClients;
import io.millrace.base.Json;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Base64;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * A client of the REST API of Confluent's schema registry. Each request is sent once; whether to retry is the caller's decision.
 * If a server does not answer, the next request goes to the next URL. Thread-safe.
 */
public final class SchemaRegistryClient {
    /** The query that asks for a Protobuf schema as a descriptor in Base64 instead of as text. */
    public static final String SERIALIZED = "?format=serialized";

    private static final String MEDIA_TYPE = "application/vnd.schemaregistry.v1+json";

    private final HttpClient http;
    private final List<URI> urls;
    private final Credentials credentials;
    private final Duration timeout;
    private volatile int current;

    /** Gives the headers that authenticate a request. */
    @FunctionalInterface
    public interface Credentials {
        /** @throws IOException if a server that issues tokens does not answer */
        Map<String, String> headers() throws IOException, InterruptedException;

        /** @param userInfo {@code user:password}; null for no login */
        static Credentials basic(@Nullable String userInfo) {
            Map<String, String> headers = userInfo == null
                    ? Map.of()
                    : Map.of("Authorization", "Basic " + Base64.getEncoder().encodeToString(userInfo.getBytes(UTF_8)));
            return () -> headers;
        }
    }

    /**
     * @param urls of one registry, without a trailing slash; credentials in them are ignored
     * @param timeout for each response
     */
    public SchemaRegistryClient(HttpClient http, List<URI> urls, Credentials credentials, Duration timeout) {
        this.http = http;
        this.urls = List.copyOf(urls);
        this.credentials = credentials;
        this.timeout = timeout;
    }

    /** @param body a missing node if it is not JSON */
    public record Response(int status, JsonNode body) {
        public static Response of(HttpResponse<String> response) {
            return new Response(response.statusCode(), parse(response.body()));
        }

        public boolean isSuccess() {
            return status / 100 == 2 && !body.isMissingNode();
        }

        /** Whether the same request may succeed later. */
        public boolean isRetriable() {
            return status >= 500 || status == 429 || status == 408;
        }

        /** The registry's own code, which is more specific than the status; 0 if the body has none. */
        public int errorCode() {
            return body.path("error_code").asInt();
        }

        /** Why the request failed, for messages. */
        public String reason() {
            String message = body.path("message").asText();
            return message.isEmpty() ? "HTTP " + status : message + " (code " + errorCode() + ")";
        }
    }

    public static String schemaPath(int id) {
        return "/schemas/ids/" + id;
    }

    public static String schemaPath(UUID guid) {
        return "/schemas/guids/" + guid;
    }

    /** The path that lists a subject's versions; a version's number, or {@code latest}, follows after a slash. */
    public static String versionsPath(String subject) {
        return "/subjects/" + encode(subject) + "/versions";
    }

    public static String configPath(String subject) {
        return "/config/" + encode(subject);
    }

    private static String encode(String subject) {
        return URLEncoder.encode(subject, UTF_8).replace("+", "%20");
    }

    /**
     * The text of every schema that a schema references, directly or indirectly, by name. Each comes before those that reference
     * it, which is the order that parsers need.
     *
     * @param schema the body of a response
     * @param fetch given the name of a reference and the path of its version, returns the body of that response
     */
    public static Map<String, String> references(JsonNode schema, BiFunction<String, String, JsonNode> fetch) {
        Map<String, String> texts = new LinkedHashMap<>();
        addReferences(schema, fetch, new HashSet<>(), texts);
        return texts;
    }

    private static void addReferences(
            JsonNode schema, BiFunction<String, String, JsonNode> fetch, Set<String> seen, Map<String, String> texts) {
        for (JsonNode reference : schema.path("references")) {
            String name = reference.path("name").asText();
            if (seen.add(name)) {
                String path = versionsPath(reference.path("subject").asText()) + "/"
                        + reference.path("version").asInt();
                JsonNode referenced = fetch.apply(name, path);
                addReferences(referenced, fetch, seen, texts);
                texts.put(name, referenced.path("schema").asText());
            }
        }
    }

    /** The URL that the next request goes to, without credentials. */
    public String address() {
        return address(current);
    }

    private String address(int index) {
        URI url = urls.get(index);
        String authority = String.valueOf(url.getRawAuthority());
        return url.getScheme() + "://" + authority.substring(authority.lastIndexOf('@') + 1) + url.getRawPath();
    }

    /**
     * Sends a request.
     *
     * @param body what to POST; null to GET
     * @throws IOException if the server does not answer
     */
    public Response send(String path, @Nullable JsonNode body) throws IOException, InterruptedException {
        int index = current;
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(address(index) + path))
                .timeout(timeout)
                .header("Accept", MEDIA_TYPE + ", application/json");
        credentials.headers().forEach(request::header);
        if (body != null) {
            request.header("Content-Type", MEDIA_TYPE).POST(HttpRequest.BodyPublishers.ofString(body.toString()));
        }
        try {
            return Response.of(HttpClients.send(http, request.build(), HttpResponse.BodyHandlers.ofString()));
        } catch (IOException e) {
            current = (index + 1) % urls.size();
            throw e;
        }
    }

    private static JsonNode parse(String body) {
        try {
            return Json.mapper().readTree(body);
        } catch (JsonProcessingException e) {
            return MissingNode.getInstance();
        }
    }
}
