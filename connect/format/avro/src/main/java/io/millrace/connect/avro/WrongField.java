package io.millrace.connect.avro;

import io.millrace.connect.format.BinaryCursor;
import io.millrace.connect.format.DecodeException;
import io.millrace.data.ColumnBuilder;

/** What the column does not take: no fault until an event has it. */
final class WrongField extends AvroField {
    private final DecodeException reason;

    WrongField(DecodeException reason) {
        this.reason = reason;
    }

    @Override
    void append(BinaryCursor in, ColumnBuilder column) throws DecodeException {
        throw reason;
    }

    @Override
    Object read(BinaryCursor in) throws DecodeException {
        throw reason;
    }
}
