package io.millrace.connect.pulsar;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.base.Json;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.MessageId;
import org.apache.pulsar.client.api.MessageIdAdv;
import org.apache.pulsar.client.api.TopicMessageId;
import org.apache.pulsar.client.impl.MessageIdImpl;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The newest message of each partition that is in the log, as {@code ledger:entry:index in its batch}. If its producer numbers messages
 * consecutively, the entry {@code producer of PARTITION} has its sequence id, a space and the producer's name.
 */
final class TopicPositions {
    private static final Logger LOG = LoggerFactory.getLogger(TopicPositions.class);
    private static final ObjectMapper JSON = Json.mapper();

    private static final String PRODUCER_OF = "producer of ";

    private record Position(long ledger, long entry, int index) implements Comparable<Position> {
        static Position of(MessageIdAdv id) {
            return new Position(id.getLedgerId(), id.getEntryId(), Math.max(0, id.getBatchIndex()));
        }

        static Position parse(String text) {
            String[] parts = text.split(":");
            return new Position(Long.parseLong(parts[0]), Long.parseLong(parts[1]), Integer.parseInt(parts[2]));
        }

        String text() {
            return ledger + ":" + entry + ":" + index;
        }

        @Override
        public int compareTo(Position other) {
            int order = Long.compare(ledger, other.ledger);
            order = order != 0 ? order : Long.compare(entry, other.entry);
            return order != 0 ? order : Integer.compare(index, other.index);
        }
    }

    /** A message by its producer's numbering. */
    record Sequence(String producer, long id) {
        static Sequence of(Message<?> message) {
            return new Sequence(String.valueOf(message.getProducerName()), message.getSequenceId());
        }
    }

    private final Map<String, Position> byPartition = new TreeMap<>();
    private final Map<String, Sequence> consecutive = new TreeMap<>();
    private final Map<String, Sequence> previous = new HashMap<>();

    static TopicPositions parse(@Nullable String text) throws JsonProcessingException {
        TopicPositions positions = new TopicPositions();
        if (text != null) {
            JSON.readValue(text, new TypeReference<Map<String, String>>() {}).forEach(positions::put);
        }
        return positions;
    }

    private void put(String key, String value) {
        if (key.startsWith(PRODUCER_OF)) {
            String[] parts = value.split(" ", 2);
            consecutive.put(key.substring(PRODUCER_OF.length()), new Sequence(parts[1], Long.parseLong(parts[0])));
        } else {
            byPartition.put(key, Position.parse(value));
        }
    }

    /** The entry of the newest message; null if the partition is read from wherever the subscription is. */
    @Nullable
    MessageId entryOf(String partition) {
        Position newest = byPartition.get(partition);
        return newest == null ? null : new MessageIdImpl(newest.ledger(), newest.entry(), -1);
    }

    void beginWithOldest(String partition) {
        byPartition.put(partition, Position.of((MessageIdAdv) MessageId.earliest));
    }

    /** The newest message of a producer that numbers them consecutively; null if there is none. */
    @Nullable
    Sequence sequenceOf(String partition) {
        return consecutive.get(partition);
    }

    /** Whether there is a message with this id, and it is not in the log. */
    boolean isUnread(String partition, MessageId id) {
        Position position = Position.of((MessageIdAdv) id);
        Position newest = byPartition.get(partition);
        return position.entry() >= 0 && (newest == null || position.compareTo(newest) > 0);
    }

    String text() {
        Map<String, String> texts = new TreeMap<>();
        consecutive.forEach((partition, last) -> texts.put(PRODUCER_OF + partition, last.id() + " " + last.producer()));
        byPartition.forEach((partition, position) -> texts.put(partition, position.text()));
        return Json.text(texts);
    }

    /** Returns whether a message is not in the log yet, and from now on counts it as there. */
    boolean advance(String partition, Message<?> message) {
        Position position = Position.of((MessageIdAdv) message.getMessageId());
        Position newest = byPartition.get(partition);
        if (newest != null && position.compareTo(newest) <= 0) {
            return false;
        }
        byPartition.put(partition, position);
        Sequence now = Sequence.of(message);
        Sequence before = new Sequence(now.producer(), now.id() - 1);
        Sequence known = consecutive.get(partition);
        if (before.equals(previous.put(partition, now)) || before.equals(known)) {
            consecutive.put(partition, now);
        } else if (known != null && known.producer().equals(now.producer())) {
            consecutive.remove(partition);
        }
        return true;
    }

    /** Ids rise for as long as a cluster lives. Where the last one is older than what was read, it has been set up anew. */
    void forgetReplaced(List<TopicMessageId> last) {
        for (TopicMessageId id : last) {
            MessageIdAdv newest = (MessageIdAdv) id;
            Position known = byPartition.get(id.getOwnerTopic());
            if (known != null
                    && new Position(newest.getLedgerId(), newest.getEntryId(), Integer.MAX_VALUE).compareTo(known)
                            < 0) {
                LOG.warn(
                        "Topic {} is not the one that was read before: it is read from its beginning.",
                        id.getOwnerTopic());
                byPartition.remove(id.getOwnerTopic());
            }
        }
    }
}
