package io.millrace.dataflow;

import io.millrace.data.Batch;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Writes a keyed table that shows the rows of one lineage at a time, its <em>owner</em>. The engine holds back the rows of any other lineage until
 * that has caught up, and then commits the difference as one epoch, which also changes the owner.
 *
 * <p>The engine compares rows as <em>records</em>: the bytes of a key and of a content, which only the sink interprets.
 */
public interface VersionedSink extends Sink {
    /** Identifies the table, whatever a version of the SQL calls it. */
    String location();

    /** The id of the lineage whose rows readers see; null if none has written the table. It does not disturb that one's writer. */
    @Nullable
    String owner(Lineage writer) throws Exception;

    /** The last epoch that a lineage has committed; 0 if another one has written under its name since. */
    long lastEpoch(Lineage writer) throws Exception;

    /** Whether {@link #lastEpoch} follows every epoch. Otherwise it is that of the last difference. */
    boolean remembersEpochs();

    /** Whether nothing was ever written to the table. */
    boolean isEmpty() throws Exception;

    /**
     * Called in place of {@link #resume}, which follows when the difference is due. That call stops all other writers, but leaves the
     * table to its owner.
     */
    void hide();

    /** The difference was acknowledged. */
    void show() throws Exception;

    /** A reader of the table's records. */
    Reader read();

    /** The rows that an earlier release has kept for a lineage that is not the owner; null if there are none. */
    @Nullable
    LegacyCopy legacyCopy(Lineage writer) throws Exception;

    /** Turns upserts and deletions into records. Columns of metadata may be missing. For one thread at a time. */
    void encode(Batch rows, Records into);

    /** The rows with these contents, with NULL for metadata. Contents that are no rows of this version are left out. */
    Batch decode(List<byte[]> contents);

    /** Whether records leave something out that is written with a row, so that {@link #decode} cannot restore it. */
    boolean writesMetadata();

    /** Called after {@link #resume}. */
    Difference newDifference();

    /** Receives the changes of a table in their order. */
    interface Records {
        /** @param content null deletes the key */
        void put(byte[] key, byte @Nullable [] content);

        /** All records so far are void. */
        void clear();
    }

    /** For one thread at a time. */
    interface Reader extends AutoCloseable {
        /** Hands over what was committed since the last call. */
        void readToEnd(Records into) throws Exception;

        @Override
        void close();
    }

    /** @param epoch the last one that the rows include */
    record LegacyCopy(long epoch, Reader rows) {}

    /** Collects what turns the owner's rows into those of this lineage. */
    interface Difference extends AutoCloseable {
        /** At most one content is null. If both are the same row, nothing is written. */
        void add(byte[] key, byte @Nullable [] before, byte @Nullable [] after);

        /** For {@link #commit}, even if no row differs. */
        StagedOutput stage();

        @Override
        void close();
    }
}
