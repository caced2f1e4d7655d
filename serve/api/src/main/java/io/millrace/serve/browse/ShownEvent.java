package io.millrace.serve.browse;

import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/** An event of a topic for people; one without a value deletes its key. */
public record ShownEvent(
        int partition,
        long offset,
        long timestampMillis,
        @Nullable Shown key,
        @Nullable Shown value,
        Map<String, String> headers) {
    public static ShownEvent of(ConsumerRecord<byte[], byte[]> record, Function<byte[], Shown> decoder) {
        Map<String, String> headers = new LinkedHashMap<>();
        for (Header header : record.headers()) {
            headers.merge(
                    header.key(),
                    header.value() == null ? "" : Shown.of(header.value()).text(),
                    (one, other) -> one + ", " + other);
        }
        return new ShownEvent(
                record.partition(),
                record.offset(),
                record.timestamp(),
                record.key() == null ? null : decoder.apply(record.key()),
                record.value() == null ? null : decoder.apply(record.value()),
                headers);
    }

    /** Whether key, value or a header has this text, in any case. */
    public boolean contains(String text) {
        String wanted = text.toLowerCase(Locale.ROOT);
        return wanted.isEmpty()
                || Stream.concat(
                                Stream.of(key, value).filter(Objects::nonNull).map(Shown::text),
                                headers.values().stream())
                        .anyMatch(part -> part.toLowerCase(Locale.ROOT).contains(wanted));
    }
}
