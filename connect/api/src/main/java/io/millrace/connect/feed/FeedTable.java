package io.millrace.connect.feed;

import java.util.Map;
import java.util.function.Supplier;

/**
 * What a table says about its feed.
 *
 * @param feed makes the feed, when the first pipeline needs it and again after a failure
 * @param isKeyed whether an event is the newest state of its key, as in {@code upsert-kafka}: the log then keeps the newest of each
 *     key for ever. Else it keeps all for a time
 * @param format the options by which Kafka's connector decodes the events: {@code format}, or {@code key.format} and
 *     {@code value.format}, with theirs
 */
public record FeedTable(Supplier<Feed> feed, boolean isKeyed, Map<String, String> format) {
    public FeedTable {
        format = Map.copyOf(format);
    }
}
