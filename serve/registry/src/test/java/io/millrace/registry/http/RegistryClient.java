package io.millrace.registry.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;

/** Asks a registry as curl would, and gives the answer as text: the status only where it is an error. */
final class RegistryClient {
    private static final ObjectMapper JSON = new ObjectMapper();

    private final HttpClient http = HttpClient.newHttpClient();
    private final String url;

    RegistryClient(String url) {
        this.url = url;
    }

    String get(String path) throws Exception {
        return send("GET", path, "");
    }

    String delete(String path) throws Exception {
        return send("DELETE", path, "");
    }

    String put(String path, String body) throws Exception {
        return send("PUT", path, body);
    }

    String post(String path, String body) throws Exception {
        return send("POST", path, body);
    }

    /** Registers an Avro schema. */
    String register(String subject, String schema) throws Exception {
        return post("/subjects/" + subject + "/versions", request(schema).toString());
    }

    static ObjectNode request(String schema) {
        return JSON.createObjectNode().put("schema", schema);
    }

    /** A record of Avro with fields of type {@code int}; {@code b=0} has a default. */
    static String record(String... fields) {
        StringBuilder text = new StringBuilder("{\"type\":\"record\",\"name\":\"R\",\"fields\":[");
        for (String field : fields) {
            String[] parts = field.split("=");
            text.append(text.charAt(text.length() - 1) == '[' ? "" : ",")
                    .append("{\"name\":\"" + parts[0] + "\",\"type\":\"int\"")
                    .append(parts.length > 1 ? ",\"default\":" + parts[1] + "}" : "}");
        }
        return text.append("]}").toString();
    }

    private String send(String method, String path, String body) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create(url + path))
                .timeout(Duration.ofSeconds(30))
                .header("Content-Type", "application/vnd.schemaregistry.v1+json")
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .build();
        HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
        if (response.statusCode() == 200) {
            return response.body();
        }
        JsonNode error = JSON.readTree(response.body());
        return response.statusCode() + " " + error.path("error_code").asInt() + " "
                + error.path("message").asText();
    }
}
