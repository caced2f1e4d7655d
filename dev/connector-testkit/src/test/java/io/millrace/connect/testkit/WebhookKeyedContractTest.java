package io.millrace.connect.testkit;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpServer;
import io.millrace.base.Json;
import io.millrace.engine.NativePipeline;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class WebhookKeyedContractTest extends KeyedSinkContract implements KillContract {
    private final Queue<JsonNode> accepted = new ConcurrentLinkedQueue<>();
    private final AtomicInteger failuresLeft = new AtomicInteger();
    private HttpServer server;

    @BeforeEach
    void startServer() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            JsonNode row = Json.mapper().readTree(exchange.getRequestBody());
            boolean fails = failuresLeft.getAndDecrement() > 0;
            if (!fails) {
                accepted.add(row);
            }
            // Only an answer with a body can stall, but it takes a second packet.
            exchange.sendResponseHeaders(
                    fails ? 502 : 200, exchange.getRequestURI().getPath().equals("/stalling") ? 0 : -1);
            exchange.close();
        });
        server.start();
    }

    @AfterEach
    void stopServer() {
        server.stop(0);
    }

    @Override
    protected String connector() {
        return "webhook";
    }

    @Override
    protected Map<String, String> create(String name) {
        return Map.of(
                "connector",
                "webhook",
                "url",
                "http://127.0.0.1:" + server.getAddress().getPort() + "/" + name,
                "sink.skip-deletes",
                "true",
                "retry.max-backoff",
                "100 ms");
    }

    @Override
    protected List<String> storedRows(Map<String, String> options) {
        Map<List<JsonNode>, String> rows = new HashMap<>();
        accepted.forEach(row -> rows.put(List.of(row.get("a"), row.get("b")), text(row)));
        return List.copyOf(rows.values());
    }

    @Override
    protected Map<String, String> through(StallingProxy proxy) {
        return Map.of("url", proxy.before(create("stalling").get("url")), "request.timeout", "2 s");
    }

    @Override
    protected Map<String, String> escaping() {
        return Map.of();
    }

    @Override
    protected boolean deletesRows() {
        return false;
    }

    @Override
    protected @Nullable String refusedValue() {
        return null;
    }

    @Override
    protected void loseRows(String name) {
        accepted.clear();
    }

    @Override
    public Log createLog(Path folder) {
        return new Log(
                create("log"),
                false,
                () -> accepted.stream().map(JsonNode::toString).toList());
    }

    @Test
    void theChangesOfAKeyKeepTheirOrderThroughRetries() throws Exception {
        Map<String, String> options = create("retried");
        try (NativePipeline pipeline = start(copyTo(options))) {
            for (int failures = 6; failures <= 8; failures++) {
                failuresLeft.set(failures);
                for (String value : List.of("1", "2", "3" + failures)) {
                    send("k", "1", value);
                }
                awaitRows(pipeline, options, "k 1 3" + failures);
            }
        }
    }
}
