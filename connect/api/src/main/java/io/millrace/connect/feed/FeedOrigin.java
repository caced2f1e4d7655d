package io.millrace.connect.feed;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.verify.RangeMatcher.Checksum;
import io.millrace.verify.RowPace;
import java.util.BitSet;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The system that a running feed copies keyed tables from, for {@code millrace verify}. Called on another thread than the feed's. Its
 * methods throw {@link io.millrace.data.MillraceException} if they cannot finish.
 */
public interface FeedOrigin {
    /**
     * Two {@linkplain FeedStream#end ends} of a topic. Each row that was read is the one that its key had at some offset between them.
     */
    record Window(String start, String end) {}

    /** The checksums of a table's ranges of keys, each from some offset within the window. Every key is in exactly one range. */
    interface Ranges {
        Window window();

        List<Checksum> checksums();

        /** An index into the checksums, for a key of the topic. */
        int rangeOf(byte[] key);

        /** What a row of the topic adds to the checksum of its range. */
        long hash(byte[] row);

        /** Like {@link FeedOrigin#read}, for the rows of some ranges. */
        Window read(BitSet ranges, BiConsumer<byte[], byte[]> rows, RowPace pace) throws InterruptedException;
    }

    /**
     * Has the system compute checksums, so that it need not send its rows.
     *
     * @param columns those that count
     * @return null if it cannot do that for this table, or {@link #read} returns null
     */
    @Nullable
    Ranges checksums(String topic, List<String> columns, RowPace pace) throws InterruptedException;

    /**
     * Reads all rows of a topic's table again, without writing them.
     *
     * @param rows takes each key and row as they would be written
     * @return null if the topic does not follow its table, so that they need not be equal
     */
    @Nullable
    Window read(String topic, BiConsumer<byte[], byte[]> rows, RowPace pace) throws InterruptedException;

    /** Those of some columns that a topic keeps current. It need not keep one that no pipeline reads. */
    default List<String> copiedColumns(String topic, List<String> declared) throws InterruptedException {
        return declared;
    }

    /** Runs while the topics of a feed hold exactly one state of its system, and take no changes. It must end within seconds. */
    @FunctionalInterface
    interface AtState {
        /** Returns false if that state is of no use. */
        boolean run() throws InterruptedException;
    }

    /**
     * Has the system answer one of its own queries, from a state that the topics have too.
     *
     * @param rows takes each row as a JSON object
     * @return false, without any row, if no such state came about; another attempt may find one
     */
    default boolean query(String topic, String sql, AtState atState, Consumer<String> rows, RowPace pace)
            throws InterruptedException {
        throw new MillraceException(ErrorCode.USAGE, "the source of this table answers no queries");
    }

    /** Starts to copy a topic's table again. The next {@link #read} waits for that. */
    void copyAgain(String topic, String reason) throws InterruptedException;
}
