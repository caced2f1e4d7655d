package io.millrace.connect.kafka;

import io.millrace.base.Json;
import io.millrace.connect.feed.FeedEvent;
import io.millrace.connect.format.DecodeException;
import io.millrace.connect.format.Decoder;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.kafka.InternalTopics;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.Headers;
import org.jspecify.annotations.Nullable;

/** The schemas with which the values of a feed were written. They are stored beside its position, as a JSON array that only grows. */
final class FeedSchemas {
    private final ClientProperties properties;

    private final BrokerRetries retries;
    private final Map<Version, Decoder> decoders = new HashMap<>();

    private record Version(String topic, ByteBuffer number) {}

    /** For one reader. */
    FeedSchemas(ClientProperties properties, String table) {
        this.properties = properties;

        this.retries = BrokerRetries.whileReading(properties, table);
    }

    /** Returns the schema's number. */
    static int register(FeedWriter writer, String topic, String schema) throws InterruptedException {
        List<String> all = new ArrayList<>(parse(writer.read(key(topic))));
        if (!all.contains(schema)) {
            all.add(schema);
            var unused = writer.write(
                    Map.of(), Map.of(key(topic), Json.mapper().valueToTree(all).toString()));
            writer.awaitOwnWrites();
        }
        return all.indexOf(schema);
    }

    /** @param plain decodes events that name no schema */
    Decoder decoderOf(String topic, Headers headers, Decoder plain) {
        Header header = headers.lastHeader(FeedEvent.SCHEMA);
        if (header == null) {
            return plain;
        }
        return decoders.computeIfAbsent(
                new Version(topic, ByteBuffer.wrap(header.value())),
                version -> create(topic, Integer.parseInt(new String(header.value(), StandardCharsets.UTF_8)), plain));
    }

    private Decoder create(String topic, int number, Decoder plain) {
        List<String> all;
        try {
            all = parse(
                    retries.retry(() -> FeedWriter.read(properties, key(topic))).orElse(null));
        } catch (InterruptedException e) {
            throw TopicHistory.interrupted(e);
        }
        if (number >= all.size()) {
            throw damaged("lacks schema " + number + " of the events in '" + topic + "'", null);
        }
        try {
            return plain.forWriterSchema(all.get(number), all);
        } catch (DecodeException e) {
            return (bytes, from, to, into, rowEnd) -> {
                throw new DecodeException("the table cannot be read from the message's schema: " + e.getMessage());
            };
        }
    }

    private static String key(String topic) {
        return topic + " schemas";
    }

    private static List<String> parse(@Nullable String json) {
        try {
            return json == null ? List.of() : List.of(Json.mapper().readValue(json, String[].class));
        } catch (IOException e) {
            throw damaged("has an invalid list of schemas", e);
        }
    }

    private static MillraceException damaged(String what, @Nullable Throwable cause) {
        return new MillraceException(
                ErrorCode.DATA,
                "topic '" + InternalTopics.FEEDS + "' " + what,
                "Restore that topic from a backup.",
                cause);
    }
}
