package io.millrace.connect.avro;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/** As much of a schema registry as tests of its clients need: schemas by id and subject, refusals, and times of absence. */
final class StandInRegistry implements AutoCloseable {
    private static final ObjectMapper JSON = new ObjectMapper();

    /** Schemas in the order of their ids, which begin with 1. */
    private final List<ObjectNode> schemas = new CopyOnWriteArrayList<>();

    /** By subject, its newest id. */
    private final Map<String, Integer> subjects = new ConcurrentHashMap<>();

    /** The requests that have come, such as {@code GET /schemas/ids/1}. */
    final Queue<String> requests = new ConcurrentLinkedQueue<>();

    /** The headers of the last request for a schema. */
    volatile Headers headers = new Headers();

    private final int port;
    private HttpServer server;
    private volatile @Nullable String refusal;
    private volatile @Nullable String authorization;

    StandInRegistry() throws IOException {
        server = start(0);
        port = server.getAddress().getPort();
    }

    private HttpServer start(int wantedPort) throws IOException {
        HttpServer started = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), wantedPort), 0);
        started.createContext("/", this::handle);
        started.start();
        return started;
    }

    String url() {
        return "http://127.0.0.1:" + port;
    }

    /** Adds a schema, whether it is compatible or not. */
    int add(String subject, String type, String schema, ObjectNode... references) {
        ObjectNode entry = JSON.createObjectNode().put("schema", schema).put("schemaType", type);
        entry.putArray("references").addAll(List.of(references));
        if (!schemas.contains(entry)) {
            schemas.add(entry);
        }
        int id = schemas.indexOf(entry) + 1;
        subjects.put(subject, id);
        return id;
    }

    static ObjectNode reference(String name, String subject) {
        return JSON.createObjectNode().put("name", name).put("subject", subject).put("version", 1);
    }

    String schema(int id) {
        return schemas.get(id - 1).path("schema").asText();
    }

    /** From now on nothing can be registered. */
    void refuse(String message) {
        refusal = message;
    }

    /** From now on only who says this gets an answer. */
    void require(String header) {
        authorization = header;
    }

    void goAway() {
        server.stop(0);
    }

    void comeBack() throws IOException {
        server = start(port);
    }

    private void handle(HttpExchange exchange) {
        try (exchange) {
            String path = exchange.getRequestURI().getPath();
            requests.add(exchange.getRequestMethod() + " " + path);
            String header = exchange.getRequestHeaders().getFirst("Authorization");
            if (path.equals("/token")) {
                issueToken(exchange, header);
                return;
            }
            headers = exchange.getRequestHeaders();
            if (authorization != null && !authorization.equals(header)) {
                answer(exchange, 401, error(401, "Unauthorized"));
            } else if (path.startsWith("/schemas/ids/")) {
                int id = Integer.parseInt(path.substring("/schemas/ids/".length()));
                boolean isKnown = id > 0 && id <= schemas.size();
                answer(
                        exchange,
                        isKnown ? 200 : 404,
                        isKnown ? schemas.get(id - 1) : error(40403, "Schema " + id + " not found"));
            } else if (exchange.getRequestMethod().equals("POST")) {
                register(exchange, path.split("/")[2]);
            } else {
                Integer id = subjects.get(path.split("/")[2]);
                answer(
                        exchange,
                        id == null ? 404 : 200,
                        id == null
                                ? error(40401, "Subject not found.")
                                : schemas.get(id - 1).deepCopy().put("id", id));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** For the client {@code me:secret}, a token that repeats its request and lasts an hour. */
    private static void issueToken(HttpExchange exchange, @Nullable String login) throws IOException {
        String form = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
        boolean isKnown = "Basic bWU6c2VjcmV0".equals(login);
        answer(
                exchange,
                isKnown ? 200 : 401,
                isKnown
                        ? JSON.createObjectNode().put("access_token", form).put("expires_in", 3600)
                        : JSON.createObjectNode().put("error", "invalid_client"));
    }

    private void register(HttpExchange exchange, String subject) throws IOException {
        JsonNode body = JSON.readTree(exchange.getRequestBody());
        if (refusal != null) {
            answer(exchange, 409, error(409, refusal));
            return;
        }
        int id = add(
                subject,
                body.path("schemaType").asText("AVRO"),
                body.path("schema").asText());
        answer(exchange, 200, JSON.createObjectNode().put("id", id));
    }

    private static ObjectNode error(int code, @Nullable String message) {
        return JSON.createObjectNode().put("error_code", code).put("message", message);
    }

    private static void answer(HttpExchange exchange, int status, JsonNode body) throws IOException {
        byte[] bytes = JSON.writeValueAsBytes(body);
        exchange.getResponseHeaders().add("Content-Type", "application/vnd.schemaregistry.v1+json");
        exchange.sendResponseHeaders(status, bytes.length);
        exchange.getResponseBody().write(bytes);
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
