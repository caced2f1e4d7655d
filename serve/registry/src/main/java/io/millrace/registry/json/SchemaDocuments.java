package io.millrace.registry.json;

import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.registry.schema.InvalidSchemaException;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;

/** A schema and those that it refers to, by the addresses that {@code $ref} uses: names of references, {@code $id}, anchors. */
final class SchemaDocuments {
    /** References that lead to references; more are a circle. */
    private static final int MAX_STEPS = 100;

    private final JsonNode root;
    private final Map<String, JsonNode> byAddress = new HashMap<>();
    /** The address of each document: of whole ones, and of parts with an {@code $id}. */
    private final IdentityHashMap<JsonNode, String> addresses = new IdentityHashMap<>();
    /** In which document a part is, for references that begin with {@code #} there. */
    private final IdentityHashMap<JsonNode, JsonNode> homes = new IdentityHashMap<>();
    /** What parts stand for that have more than a reference. */
    private final IdentityHashMap<JsonNode, JsonNode> merged = new IdentityHashMap<>();

    SchemaDocuments(JsonNode root, Map<String, JsonNode> others) {
        this.root = root;
        others.forEach(this::add);
        add("", root);
    }

    private void add(String name, JsonNode document) {
        byAddress.put(name, document);
        addresses.put(document, name);
        index(document, document);
    }

    private void index(JsonNode node, JsonNode home) {
        JsonNode document = home;
        String base = addresses.getOrDefault(home, "");
        JsonNode id = id(node);
        if (id.isTextual() && !withoutFragment(id.textValue()).isEmpty()) {
            document = node;
            String address = resolve(base, withoutFragment(id.textValue()));
            addresses.put(node, address);
            byAddress.putIfAbsent(address, node);
        } else if (id.isTextual()) {
            byAddress.putIfAbsent(base + id.textValue(), node);
        }
        for (String anchor : List.of("$anchor", "$dynamicAnchor")) {
            if (node.path(anchor).isTextual()) {
                byAddress.putIfAbsent(
                        addresses.getOrDefault(document, "") + "#"
                                + node.path(anchor).textValue(),
                        node);
            }
        }
        homes.put(node, document);
        for (JsonNode child : node) {
            if (child.isContainerNode()) {
                index(child, document);
            }
        }
    }

    private static JsonNode id(JsonNode node) {
        return node.has("$id") ? node.path("$id") : node.path("id");
    }

    private static String resolve(String base, String address) {
        try {
            return base.isEmpty() ? address : URI.create(base).resolve(address).toString();
        } catch (IllegalArgumentException e) {
            return address;
        }
    }

    private static String withoutFragment(String address) {
        int hash = address.indexOf('#');
        return hash < 0 ? address : address.substring(0, hash);
    }

    /**
     * The schema that a node stands for: what its {@code $ref} leads to, together with what is beside it.
     *
     * @throws InvalidSchemaException if that leads nowhere
     */
    JsonNode follow(JsonNode node) {
        JsonNode at = node;
        for (int i = 0; reference(at).isTextual(); i++) {
            JsonNode referring = at;
            JsonNode target = find(at, reference(at).textValue());
            if (i == MAX_STEPS) {
                throw new InvalidSchemaException("\"$ref\": \"" + reference(at).textValue() + "\" leads to itself.");
            }
            at = at.size() == 1 || !target.isObject()
                    ? target
                    : merged.computeIfAbsent(referring, each -> merge((ObjectNode) each, (ObjectNode) target));
        }
        return at;
    }

    private static JsonNode reference(JsonNode node) {
        return node.has("$ref") ? node.path("$ref") : node.path("$dynamicRef");
    }

    /** Older drafts say that nothing counts beside a reference; what people write there is a title as a rule. */
    private ObjectNode merge(ObjectNode referring, ObjectNode target) {
        ObjectNode both = JsonNodeFactory.instance.objectNode();
        both.setAll(target);
        referring.properties().forEach(field -> {
            if (!field.getKey().equals("$ref") && !field.getKey().equals("$dynamicRef")) {
                both.set(field.getKey(), field.getValue());
            }
        });
        homes.put(both, homes.getOrDefault(target, root));
        return both;
    }

    private JsonNode find(JsonNode from, String reference) {
        String address = withoutFragment(reference);
        String fragment = reference.substring(address.length());
        JsonNode home = homes.getOrDefault(from, root);
        JsonNode document = address.isEmpty() ? home : byAddress.get(address);
        if (document == null) {
            document = byAddress.get(resolve(addresses.getOrDefault(home, ""), address));
        }
        JsonNode found = document;
        if (document != null && fragment.startsWith("#/")) {
            found = document.at(JsonPointer.compile(URLDecoder.decode(fragment.substring(1), StandardCharsets.UTF_8)));
        } else if (document != null && fragment.length() > 1) {
            found = byAddress.get(addresses.getOrDefault(document, "") + fragment);
        }
        if (found == null || found.isMissingNode()) {
            throw new InvalidSchemaException("\"$ref\": \"" + reference + "\" leads nowhere."
                    + (address.isEmpty() ? "" : " A schema elsewhere needs a reference of this name."));
        }
        return found;
    }
}
