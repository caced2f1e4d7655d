package io.millrace.connect.registry;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.base.Backoff;
import io.millrace.base.HttpClients;
import io.millrace.connect.Patience;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.kafka.SchemaRegistryClient;
import io.millrace.kafka.SchemaRegistryClient.Response;
import java.io.IOException;
import java.net.ProxySelector;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A schema registry. While it does not answer, calls wait, and say so less and less often; what it refuses is an error. Used by
 * all readers or writers of a table.
 */
public final class SchemaRegistry {

    private static final Backoff FIND_BACKOFF =
            Backoff.exponential(Duration.ofMillis(200), Duration.ofSeconds(1)).withoutJitter();

    /** A registry of several servers may hear of a schema a moment after the first event that has it. */
    private static final int ATTEMPTS_TO_FIND = 4;

    private static final int NO_SUBJECT = 40401;
    private static final int NO_VERSION = 40402;
    private static final int NO_SCHEMA = 40403;
    private static final int NOT_FOUND = 404;
    private static final int INCOMPATIBLE = 409;
    private static final int INVALID = 422;

    private final RegistryOptions options;
    private final SchemaRegistryClient client;

    /** What is said behind the address of a schema, for the form in which it is wanted. */
    private final String form;

    private final Patience patience;

    public SchemaRegistry(RegistryOptions options) {
        this(options, "");
    }

    private SchemaRegistry(RegistryOptions options, String form) {
        this.options = options;
        this.form = form;
        HttpClient.Builder builder = HttpClients.builder(
                        options.connectTimeout(), options.stores().context())
                .followRedirects(HttpClient.Redirect.NORMAL);
        HttpClient http =
                (options.proxy() == null ? builder : builder.proxy(ProxySelector.of(options.proxy()))).build();
        this.client =
                new SchemaRegistryClient(http, options.urls(), options.login().apply(http), options.readTimeout());
        this.patience =
                new Patience("the schema registry at " + client.address(), options.table(), options.patience(), "");
    }

    /** One that gives Protobuf's files as descriptors in base 64, not as text. */
    public static SchemaRegistry withDescriptors(RegistryOptions options) {
        return new SchemaRegistry(options, SchemaRegistryClient.SERIALIZED);
    }

    /** What is waited for, and since when; null while nothing is. From any thread. */
    public @Nullable String waitingFor() {
        return patience.waitingFor();
    }

    /** Where it is, for people. */
    public String address() {
        return client.address();
    }

    /** The schema with an id; empty if the registry knows none. */
    public synchronized Optional<RegisteredSchema> find(int id) {
        return find(SchemaRegistryClient.schemaPath(id), id, answer -> answer.errorCode() == NO_SCHEMA)
                .map(body -> schema(id, body));
    }

    /** The schema with a GUID, and with 0 as its id; empty if the registry does not know it, or has no GUIDs. */
    public synchronized Optional<RegisteredSchema> find(UUID guid) {
        return find(SchemaRegistryClient.schemaPath(guid), guid, answer -> answer.status() == NOT_FOUND)
                .map(body -> schema(0, body));
    }

    private Optional<JsonNode> find(String path, Object name, Predicate<Response> isUnknown) {
        for (int attempt = 1; ; attempt++) {
            Response answer = ask(path + form, null);
            if (answer.isSuccess()) {
                return Optional.of(answer.body());
            } else if (!isUnknown.test(answer)) {
                throw refused("schema " + name + " cannot be read", answer);
            } else if (attempt == ATTEMPTS_TO_FIND) {
                return Optional.empty();
            }
            pause(FIND_BACKOFF.delay(attempt).toMillis());
        }
    }

    /** The newest schema of a subject; empty if there is no such subject. */
    public synchronized Optional<RegisteredSchema> latest(String subject) {
        Response answer = ask(SchemaRegistryClient.versionsPath(subject) + "/latest" + form, null);
        if (answer.isSuccess()) {
            return Optional.of(schema(answer.body().path("id").asInt(), answer.body()));
        } else if (answer.errorCode() == NO_SUBJECT || answer.errorCode() == NO_VERSION) {
            return Optional.empty();
        }
        throw refused("subject '" + subject + "' cannot be read", answer);
    }

    /** The names of all subjects. */
    public synchronized List<String> subjects() {
        Response answer = ask("/subjects", null);
        if (!answer.isSuccess()) {
            throw refused("the subjects cannot be read", answer);
        }
        return answer.body().valueStream().map(JsonNode::asText).sorted().toList();
    }

    /** Makes a schema the newest of a subject, if it is not there yet; returns its id. */
    public synchronized int register(String subject, String type, String text) {
        ObjectNode body =
                JsonNodeFactory.instance.objectNode().put("schemaType", type).put("schema", text);
        Response answer = ask(SchemaRegistryClient.versionsPath(subject), body);
        if (answer.isSuccess()) {
            return answer.body().path("id").asInt();
        }
        throw refused("subject '" + subject + "' does not accept the schema", answer);
    }

    private RegisteredSchema schema(int id, JsonNode body) {
        List<RegisteredSchema.Reference> references =
                SchemaRegistryClient.references(body, this::referenced).entrySet().stream()
                        .map(reference -> new RegisteredSchema.Reference(reference.getKey(), reference.getValue()))
                        .toList();
        return new RegisteredSchema(
                id, body.path("schemaType").asText("AVRO"), body.path("schema").asText(), references);
    }

    private JsonNode referenced(String name, String path) {
        Response answer = ask(path + form, null);
        if (!answer.isSuccess()) {
            throw refused("schema '" + name + "', which another schema references, cannot be read", answer);
        }
        return answer.body();
    }

    /** Asks until there is an answer that does not only hold for now. */
    private Response ask(String path, @Nullable JsonNode body) {
        while (true) {
            try {
                Response answer;
                try {
                    answer = client.send(path, body);
                } catch (IOException e) {
                    patience.noAnswer(e);
                    continue;
                }
                if (!answer.isRetriable()) {
                    patience.answered();
                    return answer;
                }
                patience.noAnswer(new IOException(answer.reason()));
            } catch (InterruptedException e) {
                throw interrupted();
            }
        }
    }

    /** Whoever decodes may be stopped while it waits here, and has no other way to say so. */
    private static CancellationException interrupted() {
        Thread.currentThread().interrupt();
        return new CancellationException("interrupted while waiting for the schema registry");
    }

    private static void pause(long millis) {
        try {
            TimeUnit.MILLISECONDS.sleep(millis);
        } catch (InterruptedException e) {
            throw interrupted();
        }
    }

    private MillraceException refused(String what, Response answer) {
        MillraceException refusal = new MillraceException(
                answer.status() == INCOMPATIBLE || answer.status() == INVALID
                        ? ErrorCode.OPTION
                        : ErrorCode.UNAVAILABLE,
                what + ": the schema registry at " + client.address() + " says: " + answer.reason(),
                hint(answer),
                null);
        return options.table() == null ? refusal : refusal.with("table", options.table());
    }

    private static String hint(Response answer) {
        return switch (answer.status()) {
            case 401, 403 ->
                "Set the format's 'basic-auth.user-info' or 'bearer-auth.token' to credentials with this permission.";
            case INCOMPATIBLE ->
                "The change is incompatible with existing readers. Keep the existing columns and add only nullable ones, or write to another subject.";
            case INVALID -> "Check the option 'schema' of the format, or the names and types of the columns.";
            default -> "Check the option 'url' of the format.";
        };
    }
}
