package io.millrace.connect.avro;

import io.millrace.connect.format.BinaryCursor;
import io.millrace.connect.format.DecodeException;
import io.millrace.data.ColumnBuilder;
import io.millrace.data.DoubleColumnBuilder;
import io.millrace.data.FloatColumnBuilder;
import org.apache.avro.Schema;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.LogicalTypeRoot;

/** FLOAT and DOUBLE, from all numbers that Avro lets become them. */
final class FloatingField extends AvroField {
    private final Schema.Type written;
    private final boolean isFloat;

    FloatingField(Schema.Type written, LogicalType type) {
        this.written = written;
        this.isFloat = type.is(LogicalTypeRoot.FLOAT);
    }

    @Override
    void append(BinaryCursor in, ColumnBuilder column) throws DecodeException {
        if (isFloat) {
            ((FloatColumnBuilder) column).append(asFloat(in));
        } else {
            ((DoubleColumnBuilder) column).append(asDouble(in));
        }
    }

    @Override
    Object read(BinaryCursor in) throws DecodeException {
        return isFloat ? (Object) asFloat(in) : (Object) asDouble(in);
    }

    private float asFloat(BinaryCursor in) throws DecodeException {
        return written == Schema.Type.FLOAT ? Float.intBitsToFloat(in.fixedInt()) : (float) in.zigzag();
    }

    private double asDouble(BinaryCursor in) throws DecodeException {
        return switch (written) {
            case DOUBLE -> Double.longBitsToDouble(in.fixedLong());
            case FLOAT -> Float.intBitsToFloat(in.fixedInt());
            default -> in.zigzag();
        };
    }
}
