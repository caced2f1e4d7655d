package io.millrace.connect.avro;

import io.millrace.connect.format.ByteSink;
import io.millrace.data.Column;
import io.millrace.data.LongColumn;
import io.millrace.data.ObjectColumn;
import java.util.Objects;
import org.apache.flink.table.data.TimestampData;

/** TIMESTAMP and TIMESTAMP_LTZ: the schema's units since 1970. */
final class TimestampWriter extends AvroWriter {
    private static final long NANOS_PER_MILLI = 1_000_000;

    private final long perMilli;

    /** @param perMilli units of the schema in a millisecond */
    TimestampWriter(long perMilli) {
        this.perMilli = perMilli;
    }

    @Override
    void writeValue(Column column, int row, ByteSink into) {
        if (column instanceof LongColumn longs) {
            writeLong(longs.get(row) * perMilli, into);
        } else {
            writeValue(Objects.requireNonNull(((ObjectColumn) column).get(row)), into);
        }
    }

    @Override
    void writeValue(Object value, ByteSink into) {
        TimestampData timestamp = (TimestampData) value;
        long units = timestamp.getNanoOfMillisecond() / (NANOS_PER_MILLI / perMilli);
        writeLong(timestamp.getMillisecond() * perMilli + units, into);
    }
}
