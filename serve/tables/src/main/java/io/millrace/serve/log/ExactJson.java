package io.millrace.serve.log;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.millrace.base.Json;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** JSON in which numbers keep their digits: {@code 12.50} stays {@code 12.50}. Fields of later releases are passed over. */
public final class ExactJson {
    public static final ObjectMapper MAPPER = Json.exactMapper()
            .copy()
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);

    private ExactJson() {}

    /** A missing node if the bytes are not JSON. */
    public static JsonNode tree(byte @Nullable [] json) {
        try {
            return json == null ? MissingNode.getInstance() : MAPPER.readTree(json);
        } catch (IOException | NumberFormatException e) {
            return MissingNode.getInstance();
        }
    }

    public static byte[] bytes(Object value) {
        try {
            return MAPPER.writeValueAsBytes(value);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("Cannot write " + value.getClass() + " as JSON.", e);
        }
    }

    /** A value for people: a string without its quotes, nothing for null. */
    public static String text(JsonNode value) {
        return value.isContainerNode() ? value.toString() : value.isNull() ? "" : value.asText();
    }
}
