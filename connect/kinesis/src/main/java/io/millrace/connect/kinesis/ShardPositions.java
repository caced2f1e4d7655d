package io.millrace.connect.kinesis;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.base.Json;
import java.math.BigInteger;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.kinesis.model.GetShardIteratorRequest;
import software.amazon.awssdk.services.kinesis.model.SequenceNumberRange;
import software.amazon.awssdk.services.kinesis.model.Shard;
import software.amazon.awssdk.services.kinesis.model.ShardIteratorType;

/**
 * Where each shard goes on: behind the record of a sequence number, at a time ({@code from 1735000000000}) before its first record was
 * read, or nowhere, since it has ended. A shard ends when the stream is divided anew; those that follow it begin with what comes after.
 *
 * <p>Shard ids repeat in a stream that is created again under the same name. So the entry {@code start of SHARD} has the shard's first
 * sequence number, which does not. The entry {@code time of SHARD} has a time up to which its records have been read, or were not wanted.
 * Positions of older releases lack these entries.
 */
final class ShardPositions {
    private static final ObjectMapper JSON = Json.mapper();
    private static final String FROM = "from ";
    private static final String ENDED = "ended";
    private static final String START_OF = "start of ";
    private static final String TIME_OF = "time of ";

    /** Times are rounded down to this, so that an idle stream's position rarely changes. */
    private static final long TIME_STEP_MILLIS = TimeUnit.MINUTES.toMillis(10);

    private final Map<String, String> byShard;

    private ShardPositions(Map<String, String> byShard) {
        this.byShard = byShard;
    }

    static ShardPositions parse(@Nullable String text) throws JsonProcessingException {
        return new ShardPositions(
                text == null ? new TreeMap<>() : JSON.readValue(text, new TypeReference<TreeMap<String, String>>() {}));
    }

    String text() {
        return Json.text(byShard);
    }

    boolean isEmpty() {
        return byShard.isEmpty();
    }

    /**
     * Takes in what shards there are now, and forgets those whose records are gone.
     *
     * @param beginMillis from when on new ones are read
     */
    void update(List<Shard> shards, long beginMillis, long nowMillis) {
        String oldest = Long.toString(Math.min(nowMillis, readUntilMillis()));
        Map<String, String> before = Map.copyOf(byShard);
        byShard.clear();
        for (Shard shard : shards) {
            byShard.put(shard.shardId(), before.getOrDefault(shard.shardId(), FROM + beginMillis));
            byShard.put(START_OF + shard.shardId(), shard.sequenceNumberRange().startingSequenceNumber());
            byShard.put(TIME_OF + shard.shardId(), before.getOrDefault(TIME_OF + shard.shardId(), oldest));
        }
    }

    /** No unread record is older than this, except for those from before the first start; Long.MAX_VALUE if that is not known. */
    long readUntilMillis() {
        return byShard.entrySet().stream()
                .filter(entry -> entry.getKey().startsWith(TIME_OF)
                        && !hasEnded(entry.getKey().substring(TIME_OF.length())))
                .mapToLong(entry -> Long.parseLong(entry.getValue()))
                .min()
                .orElse(Long.MAX_VALUE);
    }

    void readUntil(String shard, long millis) {
        byShard.computeIfPresent(
                TIME_OF + shard,
                (key, before) -> Long.toString(Math.max(Long.parseLong(before), millis - millis % TIME_STEP_MILLIS)));
    }

    /** After a gap, the next one is measured from now. */
    void resetTimes() {
        byShard.keySet().removeIf(key -> key.startsWith(TIME_OF));
    }

    /**
     * Whether these positions are of another shard with the same id.
     *
     * @param takesRecords asked only about a shard that has ended here and is listed as open
     */
    boolean isReplaced(Shard shard, Predicate<Shard> takesRecords) {
        String position = byShard.get(shard.shardId());
        if (position == null) {
            return false;
        }
        SequenceNumberRange range = shard.sequenceNumberRange();
        String start = byShard.get(START_OF + shard.shardId());
        if (start != null && !start.equals(range.startingSequenceNumber())) {
            return true;
        } else if (position.equals(ENDED)) {
            return range.endingSequenceNumber() == null && takesRecords.test(shard);
        }
        return start == null
                && !position.startsWith(FROM)
                && new BigInteger(position).compareTo(new BigInteger(range.startingSequenceNumber())) < 0;
    }

    void clear() {
        byShard.clear();
    }

    /** Whether it is the turn of this shard: it has not ended, and those before it have. */
    boolean isOpen(Shard shard) {
        return !ENDED.equals(byShard.get(shard.shardId()))
                && hasEnded(shard.parentShardId())
                && hasEnded(shard.adjacentParentShardId());
    }

    private boolean hasEnded(@Nullable String shard) {
        String position = shard == null ? null : byShard.get(shard);
        return position == null || position.equals(ENDED);
    }

    void read(String shard, String sequenceNumber) {
        byShard.put(shard, sequenceNumber);
    }

    void end(String shard) {
        byShard.put(shard, ENDED);
    }

    GetShardIteratorRequest.Builder iterator(String shard) {
        GetShardIteratorRequest.Builder request =
                GetShardIteratorRequest.builder().shardId(shard);
        String position = String.valueOf(byShard.get(shard));
        if (!position.startsWith(FROM)) {
            return request.shardIteratorType(ShardIteratorType.AFTER_SEQUENCE_NUMBER)
                    .startingSequenceNumber(position);
        }
        long millis = Long.parseLong(position.substring(FROM.length()));
        return millis == 0
                ? request.shardIteratorType(ShardIteratorType.TRIM_HORIZON)
                : request.shardIteratorType(ShardIteratorType.AT_TIMESTAMP).timestamp(Instant.ofEpochMilli(millis));
    }
}
