package io.millrace.connect.cdc;

import java.util.List;
import java.util.Map;
import org.apache.kafka.connect.source.SourceRecord;

/** Reads a database's log on a thread of its own, and gives its changes as Debezium's records. Used by the stream's thread. */
interface LogReader extends AutoCloseable {
    /** The next records, without waiting; throws what reading has failed with once none are left. */
    List<SourceRecord> take() throws Exception;

    /** The changes that were skipped: at least those of the transactions whose end {@link #take} has returned. */
    List<UnreadChange> takeUnread();

    /** Whether so many records wait that a later {@link #take} would not get more. */
    boolean isFull();

    /** Lets the database discard its log up to an offset, which is on the disk. */
    void acknowledge(Map<String, Object> offset);

    /** Stops without waiting. */
    void stop();

    /** Stops, and waits a few seconds for the connections to close. */
    @Override
    void close();
}
