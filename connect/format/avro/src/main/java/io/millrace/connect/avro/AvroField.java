package io.millrace.connect.avro;

import io.millrace.connect.format.BinaryCursor;
import io.millrace.connect.format.DecodeException;
import io.millrace.data.ColumnBuilder;
import org.jspecify.annotations.Nullable;

/** Reads what a schema writes in one place: into a column, or as Flink's internal data structure inside another value. */
abstract class AvroField {
    /** Appends the value at the cursor, and steps over it. */
    abstract void append(BinaryCursor in, ColumnBuilder column) throws DecodeException;

    /** The value at the cursor; steps over it. */
    abstract @Nullable Object read(BinaryCursor in) throws DecodeException;
}
