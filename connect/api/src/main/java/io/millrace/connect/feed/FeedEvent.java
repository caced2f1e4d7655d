package io.millrace.connect.feed;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An event on its way into the log.
 *
 * @param key decides on the partition; events of one key keep their order. In a table with a primary key, its columns
 * @param value null deletes the key
 * @param timestampMillis when it happened
 * @param headers texts that columns with METADATA show
 */
public record FeedEvent(
        byte @Nullable [] key, byte @Nullable [] value, long timestampMillis, Map<String, String> headers) {
    public FeedEvent {
        headers = Map.copyOf(headers);
    }
}
