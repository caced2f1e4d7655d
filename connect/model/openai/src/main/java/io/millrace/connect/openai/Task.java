package io.millrace.connect.openai;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.net.URI;
import java.net.http.HttpRequest;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.configuration.ReadableConfig;
import org.apache.flink.table.data.GenericArrayData;
import org.apache.flink.table.data.StringData;
import org.apache.flink.table.types.logical.ArrayType;
import org.apache.flink.table.types.logical.FloatType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.VarCharType;
import org.jspecify.annotations.Nullable;

/** What an endpoint does: the JSON that it is sent, and the values in its answer. */
enum Task {
    CHAT,
    EMBEDDING;

    /** By how the address ends. */
    static Task of(String endpoint) {
        String path;
        try {
            path = HttpRequest.newBuilder(URI.create(endpoint))
                    .build()
                    .uri()
                    .getPath()
                    .replaceFirst("/$", "");
        } catch (IllegalArgumentException e) {
            path = ""; // its message has the address, which may hold a key
        }
        boolean isChat = path.endsWith("/chat/completions");
        OpenAiOptions.require(
                isChat || path.endsWith("/embeddings"),
                OpenAiOptions.ENDPOINT,
                "has to be an HTTP address that ends in /chat/completions or /embeddings");
        return isChat ? CHAT : EMBEDDING;
    }

    LogicalType answerType() {
        return this == CHAT ? VarCharType.STRING_TYPE : new ArrayType(new FloatType());
    }

    String request(ReadableConfig options, String text) {
        ObjectNode body = JsonNodeFactory.instance.objectNode().put("model", options.get(OpenAiOptions.MODEL));
        if (this == EMBEDDING) {
            options.getOptional(OpenAiOptions.DIMENSION).ifPresent(size -> body.put("dimensions", size));
            return body.put("input", text).put("encoding_format", "float").toString();
        }
        ArrayNode messages = body.putArray("messages");
        messages.addObject().put("role", "system").put("content", options.get(OpenAiOptions.SYSTEM_PROMPT));
        messages.addObject().put("role", "user").put("content", text);
        for (ConfigOption<?> option : OpenAiOptions.CHAT_NUMBERS) {
            options.getOptional(option)
                    .ifPresent(value -> body.putPOJO(option.key().replace('-', '_'), value));
        }
        options.getOptional(OpenAiOptions.STOP).ifPresent(stop -> body.putPOJO("stop", stop.split(",")));
        options.getOptional(OpenAiOptions.RESPONSE_FORMAT)
                .ifPresent(format -> body.putObject("response_format")
                        .put("type", format.name().toLowerCase(Locale.ROOT)));
        return body.toString();
    }

    /** A value of {@link #answerType} for each choice; none if the body is no answer of this kind. */
    List<Object> answers(JsonNode body) {
        List<Object> answers = new ArrayList<>();
        for (JsonNode choice : body.path(this == CHAT ? "choices" : "data")) {
            Object value = this == CHAT ? text(choice.at("/message/content")) : vector(choice.path("embedding"));
            if (value == null) {
                return List.of();
            }
            answers.add(value);
        }
        return answers;
    }

    private static @Nullable Object text(JsonNode content) {
        return content.isTextual() ? StringData.fromBytes(content.asText().getBytes(StandardCharsets.UTF_8)) : null;
    }

    private static @Nullable Object vector(JsonNode numbers) {
        float[] vector = new float[numbers.size()];
        for (int i = 0; i < vector.length; i++) {
            if (!numbers.path(i).isNumber()) {
                return null;
            }
            vector[i] = numbers.get(i).floatValue();
        }
        return vector.length == 0 ? null : new GenericArrayData(vector);
    }
}
