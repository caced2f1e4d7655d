package io.millrace.connect.format;

import io.millrace.data.BatchBuilder;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Turns the bytes of events into rows, column by column. Belongs to one thread. */
public interface Decoder {
    /**
     * Decodes the event {@code bytes[from..to)}: appends zero or more whole rows (with {@link BatchBuilder#endRow}) to the
     * columns that this decoder was made for. Columns of metadata behind them are the caller's: see {@link RowEnd}.
     *
     * @throws DecodeException if the event is not what it should be; {@code into} is then left as it was found
     */
    void decode(byte[] bytes, int from, int to, BatchBuilder into, RowEnd rowEnd) throws DecodeException;

    /** Whether events must begin with the id of their schema. If that has come in a header, the caller puts it before the event. */
    default boolean needsSchemaId() {
        return false;
    }

    /** Whether {@link #forWriterSchema} can make a difference. */
    default boolean usesWriterSchemas() {
        return false;
    }

    /**
     * The decoder for events whose source says which schema they were written with.
     *
     * @param versions all known schemas of that source
     * @throws DecodeException if the table cannot be read from that schema
     */
    default Decoder forWriterSchema(String schema, List<String> versions) throws DecodeException {
        return this;
    }

    /** What decoding waits for outside, and since when, for people; null while it waits for nothing. From any thread. */
    default @Nullable String waitingFor() {
        return null;
    }

    /** Called for every row after the decoder's own columns have their values: adds what is missing and ends the row. */
    @FunctionalInterface
    interface RowEnd {
        void endRow(BatchBuilder into, byte rowKind);

        /** For tables whose columns all come from the decoder. */
        RowEnd PLAIN = BatchBuilder::endRow;
    }
}
