package io.millrace.connect.commits;

import io.millrace.data.Batch;
import io.millrace.kafka.ServedFormat.EpochHeader;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;

/** The served tables of this process, which take commits in memory. The commits of one pipeline come in order, one at a time. */
public interface CommitSubscriber {
    /**
     * Applies a commit to its tables at one moment.
     *
     * @return false if they have not read everything before it yet; they will get it from their topics then
     */
    boolean apply(Epoch epoch);

    /** Called after {@link #apply} returned false; completes when the pipeline's next commit is to be offered. */
    CompletableFuture<Void> catchUp(Epoch epoch);

    /**
     * In place of {@link #catchUp}, for a commit that is in its topics already.
     *
     * @param next where the next commit will start
     */
    CompletableFuture<Void> readUpTo(List<Topic> next);

    /** The rows of the table of a topic; 0 if there is none. */
    default long rowCount(String topic) {
        return 0;
    }

    /** The log has stopped writing a topic, so its table may have to read rows from it. */
    void released(String topic);

    /** The rows that the table of a topic was given are at other offsets there. */
    void reload(String topic);

    /**
     * @param topics all that the pipeline writes
     * @param rows may be read from a file, and throw an {@link java.io.UncheckedIOException}
     */
    record Epoch(EpochHeader header, List<Topic> topics, Iterable<Rows> rows) {}

    /** @param starts by partition, where the topic ends before the commit */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Topic(String name, String id, long[] starts) {}

    /**
     * @param partitions by row; null if all are in partition 0
     * @param offsets by row
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Rows(
            String topic, RowType type, Batch batch, int @Nullable [] partitions, long[] offsets, RowEncoder encoder) {}
}
