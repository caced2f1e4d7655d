package io.millrace.connect.feed;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Where a feed writes that fills the topics of several tables from one connection, such as a database's log. All topics are keyed. Used by
 * the feed's thread.
 */
public interface FeedStream {
    /** The header of the events that were written while a topic got its first copy of a table. Its value is empty. */
    String FIRST_COPY = "first_copy";

    /**
     * The header of the rows that have only some columns of their table: a JSON array of those columns' names. A reader that needs another
     * column skips such a row, since a copy with that column replaces it.
     */
    String COLUMNS = "millrace.columns";

    /**
     * What a stream keeps in the broker. The two parts are separate because the second is large and rarely changes.
     *
     * @param position where reading resumes
     * @param tables the state of each topic; null also for a feed of a release that had no streams
     */
    record Stored(@Nullable String position, @Nullable String tables) {}

    /** Unique on the broker. It begins like the name of a feed's topic, so that the names of further topics can be derived from it. */
    String name();

    /** Whether other tables may join. If not, the stream has one topic. */
    boolean isShared();

    /** What was last written by this process or an earlier one. */
    Stored read() throws InterruptedException;

    /**
     * Prepares topics for writing, or checks them again.
     *
     * @return an id for each topic, which changes when the topic is recreated or another stream has written it. A topic is left out if it
     *     no longer exists, or now belongs to another stream
     */
    Map<String, String> open(Set<String> topics) throws InterruptedException;

    /**
     * Writes events, by topic, and the parts of {@code stored} that are not null, all or nothing. A power failure may take back a write of only events
     * and a position, together with all later ones, until {@link #sync}.
     */
    void write(Map<String, List<FeedEvent>> events, Stored stored) throws InterruptedException;

    /** Returns when no power failure takes what has been written. */
    void sync() throws InterruptedException;

    /** Says, with the next write, what the stream keeps in the source system even while it does not run, as a phrase for people. */
    void setResources(String description);

    /**
     * Lets pipelines read what has been written.
     *
     * @param topics those that together hold a state that the source had
     * @param timeMillis the source's time up to which that state is complete; Long.MIN_VALUE if unknown
     */
    void markBoundary(Set<String> topics, long timeMillis);

    /** Whether a pipeline needs the time of boundaries to advance while the source is quiet. */
    boolean needsTime();

    /** Sets who is told, on any thread, that a read has asked for all that the source has committed, or that a reader has come or gone. */
    default void onRequest(Runnable listener) {}

    /** The number of the newest request of a read; 0 before the first. */
    default long lastSyncRequest() {
        return 0;
    }

    /** Says that the last boundary has all that the source had committed when a request was made. */
    default void completeSync(long request) {}

    /** Whether all pipelines of the project run, so that a topic without a reader is not needed any more. */
    boolean areAllReadersPresent();

    /** Whether some pipelines of the project are still being planned, so that more readers may be about to join. */
    default boolean expectsReaders() {
        return false;
    }

    /** By topic, the columns that queries have asked for and are waiting for. Such queries are not among the feed's readers. */
    default Map<String, Set<String>> requestedColumns() throws InterruptedException {
        return Map.of();
    }

    /** Tells the queries of the last {@link #requestedColumns} that the stored state now says whether they get their columns. */
    default void answerRequests() throws InterruptedException {}

    /** How long that must be so before a topic leaves its stream: long enough for a file that is moved, or deleted and created again. */
    static Duration gracePeriod() {
        return Duration.ofMillis(Long.getLong("millrace.stream-grace-millis", 15_000));
    }

    /**
     * Stops the stream that wrote a topic before this one.
     *
     * @param hasTopic whether that stream's state still includes the topic
     * @return that state; null if there is no such stream
     */
    @Nullable
    Stored takeOverFormer(String topic, Predicate<Stored> hasTopic) throws InterruptedException;

    /** Erases, with the next write, the state of the stream that wrote a topic before this one. */
    void eraseFormer(String topic);

    /** Whether nothing was ever written to a topic. */
    boolean isEmpty(String topic);

    /** Where a topic ends now, for {@link #keysBefore}. */
    String end(String topic);

    /** The keys whose newest record is a row that was written before an {@link #end}. It reads the whole topic. */
    List<byte[]> keysBefore(String topic, String end) throws InterruptedException;

    /** The keys whose newest record is a row with matching headers. It reads the whole topic. */
    List<byte[]> keysWhere(String topic, Predicate<Map<String, String>> headers) throws InterruptedException;

    /** How many offsets a topic has, which is at least the number of its rows. */
    default long size(String topic) {
        return 0;
    }

    /** Passes the key and the value of each record of a topic, the oldest first; the value of a deletion is null. Records may come again. */
    default void forEachRecord(String topic, BiConsumer<byte[], byte @Nullable []> action)
            throws InterruptedException {}

    /** Takes keys one at a time, and may write to the stream. */
    interface KeyAction {
        void accept(byte[] key) throws InterruptedException;
    }

    /** Like {@link #keysBefore}, for more keys than fit into memory. */
    default void forEachKeyBefore(String topic, String end, KeyAction action) throws InterruptedException {
        for (byte[] key : keysBefore(topic, end)) {
            action.accept(key);
        }
    }

    /** Like {@link #keysWhere}, for more keys than fit into memory. */
    default void forEachKeyWhere(String topic, Predicate<Map<String, String>> headers, KeyAction action)
            throws InterruptedException {
        for (byte[] key : keysWhere(topic, headers)) {
            action.accept(key);
        }
    }
}
