package io.millrace.connect.registry;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.connect.Patience;
import io.millrace.connect.registry.RegistryRequests.Answer;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A schema registry. While it does not answer, calls wait, and say so less and less often; what it refuses is an error. Used by
 * all readers or writers of a table.
 */
public final class SchemaRegistry {
    private static final long FIRST_PAUSE_MILLIS = 100;

    /** A registry of several servers may hear of a schema a moment after the first event that has it. */
    private static final int ATTEMPTS_TO_FIND = 4;

    private static final int NO_SUBJECT = 40401;
    private static final int NO_VERSION = 40402;
    private static final int NO_SCHEMA = 40403;
    private static final int INCOMPATIBLE = 409;
    private static final int INVALID = 422;

    private final RegistryOptions options;
    private final RegistryRequests requests;

    /** What is said behind the address of a schema, for the form in which it is wanted. */
    private final String form;

    private final Patience patience;

    public SchemaRegistry(RegistryOptions options) {
        this(options, "");
    }

    private SchemaRegistry(RegistryOptions options, String form) {
        this.options = options;
        this.form = form;
        this.requests = new RegistryRequests(options);
        this.patience =
                new Patience("the schema registry at " + requests.address(), options.table(), options.patience(), "");
    }

    /** One that gives Protobuf's files as descriptors in base 64, not as text. */
    public static SchemaRegistry withDescriptors(RegistryOptions options) {
        return new SchemaRegistry(options, "?format=serialized");
    }

    /** What is waited for, and since when; null while nothing is. From any thread. */
    public @Nullable String waitingFor() {
        return patience.waitingFor();
    }

    /** Where it is, for people. */
    public String address() {
        return requests.address();
    }

    /** The schema with an id; empty if the registry knows none. */
    public synchronized Optional<RegisteredSchema> find(int id) {
        for (int attempt = 1; ; attempt++) {
            Answer answer = ask("/schemas/ids/" + id + form, null);
            if (answer.isGood()) {
                return Optional.of(schema(id, answer.body()));
            } else if (answer.errorCode() != NO_SCHEMA) {
                throw refused("schema " + id + " cannot be read", answer);
            } else if (attempt == ATTEMPTS_TO_FIND) {
                return Optional.empty();
            }
            pause(FIRST_PAUSE_MILLIS << attempt);
        }
    }

    /** The newest schema of a subject; empty if there is no such subject. */
    public synchronized Optional<RegisteredSchema> latest(String subject) {
        Answer answer = ask(versions(subject) + "/latest" + form, null);
        if (answer.isGood()) {
            return Optional.of(schema(answer.body().path("id").asInt(), answer.body()));
        } else if (answer.errorCode() == NO_SUBJECT || answer.errorCode() == NO_VERSION) {
            return Optional.empty();
        }
        throw refused("subject '" + subject + "' cannot be read", answer);
    }

    /** The names of all subjects. */
    public synchronized List<String> subjects() {
        Answer answer = ask("/subjects", null);
        if (!answer.isGood()) {
            throw refused("the subjects cannot be read", answer);
        }
        return answer.body().valueStream().map(JsonNode::asText).sorted().toList();
    }

    /** Makes a schema the newest of a subject, if it is not there yet; returns its id. */
    public synchronized int register(String subject, String type, String text) {
        ObjectNode body =
                JsonNodeFactory.instance.objectNode().put("schemaType", type).put("schema", text);
        Answer answer = ask(versions(subject), body);
        if (answer.isGood()) {
            return answer.body().path("id").asInt();
        }
        throw refused("subject '" + subject + "' does not take the schema", answer);
    }

    private static String versions(String subject) {
        return "/subjects/" + URLEncoder.encode(subject, StandardCharsets.UTF_8).replace("+", "%20") + "/versions";
    }

    private RegisteredSchema schema(int id, JsonNode answer) {
        Map<String, RegisteredSchema.Reference> references = new LinkedHashMap<>();
        addReferences(answer, references);
        return new RegisteredSchema(
                id,
                answer.path("schemaType").asText("AVRO"),
                answer.path("schema").asText(),
                List.copyOf(references.values()));
    }

    private void addReferences(JsonNode schema, Map<String, RegisteredSchema.Reference> into) {
        for (JsonNode reference : schema.path("references")) {
            String name = reference.path("name").asText();
            if (!into.containsKey(name)) {
                Answer answer = ask(
                        versions(reference.path("subject").asText()) + "/"
                                + reference.path("version").asInt() + form,
                        null);
                if (!answer.isGood()) {
                    throw refused("schema '" + name + "', which another one names, cannot be read", answer);
                }
                addReferences(answer.body(), into);
                into.put(
                        name,
                        new RegisteredSchema.Reference(
                                name, answer.body().path("schema").asText()));
            }
        }
    }

    /** Asks until there is an answer that does not only hold for now. */
    private Answer ask(String path, @Nullable JsonNode body) {
        while (true) {
            try {
                Answer answer;
                try {
                    answer = requests.send(path, body);
                } catch (IOException e) {
                    patience.noAnswer(e);
                    continue;
                }
                if (!answer.isForNow()) {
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

    private MillraceException refused(String what, Answer answer) {
        MillraceException refusal = new MillraceException(
                answer.status() == INCOMPATIBLE || answer.status() == INVALID
                        ? ErrorCode.OPTION
                        : ErrorCode.UNAVAILABLE,
                what + ": the schema registry at " + requests.address() + " says: " + answer.reason(),
                hint(answer),
                null);
        return options.table() == null ? refusal : refusal.with("table", options.table());
    }

    private static String hint(Answer answer) {
        return switch (answer.status()) {
            case 401, 403 -> "Give the format 'basic-auth.user-info' or 'bearer-auth.token' that may do this.";
            case INCOMPATIBLE ->
                "Readers of older events could not go on. Keep the columns that are there, and add new ones that may be"
                        + " null; or write to another subject.";
            case INVALID -> "Check the option 'schema' of the format, or the names and types of the columns.";
            default -> "Check the option 'url' of the format.";
        };
    }
}
