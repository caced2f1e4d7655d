package io.millrace.serve.browse;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.serve.log.ExactJson;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Asks the schema registry for the page, which may talk to its own server only. The registry can be anybody's. */
public final class Schemas {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private volatile @Nullable URI registry;
    private volatile ProtobufReaders protobuf = ProtobufReaders.NONE;
    private @Nullable HttpClient client;

    /** A subject with one of its versions. */
    public record Subject(
            String subject,
            JsonNode versions,
            int version,
            int id,
            String type,
            String schema,
            JsonNode references,
            String compatibility) {}

    /** Until this is said, there are no schemas. */
    public void readFrom(String url, ProtobufReaders readers) {
        protobuf = readers;
        registry = URI.create(url.replaceFirst("/+$", ""));
    }

    ProtobufReaders protobuf() {
        return protobuf;
    }

    public boolean hasRegistry() {
        return registry != null;
    }

    public List<String> subjects() {
        return ask("/subjects").valueStream().map(JsonNode::asText).sorted().toList();
    }

    /** @param version null for the newest */
    public Optional<Subject> subject(String name, @Nullable Integer version) {
        String encoded = URLEncoder.encode(name, UTF_8).replace("+", "%20");
        JsonNode found = ask("/subjects/" + encoded + "/versions/" + (version == null ? "latest" : version));
        if (found.isMissingNode()) {
            return Optional.empty();
        }
        return Optional.of(new Subject(
                name,
                ask("/subjects/" + encoded + "/versions"),
                found.path("version").asInt(),
                found.path("id").asInt(),
                found.path("schemaType").asText("AVRO"),
                found.path("schema").asText(),
                found.withArray("references"),
                ask("/config/" + encoded + "?defaultToGlobal=true")
                        .path("compatibilityLevel")
                        .asText()));
    }

    /**
     * A missing node for what the registry does not have.
     *
     * @throws MillraceException if it does not answer
     */
    JsonNode ask(String path) {
        URI url = registry;
        if (url == null) {
            return ExactJson.MAPPER.missingNode();
        }
        HttpRequest.Builder request =
                HttpRequest.newBuilder(URI.create(url + path)).timeout(TIMEOUT);
        if (url.getUserInfo() != null) {
            request.header(
                    "Authorization",
                    "Basic "
                            + Base64.getEncoder()
                                    .encodeToString(url.getUserInfo().getBytes(UTF_8)));
        }
        try {
            HttpResponse<byte[]> answer = client().send(request.build(), HttpResponse.BodyHandlers.ofByteArray());
            if (answer.statusCode() != 200 && answer.statusCode() != 404) {
                throw new IOException("status " + answer.statusCode());
            }
            return ExactJson.tree(answer.statusCode() == 200 ? answer.body() : null);
        } catch (IOException e) {
            throw new MillraceException(
                    ErrorCode.UNAVAILABLE,
                    "The schema registry at " + url + " cannot be read: " + e,
                    "Check that it runs, and --registry.",
                    e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new MillraceException(ErrorCode.UNAVAILABLE, "Interrupted while asking the schema registry", null, e);
        }
    }

    private synchronized HttpClient client() {
        if (client == null) {
            client = HttpClient.newBuilder()
                    .version(HttpClient.Version.HTTP_1_1)
                    .connectTimeout(TIMEOUT)
                    .build();
        }
        return client;
    }
}
