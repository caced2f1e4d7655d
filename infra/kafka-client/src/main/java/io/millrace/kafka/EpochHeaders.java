package io.millrace.kafka;

import io.millrace.kafka.ServedFormat.EpochHeader;
import io.millrace.kafka.ServedFormat.Share;
import io.millrace.kafka.ServedFormat.TopicCount;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.Header;

/** Adds an {@link EpochHeader} to the rows of served tables in one transaction: the long form to the last row of each topic. */
public final class EpochHeaders {
    private final EpochHeader header;
    private final Header ofAnyRow;
    private final Header ofLastRow;

    /** By topic, the number of rows that are not marked yet. */
    private final Map<String, long[]> left = new HashMap<>();

    /**
     * @param rows by topic, how many the transaction has
     * @param before by topic, the last epoch in which the writer had rows for it
     */
    public EpochHeaders(String writer, long epoch, Map<String, Long> rows, Map<String, Long> before) {
        this(writer, epoch, rows, before, Map.of());
    }

    /** @param shares by topic that has other writers too */
    public EpochHeaders(
            String writer, long epoch, Map<String, Long> rows, Map<String, Long> before, Map<String, Share> shares) {
        List<TopicCount> counts = new ArrayList<>();
        rows.forEach((topic, count) ->
                counts.add(new TopicCount(topic, before.getOrDefault(topic, -1L), count, shares.get(topic))));
        ofAnyRow = new EpochHeader(writer, epoch).encode();
        header = new EpochHeader(writer, epoch, System.currentTimeMillis(), counts);
        ofLastRow = header.encode();
        rows.forEach((topic, count) -> left.put(topic, new long[] {count}));
    }

    /** The long form. */
    public EpochHeader header() {
        return header;
    }

    /** The short form. */
    public Header ofAnyRow() {
        return ofAnyRow;
    }

    /** Counts the next rows of a topic as marked, and returns the header for the last of them. */
    public Header ofLast(String topic, int rows) {
        long[] unmarked = Objects.requireNonNull(left.get(topic));
        unmarked[0] -= rows;
        return unmarked[0] == 0 ? ofLastRow : ofAnyRow;
    }

    /** A marked copy of the next row, with the header's time unless it has its own. The row itself may have to go into another attempt. */
    public ProducerRecord<byte[], byte[]> mark(ProducerRecord<byte[], byte[]> row) {
        Header[] own = row.headers().toArray();
        Header[] headers = Arrays.copyOf(own, own.length + 1);
        headers[own.length] = ofLast(row.topic(), 1);
        Long timestamp = Objects.requireNonNullElse(row.timestamp(), header.timeMillis());
        return new ProducerRecord<>(
                row.topic(), row.partition(), timestamp, row.key(), row.value(), Arrays.asList(headers));
    }
}
