package io.millrace.connect.protobuf;

import io.millrace.connect.format.BinaryCursor;
import io.millrace.connect.format.DecodeException;
import io.millrace.data.ColumnBuilder;
import org.jspecify.annotations.Nullable;

/** Reads the values of one field: into a column, or as Flink's internal data structure inside another value. */
abstract class ProtoValue {
    /** How the value lies in the bytes; see {@link Wire}. */
    final int wire;

    ProtoValue(int wire) {
        this.wire = wire;
    }

    /** Appends the value at the cursor, and steps over it. */
    void append(BinaryCursor in, ColumnBuilder column) throws DecodeException {
        column.appendInternal(read(in));
    }

    /** The value at the cursor; steps over it. */
    abstract @Nullable Object read(BinaryCursor in) throws DecodeException;
}
