package io.millrace.connect.avro;

import io.millrace.connect.format.BinaryCursor;
import io.millrace.connect.format.DecodeException;
import io.millrace.data.BooleanColumnBuilder;
import io.millrace.data.ColumnBuilder;

/** BOOLEAN: a byte that is 0 or 1. */
final class BooleanField extends AvroField {
    @Override
    void append(BinaryCursor in, ColumnBuilder column) throws DecodeException {
        ((BooleanColumnBuilder) column).append(value(in));
    }

    @Override
    Object read(BinaryCursor in) throws DecodeException {
        return value(in);
    }

    private static boolean value(BinaryCursor in) throws DecodeException {
        return in.bytes()[in.skip(1)] == 1;
    }
}
