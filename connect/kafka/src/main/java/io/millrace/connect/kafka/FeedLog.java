package io.millrace.connect.kafka;

import io.millrace.connect.feed.FeedEvent;
import io.millrace.connect.feed.FeedOutput;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.DeadLetter;
import io.millrace.kafka.CompactedTopic;
import io.millrace.kafka.InternalTopics;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * The topic of a feed. Events go into it in transactions, with where reading goes on behind them: that is the newest value of the
 * topic's name in the compacted topic {@value #POSITIONS}. Used by the thread of the feed.
 */
final class FeedLog implements FeedOutput, AutoCloseable {
    static final String POSITIONS = InternalTopics.FEEDS;

    /** What the numbers of writes count: they only go up, whoever writes. */
    private static final String LINEAGE = "feed";

    private static final int DELETED_AT_ONCE = 10_000;

    private final NewTopic topic;
    private final String table;
    private final ClientProperties properties;
    private final BrokerRetries retries;
    private final Transactions transactions;
    private final TransactionalTable written;
    private final DeadLetterTopic deadLetters;
    private long writes;
    private @Nullable Map<TopicPartition, Long> wholeFrom;

    FeedLog(NewTopic topic, String table, ClientProperties properties) {
        this.topic = topic;
        this.table = table;
        this.properties = properties;
        this.retries = BrokerRetries.whileWriting(properties, table);
        String writer = "millrace-feed-" + topic.name();
        this.transactions = new Transactions(properties, writer, LINEAGE, retries);
        this.written = new TransactionalTable(
                table, writer, new EpochMarkers(properties, retries, writer), new Refusals(properties, table));
        this.deadLetters = new DeadLetterTopic(properties.bootstrapServers(), "feed of " + table);
    }

    /**
     * Makes the topics that are missing, and ends what another process has begun to write.
     *
     * @return where to go on; null at the very first start
     */
    @Nullable
    String open() throws InterruptedException {
        try (TopicDirectory topics = new TopicDirectory(properties, retries)) {
            topics.create(topic);
            topics.create(CompactedTopic.newMarkerTopic(POSITIONS));
            topics.create(EpochMarkers.topic());
        }
        writes = transactions.takeOver(written);
        return retries.retry(() -> CompactedTopic.latest(properties.clients(), POSITIONS, key()))
                .map(position -> new String(position, StandardCharsets.UTF_8))
                .orElse(null);
    }

    @Override
    public void write(List<FeedEvent> events, @Nullable String position) throws InterruptedException {
        if (events.isEmpty() && position == null) {
            return;
        }
        List<ProducerRecord<byte[], byte[]>> records = new ArrayList<>(events.size() + 1);
        for (FeedEvent event : events) {
            ProducerRecord<byte[], byte[]> entry =
                    new ProducerRecord<>(topic.name(), null, event.timestampMillis(), event.key(), event.value());
            event.headers().forEach((name, text) -> entry.headers().add(name, text.getBytes(StandardCharsets.UTF_8)));
            records.add(entry);
        }
        if (position != null) {
            records.add(new ProducerRecord<>(POSITIONS, 0, key(), position.getBytes(StandardCharsets.UTF_8)));
        }
        try {
            transactions.commit(List.of(new Transactions.Part(written, ++writes, records, new ArrayList<>())));
        } catch (MillraceException e) {
            throw e.code() == ErrorCode.IN_USE ? fedByAnother(e) : e;
        }
        List<DeadLetter> refused = written.refusals().take();
        if (!refused.isEmpty()) {
            deadLetters.accept(refused);
        }
    }

    @Override
    public String beginWhole() throws InterruptedException {
        Map<TopicPartition, Long> ends = retries.retry(() -> {
            try (CompactedTopic rows = CompactedTopic.committed(properties.clients(), topic.name())) {
                return rows.endOffsets();
            }
        });
        wholeFrom = ends;
        return ends.entrySet().stream()
                .map(end -> end.getKey().partition() + ":" + end.getValue())
                .sorted()
                .collect(Collectors.joining(","));
    }

    /** @param begun where the partitions ended, as in {@code 0:1200,1:1180} */
    @Override
    public void continueWhole(String begun) {
        wholeFrom = Stream.of(begun.split(","))
                .map(end -> end.split(":"))
                .collect(Collectors.toMap(
                        end -> new TopicPartition(topic.name(), Integer.parseInt(end[0])),
                        end -> Long.parseLong(end[1])));
    }

    @Override
    public void endWhole() throws InterruptedException {
        Map<TopicPartition, Long> from = wholeFrom;
        if (from == null) {
            throw new IllegalStateException("nothing was begun");
        }
        List<byte[]> gone = retries.retry(() -> keysLastWrittenBefore(from));
        for (int done = 0; done < gone.size(); done += DELETED_AT_ONCE) {
            List<FeedEvent> deletions = new ArrayList<>();
            for (byte[] key : gone.subList(done, Math.min(gone.size(), done + DELETED_AT_ONCE))) {
                deletions.add(new FeedEvent(key, null, System.currentTimeMillis(), Map.of()));
            }
            write(deletions, null);
        }
        wholeFrom = null;
    }

    @SuppressWarnings("ByteBufferBackingArray") // each wraps a whole key
    private List<byte[]> keysLastWrittenBefore(Map<TopicPartition, Long> offsets) {
        Map<ByteBuffer, Boolean> isOlder = CompactedTopic.readAll(
                properties.clients(),
                topic.name(),
                row -> row.offset() < offsets.getOrDefault(new TopicPartition(row.topic(), row.partition()), 0L));
        return isOlder.entrySet().stream()
                .filter(Map.Entry::getValue)
                .map(key -> key.getKey().array())
                .toList();
    }

    private MillraceException fedByAnother(MillraceException cause) {
        return new MillraceException(
                        ErrorCode.IN_USE,
                        "another process feeds topic '" + topic.name() + "' now, on Kafka at "
                                + properties.bootstrapServers(),
                        "Stop one of the two, or give one of the tables another '" + FedOptions.TOPIC.key() + "'.",
                        cause)
                .with("table", table);
    }

    private byte[] key() {
        return topic.name().getBytes(StandardCharsets.UTF_8);
    }

    /** The broker, while it does not answer. */
    @Nullable
    String waitingFor() {
        return retries.waitingFor();
    }

    @Override
    public void close() {
        transactions.close();
        deadLetters.close();
    }
}
