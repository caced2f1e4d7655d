package io.millrace.plan.postgres;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Functions of {@code json} and {@code jsonb}. Both are text, in any valid form. {@code isBinary} tells them apart: a result of {@code jsonb}
 * is canonical, and one of {@code json} is as it was written. With {@code asText}, a string loses its quotes, and null is NULL.
 */
public final class JsonKernels {
    /** {@code jsonb} keeps shorter keys first. */
    public static final Comparator<String> KEY_ORDER = Comparator.comparing(
            key -> key.getBytes(StandardCharsets.UTF_8),
            Comparator.<byte[]>comparingInt(bytes -> bytes.length).thenComparing(Arrays::compareUnsigned));

    private JsonKernels() {}

    public static String canonicalJson(String json) {
        return JsonValue.parse(json).canonical();
    }

    private static @Nullable String result(@Nullable JsonValue value, boolean isBinary, boolean asText) {
        if (value == null || (asText && value.is("null"))) {
            return null;
        }
        return asText && value.is("string") ? value.string() : isBinary ? value.canonical() : value.written();
    }

    public static @Nullable String jsonMember(String json, String key, boolean isBinary, boolean asText) {
        return result(JsonValue.parse(json).member(key), isBinary, asText);
    }

    /** In the binary type, a scalar is its own only element. */
    public static @Nullable String jsonElement(String json, int index, boolean isBinary, boolean asText) {
        JsonValue value = JsonValue.parse(json);
        return result(
                value.is("object") || !(isBinary || value.is("array")) ? null : element(asElements(value), index),
                isBinary,
                asText);
    }

    private static @Nullable JsonValue element(List<JsonValue> elements, long index) {
        long position = index < 0 ? elements.size() + index : index;
        return position >= 0 && position < elements.size() ? elements.get((int) position) : null;
    }

    private static List<JsonValue> asElements(JsonValue value) {
        return value.is("array") ? value.children() : List.of(value);
    }

    public static @Nullable String jsonPath(
            String json, List<@Nullable String> path, boolean isBinary, boolean asText) {
        JsonValue value = JsonValue.parse(json);
        for (String step : path) {
            if (value == null || step == null) {
                return null;
            }
            value = value.is("array") && step.matches("[+-]?\\d{1,10}")
                    ? element(value.children(), Long.parseLong(step))
                    : value.member(step);
        }
        return result(value, isBinary, asText);
    }

    public static String jsonTypeof(String json) {
        return JsonValue.parse(json).type();
    }

    public static int jsonArrayLength(String json) {
        return parse(json, "array").children().size();
    }

    public static List<@Nullable String> jsonElements(String json, boolean isBinary, boolean asText) {
        List<@Nullable String> elements = new ArrayList<>();
        parse(json, "array").children().forEach(element -> elements.add(result(element, isBinary, asText)));
        return elements;
    }

    public static List<String> jsonKeys(String json, boolean isBinary) {
        JsonValue object = parse(json, "object");
        return isBinary ? List.copyOf(object.members().keySet()) : object.keys();
    }

    /** Each member as an array of its key and its value. */
    public static List<List<@Nullable String>> jsonMembers(String json, boolean isBinary, boolean asText) {
        JsonValue object = parse(json, "object");
        List<String> keys = isBinary ? List.copyOf(object.members().keySet()) : object.keys();
        List<List<@Nullable String>> members = new ArrayList<>();
        for (int i = 0; i < keys.size(); i++) {
            List<@Nullable String> member = new ArrayList<>();
            member.add(keys.get(i));
            member.add(result(
                    isBinary ? object.member(keys.get(i)) : object.children().get(i), isBinary, asText));
            members.add(member);
        }
        return members;
    }

    /** The text of a number or boolean, for a cast. */
    public static String jsonScalar(String json, String type) {
        return parse(json, type).canonical();
    }

    private static JsonValue parse(String json, String type) {
        JsonValue value = JsonValue.parse(json);
        if (!value.is(type)) {
            throw new IllegalArgumentException(
                    "a JSON " + type + " is expected, but the value is of type " + value.type());
        }
        return value;
    }

    public static boolean jsonHasKey(String json, String key) {
        JsonValue value = JsonValue.parse(json);
        return value.is("object")
                ? value.keys().contains(key)
                : asElements(value).stream()
                        .anyMatch(element ->
                                element.is("string") && element.string().equals(key));
    }

    public static boolean jsonHasKeys(String json, List<@Nullable String> keys, boolean needsAll) {
        for (String key : keys) {
            if (key != null && jsonHasKey(json, key) != needsAll) {
                return !needsAll;
            }
        }
        return needsAll;
    }

    public static boolean jsonEquals(String left, String right) {
        return equal(JsonValue.parse(left), JsonValue.parse(right));
    }

    private static boolean equal(JsonValue left, JsonValue right) {
        return left.is(right.type())
                && switch (left.type()) {
                    case "number" -> left.number().compareTo(right.number()) == 0;
                    case "array" -> equalLists(left.children(), right.children());
                    case "object" ->
                        left.members().keySet().equals(right.members().keySet())
                                && equalLists(
                                        List.copyOf(left.members().values()),
                                        List.copyOf(right.members().values()));
                    default -> left.canonical().equals(right.canonical());
                };
    }

