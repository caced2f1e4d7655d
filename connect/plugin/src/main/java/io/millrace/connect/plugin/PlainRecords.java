package io.millrace.connect.plugin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.base.Json;
import io.millrace.connect.feed.FeedEvent;
import java.util.List;
import java.util.Map;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;

/** Each record is an event, its value as JSON. What is no object, such as a line of text, becomes the column {@code value}. */
final class PlainRecords {
    static final String TOPIC = "topic";

    private static final ObjectMapper JSON = Json.mapper();
    private final ConnectJson form = new ConnectJson();

    void add(SourceRecord record, List<FeedEvent> into) throws Exception {
        if (record.value() == null) {
            return; // a deletion, which a table without a key has no use for
        }
        Long time = record.timestamp();
        into.add(new FeedEvent(
                record.key() == null ? null : bytes(record.keySchema(), record.key()),
                bytes(record.valueSchema(), record.value()),
                time == null ? System.currentTimeMillis() : time,
                record.topic() == null ? Map.of() : Map.of(TOPIC, record.topic())));
    }

    private byte[] bytes(@Nullable Schema schema, Object value) throws Exception {
        JsonNode node = form.of(schema, value);
        return JSON.writeValueAsBytes(
                node.isObject() ? node : JSON.createObjectNode().set("value", node));
    }
}
