package io.millrace.serve.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.javalin.http.Context;
import io.millrace.data.NearestName;
import io.millrace.serve.browse.Cursor;
import io.millrace.serve.browse.TopicSearch;
import io.millrace.serve.log.ExactJson;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The named values of a request, from its query or its JSON body. A name that is not known is refused: it would be a filter that does nothing. */
final class Arguments {
    private static final int MOST_BODY_BYTES = 4 << 20;
    private static final int MOST_CHARACTERS = 1000;

    private final JsonNode values;
    private final String code;

    private Arguments(JsonNode values, String code, List<String> names) {
        this.values = values;
        this.code = code;
        values.fieldNames().forEachRemaining(name -> {
            if (!names.contains(name)) {
                throw wrong(
                        "This request does not accept '" + name + "'.", NearestName.hint(name, names, "Leave it out."));
            }
        });
    }

    static Arguments ofQuery(Context context, String... names) {
        ObjectNode values = ExactJson.MAPPER.createObjectNode();
        Caller.parameters(context)
                .forEach((name, given) ->
                        values.set(name, ExactJson.MAPPER.valueToTree(given.size() == 1 ? given.get(0) : given)));
        return new Arguments(values, "malformed_parameter", List.of(names));
    }

    /** No body is as good as an empty object. */
    static Arguments ofBody(Context context, String... names) throws IOException {
        byte[] body = context.req().getInputStream().readNBytes(MOST_BODY_BYTES + 1);
        if (body.length > MOST_BODY_BYTES) {
            context.header("Connection", "close");
            throw new ApiException(
                    413, "body_too_large", "The body is larger than " + MOST_BODY_BYTES + " bytes.", "Send less.");
        }
        JsonNode values = body.length == 0 ? ExactJson.MAPPER.createObjectNode() : ExactJson.tree(body);
        if (!values.isObject()) {
            throw new ApiException(
                    400,
                    "malformed_body",
                    "The body is not a JSON object.",
                    "Its fields are: " + String.join(", ", names) + ".");
        }
        return new Arguments(values, "malformed_body", List.of(names));
    }

    /** Null if it is not given. */
    @Nullable
    String longText(String name) {
        if (values.hasNonNull(name) && !values.get(name).isTextual()) {
            throw wrong("'" + name + "' must be a single string.", "Give it once, as a string.");
        }
        return values.path(name).textValue();
    }

    /** Null if it is not given. */
    @Nullable
    String text(String name) {
        String text = longText(name);
        if (text != null && text.length() > MOST_CHARACTERS) {
            throw wrong("'" + name + "' is longer than " + MOST_CHARACTERS + " characters.", "Shorten it.");
        }
        return text;
    }

    String text(String name, String otherwise) {
        return Objects.requireNonNullElse(text(name), otherwise);
    }

    /** Whether it is not given, or has this value. */
    boolean admits(String name, String value) {
        return text(name, value).equals(value);
    }

    /** Null if it is not given. */
    @Nullable
    Integer number(String name, int least, int most) {
        String text = text(name);
        if (text != null
                && (!text.matches("\\d{1,9}") || Integer.parseInt(text) < least || Integer.parseInt(text) > most)) {
            throw wrong(
                    name + " must be between " + least + " and " + most + ", not '" + text + "'.",
                    "Write a whole number.");
        }
        return text == null ? null : Integer.valueOf(text);
    }

    int limit(int most) {
        return Objects.requireNonNullElse(number("limit", 1, most), 100);
    }

    /** The part of a topic that {@code partition}, {@code after} and {@code before} name. */
    TopicSearch.Range range() {
        return new TopicSearch.Range(
                number("partition", 0, 999_999), Cursor.parse(longText("after")), Cursor.parse(longText("before")));
    }

    Map<String, String> texts(String name) {
        JsonNode object = values.path(name);
        if ((values.hasNonNull(name) && !object.isObject()) || object.toString().length() > 100 * MOST_CHARACTERS) {
            throw wrong("'" + name + "' has to be a small object.", "Such as {\"country\": \"France\"}.");
        }
        Map<String, String> texts = new LinkedHashMap<>();
        object.properties().forEach(entry -> texts.put(entry.getKey(), ExactJson.text(entry.getValue())));
        return texts;
    }

    /** Who has logged in; without logins, who the request says in {@code by}, or else its machine. */
    String author(Context context) {
        Caller caller = Caller.of(context);
        String named = text("by", "").strip();
        return caller.user() != null ? caller.user() : named.isEmpty() ? caller.address() : named;
    }

    ApiException wrong(String message, String hint) {
        return new ApiException(400, code, message, hint);
    }
}
