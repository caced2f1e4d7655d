package io.millrace.connect.cdc;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.millrace.base.Json;
import io.millrace.connect.format.ByteSink;
import io.millrace.connect.format.JsonText;
import java.io.IOException;
import java.util.Map;

/** Writes a row or a value with the bytes that Jackson would, without its cost for each call. */
final class NodeBytes {
    private NodeBytes() {}

    static void write(JsonNode value, ByteSink json) throws IOException {
        if (value instanceof TextNode text) {
            JsonText.write(text.textValue(), json);
        } else if (value.isInt() || value.isLong() || value.isShort()) {
            json.putDecimal(value.longValue());
        } else if (value.isNull() || value.isBoolean()) {
            json.putAscii(value.asText());
        } else if (value.isObject() && !value.isEmpty()) {
            byte separator = '{';
            for (Map.Entry<String, JsonNode> field : value.properties()) {
                json.put(separator);
                JsonText.write(field.getKey(), json);
                json.put((byte) ':');
                write(field.getValue(), json);
                separator = ',';
            }
            json.put((byte) '}');
        } else {
            json.put(Json.mapper().writeValueAsBytes(value));
        }
    }
}
