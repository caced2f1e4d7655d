package io.millrace.connect.kinesis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.connect.TableOptions;
import io.millrace.connect.feed.FeedEvent;
import io.millrace.connect.feed.FeedOutput;
import io.millrace.connect.format.ByteSink;
import io.millrace.testkit.RecordedSplits;
import io.millrace.testkit.TestRows;
import java.lang.reflect.Proxy;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.core.SdkBytes;
import software.amazon.awssdk.services.kinesis.KinesisClient;
import software.amazon.awssdk.services.kinesis.model.DescribeStreamSummaryRequest;
import software.amazon.awssdk.services.kinesis.model.DescribeStreamSummaryResponse;
import software.amazon.awssdk.services.kinesis.model.GetRecordsRequest;
import software.amazon.awssdk.services.kinesis.model.GetRecordsResponse;
import software.amazon.awssdk.services.kinesis.model.GetShardIteratorRequest;
import software.amazon.awssdk.services.kinesis.model.GetShardIteratorResponse;
import software.amazon.awssdk.services.kinesis.model.ListShardsRequest;
import software.amazon.awssdk.services.kinesis.model.ListShardsResponse;
import software.amazon.awssdk.services.kinesis.model.Record;
import software.amazon.awssdk.services.kinesis.model.Shard;

/** Resharding and a recreated stream, against a fake client. */
class KinesisFeedTest {
    private static final BigInteger MIDDLE = BigInteger.ONE.shiftLeft(127);
    /** Partition keys whose MD5 is in the lower and in the upper half. */
    private static final String LOW = "a";

    private static final String HIGH = "b";

    private final FakeStream stream = new FakeStream();
    private final List<String> values = new ArrayList<>();
    private final List<String> gaps = new ArrayList<>();
    private @Nullable String position;

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aPartThatTheKplSendsAgainIsReadOnce(boolean isStrayReadFirst) throws Exception {
        stream.split("100");
        stream.add(0, 0, "a", aggregate(LOW, "in", HIGH, "stray", HIGH, "stray", HIGH, "never resent"));
        stream.add(1, 100, HIGH, bytes("stray"));
        stream.add(1, 200, "a", aggregate(HIGH, "stray", HIGH, "other"));
        stream.add(1, 300, HIGH, bytes("stray")); // sent a third time by the application
        if (!isStrayReadFirst) {
            Collections.reverse(stream.shards);
        }
        read();
        assertThat(values).containsExactlyInAnyOrder("in", "stray", "stray", "stray", "never resent", "other");
    }

    @Test
    void equalRecordsThatAreNoResendsAreAllRead() throws Exception {
        stream.split("100");
        stream.add(1, 0, HIGH, bytes("earlier"));
        stream.add(0, 10_000, "a", aggregate(LOW, "in", HIGH, "earlier", HIGH, "later"));
        stream.add(0, 10_000, "c", aggregate("c", "first", HIGH, "of another aggregator"));
        stream.add(1, 10_100, HIGH, bytes("of another aggregator"));
        stream.add(1, 900_000, HIGH, bytes("later"));
        read();
        assertThat(values).hasSize(8);
    }

