package io.millrace.registry.json;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.registry.schema.Incompatibility;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Whether one schema accepts every document that another one accepts. JSON Schema says what a document must be, not how it
 * changes, so this follows from its keywords: whatever the reading schema demands, the writing one must have demanded already.
 *
 * <p>Where that cannot be told for sure, as with {@code if} or {@code not}, the two must be the same.
 */
final class JsonCompatibility {
    /** Keywords that are read here only where they are the same; in other words than these two schemas nobody can compare them. */
    private static final List<String> SAME = List.of("not", "if", "then", "else", "contains", "propertyNames");

    /** Schemas may hold themselves: deeper than this there is nothing new. */
    private static final int MAX_DEPTH = 60;

    private final SchemaDocuments reader;
    private final SchemaDocuments writer;
    private List<Incompatibility> found = new ArrayList<>();
    private int depth;

    JsonCompatibility(SchemaDocuments reader, SchemaDocuments writer) {
        this.reader = reader;
        this.writer = writer;
    }

    List<Incompatibility> check(JsonNode reading, JsonNode written) {
        compare(reading, written, "");
        return found;
    }

    private void compare(JsonNode reading, JsonNode written, String place) {
        if (depth >= MAX_DEPTH) {
            return;
        }
        depth++;
        try {
            JsonNode now = reader.follow(reading);
            JsonNode old = written.isObject() ? whole(writer.follow(written)) : written;
            if (Keywords.acceptsAll(now) || Keywords.acceptsNothing(old)) {
                return;
            }
            if (Keywords.acceptsNothing(now)) {
                add("TYPE_NARROWED", place, "nothing is allowed here any more");
                return;
            }
            JsonNode alternatives = Keywords.alternatives(old);
            if (alternatives.isArray() && !alternatives.equals(Keywords.alternatives(now))) {
                for (JsonNode each : alternatives) {
                    compare(now, Keywords.both(Keywords.withoutAlternatives(old), writer.follow(each)), place);
                }
                return;
            }
            combined(now, old, place);
            if (types(now, old, place)) {
                values(now, old, place);
            }
        } finally {
            depth--;
        }
    }

    /** With what {@code allOf} demands beside it. */
    private JsonNode whole(JsonNode written) {
        JsonNode whole = written;
        for (JsonNode part : written.path("allOf")) {
            whole = Keywords.both(whole, whole(writer.follow(part)));
        }
        return whole;
    }

    private void combined(JsonNode now, JsonNode old, String place) {
        for (int i = 0; i < now.path("allOf").size(); i++) {
            compare(now.path("allOf").get(i), old, place + "/allOf/" + i);
        }
        JsonNode alternatives = Keywords.alternatives(now);
        if (alternatives.isArray() && !alternatives.equals(Keywords.alternatives(old))) {
            boolean fits = false;
            for (JsonNode each : alternatives) {
                fits |= accepts(each, old, place);
            }
            if (!fits) {
                add("SUM_TYPE_NARROWED", place, "none of the alternatives accepts all that was allowed");
            }
        }
        for (String keyword : SAME) {
            if (now.has(keyword) && !now.path(keyword).equals(old.path(keyword))) {
                add(Keywords.constant(keyword) + "_CHANGED", place + "/" + keyword, "'" + keyword + "' is another one");
            }
        }
    }

    private boolean accepts(JsonNode now, JsonNode old, String place) {
        List<Incompatibility> before = found;
        found = new ArrayList<>();
        compare(now, old, place);
        boolean fits = found.isEmpty();
        found = before;
        return fits;
    }

    /** Whether there is more to compare. */
    private boolean types(JsonNode now, JsonNode old, String place) {
        Set<String> reads = Keywords.types(now);
        Set<String> missing = new TreeSet<>(Keywords.types(old));
        int all = missing.size();
        missing.removeIf(type -> reads.contains(type) || (type.equals("integer") && reads.contains("number")));
        if (!missing.isEmpty()) {
            add(
                    missing.size() == all ? "TYPE_CHANGED" : "TYPE_NARROWED",
                    place,
                    "it may be " + String.join(" or ", missing) + " there, and only " + String.join(" or ", reads)
                            + " is accepted");
        }
        return missing.size() < all;
    }

