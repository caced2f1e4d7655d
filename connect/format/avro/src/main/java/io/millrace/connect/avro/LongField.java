package io.millrace.connect.avro;

import io.millrace.connect.format.BinaryCursor;
import io.millrace.connect.format.DecodeException;
import io.millrace.data.ColumnBuilder;
import io.millrace.data.LongColumnBuilder;

/** BIGINT, from {@code int} and {@code long}. */
final class LongField extends AvroField {
    @Override
    void append(BinaryCursor in, ColumnBuilder column) throws DecodeException {
        ((LongColumnBuilder) column).append(in.zigzag());
    }

    @Override
    Object read(BinaryCursor in) throws DecodeException {
        return in.zigzag();
    }
}
