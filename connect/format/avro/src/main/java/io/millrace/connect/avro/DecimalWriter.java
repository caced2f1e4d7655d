package io.millrace.connect.avro;

import io.millrace.connect.format.ByteSink;
import io.millrace.data.Column;
import io.millrace.data.LongColumn;
import io.millrace.data.ObjectColumn;
import java.util.Objects;
import org.apache.flink.table.data.DecimalData;

/** DECIMAL: the unscaled value in as few bytes as it needs, the highest first; in a {@code fixed}, in all that it has. */
final class DecimalWriter extends AvroWriter {
    private final int length;

    /** @param length of a {@code fixed}, or {@link BinaryField#WITH_LENGTH} */
    DecimalWriter(int length) {
        this.length = length;
    }

    @Override
    void writeValue(Column column, int row, ByteSink into) {
        if (column instanceof LongColumn longs) {
            writeUnscaled(longs.get(row), into);
        } else {
            writeValue(Objects.requireNonNull(((ObjectColumn) column).get(row)), into);
        }
    }

    @Override
    void writeValue(Object value, ByteSink into) {
        byte[] bytes = ((DecimalData) value).toUnscaledBytes();
        pad(bytes.length, bytes[0], into);
        into.put(bytes);
    }

    private void writeUnscaled(long unscaled, ByteSink into) {
        int sameAsSign = Long.numberOfLeadingZeros(unscaled < 0 ? ~unscaled : unscaled) - 1;
        int bytes = Long.BYTES - sameAsSign / Byte.SIZE;
        pad(bytes, unscaled, into);
        for (int i = bytes - 1; i >= 0; i--) {
            into.put((byte) (unscaled >> (i * Byte.SIZE)));
        }
    }

    private void pad(int bytes, long sign, ByteSink into) {
        if (length == BinaryField.WITH_LENGTH) {
            writeLong(bytes, into);
        }
        for (int i = bytes; i < length; i++) {
            into.put((byte) (sign < 0 ? -1 : 0));
        }
    }
}
