package io.millrace.connect.feed;

import java.util.List;
import java.util.Map;
import java.util.function.ObjLongConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Where a feed puts what it has read. */
public interface FeedOutput {
    /**
     * Writes events to the log and remembers where to go on behind them, both or neither. When it returns they are safe: whoever sent
     * them can be told so. A call takes milliseconds, so what is there is handed over at once.
     *
     * @param position what {@link Feed#run} is told after a restart; null to leave it as it is
     */
    void write(List<FeedEvent> events, @Nullable String position) throws InterruptedException;

    /**
     * In a table with keys: from here on all rows are written again, since it is not known what has changed. When this has been
     * called and then {@link #endWhole}, the keys that were not written in between are gone.
     *
     * @return what {@link #continueWhole} takes after a restart
     */
    String beginWhole() throws InterruptedException;

    /** Goes on with what {@link #beginWhole} has begun in an earlier run. */
    void continueWhole(String begun);

    /** Deletes what has not been written since {@link #beginWhole}. */
    void endWhole() throws InterruptedException;

    /**
     * In a table with keys: deletes the rows whose newest event has matching headers. It reads the whole topic.
     *
     * @return how many rows were deleted
     */
    default int deleteWhere(Predicate<Map<String, String>> headers) throws InterruptedException {
        throw new UnsupportedOperationException("this output cannot delete rows by their headers");
    }

    /**
     * Records that the source has lost events before they were read. Its readers stop until their tables accept the gap. The feed goes on
     * to store a position behind it.
     *
     * @param reason which events, as a clause for the user
     */
    default void reportGap(String reason) throws InterruptedException {
        throw new UnsupportedOperationException("this output cannot record a gap");
    }

    /** Passes on the key and the timestamp of every event with a key that the topic still has, perhaps more than once. It reads the whole topic. */
    default void forEachKey(ObjLongConsumer<byte[]> action) throws InterruptedException {
        throw new UnsupportedOperationException("this output cannot be read");
    }

    /** The same, but it may skip the events before a timestamp, so that its time does not grow with the topic. */
    default void forEachKeySince(long timestampMillis, ObjLongConsumer<byte[]> action) throws InterruptedException {
        forEachKey(action);
    }

    /** Stores a schema with which values were written, unless it has it, and returns its number for {@link FeedEvent#SCHEMA}. */
    default int registerSchema(String schema) throws InterruptedException {
        throw new UnsupportedOperationException("this output cannot store schemas");
    }

    /** The tables that read the feed now, oldest first, without those that were refused. */
    default List<FeedReader> readers() {
        return List.of();
    }

    /** For a connector whose tables share streams. Its feed writes there instead of here, and {@link #readers} are those of all topics. */
    default FeedStream stream() {
        throw new UnsupportedOperationException("the feed is not part of a stream");
    }
}
