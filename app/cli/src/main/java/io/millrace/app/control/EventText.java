package io.millrace.app.control;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.base.Json;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.HexFormat;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/** Events as lines of text. */
final class EventText {
    private static final ObjectMapper JSON = Json.mapper();

    private EventText() {}

    /** The value alone; one without a value, which deletes its key, is {@code null}. */
    static String value(ConsumerRecord<byte[], byte[]> event) {
        return String.valueOf(text(event.value()));
    }

    /** The event with its place, as one JSON object. */
    static String json(ConsumerRecord<byte[], byte[]> event) {
        ObjectNode object = JSON.createObjectNode()
                .put("partition", event.partition())
                .put("offset", event.offset())
                .put("time", Instant.ofEpochMilli(event.timestamp()).toString())
                .put("key", text(event.key()))
                .put("value", text(event.value()));
        ObjectNode headers = object.putObject("headers");
        for (Header header : event.headers()) {
            headers.put(header.key(), text(header.value()));
        }
        return object.toString();
    }

    /** Bytes that are no UTF-8 text are written as {@code 0x} and their hexadecimal digits. */
    private static @Nullable String text(byte @Nullable [] bytes) {
        if (bytes == null) {
            return null;
        }
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes))
                    .toString();
        } catch (CharacterCodingException e) {
            return "0x" + HexFormat.of().formatHex(bytes);
        }
    }
}
