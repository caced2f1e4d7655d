package io.millrace.dataflow;

import io.millrace.base.FileAppend;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What the epochs of a pipeline were computed from: events of its sources, and the records of its epoch log. Rows must not survive a power
 * failure that takes either, since the pipeline could not tell that it has delivered them. See {@link Sink#protect}.
 */
public interface EpochInputs {
    /** Returns when no power failure takes the events or the records of the epochs so far. */
    void sync() throws IOException;

    /** What has been added since the last call, and may not be on the disk. */
    Unsynced take() throws IOException;

    /** @param records null if the epoch log is on the disk */
    record Unsynced(List<Position> positions, @Nullable FileAppend records) {
        public static final Unsynced NONE = new Unsynced(List.of(), null);
    }

    /** A split of the log with this {@link Source#logId} has been read up to {@code end}, exclusively. */
    record Position(String logId, String split, long end) {}
}
