package io.millrace.connect.avro;

import io.millrace.connect.format.BinaryCursor;
import io.millrace.connect.format.DecodeException;
import io.millrace.data.ColumnBuilder;
import io.millrace.data.LongColumnBuilder;
import io.millrace.data.PhysicalType;
import org.apache.flink.table.data.TimestampData;
import org.apache.flink.table.types.logical.LogicalType;

/** TIMESTAMP and TIMESTAMP_LTZ, from a count of milliseconds, microseconds or nanoseconds since 1970. */
final class TimestampField extends AvroField {
    private static final long NANOS_PER_MILLI = 1_000_000;

    private final long perMilli;
    private final boolean isLong;

    /** @param perMilli units of the schema in a millisecond */
    TimestampField(LogicalType type, long perMilli) {
        this.perMilli = perMilli;
        this.isLong = PhysicalType.of(type) == PhysicalType.LONG;
    }

    @Override
    void append(BinaryCursor in, ColumnBuilder column) throws DecodeException {
        if (isLong) {
            long value = in.zigzag();
            ((LongColumnBuilder) column).append(perMilli == 1 ? value : Math.floorDiv(value, perMilli));
        } else {
            column.appendInternal(read(in));
        }
    }

    @Override
    Object read(BinaryCursor in) throws DecodeException {
        long value = in.zigzag();
        long millis = Math.floorDiv(value, perMilli);
        long nanos = isLong ? 0 : Math.floorMod(value, perMilli) * (NANOS_PER_MILLI / perMilli);
        return TimestampData.fromEpochMillis(millis, (int) nanos);
    }
}
