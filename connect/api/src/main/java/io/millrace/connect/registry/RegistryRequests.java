package io.millrace.connect.registry;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/** Sends requests to a registry, to the next of its addresses when one does not answer. */
final class RegistryRequests {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final String MEDIA_TYPE = "application/vnd.schemaregistry.v1+json";
    private static final ObjectMapper JSON = new ObjectMapper();

    private final RegistryOptions options;
    private final HttpClient client;
    private int current;

    RegistryRequests(RegistryOptions options) {
        this.options = options;
        HttpClient.Builder builder = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .connectTimeout(TIMEOUT)
                .followRedirects(HttpClient.Redirect.NORMAL);
        SSLContext context = options.stores().context();
        if (context != null) {
            builder.sslContext(context);
        }
        this.client = builder.build();
    }

    /**
     * What a registry says.
     *
     * @param status of HTTP
     * @param body as JSON; a missing node if it is none
     */
    record Answer(int status, JsonNode body) {
        boolean isGood() {
            return status / 100 == 2 && !body.isMissingNode();
        }

        /** Whether the same request may get another answer later. */
        boolean isForNow() {
            return status >= 500 || status == 429 || status == 408;
        }

        /** The registry's own code, finer than that of HTTP; 0 if it is none of a registry. */
        int errorCode() {
            return body.path("error_code").asInt();
        }

        String reason() {
            String message = body.path("message").asText();
            return message.isEmpty() ? "HTTP " + status : message + " (code " + errorCode() + ")";
        }
    }

    /** The address that is asked, without what is secret in it. */
    String address() {
        URI url = options.urls().get(current);
        return url.getScheme() + "://" + url.getHost() + (url.getPort() < 0 ? "" : ":" + url.getPort())
                + url.getRawPath();
    }

    /**
     * Asks once.
     *
     * @param body what to post; null: to get
     * @throws IOException if nobody answers; the next request goes to the next address
     */
    Answer send(String path, @Nullable JsonNode body) throws IOException, InterruptedException {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(address() + path))
                .timeout(TIMEOUT)
                .header("Accept", MEDIA_TYPE + ", application/json");
        if (options.authorization() != null) {
            request.header("Authorization", options.authorization());
        }
        if (body != null) {
            request.header("Content-Type", MEDIA_TYPE).POST(HttpRequest.BodyPublishers.ofString(body.toString()));
        }
        try {
            HttpResponse<String> response = client.send(request.build(), BodyHandlers.ofString());
            return new Answer(response.statusCode(), parse(response.body()));
        } catch (IOException e) {
            current = (current + 1) % options.urls().size();
            throw e;
        }
    }

    private static JsonNode parse(String body) {
        try {
            return JSON.readTree(body);
        } catch (JsonProcessingException e) {
            return MissingNode.getInstance();
        }
    }
}
