package io.millrace.connect.kafka;

import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;

/**
 * Marks the rows of served tables in one transaction. Kafka does not tell a consumer where a transaction ends, and hands it over
 * partition by partition; with these headers a reader knows when it has all of one.
 *
 * <pre>
 * millrace.epoch: 0b7e41aa 48213                                          every row: who writes, and the epoch
 * millrace.epoch: 0b7e41aa 48213 1767225600000 a:48210:12 b:48190:0       the last row of each topic
 * </pre>
 *
 * The long form adds the time and, for each served topic of the writer, the last epoch that wrote to it before (-1 if none has) and
 * how many rows this transaction has for it.
 */
final class EpochHeaders {
    static final String NAME = "millrace.epoch";

    private final Header ofAnyRow;
    private final Header ofLastRow;
    private final Map<String, Long> left;

    /**
     * @param rows by topic, how many the transaction has
     * @param before by topic, the last epoch in which the writer had rows for it
     */
    EpochHeaders(String writer, long epoch, Map<String, Long> rows, Map<String, Long> before) {
        StringBuilder text = new StringBuilder(writer).append(' ').append(epoch);
        ofAnyRow = header(text);
        text.append(' ').append(System.currentTimeMillis());
        rows.forEach((topic, count) -> text.append(" " + topic + ":" + before.getOrDefault(topic, -1L) + ":" + count));
        ofLastRow = header(text);
        left = new HashMap<>(rows);
    }

    private static Header header(StringBuilder text) {
        return new RecordHeader(NAME, text.toString().getBytes(StandardCharsets.US_ASCII));
    }

    /** A marked copy of the next row: the row itself may have to go into another attempt. */
    ProducerRecord<byte[], byte[]> mark(ProducerRecord<byte[], byte[]> row) {
        ProducerRecord<byte[], byte[]> marked = new ProducerRecord<>(
                row.topic(), row.partition(), row.timestamp(), row.key(), row.value(), row.headers());
        marked.headers().add(left.merge(row.topic(), -1L, Long::sum) == 0 ? ofLastRow : ofAnyRow);
        return marked;
    }
}