    private static boolean equalLists(List<JsonValue> left, List<JsonValue> right) {
        return left.size() == right.size()
                && IntStream.range(0, left.size()).allMatch(i -> equal(left.get(i), right.get(i)));
    }

    /** At the top, an array also contains a scalar that is one of its elements. */
    public static boolean jsonContains(String outer, String inner) {
        JsonValue whole = JsonValue.parse(outer);
        JsonValue part = JsonValue.parse(inner);
        boolean seeksElement = whole.is("array") && !part.is("array") && !part.is("object");
        return seeksElement
                ? whole.children().stream().anyMatch(element -> equal(element, part))
                : contains(whole, part);
    }

    private static boolean contains(@Nullable JsonValue whole, JsonValue part) {
        return whole != null
                && whole.is(part.type())
                && switch (part.type()) {
                    case "object" ->
                        part.members().entrySet().stream()
                                .allMatch(member -> contains(whole.member(member.getKey()), member.getValue()));
                    case "array" ->
                        part.children().stream()
                                .allMatch(wanted ->
                                        whole.children().stream().anyMatch(element -> contains(element, wanted)));
                    default -> equal(whole, part);
                };
    }

    public static String jsonConcat(String left, String right) {
        JsonValue first = JsonValue.parse(left);
        JsonValue second = JsonValue.parse(right);
        if (first.is("object") && second.is("object")) {
            Map<String, JsonValue> members = first.members();
            members.putAll(second.members());
            return JsonValue.object(members);
        }
        return JsonValue.array(Stream.concat(asElements(first).stream(), asElements(second).stream())
                .toList());
    }

    public static String jsonWithout(String json, String key) {
        if (JsonValue.parse(json).is("array")) {
            return JsonValue.array(parse(json, "array").children().stream()
                    .filter(element ->
                            !(element.is("string") && element.string().equals(key)))
                    .toList());
        }
        Map<String, JsonValue> members = parse(json, "object").members();
        members.remove(key);
        return JsonValue.object(members);
    }

    public static String jsonStripNulls(String json) {
        return withoutNulls(JsonValue.parse(json));
    }

    private static String withoutNulls(JsonValue value) {
        if (value.is("object")) {
            return value.members().entrySet().stream()
                    .filter(member -> !member.getValue().is("null"))
                    .map(member -> JsonValue.quote(member.getKey()) + ": " + withoutNulls(member.getValue()))
                    .collect(Collectors.joining(", ", "{", "}"));
        }
        return value.is("array")
                ? value.children().stream().map(JsonKernels::withoutNulls).collect(Collectors.joining(", ", "[", "]"))
                : value.canonical();
    }

    /** {@code to_json}; see {@link ConversionKernels} for the type. */
    public static String toJson(Object value, String type, String zone) {
        if (value instanceof List<?> array) {
            return array.stream()
                    .map(element -> element == null ? "null" : toJson(element, ConversionKernels.elementOf(type), zone))
                    .collect(Collectors.joining(",", "[", "]"));
        }
        String text = ConversionKernels.printValue(value, type, zone);
        return switch (type) {
            case "bool" -> value.toString();
            case "int2", "int4", "int8", "numeric", "number", "json", "jsonb" -> text;
            case "float4", "float8" -> Double.isFinite(((Number) value).doubleValue()) ? text : JsonValue.quote(text);
            case "timestamp", "timestamptz" ->
                JsonValue.quote(TimeText.timestamp((Long) value, type.endsWith("tz") ? zone : "", true));
            default -> JsonValue.quote(text);
        };
    }

    /** @param elements JSON texts */
    public static String jsonArray(List<@Nullable String> elements) {
        return elements.stream()
                .map(element -> element == null ? "null" : element)
                .collect(Collectors.joining(", ", "[", "]"));
    }

    /** {@code json_agg}, from the array of its values. */
    public static String jsonArrayOf(List<?> values, String type, String zone) {
        return values.stream()
                .map(value -> value == null ? "null" : toJson(value, type, zone))
                .collect(Collectors.joining(", ", "[", "]"));
    }

    /** {@code json_agg} of rows, each of which but the first starts a line. */
    public static String jsonLines(List<@Nullable String> rows) {
        return IntStream.range(0, rows.size())
                .mapToObj(i -> rows.get(i) == null ? "null" : (i == 0 ? "" : "\n ") + rows.get(i))
                .collect(Collectors.joining(", ", "[", "]"));
    }

    /** {@code row_to_json}, from the names and the JSON texts of the fields. */
    public static String jsonRow(List<String> names, List<@Nullable String> values) {
        return IntStream.range(0, names.size())
                .mapToObj(i -> JsonValue.quote(names.get(i)) + ":" + Objects.toString(values.get(i), "null"))
                .collect(Collectors.joining(",", "{", "}"));
    }

    /** A member of an object, for {@link #jsonObject}. */
    @AcceptsNull
    public static String jsonPair(@Nullable String key, @Nullable String json) {
        if (key == null) {
            throw new IllegalArgumentException("the key of a JSON object must not be NULL");
        }
        return JsonValue.quote(key) + " : " + (json == null ? "null" : json);
    }

    /** @param padding what stands inside the braces */
    public static String jsonObject(List<String> pairs, String padding) {
        return "{" + padding + String.join(", ", pairs) + padding + "}";
    }
}
