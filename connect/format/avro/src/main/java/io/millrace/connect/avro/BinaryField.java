package io.millrace.connect.avro;

import io.millrace.connect.format.BinaryCursor;
import io.millrace.connect.format.DecodeException;
import io.millrace.data.BytesColumnBuilder;
import io.millrace.data.ColumnBuilder;
import java.util.Arrays;
import org.apache.avro.Schema;

/** BINARY and VARBINARY, from {@code bytes}, {@code string} and {@code fixed}. */
final class BinaryField extends AvroField {
    /** What stands for a length that the value begins with. */
    static final int WITH_LENGTH = -1;

    private final int length;

    /** @param length of a {@code fixed}, or {@link #WITH_LENGTH} */
    BinaryField(int length) {
        this.length = length;
    }

    /** The size of a {@code fixed}, otherwise {@link #WITH_LENGTH}. */
    static int length(Schema writer) {
        return writer.getType() == Schema.Type.FIXED ? writer.getFixedSize() : WITH_LENGTH;
    }

    /** Steps over a value; returns where its bytes begin. They end where the cursor is. */
    static int step(BinaryCursor in, int length) throws DecodeException {
        return in.skip(length == WITH_LENGTH ? in.zigzag() : length);
    }

    @Override
    void append(BinaryCursor in, ColumnBuilder column) throws DecodeException {
        int from = step(in, length);
        ((BytesColumnBuilder) column).append(in.bytes(), from, in.position());
    }

    @Override
    Object read(BinaryCursor in) throws DecodeException {
        int from = step(in, length);
        return Arrays.copyOfRange(in.bytes(), from, in.position());
    }
}
