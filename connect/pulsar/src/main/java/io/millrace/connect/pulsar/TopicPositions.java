package io.millrace.connect.pulsar;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.base.Json;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.pulsar.client.api.MessageIdAdv;
import org.apache.pulsar.client.api.TopicMessageId;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The newest message of each partition that is in the log, as {@code ledger:entry:index in its batch}. */
final class TopicPositions {
    private static final Logger LOG = LoggerFactory.getLogger(TopicPositions.class);
    private static final ObjectMapper JSON = Json.mapper();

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

    private final Map<String, Position> byPartition = new TreeMap<>();

    static TopicPositions parse(@Nullable String text) throws JsonProcessingException {
        TopicPositions positions = new TopicPositions();
        if (text != null) {
            JSON.readValue(text, new TypeReference<Map<String, String>>() {})
                    .forEach((partition, position) -> positions.byPartition.put(partition, Position.parse(position)));
        }
        return positions;
    }

    String text() {
        Map<String, String> texts = new TreeMap<>();
        byPartition.forEach((partition, position) -> texts.put(partition, position.text()));
        try {
            return JSON.writeValueAsString(texts);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Returns whether a message is not in the log yet, and from now on counts it as there. */
    boolean advance(String partition, MessageIdAdv id) {
        Position position = Position.of(id);
        Position newest = byPartition.get(partition);
        if (newest != null && position.compareTo(newest) <= 0) {
            return false;
        }
        byPartition.put(partition, position);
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
