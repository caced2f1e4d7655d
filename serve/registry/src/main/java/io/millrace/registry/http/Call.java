package io.millrace.registry.http;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.javalin.http.Context;
import io.millrace.base.Json;
import io.millrace.registry.RegistryException;
import io.millrace.registry.SchemaRequest;
import io.millrace.registry.VersionNumber;
import io.millrace.registry.schema.SchemaType;
import io.millrace.registry.store.Reference;
import io.millrace.registry.store.SchemaContent;
import io.millrace.registry.store.Subject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** A request, in the words of the registry. */
final class Call {

    private static final int MAX_BODY_BYTES = 10 << 20;
    /** What clients of Confluent's cloud may ask for as well. To leave it out without a word would be to promise it. */
    private static final Set<String> NOT_OFFERED = Set.of("schemaTagsToAdd", "schemaTagsToRemove");

    private final Context http;

    Call(Context http) {
        this.http = http;
    }

    /** The context of paths that begin with {@code /contexts/NAME}; else that of everybody. */
    String context() {
        String name = http.pathParamMap()
                .getOrDefault("context", Subject.DEFAULT_CONTEXT)
                .replace(":", "");
        return name.startsWith(".") ? name : "." + name;
    }

    Subject subject() {
        String name = http.pathParam("subject");
        Subject subject = new Subject(context(), "").beside(name);
        if (name.isBlank() || name.chars().anyMatch(Character::isISOControl)) {
            throw RegistryException.invalidSubject(name);
        }
        return subject;
    }

    /** The subject whose settings are asked for; without one, the context or all. */
    Subject scope() {
        return http.pathParamMap().containsKey("subject") ? subject() : new Subject(context(), "");
    }

    /** In which context an id counts: that of the subject for which it is asked. */
    Subject subjectOfId() {
        return new Subject(context(), "").beside(text("subject", ""));
    }

    int id() {
        try {
            return Integer.parseInt(http.pathParam("id"));
        } catch (NumberFormatException e) {
            throw RegistryException.of(404, "HTTP 404 Not Found: an id is a number");
        }
    }

    UUID guid() {
        try {
            return UUID.fromString(http.pathParam("guid"));
        } catch (IllegalArgumentException e) {
            throw RegistryException.noSchema();
        }
    }

    VersionNumber version() {
        return VersionNumber.of(http.pathParam("version"));
    }

    boolean flag(String name) {
        return Boolean.parseBoolean(text(name, "false"));
    }

    String text(String name, String otherwise) {
        return Objects.requireNonNullElse(http.queryParam(name), otherwise);
    }

    List<String> texts(String name) {
        return http.queryParams(name);
    }

    int number(String name, int otherwise) {
        try {
            return Integer.parseInt(text(name, String.valueOf(otherwise)));
        } catch (NumberFormatException e) {
            throw RegistryException.of(400, "Parameter '" + name + "' is a number, not '" + text(name, "") + "'.");
        }
    }

    /** Whether the client reads answers that have more than the first clients knew; those fail on it. */
    boolean takesMore() {
        return "true".equalsIgnoreCase(http.header("Confluent-Accept-Unknown-Properties"));
    }

    JsonNode body() {
        byte[] body;
        try {
            body = http.req().getInputStream().readNBytes(MAX_BODY_BYTES + 1);
        } catch (IOException e) {
            throw RegistryException.of(400, "The request ended in the middle: " + e.getMessage());
        }
        if (body.length > MAX_BODY_BYTES) {
            http.header("Connection", "close");
            throw RegistryException.of(413, "The request is larger than " + MAX_BODY_BYTES + " bytes.");
        }
        try {
            JsonNode json = Json.mapper().readTree(body);
            if (!json.isObject()) {
                throw RegistryException.of(400, "The request should have a JSON object.");
            }
            return json;
        } catch (JsonProcessingException e) {
            throw RegistryException.of(400, "The request is not valid JSON: " + e.getOriginalMessage());
        } catch (IOException e) {
            throw RegistryException.of(400, "The request is not valid JSON: " + e.getMessage());
        }
    }

    /** {@code {"schema", "schemaType", "references", "metadata", "ruleSet", "id", "version"}}. */
    SchemaRequest schema() {
        JsonNode body = body();
        for (String name : NOT_OFFERED) {
            if (!body.path(name).isEmpty()) {
                throw RegistryException.of(422, "'" + name + "' is not supported by this registry.");
            }
        }
        SchemaType type = SchemaType.named(textOrNull(body, "schemaType"));
        if (type == null) {
            throw RegistryException.invalidSchema(
                    "Invalid schema type " + body.path("schemaType").asText() + "; there are AVRO, PROTOBUF and JSON.");
        }
        String text = textOrNull(body, "schema");
        if (text == null || text.isBlank()) {
            throw RegistryException.invalidSchema(
                    "The request has no \"schema\", which is the schema's text as a string.");
        }
        SchemaContent content =
                new SchemaContent(type, text, references(body), objectOrNull(body, "metadata"), ruleSet(body));
        return new SchemaRequest(
                content, body.path("id").asInt(-1), body.path("version").asInt(0));
    }

    private static @Nullable JsonNode ruleSet(JsonNode body) {
        JsonNode newer = objectOrNull(body, "ruleSet");
        return newer == null ? objectOrNull(body, "ruleset") : newer;
    }

    private static List<Reference> references(JsonNode body) {
        List<Reference> references = new ArrayList<>();
        for (JsonNode reference : body.path("references")) {
            String name = textOrNull(reference, "name");
            String subject = textOrNull(reference, "subject");
            if (name == null || subject == null || !reference.path("version").isInt()) {
                throw RegistryException.invalidSchema(
                        "A reference has \"name\", \"subject\" and \"version\": " + reference);
            }
            references.add(
                    new Reference(name, subject, reference.path("version").intValue()));
        }
        return references;
    }

    static @Nullable String textOrNull(JsonNode body, String name) {
        return body.path(name).isTextual() ? body.path(name).textValue() : null;
    }

    private static @Nullable JsonNode objectOrNull(JsonNode body, String name) {
        return body.path(name).isObject() && !body.path(name).isEmpty() ? body.path(name) : null;
    }
}
