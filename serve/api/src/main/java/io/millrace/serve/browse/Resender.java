package io.millrace.serve.browse;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.kafka.DeadLetterHeaders;
import io.millrace.kafka.InternalTopics;
import io.millrace.kafka.TopicFollower;
import io.millrace.serve.log.EventWriter;
import io.millrace.serve.log.ExactJson;
import io.millrace.serve.log.LogAnswers;
import io.millrace.serve.log.TopicReaders;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.jspecify.annotations.Nullable;

/** Sends dead letters again, each event once. The topic {@value #TOPIC} remembers which, for as long as letters are kept. */
public final class Resender {
    static final String TOPIC = InternalTopics.RESENT_DEAD_LETTERS;

    private static final Map<String, String> SETTINGS =
            Map.of("retention.ms", String.valueOf(TimeUnit.DAYS.toMillis(40)));

    private final TopicFollower follower;
    private final EventWriter writer;
    private final TopicReaders readers;
    private final Map<String, Resent> resent = new ConcurrentHashMap<>();
    private final Object loading = new Object();
    private @Nullable CompletableFuture<Void> loaded;

    /** Who has sent an event again, and where it is now. */
    public record Resent(String by, long atMillis, String topic, int partition, long offset) {}

    /** @param left letters that were not sent, by the reason */
    public record Outcome(List<Resent> sent, Map<String, Integer> left) {}

    public Resender(TopicFollower follower, EventWriter writer, TopicReaders readers) {
        this.follower = follower;
        this.writer = writer;
        this.readers = readers;
    }

    /** Null if the letter's event has not been sent again. */
    public @Nullable Resent find(Letter letter) {
        LogAnswers.await(load(), "say which letters were sent again");
        return resent.get(letter.event());
    }

    private CompletableFuture<Void> load() {
        synchronized (loading) {
            if (loaded == null) {
                follower.follow(TOPIC, this::remember);
                loaded = follower.current(List.of(TOPIC));
            }
            return loaded;
        }
    }

    private void remember(ConsumerRecord<byte[], byte[]> record) {
        JsonNode mark = ExactJson.tree(record.value());
        if (record.key() != null) {
            resent.put(
                    new String(record.key(), UTF_8),
                    new Resent(
                            mark.path("by").asText(),
                            mark.path("atMillis").asLong(),
                            mark.path("topic").asText(),
                            mark.path("partition").asInt(),
                            mark.path("offset").asLong()));
        }
    }

    /**
     * Sends letters in their order, with the key, the headers and the partition of the original event.
     *
     * @param to another topic than the one they came from; null for that one
     * @param edit makes the new value of the old one
     */
    public synchronized Outcome send(List<Letter> letters, @Nullable String to, UnaryOperator<byte[]> edit, String by) {
        LogAnswers.await(
                load().thenCompose(done -> follower.current(List.of(TOPIC))), "say which letters were sent again");
        Outcome outcome = new Outcome(new ArrayList<>(), new TreeMap<>());
        Set<String> topics = writer.topicNames();
        for (Letter letter : letters) {
            String topic = to == null ? letter.origin() : to;
            boolean isNew = !resent.containsKey(letter.event());
            Original original = isNew && letter.isOfTopic() && topics.contains(letter.origin())
                    ? original(letter)
                    : Original.ELSEWHERE;
            ConsumerRecord<byte[], byte[]> event = original.event();
            String obstacle = null;
            if (!isNew) {
                obstacle = "it has been sent again already";
            } else if (to == null && !original.wasHere()) {
                obstacle = "it did not come from a topic of this log: name one to send it to";
            } else if (letter.isCut() && event == null) {
                obstacle = "only its beginning was kept, and the original is gone";
            }
            if (obstacle != null) {
                outcome.left().merge(obstacle, 1, Integer::sum);
                continue;
            }
            byte[] value = edit.apply(letter.isCut() ? event.value() : letter.value());
            Integer partition = original.wasHere() && topic.equals(letter.origin())
                    ? Integer.valueOf((int) letter.number(DeadLetterHeaders.PARTITION))
                    : null;
            outcome.sent()
                    .add(write(
                            letter,
                            new ProducerRecord<>(
                                    topic,
                                    partition,
                                    letter.record().key(),
                                    value,
                                    headers(letter, event, partition != null)),
                            by));
        }
        return outcome;
    }

    /**
     * In its own topic, an event names its original, so that only the pipelines in which that has failed take it. An event that fails again keeps
     * naming the first one.
     */
    private static Headers headers(
            Letter letter, @Nullable ConsumerRecord<byte[], byte[]> event, boolean isOwnPartition) {
        Headers headers =
                new RecordHeaders(event == null ? null : event.headers().toArray());
        if (!isOwnPartition) {
            headers.remove(DeadLetterHeaders.RESENT);
        } else if (headers.lastHeader(DeadLetterHeaders.RESENT) == null
                && letter.record().headers().lastHeader(DeadLetterHeaders.REMEMBERED) != null) {
            headers.add(
                    DeadLetterHeaders.RESENT,
                    Long.toString(letter.number(DeadLetterHeaders.OFFSET)).getBytes(UTF_8));
        }
        return headers;
    }

    private Resent write(Letter letter, ProducerRecord<byte[], byte[]> event, String by) {
        writer.create(TOPIC, SETTINGS);
        EventWriter.Position place = writer.send(event.topic(), List.of(event)).get(0);
        Resent mark = new Resent(by, System.currentTimeMillis(), event.topic(), place.partition(), place.offset());
        resent.put(letter.event(), mark);
        writer.write(TOPIC, List.of(new EventWriter.Event(letter.event().getBytes(UTF_8), ExactJson.bytes(mark))));
        return mark;
    }

    /**
     * @param wasHere false if the topic of that name here is not the one that was read: tables can name other brokers
     * @param event null if the topic has dropped it
     */
    private record Original(boolean wasHere, @Nullable ConsumerRecord<byte[], byte[]> event) {
        static final Original ELSEWHERE = new Original(false, null);
    }

    private Original original(Letter letter) {
        int partition = (int) letter.number(DeadLetterHeaders.PARTITION);
        long offset = letter.number(DeadLetterHeaders.OFFSET);
        return readers.read(letter.origin(), reader -> {
            if (offset >= reader.ends().getOrDefault(partition, 0L)) {
                return Original.ELSEWHERE;
            }
            List<ConsumerRecord<byte[], byte[]>> found = new ArrayList<>();
            reader.scan(partition, offset, offset + 1, found::add);
            if (found.isEmpty()) {
                return new Original(true, null);
            }
            ConsumerRecord<byte[], byte[]> event = found.get(0);
            boolean isSame = event.timestamp() == letter.number(DeadLetterHeaders.TIMESTAMP)
                    || Arrays.equals(event.value(), letter.value());
            return isSame ? new Original(true, event) : Original.ELSEWHERE;
        });
    }
}
