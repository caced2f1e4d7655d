package io.millrace.registry.store;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.base.Json;
import io.millrace.registry.schema.SchemaType;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A record of the topic, as Confluent's registry writes it:
 *
 * <pre>
 * {"keytype":"SCHEMA","subject":"orders-value","version":1,"magic":1}   {"subject","version","id","guid","schemaType","references","schema","deleted"}
 * {"keytype":"DELETE_SUBJECT","subject":"orders-value","magic":0}       {"subject","version"}: up to this version
 * {"keytype":"CONFIG","subject":null,"magic":0}                         {"compatibilityLevel"}
 * {"keytype":"MODE","subject":null,"magic":0}                           {"mode"}
 * {"keytype":"CONTEXT","tenant":"default","context":".test","magic":0}  {"tenant","context"}
 * {"keytype":"NOOP","magic":0}                                          anything
 * </pre>
 *
 * <p>The topic is compacted, so keys have to agree to the byte: names stay in this order.
 *
 * @param value null if what the key names is gone
 */
public record TopicRecord(ObjectNode key, @Nullable ObjectNode value) {

    static TopicRecord read(byte[] key, byte @Nullable [] value) throws IOException {
        JsonNode content = value == null ? null : Json.mapper().readTree(value);
        return new TopicRecord(
                Json.mapper().readValue(key, ObjectNode.class), content instanceof ObjectNode object ? object : null);
    }

    private static ObjectNode key(String type, @Nullable String subject) {
        return Json.mapper().createObjectNode().put("keytype", type).put("subject", subject);
    }

    private static ObjectNode versionKey(SchemaVersion version) {
        return key("SCHEMA", version.subject().toString())
                .put("version", version.version())
                .put("magic", 1);
    }

    public static TopicRecord of(SchemaVersion version) {
        SchemaContent content = version.content();
        ObjectNode value = Json.mapper()
                .createObjectNode()
                .put("subject", version.subject().toString())
                .put("version", version.version())
                .put("id", version.id())
                .put("guid", version.guid().toString());
        if (content.type() != SchemaType.AVRO) {
            value.put("schemaType", content.type().name());
        }
        if (!content.references().isEmpty()) {
            value.set("references", Json.mapper().valueToTree(content.references()));
        }
        if (content.metadata() != null) {
            value.set("metadata", content.metadata());
        }
        if (content.ruleSet() != null) {
            value.set("ruleSet", content.ruleSet());
        }
        return new TopicRecord(
                versionKey(version), value.put("schema", content.text()).put("deleted", version.isDeleted()));
    }

    public static TopicRecord gone(SchemaVersion version) {
        return new TopicRecord(versionKey(version), null);
    }

    /** All versions of a subject up to this one are deleted, and can be had back. */
    public static TopicRecord deleted(Subject subject, int version) {
        ObjectNode value = Json.mapper()
                .createObjectNode()
                .put("subject", subject.toString())
                .put("version", version);
        return new TopicRecord(key("DELETE_SUBJECT", subject.toString()).put("magic", 0), value);
    }

    public static TopicRecord of(Subject subject, @Nullable Settings settings) {
        ObjectNode value = settings == null ? null : Json.mapper().createObjectNode();
        if (settings != null && settings.level() != null) {
            value.put("compatibilityLevel", settings.level().name());
        }
        if (settings != null && settings.normalize() != null) {
            value.put("normalize", settings.normalize());
        }
        return new TopicRecord(key("CONFIG", nameOrNull(subject)).put("magic", 0), value);
    }

    public static TopicRecord of(Subject subject, @Nullable Mode mode) {
        return new TopicRecord(
                key("MODE", nameOrNull(subject)).put("magic", 0),
                mode == null ? null : Json.mapper().createObjectNode().put("mode", mode.name()));
    }

    private static @Nullable String nameOrNull(Subject subject) {
        return subject.equals(Subject.GLOBAL) ? null : subject.toString();
    }

    public static TopicRecord context(String context) {
        ObjectNode key = Json.mapper()
                .createObjectNode()
                .put("keytype", "CONTEXT")
                .put("tenant", "default")
                .put("context", context)
                .put("magic", 0);
        return new TopicRecord(
                key, Json.mapper().createObjectNode().put("tenant", "default").put("context", context));
    }

    /**
     * Keeps ids from being given again whose schemas are gone for good: events may have them still. Confluent's registry writes such
     * records without a value, and does not look at it.
     */
    public static TopicRecord highestIds(Map<String, Integer> byContext) {
        return new TopicRecord(
                Json.mapper().createObjectNode().put("keytype", "NOOP").put("magic", 0),
                Json.mapper().createObjectNode().set("highestIds", Json.mapper().valueToTree(byContext)));
    }

    /** In bytes. */
    public int size() {
        return Json.bytes(key).length + (value == null ? 0 : Json.bytes(value).length);
    }

    /** The subject that the key names; that of all if it names none. */
    Subject subject() {
        JsonNode subject = key.path("subject");
        return subject.isTextual() ? Subject.of(subject.textValue()) : Subject.GLOBAL;
    }

    /** The schema that the value holds. */
    SchemaVersion version(ObjectNode from) {
        SchemaType type = SchemaType.named(from.path("schemaType").asText(""));
        if (type == null) {
            throw new IllegalArgumentException("schemas of type " + from.path("schemaType") + " are not known here");
        }
        List<Reference> references = new ArrayList<>();
        for (JsonNode reference : from.path("references")) {
            references.add(new Reference(
                    reference.path("name").asText(),
                    reference.path("subject").asText(),
                    reference.path("version").asInt()));
        }
        SchemaContent content = new SchemaContent(
                type,
                from.path("schema").asText(),
                references,
                objectOrNull(from, "metadata"),
                objectOrNull(from, "ruleSet"));
        return new SchemaVersion(
                subject(),
                key.path("version").asInt(),
                from.path("id").asInt(),
                from.hasNonNull("guid") ? UUID.fromString(from.path("guid").asText()) : content.guid(),
                content,
                from.path("deleted").asBoolean());
    }

    private static @Nullable JsonNode objectOrNull(ObjectNode parent, String name) {
        return parent.path(name).isObject() ? parent.path(name) : null;
    }
}
