package io.millrace.dataflow;

import io.millrace.table.TableChange;
import io.millrace.table.TableEvents;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;

/** The log of a keyed table, from which a shared copy of the table is made. It outlives the source that has given it. */
public interface TableLog {
    /** Equal for logs that have the same splits and events, and decode a column of the same name and type alike. So is its text, in any process. */
    Object identity();

    /** By split, its {@link Source#logId}. No key is in two splits. */
    Map<String, String> logIds();

    /** All columns that the table declares. */
    RowType type();

    /** The columns of the primary key, in its order. */
    int[] key();

    /** A source of all events from the beginning, with one {@link PolledReader}. Its batches are only for {@link #changes}. */
    Source open();

    /** What a batch of that source does to the table. For one thread at a time. */
    List<TableChange> changes(SourceBatch batch);

    /** The dead letter of an event for a reader of some columns; null if none of them has failed. From any thread. */
    @Nullable
    DeadLetter deadLetter(String split, TableEvents.Failure failure, BitSet columns);

    /** Takes the place of a source's readers, and answers for them as {@link Source} describes. */
    interface Reading {
        /** A reader for each split of the log. */
        List<SourceReader> start(TableLog log, Map<String, Long> positions);

        InitialRead initialRead();

        Map<String, Long> lag();

        @Nullable
        String waitingFor();
    }
}
