package io.millrace.serve.browse;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.kafka.DeadLetterHeaders;
import java.util.regex.Pattern;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.Header;

/** A dead letter as its topic has it, see {@code DeadLetterTopic}. */
public record Letter(ConsumerRecord<byte[], byte[]> record) {
    private static final Pattern CUT = Pattern.compile("\\(the first \\d+ of \\d+ bytes are kept\\)$");

    /** Empty if it has no such header. */
    public String header(String name) {
        Header header = record.headers().lastHeader(name);
        return header == null || header.value() == null ? "" : new String(header.value(), UTF_8);
    }

    /** -1 if it has no such header. */
    long number(String name) {
        String text = header(name);
        return text.matches("\\d{1,18}") ? Long.parseLong(text) : -1;
    }

    /** Where it came from, or was to go: a topic, a file or a table. */
    public String origin() {
        return header(DeadLetterHeaders.TOPIC);
    }

    /** Whether it is an event of a topic, and so has a place to go back to. */
    public boolean isOfTopic() {
        return number(DeadLetterHeaders.PARTITION) >= 0 && number(DeadLetterHeaders.OFFSET) >= 0;
    }

    boolean isCut() {
        return CUT.matcher(header(DeadLetterHeaders.REASON)).find();
    }

    byte[] value() {
        return record.value() == null ? new byte[0] : record.value();
    }

    /** The same for all letters about one event: several pipelines may have failed at it, or one twice. */
    String event() {
        return isOfTopic()
                ? String.join(
                        "/",
                        origin(),
                        header(DeadLetterHeaders.PARTITION),
                        header(DeadLetterHeaders.OFFSET),
                        header(DeadLetterHeaders.TIMESTAMP))
                : record.topic() + "/" + record.partition() + "/" + record.offset() + "/" + record.timestamp();
    }
}
