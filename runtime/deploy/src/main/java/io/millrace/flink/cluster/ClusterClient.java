package io.millrace.flink.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.millrace.base.HttpClients;
import io.millrace.base.Json;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;

/** Asks the REST API of a Flink cluster, and says in plain words when it does not answer or refuses. */
final class ClusterClient {
    private static final Duration CONNECT_LIMIT = Duration.ofSeconds(3);
    private static final Duration ANSWER_LIMIT = Duration.ofSeconds(10);

    /** A job starts with its plan being read, for which Flink loads its planner. */
    private static final Duration SUBMIT_LIMIT = Duration.ofMinutes(2);

    private static final String BOUNDARY = "millrace-job-jar";
    private static final ObjectMapper JSON = Json.mapper();

    private final URI address;
    private final HttpClient http = HttpClients.create(CONNECT_LIMIT);

    /** @param address such as {@code http://flink:8081} */
    ClusterClient(URI address) {
        this.address = address;
    }

    URI address() {
        return address;
    }

    JsonNode get(String path) {
        return send(request(path, ANSWER_LIMIT).GET());
    }

    JsonNode post(String path, Object body) {
        return send(request(path, SUBMIT_LIMIT)
                .header("Content-Type", "application/json")
                .POST(BodyPublishers.ofString(JSON.valueToTree(body).toString())));
    }

    void patch(String path) {
        send(request(path, ANSWER_LIMIT).method("PATCH", BodyPublishers.noBody()));
    }

    void delete(String path) {
        send(request(path, ANSWER_LIMIT).DELETE());
    }

    JsonNode upload(String path, Path jar) throws FileNotFoundException {
        String head = "--" + BOUNDARY + "\r\nContent-Disposition: form-data; name=\"jarfile\"; filename=\""
                + jar.getFileName() + "\"\r\nContent-Type: application/x-java-archive\r\n\r\n";
        return send(request(path, SUBMIT_LIMIT)
                .header("Content-Type", "multipart/form-data; boundary=" + BOUNDARY)
                .POST(BodyPublishers.concat(
                        BodyPublishers.ofString(head),
                        BodyPublishers.ofFile(jar),
                        BodyPublishers.ofString("\r\n--" + BOUNDARY + "--\r\n"))));
    }

    private HttpRequest.Builder request(String path, Duration limit) {
        return HttpRequest.newBuilder(address.resolve(path)).timeout(limit);
    }

    private JsonNode send(HttpRequest.Builder request) {
        HttpResponse<String> response;
        try {
            response = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
        } catch (IOException e) {
            throw new MillraceException(
                    ErrorCode.UNAVAILABLE,
                    "No Flink cluster answers at " + address,
                    "Give the address of its web UI and REST API, usually port 8081 of the JobManager.",
                    e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new MillraceException(ErrorCode.UNAVAILABLE, "Interrupted while " + address + " was asked", null, e);
        }
        JsonNode body = read(response.body());
        if (response.statusCode() / 100 != 2) {
            throw refused(response.statusCode(), body);
        }
        return body;
    }

    private JsonNode read(String body) {
        if (body.isEmpty()) {
            return MissingNode.getInstance();
        }
        try {
            return JSON.readTree(body);
        } catch (IOException e) {
            throw new MillraceException(
                    ErrorCode.UNAVAILABLE,
                    "The server at " + address + " is not a Flink cluster",
                    "Give the address of its web UI and REST API.",
                    e);
        }
    }

    private MillraceException refused(int status, JsonNode body) {
        StringBuilder text = new StringBuilder();
        body.path("errors").forEach(error -> text.append(error.asText()).append('\n'));
        String message = text.isEmpty() ? "it answers " + status : ClusterFailure.reason(text.toString());
        return new SessionCluster.Refusal(
                status == 404 ? ErrorCode.NOT_FOUND : ErrorCode.UNAVAILABLE,
                "The Flink cluster at " + address + " refuses: " + message);
    }
}
