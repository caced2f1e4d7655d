package io.millrace.serve.table;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.millrace.base.Json;
import io.millrace.kafka.ServedFormat;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Reads chosen fields out of a JSON object without building a tree.
 *
 * <p>Immutable, safe to share.
 */
public final class RowFields {

    private final Map<String, Integer> slots = new HashMap<>();
    private final List<String> names;
    private final int count;

    public RowFields(List<String> names) {
        for (String name : names) {
            slots.put(name, slots.size());
        }
        count = slots.size();
        this.names = List.copyOf(names);
    }

    /**
     * The text of each field in the order of the names: a string unquoted, a number as written, an array or object as
     * its JSON; null when the field is absent or null.
     *
     * @throws IOException when the bytes are not one JSON object
     */
    public @Nullable String[] texts(byte[] row) throws IOException {
        @Nullable String[] texts = new String[count];
        try (JsonParser parser = Json.factory().createParser(row)) {
            readObject(parser, row, texts, null);
        }
        return texts;
    }

    /** The bytes of each field's value, as they stand in the row; null when the field is absent. */
    public byte @Nullable [][] slices(byte[] row) throws IOException {
        byte[][] slices = new byte[count][];
        try (JsonParser parser = Json.factory().createParser(row)) {
            readObject(parser, row, null, slices);
        }
        return slices;
    }

    /** A JSON object of just these fields, whose values keep their bytes. An absent one is null. */
    public byte[] project(byte[] row) throws IOException {
        byte[][] values = slices(row);
        JsonBytes json = new JsonBytes().ascii("{");
        for (int i = 0; i < values.length; i++) {
            json.ascii(i == 0 ? "" : ",").quoted(names.get(i)).ascii(":");
            json.raw(values[i] == null ? JsonBytes.NULL : values[i]);
        }
        return json.ascii("}").toByteArray();
    }

    /** Checks that the bytes are exactly one JSON object. */
    public static void checkObject(byte[] row) throws IOException {
        try (JsonParser parser = Json.factory().createParser(row)) {
            if (parser.nextToken() != JsonToken.START_OBJECT) {
                throw new IOException("not a JSON object");
            }
            parser.skipChildren();
            if (parser.nextToken() != null) {
                throw new IOException("text after the JSON object");
            }
        }
    }

    /** A JSON object without its {@linkplain ServedFormat#isHidden hidden} fields. The other fields keep their bytes. */
    public static byte[] withoutHidden(byte[] row) throws IOException {
        JsonBytes visible = new JsonBytes().ascii("{");
        try (JsonParser parser = Json.factory().createParser(row)) {
            if (parser.nextToken() != JsonToken.START_OBJECT) {
                throw new IOException("not a JSON object");
            }
            while (parser.nextToken() == JsonToken.FIELD_NAME) {
                String name = parser.currentName();
                parser.nextToken();
                int start = (int) parser.currentTokenLocation().getByteOffset();
                parser.finishToken();
                parser.skipChildren();
                if (!ServedFormat.isHidden(name)) {
                    visible.ascii(visible.size() == 1 ? "" : ",").quoted(name).ascii(":");
                    visible.write(row, start, (int) parser.currentLocation().getByteOffset() - start);
                }
            }
        }
        return visible.ascii("}").toByteArray();
    }

    private void readObject(
            JsonParser parser, byte[] row, @Nullable String @Nullable [] texts, byte[] @Nullable [] slices)
            throws IOException {
        if (parser.nextToken() != JsonToken.START_OBJECT) {
            throw new IOException("not a JSON object");
        }
        int missing = count;
        while (missing > 0 && parser.nextToken() == JsonToken.FIELD_NAME) {
            Integer slot = slots.get(parser.currentName());
            JsonToken token = parser.nextToken();
            if (slot == null) {
                parser.skipChildren();
                continue;
            }
            missing--;
            int start = (int) parser.currentTokenLocation().getByteOffset();
            if (texts != null && token.isScalarValue()) {
                texts[slot] = token == JsonToken.VALUE_NULL ? null : parser.getText();
                continue;
            }
            if (token.isScalarValue()) {
                parser.finishToken();
            } else {
                parser.skipChildren();
            }
            int end = (int) parser.currentLocation().getByteOffset();
            if (texts != null) {
                texts[slot] = new String(row, start, end - start, StandardCharsets.UTF_8);
            } else if (slices != null) {
                slices[slot] = java.util.Arrays.copyOfRange(row, start, end);
            }
        }
    }
}
