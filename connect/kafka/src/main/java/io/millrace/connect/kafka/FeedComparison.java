package io.millrace.connect.kafka;

import io.millrace.base.Futures;
import io.millrace.connect.feed.FeedOrigin;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.TableDefinition;
import io.millrace.kafka.CompactedTopic;
import io.millrace.verify.Differences;
import io.millrace.verify.RangeMatcher;
import io.millrace.verify.RowMatcher;
import io.millrace.verify.RowPace;
import java.time.Duration;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/** Compares the topic of a keyed table with the system that its feed reads. The feed has to run in this process. */
public final class FeedComparison {
    private static final long COMMIT_POLL_MILLIS = 50;
    private static final long COMMIT_TIMEOUT_NANOS = TimeUnit.MINUTES.toNanos(2);

    private final TableDefinition table;
    private final String topic;
    private final ClientProperties properties;

    FeedComparison(TableDefinition table, String topic, ClientProperties properties) {
        this.table = table;
        this.topic = topic;
        this.properties = properties;
    }

    /**
     * The differences in the declared columns; null if the topic is not meant to have all current rows. Rows are read only from the ranges of
     * keys whose checksums differ.
     */
    public @Nullable Differences compare(RowPace pace) throws InterruptedException {
        FeedOrigin origin = origin();
        List<String> columns = origin.copiedColumns(topic, table.physicalType().getFieldNames());
        FeedOrigin.Ranges ranges = origin.checksums(topic, columns, pace);
        if (ranges == null) {
            return compareRows(columns, rows -> origin.read(topic, rows, pace), key -> true);
        }
        BitSet differing;
        long equalRows;
        try (RangeMatcher sums = new RangeMatcher(table.name(), ranges.checksums(), ranges::rangeOf, ranges::hash)) {
            readTopic(ranges.window(), sums);
            differing = sums.differing();
            equalRows = sums.equalRows();
        }
        Differences ofOthers = differing.isEmpty()
                ? new Differences(0, 0, 0, 0, 0, List.of())
                : compareRows(
                        columns, rows -> ranges.read(differing, rows, pace), key -> differing.get(ranges.rangeOf(key)));
        return ofOthers == null ? null : ofOthers.plusEqual(equalRows);
    }

    /** See {@link FeedOrigin#query}. */
    public boolean query(String sql, FeedOrigin.AtState atState, Consumer<String> rows, RowPace pace)
            throws InterruptedException {
        return origin().query(topic, sql, atState, rows, pace);
    }

    private interface RowSource {
        FeedOrigin.@Nullable Window read(BiConsumer<byte[], byte[]> rows) throws InterruptedException;
    }

    /** @param isCompared tells the keys of the topic that belong to the source's rows */
    private @Nullable Differences compareRows(List<String> columns, RowSource source, Predicate<byte[]> isCompared)
            throws InterruptedException {
        try (RowMatcher rows = new RowMatcher(table.name(), columns, Set.of())) {
            FeedOrigin.Window window = source.read(rows::expect);
            if (window == null) {
                return null;
            }
            readTopic(window, rows, isCompared);
            return rows.result();
        }
    }

    /** Waits until the topic has all that the database has committed; false if that takes longer. */
    public boolean awaitCommits(Duration timeout) throws InterruptedException {
        CompletableFuture<Long> sync = RunningFeed.sync(properties.bootstrapServers(), topic);
        try {
            return Futures.tryGet(sync, timeout) != null;
        } finally {
            sync.cancel(false);
        }
    }

    /** Has the table copied again, which corrects its rows by ordinary changes. */
    public void repair() throws InterruptedException {
        origin().copyAgain(topic, "'millrace verify --repair' has found rows that differ");
    }

    private FeedOrigin origin() {
        FeedOrigin origin = RunningFeed.originOf(properties.bootstrapServers(), topic);
        if (origin == null) {
            throw new MillraceException(ErrorCode.UNAVAILABLE, "no running pipeline is connected to its database");
        }
        return origin;
    }

    private void readTopic(FeedOrigin.Window window, RowMatcher rows, Predicate<byte[]> isCompared)
            throws InterruptedException {
        Map<Integer, Long> starts = FeedWriter.parseEnds(window.start());
        Consumer<ConsumerRecord<byte[], byte[]>> handler = record -> {
            if (!isCompared.test(record.key())) {
                return;
            } else if (isBefore(starts, record)) {
                rows.found(record.key(), record.value());
            } else {
                rows.foundLater(record.key(), record.value());
            }
        };
        try (CompactedTopic records = CompactedTopic.committed(properties.clients(), topic)) {
            awaitEnd(window, records);
            records.readToEnd(new Handlers(handler, rows::clearFound));
        }
    }

    /** A range has keys in all partitions, so the later changes are read when each partition has reached the window. */
    private void readTopic(FeedOrigin.Window window, RangeMatcher sums) throws InterruptedException {
        Map<Integer, Long> starts = FeedWriter.parseEnds(window.start());
        Consumer<ConsumerRecord<byte[], byte[]>> handler = record -> {
            if (isBefore(starts, record)) {
                sums.found(record.key(), record.value());
            }
        };
        try (CompactedTopic records = CompactedTopic.committed(properties.clients(), topic)) {
            awaitEnd(window, records);
            records.readToEnd(new Handlers(handler, sums::clearFound));
            Map<TopicPartition, Long> from = new HashMap<>();
            starts.forEach((partition, offset) -> from.put(new TopicPartition(topic, partition), offset));
            records.reread(from, record -> sums.foundLater(record.key(), record.value()));
        }
    }

    private record Handlers(Consumer<ConsumerRecord<byte[], byte[]>> onRecord, Runnable onReset)
            implements CompactedTopic.Listener {
        @Override
        public void accept(ConsumerRecord<byte[], byte[]> record) {
            onRecord.accept(record);
        }

        @Override
        public void reset() {
            onReset.run();
        }
    }

    private static boolean isBefore(Map<Integer, Long> offsets, ConsumerRecord<byte[], byte[]> record) {
        return record.offset() < offsets.getOrDefault(record.partition(), 0L);
    }

    /** A transaction becomes visible some time after its commit has returned. */
    private void awaitEnd(FeedOrigin.Window window, CompactedTopic records) throws InterruptedException {
        Map<Integer, Long> ends = FeedWriter.parseEnds(window.end());
        long deadlineNanos = System.nanoTime() + COMMIT_TIMEOUT_NANOS;
        while (records.endOffsets().entrySet().stream()
                .anyMatch(end -> end.getValue() < ends.getOrDefault(end.getKey().partition(), 0L))) {
            if (System.nanoTime() - deadlineNanos > 0) {
                throw new MillraceException(
                        ErrorCode.UNAVAILABLE, "topic '" + topic + "' does not show the rows that were written");
            }
            TimeUnit.MILLISECONDS.sleep(COMMIT_POLL_MILLIS);
        }
    }
}