    private void values(JsonNode now, JsonNode old, String place) {
        Set<String> types = Keywords.types(old);
        JsonNode allowed = Keywords.values(now);
        if (allowed.isArray()) {
            JsonNode before = Keywords.values(old);
            List<String> missing = new ArrayList<>();
            before.forEach(value -> {
                if (!Keywords.contains(allowed, value)) {
                    missing.add(value.toString());
                }
            });
            if (!before.isArray()) {
                add("ENUM_ARRAY_NARROWED", place + "/enum", "only some values are accepted, and any was allowed");
            } else if (!missing.isEmpty()) {
                add("ENUM_ARRAY_NARROWED", place + "/enum", "not accepted any more: " + String.join(", ", missing));
            }
        }
        found.addAll(Limits.narrowed(now, old, types, place));
        if (types.contains("array")) {
            items(now, old, place);
        }
        if (types.contains("object")) {
            properties(now, old, place);
        }
    }

    private void items(JsonNode now, JsonNode old, String place) {
        int first = Math.max(
                Keywords.firstItems(now).size(), Keywords.firstItems(old).size());
        for (int i = 0; i < first; i++) {
            compare(Keywords.item(now, i), Keywords.item(old, i), place + "/items/" + i);
        }
        compare(Keywords.item(now, first), Keywords.item(old, first), place + "/items");
    }

    private void properties(JsonNode now, JsonNode old, String place) {
        Set<String> names = new TreeSet<>();
        now.path("properties").fieldNames().forEachRemaining(names::add);
        old.path("properties").fieldNames().forEachRemaining(names::add);
        for (String name : names) {
            property(name, now, old, place + "/properties/" + name);
        }
        Set<String> patterns = new TreeSet<>();
        now.path("patternProperties").fieldNames().forEachRemaining(patterns::add);
        old.path("patternProperties").fieldNames().forEachRemaining(patterns::add);
        for (String pattern : patterns) {
            JsonNode reading = now.path("patternProperties").path(pattern);
            JsonNode written = old.path("patternProperties").path(pattern);
            compare(
                    reading.isMissingNode() ? Keywords.otherProperties(now) : reading,
                    written.isMissingNode() ? Keywords.otherProperties(old) : written,
                    place + "/patternProperties/" + pattern);
        }
        JsonNode others = Keywords.otherProperties(now);
        JsonNode othersBefore = Keywords.otherProperties(old);
        if (Keywords.acceptsNothing(others) && !Keywords.acceptsNothing(othersBefore)) {
            add("ADDITIONAL_PROPERTIES_REMOVED", place, "other properties were allowed, and are not accepted any more");
        } else {
            compare(others, othersBefore, place + "/additionalProperties");
        }
        required(now, old, place);
    }

    private void property(String name, JsonNode now, JsonNode old, String place) {
        JsonNode reading = Keywords.property(now, name);
        JsonNode written = Keywords.property(old, name);
        if (Keywords.acceptsNothing(written)) {
            return;
        }
        if (Keywords.acceptsNothing(reading)) {
            add(
                    "PROPERTY_REMOVED_FROM_CLOSED_CONTENT_MODEL",
                    place,
                    "there is no such property any more, and others are not accepted");
        } else if (!old.path("properties").has(name)
                && Keywords.acceptsAll(written)
                && !Keywords.acceptsAll(reader.follow(reading))) {
            add(
                    "PROPERTY_ADDED_TO_OPEN_CONTENT_MODEL",
                    place,
                    "documents may have had such a property before, of any type; \"additionalProperties\": false would rule"
                            + " that out");
        } else {
            compare(reading, written, place);
        }
    }

    private void required(JsonNode now, JsonNode old, String place) {
        for (JsonNode name : now.path("required")) {
            boolean hasDefault =
                    reader.follow(Keywords.property(now, name.asText())).has("default");
            if (!hasDefault && !Keywords.contains(old.path("required"), name)) {
                add(
                        "REQUIRED_ATTRIBUTE_ADDED",
                        place + "/required",
                        "property " + name + " is required, has no default, and may be missing there");
            }
        }
        for (String keyword : List.of("dependencies", "dependentRequired", "dependentSchemas")) {
            now.path(keyword).properties().forEach(each -> {
                if (!each.getValue().equals(old.path(keyword).path(each.getKey()))) {
                    add(
                            "DEPENDENCY_CHANGED",
                            place + "/" + keyword + "/" + each.getKey(),
                            "what this property demands is new, or another thing");
                }
            });
        }
    }

    private void add(String kind, String place, String reason) {
        found.add(new Incompatibility(kind, place, reason));
    }
}