    @ParameterizedTest
    @CsvSource({"true, 200, false", "true, 100, false", "false, 200, false", "true, 200, true", "false, 200, true"})
    void aStreamThatIsCreatedAgainIsReadFromItsBeginning(boolean hadEnded, String newStart, boolean isOldPosition)
            throws Exception {
        stream.split("100");
        stream.add(0, 0, LOW, bytes("old"));
        if (hadEnded) {
            stream.ended.add("0");
        }
        read();
        read(); // the list does not say yet that the shard has ended
        assertThat(values).containsExactly("old");
        if (isOldPosition) {
            position = "{\"0\":\"" + (hadEnded ? "ended" : "100") + "\",\"1\":\"from 0\"}";
        }
        stream.split(newStart);
        stream.add(0, 0, LOW, bytes("new"));
        read();
        read();
        assertThat(values).containsExactly("old", "new");
        assertThat(gaps).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({"23, 0", "47, 0", "49, 1"})
    void aStopThatOutlastsTheRetentionIsOneGap(int stoppedHours, int expectedGaps) {
        stream.split("100");
        stream.add(0, 0, LOW, bytes("new"));
        long stoppedMillis = System.currentTimeMillis() - TimeUnit.HOURS.toMillis(stoppedHours);
        position = "{\"0\":\"from 0\",\"time of 0\":\"" + stoppedMillis + "\"}";

        read();
        read();

        assertThat(values).containsExactly("new");
        assertThat(gaps).hasSize(expectedGaps);
    }

    /** Runs a feed from the last position until each shard has had nothing more to give. */
    private void read() {
        Map<String, String> given = Map.of(
                "connector",
                "kinesis",
                "stream.arn",
                "arn:aws:kinesis:us-east-1:000000000000:stream/s",
                "source.init.position",
                "TRIM_HORIZON",
                "source.reader.empty-records-fetch-interval",
                "1 ms");
        TableOptions options = new TableOptions(RecordedSplits.table(TestRows.rowType("body STRING"), given));
        FeedOutput output = (FeedOutput) Proxy.newProxyInstance(
                FeedOutput.class.getClassLoader(), new Class<?>[] {FeedOutput.class}, (self, method, arguments) -> {
                    if (arguments[0] instanceof String gap) {
                        gaps.add(gap);
                        return null;
                    }
                    ((List<?>) arguments[0])
                            .forEach(event ->
                                    values.add(new String(((FeedEvent) event).value(), StandardCharsets.UTF_8)));
                    position = (String) arguments[1];
                    return null;
                });
        stream.emptyAnswers.set(0);
        KinesisFeed feed = new KinesisFeed(StreamOptions.read(options), ReadOptions.read(options), () -> stream);
        assertThatThrownBy(() -> feed.run(position, output)).isInstanceOf(CancellationException.class);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    /** @param parts partition keys and values in turn */
    private static byte[] aggregate(String... parts) throws Exception {
        ByteSink message = new ByteSink();
        for (int i = 0; i < parts.length; i += 2) {
            int length = parts[i + 1].length();
            message.put(new byte[] {0x0A, (byte) parts[i].length()});
            message.putAscii(parts[i]);
            message.put(new byte[] {0x1A, (byte) (4 + length), 0x08, (byte) (i / 2), 0x1A, (byte) length});
            message.putAscii(parts[i + 1]);
        }
        ByteSink record = new ByteSink();
        record.put(new byte[] {(byte) 0xF3, (byte) 0x89, (byte) 0x9A, (byte) 0xC2});
        record.put(message.toByteArray());
        record.put(MessageDigest.getInstance("MD5").digest(message.toByteArray()));
        return record.toByteArray();
    }

    /** Two shards, with the halves of the hash keys. An iterator is the shard and the least sequence number to give. */
    private static final class FakeStream implements KinesisClient {
        final List<Shard> shards = new ArrayList<>();
        final Set<String> ended = new HashSet<>();
        final AtomicInteger emptyAnswers = new AtomicInteger();
        private final List<List<Record>> records = List.of(new ArrayList<>(), new ArrayList<>());
        private long sequenceNumber;

        /** Recreates the stream. */
        void split(String start) {
            shards.clear();
            ended.clear();
            records.forEach(List::clear);
            sequenceNumber = Long.parseLong(start);
            for (int i = 0; i < 2; i++) {
                BigInteger first = MIDDLE.multiply(BigInteger.valueOf(i));
                shards.add(Shard.builder()
                        .shardId(String.valueOf(i))
                        .hashKeyRange(range -> range.startingHashKey(first.toString())
                                .endingHashKey(first.add(MIDDLE)
                                        .subtract(BigInteger.ONE)
                                        .toString()))
                        .sequenceNumberRange(range -> range.startingSequenceNumber(start))
                        .build());
            }
        }

        void add(int shard, long arrivalMillis, String key, byte[] data) {
            records.get(shard)
                    .add(Record.builder()
                            .sequenceNumber(String.valueOf(sequenceNumber++))
                            .approximateArrivalTimestamp(Instant.ofEpochMilli(arrivalMillis))
                            .partitionKey(key)
                            .data(SdkBytes.fromByteArray(data))
                            .build());
        }

        @Override
        public ListShardsResponse listShards(ListShardsRequest request) {
            return ListShardsResponse.builder().shards(shards).build();
        }

        @Override
        public GetShardIteratorResponse getShardIterator(GetShardIteratorRequest request) {
            long from = switch (request.shardIteratorType()) {
                case LATEST -> sequenceNumber;
                case AFTER_SEQUENCE_NUMBER -> {
                    long after = Long.parseLong(request.startingSequenceNumber());
                    assertThat(records.get(Integer.parseInt(request.shardId())))
                            .as("the shard of that sequence number")
                            .anyMatch(record -> record.sequenceNumber().equals(request.startingSequenceNumber()));
                    yield after + 1;
                }
                default -> 0;
            };
            return GetShardIteratorResponse.builder()
                    .shardIterator(request.shardId() + " " + from)
                    .build();
        }

        @Override
        public GetRecordsResponse getRecords(GetRecordsRequest request) {
            String[] iterator = request.shardIterator().split(" ");
            List<Record> found = records.get(Integer.parseInt(iterator[0])).stream()
                    .filter(record -> Long.parseLong(record.sequenceNumber()) >= Long.parseLong(iterator[1]))
                    .toList();
            if (found.isEmpty() && emptyAnswers.incrementAndGet() > 4) {
                throw new CancellationException("all was read");
            }
            return GetRecordsResponse.builder()
                    .records(found)
                    .nextShardIterator(ended.contains(iterator[0]) ? null : iterator[0] + " " + sequenceNumber)
                    .build();
        }

        @Override
        public DescribeStreamSummaryResponse describeStreamSummary(DescribeStreamSummaryRequest request) {
            return DescribeStreamSummaryResponse.builder()
                    .streamDescriptionSummary(summary -> summary.retentionPeriodHours(48))
                    .build();
        }

        @Override
        public String serviceName() {
            return SERVICE_NAME;
        }

        @Override
        public void close() {}
    }
}
