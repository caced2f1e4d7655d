package io.millrace.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.millrace.base.HttpClients;
import io.millrace.base.Json;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SchemaRegistryClientTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    @Test
    void failsOverToTheNextUrlAndKeepsCredentialsOutOfItsAddress() throws Exception {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/broken", HttpExchange::close);
        server.createContext("/working", exchange -> {
            byte[] body = Json.mapper()
                    .createObjectNode()
                    .put("error_code", 40401)
                    .put(
                            "message",
                            exchange.getRequestURI() + " "
                                    + exchange.getRequestHeaders().getFirst("Authorization"))
                    .toString()
                    .getBytes(UTF_8);
            exchange.sendResponseHeaders(404, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        server.start();
        try {
            String host = "localhost:" + server.getAddress().getPort();
            SchemaRegistryClient client = new SchemaRegistryClient(
                    HttpClients.create(TIMEOUT),
                    List.of(URI.create("http://" + host + "/broken"), URI.create("http://me:pw@" + host + "/working")),
                    SchemaRegistryClient.Credentials.basic("me:pw"),
                    TIMEOUT);
            String path = SchemaRegistryClient.versionsPath("a b/c");

            assertThatThrownBy(() -> client.send(path, null)).isInstanceOf(IOException.class);
            assertThat(client.address()).isEqualTo("http://" + host + "/working");
            SchemaRegistryClient.Response response = client.send(path, null);
            assertThat(response.isSuccess()).isFalse();
            assertThat(response.isRetriable()).isFalse();
            assertThat(response.reason()).isEqualTo("/working/subjects/a%20b%2Fc/versions Basic bWU6cHc= (code 40401)");
        } finally {
            server.stop(0);
        }
    }

    @Test
    void listsEachReferenceOnceBeforeThoseThatNeedItEvenInACycle() {
        Map<String, JsonNode> versions = Map.of(
                "/subjects/a/versions/1", schema("A", "c"),
                "/subjects/b/versions/1", schema("B", "c"),
                "/subjects/c/versions/1", schema("C", "a"));

        Map<String, String> references = SchemaRegistryClient.references(
                schema("root", "a", "b"), (name, path) -> versions.getOrDefault(path, schema("missing")));

        assertThat(references).containsExactly(Map.entry("c", "C"), Map.entry("a", "A"), Map.entry("b", "B"));
    }

    private static JsonNode schema(String text, String... references) {
        ObjectNode schema = Json.mapper().createObjectNode().put("schema", text);
        for (String name : references) {
            schema.withArray("references")
                    .addObject()
                    .put("name", name)
                    .put("subject", name)
                    .put("version", 1);
        }
        return schema;
    }
}
