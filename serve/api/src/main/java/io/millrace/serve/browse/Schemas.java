package io.millrace.serve.browse;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.millrace.base.HttpClients;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.kafka.SchemaRegistryClient;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Asks the schema registry for the page, which may talk to its own server only. The registry can be anybody's. */
public final class Schemas {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private volatile @Nullable URI registry;
    private volatile ProtobufReaders protobuf = ProtobufReaders.NONE;
    private @Nullable SchemaRegistryClient client;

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
    public synchronized void readFrom(String url, ProtobufReaders readers) {
        client = null;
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
        String versions = SchemaRegistryClient.versionsPath(name);
        JsonNode found = ask(versions + "/" + (version == null ? "latest" : version));
        if (found.isMissingNode()) {
            return Optional.empty();
        }
        return Optional.of(new Subject(
                name,
                ask(versions),
                found.path("version").asInt(),
                found.path("id").asInt(),
                found.path("schemaType").asText("AVRO"),
                found.path("schema").asText(),
                found.withArray("references"),
                ask(SchemaRegistryClient.configPath(name) + "?defaultToGlobal=true")
                        .path("compatibilityLevel")
                        .asText()));
    }

    /**
     * A missing node for what the registry does not have.
     *
     * @throws MillraceException if it does not answer
     */
    JsonNode ask(String path) {
        SchemaRegistryClient current = client();
        if (current == null) {
            return MissingNode.getInstance();
        }
        try {
            SchemaRegistryClient.Response response = current.send(path, null);
            if (response.status() != 200 && response.status() != 404) {
                throw new IOException("status " + response.status());
            }
            return response.status() == 200 ? response.body() : MissingNode.getInstance();
        } catch (IOException e) {
            throw new MillraceException(
                    ErrorCode.UNAVAILABLE,
                    "The schema registry at " + current.address() + " cannot be read: " + e,
                    "Check that it runs, and --registry.",
                    e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new MillraceException(ErrorCode.UNAVAILABLE, "Interrupted while asking the schema registry", null, e);
        }
    }

    /** Created on first use, because most processes never browse schemas; null if there is no registry. */
    private synchronized @Nullable SchemaRegistryClient client() {
        URI url = registry;
        if (client == null && url != null) {
            client = new SchemaRegistryClient(
                    HttpClients.create(TIMEOUT),
                    List.of(url),
                    SchemaRegistryClient.Credentials.basic(url.getUserInfo()),
                    TIMEOUT);
        }
        return client;
    }
}
