package io.millrace.plan.postgres;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Functions that change a {@code jsonb} at a path, and those that take an SQL/JSON path; see {@link JsonKernels}. */
public final class JsonEditKernels {
    private enum Edit {
        REPLACE,
        SET,
        INSERT_BEFORE,
        INSERT_AFTER,
        DELETE
    }

    private JsonEditKernels() {}

    public static String jsonSet(String json, List<@Nullable String> path, String value, boolean createsMissing) {
        return edited(container(json), path, createsMissing ? Edit.SET : Edit.REPLACE, JsonValue.parse(value));
    }

    public static String jsonInsert(String json, List<@Nullable String> path, String value, boolean isAfter) {
        return edited(container(json), path, isAfter ? Edit.INSERT_AFTER : Edit.INSERT_BEFORE, JsonValue.parse(value));
    }

    public static String jsonDeletePath(String json, List<@Nullable String> path) {
        return edited(container(json), path, Edit.DELETE, JsonValue.parse("null"));
    }

    public static String jsonDeleteElement(String json, int index) {
        require(container(json).is("array"), "cannot delete from an object by an index");
        return jsonDeletePath(json, Collections.<@Nullable String>singletonList(String.valueOf(index)));
    }

    public static String jsonDeleteKeys(String json, List<@Nullable String> keys) {
        String rest = container(json).canonical();
        for (String key : keys) {
            rest = key == null ? rest : JsonKernels.jsonWithout(rest, key);
        }
        return rest;
    }

    private static JsonValue container(String json) {
        JsonValue value = JsonValue.parse(json);
        require(value.isContainer(), "cannot change a part of a JSON scalar");
        return value;
    }

    private static void require(boolean condition, String otherwise) {
        if (!condition) {
            throw new IllegalArgumentException(otherwise);
        }
    }

    private static String edited(JsonValue target, List<@Nullable String> path, Edit edit, JsonValue value) {
        boolean adds = edit != Edit.REPLACE && edit != Edit.DELETE;
        if (path.isEmpty()
                || (!adds && target.isContainer() && target.children().isEmpty())) {
            return target.canonical();
        }
        String step = path.get(0);
        if (step == null) {
            throw new IllegalArgumentException("an element of the path is NULL");
        }
        List<@Nullable String> rest = path.subList(1, path.size());
        if (!target.is("object")) {
            return target.is("array")
                    ? editedArray(target, ConversionKernels.textToInteger(step), rest, edit, value)
                    : target.canonical();
        }
        Map<String, JsonValue> members = target.members();
        if (!rest.isEmpty()) {
            members.computeIfPresent(step, (key, member) -> JsonValue.parse(edited(member, rest, edit, value)));
        } else if (edit == Edit.DELETE) {
            members.remove(step);
        } else if (edit == Edit.REPLACE) {
            members.replace(step, value);
        } else {
            require(members.put(step, value) == null || edit == Edit.SET, "cannot replace an existing key");
        }
        return JsonValue.object(members);
    }

    private static String editedArray(
            JsonValue array, long step, List<@Nullable String> rest, Edit edit, JsonValue value) {
        List<JsonValue> elements = new ArrayList<>(array.children());
        long index = step < 0 ? elements.size() + step : step;
        if (index < 0 || index >= elements.size()) {
            if (rest.isEmpty() && edit != Edit.REPLACE && edit != Edit.DELETE) {
                elements.add(index < 0 ? 0 : elements.size(), value);
            }
        } else if (!rest.isEmpty()) {
            elements.set((int) index, JsonValue.parse(edited(elements.get((int) index), rest, edit, value)));
        } else {
            switch (edit) {
                case REPLACE, SET -> elements.set((int) index, value);
                case INSERT_BEFORE -> elements.add((int) index, value);
                case INSERT_AFTER -> elements.add((int) index + 1, value);
                case DELETE -> elements.remove((int) index);
            }
        }
        return JsonValue.array(elements);
    }

    public static String jsonPretty(String json) {
        return pretty(JsonValue.parse(json), "\n");
    }

    private static String pretty(JsonValue value, String lineStart) {
        if (!value.isContainer()) {
            return value.canonical();
        }
        String inner = lineStart + "    ";
        return value.is("array")
                ? value.children().stream()
                        .map(element -> inner + pretty(element, inner))
                        .collect(Collectors.joining(",", "[", lineStart + "]"))
                : value.members().entrySet().stream()
                        .map(member ->
                                inner + JsonValue.quote(member.getKey()) + ": " + pretty(member.getValue(), inner))
                        .collect(Collectors.joining(",", "{", lineStart + "}"));
    }

    /** The value of a column of {@code jsonb_to_record}: JSON's null is NULL for any type. */
    public static @Nullable String jsonField(String record, String key, boolean isBinary, boolean asText) {
        require(JsonValue.parse(record).is("object"), "a record must be a JSON object");
        String value = JsonKernels.jsonMember(record, key, isBinary, asText);
        return !asText && "null".equals(value) ? null : value;
    }

    /** @param isSilent whether an error in the document ends the search, instead of failing it */
    public static List<String> jsonPathQuery(String json, String path, String variables, boolean isSilent) {
        List<String> found = new ArrayList<>();
        var unused = JsonPath.of(path).search(json, variables, isSilent, item -> found.add(item.canonical()));
        return found;
    }

    public static String jsonPathArray(String json, String path, String variables, boolean isSilent) {
        return "[" + String.join(", ", jsonPathQuery(json, path, variables, isSilent)) + "]";
    }

    public static @Nullable String jsonPathFirst(String json, String path, String variables, boolean isSilent) {
        return jsonPathQuery(json, path, variables, isSilent).stream()
                .findFirst()
                .orElse(null);
    }

    public static @Nullable Boolean jsonPathExists(String json, String path, String variables, boolean isSilent) {
        return JsonPath.of(path).exists(json, variables, isSilent);
    }

    public static @Nullable Boolean jsonPathMatch(String json, String path, String variables, boolean isSilent) {
        List<String> found = jsonPathQuery(json, path, variables, isSilent);
        boolean isBoolean = found.equals(List.of("true")) || found.equals(List.of("false"));
        require(isBoolean || isSilent || found.equals(List.of("null")), "the path must give a single boolean");
        return isBoolean ? Boolean.valueOf(found.get(0)) : null;
    }

    /** Fails for a path that cannot be read. */
    public static String validJsonPath(String path) {
        var unused = JsonPath.of(path);
        return path;
    }
}
