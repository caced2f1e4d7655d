package io.millrace.connect.kafka;

import io.millrace.connect.feed.FeedEvent;
import io.millrace.connect.feed.FeedOutput;
import io.millrace.connect.feed.FeedReader;
import io.millrace.connect.feed.FeedStream;
import io.millrace.kafka.CompactedTopic;
import io.millrace.kafka.InternalTopics;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.ObjLongConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.config.TopicConfig;
import org.jspecify.annotations.Nullable;

/**
 * The topic of a feed. Events go into it in transactions, with the position at which reading resumes: that is the newest value of the
 * topic's name in the compacted topic {@value #POSITIONS}. Used by the thread of the feed.
 */
final class FeedLog implements FeedOutput, AutoCloseable {
    static final String POSITIONS = InternalTopics.FEEDS;

    private static final int DELETED_AT_ONCE = 10_000;

    private final NewTopic topic;
    private final FeedDirectory.Entry feed;
    private final FeedWriter writer;

    // Run state.
    private Supplier<List<FeedSubscription>> readers = List::of;
    private @Nullable StreamLog stream;
    private @Nullable String wholeFrom;
    private volatile @Nullable FeedGap gap;
    private volatile CountDownLatch positionBehindGap = new CountDownLatch(0);

    FeedLog(NewTopic topic, FeedDirectory.Entry feed, String table, ClientProperties properties) {
        this.topic = topic;
        this.feed = feed;
        boolean isKeyed = topic.configs()
                .getOrDefault(TopicConfig.CLEANUP_POLICY_CONFIG, "")
                .contains("compact");
        // The rows of a database repeat their column names and headers, and are kept for good.
        this.writer = new FeedWriter(feed.writer(), table, isKeyed, properties, feed.stream() != null);
    }

    /**
     * Makes the topics that are missing, and ends what another process has begun to write.
     *
     * @param newReaders the tables that read the feed at any moment
     * @return where to resume; null at the very first start, and for a stream
     */
    @Nullable
    String open(Supplier<List<FeedSubscription>> newReaders, StreamBoundaries boundaries) throws InterruptedException {
        readers = newReaders;
        writer.takeOver();
        if (feed.stream() != null) {
            stream = new StreamLog(feed, writer, newReaders, boundaries);
            return null;
        }
        try (TopicDirectory topics = writer.topics()) {
            topics.create(topic);
            FeedWriter.allowLargeEvents(topics, topic.name());
        }
        String position = writer.read(topic.name());
        String storedGap = writer.read(FeedGap.key(topic.name()));
        if (storedGap != null && position == null) { // of a topic that was deleted
            var unused = writer.write(Map.of(), Collections.singletonMap(FeedGap.key(topic.name()), null));
        } else if (storedGap != null) {
            stopReaders(FeedGap.parse(storedGap));
        }
        return position;
    }

    @Override
    public void reportGap(String reason) throws InterruptedException {
        FeedGap found = new FeedGap(Instant.now().truncatedTo(ChronoUnit.MILLIS), reason);
        var unused = writer.write(Map.of(), Map.of(FeedGap.key(topic.name()), found.text()));
        positionBehindGap = new CountDownLatch(1);
        stopReaders(found);
    }

    private void stopReaders(FeedGap found) {
        gap = found;
        readers.get().forEach(found::stop);
    }

    /** For a reader that joins the feed, from any thread. */
    void stopAtGap(FeedReader reader) {
        FeedGap known = gap;
        if (known != null) {
            known.stop(reader);
        }
    }

    /** A feed that ends before it has stored such a position finds its gap again, under a time that no table has accepted. */
    void awaitPositionBehindGap(long millis) {
        try {
            var unused = positionBehindGap.await(millis, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public int registerSchema(String schema) throws InterruptedException {
        return FeedSchemas.register(writer, topic.name(), schema);
    }

    @Override
    public FeedStream stream() {
        return stream == null ? FeedOutput.super.stream() : stream;
    }

    /** Erases what the broker has of a stream; its topics stay. */
    void eraseStream() throws InterruptedException {
        var unused = writer.write(Map.of(), StreamLog.erasure(feed.writer()));
        writer.sync();
    }

    @Override
    public List<FeedReader> readers() {
        return List.copyOf(readers.get());
    }

    /** From any thread. */
    boolean hasWrittenEvents() {
        return writer.hasWrittenEvents();
    }

    @Override
    public void write(List<FeedEvent> events, @Nullable String position) throws InterruptedException {
        var unused = writer.write(
                Map.of(topic.name(), events), position == null ? Map.of() : Map.of(topic.name(), position));
        if (position != null) {
            positionBehindGap.countDown();
        }
    }

    @Override
    public String beginWhole() throws InterruptedException {
        writer.awaitOwnWrites();
        String ends = FeedWriter.endText(writer.retries().retry(() -> {
            try (CompactedTopic rows =
                    CompactedTopic.committed(writer.properties().clients(), topic.name())) {
                return rows.endOffsets();
            }
        }));
        wholeFrom = ends;
        return ends;
    }

    @Override
    public void continueWhole(String begun) {
        wholeFrom = begun;
    }

    @Override
    public void endWhole() throws InterruptedException {
        if (wholeFrom == null) {
            throw new IllegalStateException("nothing was begun");
        }
        Deletions deletions = new Deletions();
        writer.forEachKeyBefore(topic.name(), wholeFrom, deletions);
        deletions.flush();
        wholeFrom = null;
    }

    @Override
    public int deleteWhere(Predicate<Map<String, String>> headers) throws InterruptedException {
        Deletions deletions = new Deletions();
        writer.forEachKeyWhere(topic.name(), headers, deletions);
        deletions.flush();
        return deletions.count;
    }

    @Override
    public void forEachKey(ObjLongConsumer<byte[]> action) throws InterruptedException {
        forEachKeySince(0, action);
    }

    @Override
    public void forEachKeySince(long timestampMillis, ObjLongConsumer<byte[]> action) throws InterruptedException {
        writer.readSince(topic.name(), Math.max(0, timestampMillis), event -> {
            if (event.key() != null) {
                action.accept(event.key(), event.timestamp());
            }
            return true;
        });
    }

    /** Deletes keys in batches. */
    private final class Deletions implements FeedStream.KeyAction {
        private final List<FeedEvent> batch = new ArrayList<>();
        private int count;

        @Override
        public void accept(byte[] key) throws InterruptedException {
            batch.add(FeedWriter.deletion(key));
            count++;
            if (batch.size() == DELETED_AT_ONCE) {
                flush();
            }
        }

        void flush() throws InterruptedException {
            if (!batch.isEmpty()) {
                write(List.copyOf(batch), null);
                batch.clear();
            }
        }
    }

    /** The broker, while it does not answer. */
    @Nullable
    String waitingFor() {
        return writer.waitingFor();
    }

    @Override
    public void close() {
        writer.close();
        if (stream != null) {
            stream.close();
        }
    }
}
