package io.millrace.connect.avro;

import io.millrace.connect.format.BinaryCursor;
import io.millrace.connect.format.DecodeException;
import io.millrace.connect.format.Utf8;
import io.millrace.data.BytesColumnBuilder;
import io.millrace.data.ColumnBuilder;
import java.util.Arrays;
import org.apache.flink.table.data.StringData;

/** CHAR and VARCHAR, from {@code string} and {@code bytes}. */
final class TextField extends AvroField {
    @Override
    void append(BinaryCursor in, ColumnBuilder column) throws DecodeException {
        in.text(in.zigzag(), (BytesColumnBuilder) column);
    }

    @Override
    Object read(BinaryCursor in) throws DecodeException {
        return value(in);
    }

    /** The text at the cursor; steps over it. */
    static StringData value(BinaryCursor in) throws DecodeException {
        int from = in.skip(in.zigzag());
        Utf8.check(in.bytes(), from, in.position());
        return StringData.fromBytes(Arrays.copyOfRange(in.bytes(), from, in.position()));
    }
}
