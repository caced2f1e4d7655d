package io.millrace.connect.kafka;

import io.millrace.data.Limits;
import io.millrace.dataflow.DeadLetter;
import io.millrace.dataflow.DeadLetters;
import io.millrace.kafka.DeadLetterHeaders;
import io.millrace.kafka.InternalTopics;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.jspecify.annotations.Nullable;

/**
 * A topic of dead letters: key and value of an event are the original's bytes, its headers say the rest, as text.
 *
 * <pre>
 * topic, partition, offset   where the original is; no partition for a file; the topic alone for a row that it refused
 * timestamp                  when the original was written, milliseconds; not there if not known
 * reason                     why it could not be decoded, or was refused
 * pipeline                   who tried
 * </pre>
 *
 * <p>Connects when there is a first letter, and makes the topic if it is missing. Used by the commit thread.
 */
public final class DeadLetterTopic implements DeadLetters {
    /** The topic that all pipelines of a process share, so that there is one place to look. */
    public static final String DEFAULT_TOPIC = InternalTopics.DEAD_LETTERS;

    /** Twice the largest event that is decoded: what was too large for a decoder has to fit. */
    private static final String MAX_LETTER_BYTES = Integer.toString(2 * Limits.MAX_EVENT_BYTES);

    private static final Duration RETENTION = Duration.ofDays(30);
    private static final int NOT_KNOWN = -1;

    /** What is kept of a letter that the topic does not take as a whole. */
    private static final int KEPT_BYTES = 100_000;

    private final ClientProperties properties;
    private final String topic;
    private final String pipeline;
    private @Nullable Delivery delivery;

    /**
     * Letters of a pipeline.
     *
     * @param clientProperties settings of Kafka's clients, {@code bootstrap.servers} at least
     * @param topic the topic to write to
     * @param pipeline the pipeline's name
     */
    public DeadLetterTopic(Map<String, String> clientProperties, String topic, String pipeline) {
        this.properties = ClientProperties.of(clientProperties, "millrace-dead-letters");
        this.topic = topic;
        this.pipeline = pipeline;
    }

    /** Letters of a pipeline, to {@value #DEFAULT_TOPIC}. */
    public DeadLetterTopic(String bootstrapServers, String pipeline) {
        this(Map.of(ProducerConfig.BOOTSTRAP_SERVERS_CONFIG, bootstrapServers), DEFAULT_TOPIC, pipeline);
    }

    @Override
    public void accept(List<DeadLetter> letters) throws InterruptedException {
        if (letters.isEmpty()) {
            return;
        }
        Delivery opened = delivery;
        if (opened == null) {
            opened = open();
            delivery = opened;
        }
        for (DeadLetter letter : letters) {
            send(letter, opened);
        }
        opened.finish();
        List<DeadLetter> tooLarge = opened.takeRefused();
        for (DeadLetter letter : letters) {
            if (tooLarge.stream().anyMatch(refused -> refused.bytes() == letter.bytes())) {
                send(beginningOf(letter), opened);
            }
        }
        opened.finish();
    }

    private void send(DeadLetter letter, Delivery opened) throws InterruptedException {
        opened.send(new ProducerRecord<>(topic, null, null, letter.key(), letter.bytes(), headers(letter)));
    }

    /** What fits any topic; the reason says how much that is. */
    private static DeadLetter beginningOf(DeadLetter letter) {
        int kept = Math.min(KEPT_BYTES, letter.bytes().length);
        return new DeadLetter(
                Arrays.copyOf(letter.bytes(), kept),
                letter.origin(),
                letter.partition(),
                letter.offset(),
                letter.timestampMillis(),
                letter.reason() + " (the first " + kept + " of " + letter.bytes().length + " bytes are kept)");
    }

    private Delivery open() throws InterruptedException {
        BrokerRetries retries = BrokerRetries.atStart(properties, topic);
        try (TopicDirectory topics = new TopicDirectory(properties, retries)) {
            topics.create(new NewTopic(topic, Optional.of(1), Optional.empty())
                    .configs(Map.of(
                            TopicConfig.MAX_MESSAGE_BYTES_CONFIG,
                            MAX_LETTER_BYTES,
                            TopicConfig.RETENTION_MS_CONFIG,
                            Long.toString(RETENTION.toMillis()))));
        }
        return new Delivery(properties, topic, true);
    }

    private List<Header> headers(DeadLetter letter) {
        List<Header> headers = new ArrayList<>();
        add(headers, DeadLetterHeaders.TOPIC, letter.origin());
        if (letter.partition() != NOT_KNOWN) {
            add(headers, DeadLetterHeaders.PARTITION, Integer.toString(letter.partition()));
        }
        if (letter.offset() != NOT_KNOWN) {
            add(headers, DeadLetterHeaders.OFFSET, Long.toString(letter.offset()));
        }
        if (letter.timestampMillis() != Long.MIN_VALUE) {
            add(headers, DeadLetterHeaders.TIMESTAMP, Long.toString(letter.timestampMillis()));
        }
        add(headers, DeadLetterHeaders.REASON, letter.reason());
        add(headers, DeadLetterHeaders.PIPELINE, pipeline);
        if (letter.partition() != NOT_KNOWN) {
            add(headers, DeadLetterHeaders.REMEMBERED, "true");
        }
        return headers;
    }

    private static void add(List<Header> headers, String name, String text) {
        headers.add(new RecordHeader(name, text.getBytes(StandardCharsets.UTF_8)));
    }

    @Override
    public void close() {
        if (delivery != null) {
            delivery.close();
        }
    }
}
