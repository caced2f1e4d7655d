package io.millrace.connect.plugin;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.util.TokenBuffer;
import io.millrace.base.Json;
import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.kafka.connect.storage.OffsetStorageReader;
import org.jspecify.annotations.Nullable;

/**
 * How far a plugin has read, by its own partitions. Kept as a list of pairs in JSON, which is what a plugin's offsets may be made of:
 *
 * <pre>
 * [[{"server":"shop"},{"lsn":24023128,"ts_usec":1768...}]]
 * </pre>
 *
 * <p>Numbers come back as {@code Long}, as they do in Connect.
 */
public final class PluginOffsets implements OffsetStorageReader {
    private static final ObjectMapper JSON = Json.mapper();
    private static final ObjectReader MAPS =
            JSON.readerForMapOf(Object.class).with(DeserializationFeature.USE_LONG_FOR_INTS);

    private final Map<Map<String, Object>, Map<String, Object>> offsets = new LinkedHashMap<>();

    /** @param position what {@link #position} has given; null for a plugin that has read nothing yet */
    public static PluginOffsets of(@Nullable String position) throws JsonProcessingException {
        PluginOffsets read = new PluginOffsets();
        if (position != null) {
            JSON.readTree(position).forEach(pair -> read.offsets.put(normalize(pair.get(0)), normalize(pair.get(1))));
        }
        return read;
    }

    /** As it comes back: a partition that is asked for must be equal to the one that was given. */
    public void put(Map<String, ?> partition, Map<String, ?> offset) {
        offsets.put(normalize(partition), normalize(offset));
    }

    /** Copies a map or a JSON object, with every integer as a {@code Long}. */
    private static Map<String, Object> normalize(Object map) {
        try (TokenBuffer tokens = new TokenBuffer(JSON, false)) {
            JSON.writeValue(tokens, map);
            return MAPS.readValue(tokens.asParser());
        } catch (IOException e) {
            throw new IllegalArgumentException("A partition or offset of a plugin is not a JSON object", e);
        }
    }

    /** All of it as text. */
    public String position() throws JsonProcessingException {
        ArrayNode pairs = JSON.createArrayNode();
        offsets.forEach((partition, offset) ->
                pairs.addArray().add(JSON.valueToTree(partition)).add(JSON.valueToTree(offset)));
        return JSON.writeValueAsString(pairs);
    }

    @Override
    public <T> @Nullable Map<String, Object> offset(Map<String, T> partition) {
        return offsets.get(normalize(partition));
    }

    @Override
    public <T> Map<Map<String, T>, Map<String, Object>> offsets(Collection<Map<String, T>> partitions) {
        Map<Map<String, T>, Map<String, Object>> found = new HashMap<>();
        for (Map<String, T> partition : partitions) {
            found.put(partition, offset(partition));
        }
        return found;
    }
}
