package io.millrace.connect.avro;

import io.millrace.connect.format.BinaryCursor;
import io.millrace.connect.format.DecodeException;
import io.millrace.connect.format.WrongValue;
import io.millrace.data.ColumnBuilder;
import io.millrace.data.IntColumnBuilder;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.LogicalTypeRoot;

/** TINYINT, SMALLINT, INT, DATE and TIME, from Avro's {@code int}; TIME also from the finer units of {@code long}. */
final class IntegerField extends AvroField {
    private final WrongValue wrong;
    private final LogicalTypeRoot root;
    private final long smallest;
    private final long largest;

    /** How many of the schema's units one of the column's is. */
    private final long unit;

    IntegerField(LogicalType type, long unit) {
        this.wrong = new WrongValue(type);
        this.root = type.getTypeRoot();
        this.unit = unit;
        this.largest = switch (root) {
            case TINYINT -> Byte.MAX_VALUE;
            case SMALLINT -> Short.MAX_VALUE;
            default -> Integer.MAX_VALUE;
        };
        this.smallest = -largest - 1;
    }

    @Override
    void append(BinaryCursor in, ColumnBuilder column) throws DecodeException {
        ((IntColumnBuilder) column).append(value(in));
    }

    @Override
    Object read(BinaryCursor in) throws DecodeException {
        int value = value(in);
        if (root == LogicalTypeRoot.TINYINT) {
            return (byte) value;
        }
        return root == LogicalTypeRoot.SMALLINT ? (Object) (short) value : (Object) value;
    }

    private int value(BinaryCursor in) throws DecodeException {
        long value = in.zigzag();
        if (unit != 1) {
            value = Math.floorDiv(value, unit);
        }
        if (value < smallest || value > largest) {
            throw wrong.of(Long.toString(value));
        }
        return (int) value;
    }
}
