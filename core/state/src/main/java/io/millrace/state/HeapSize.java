package io.millrace.state;

import org.apache.flink.table.data.GenericArrayData;
import org.apache.flink.table.data.GenericMapData;
import org.apache.flink.table.data.GenericRowData;
import org.apache.flink.table.data.binary.BinarySection;
import org.apache.flink.table.data.binary.LazyBinaryFormat;
import org.jspecify.annotations.Nullable;

/**
 * Estimates the heap that values in Flink's internal data structures occupy, for state that is kept as objects.
 *
 * <p>An instance keeps the mean size of the values that are added to a state. It measures only a sample of them, so that callers
 * can offer every value and multiply the mean by their own count.
 */
public final class HeapSize {
    /** An object with a few fields, and any value whose size is unknown. */
    private static final int OBJECT_BYTES = 48;

    /** A binary value is a section, an array of segments, a segment with its flag, and an array of bytes. */
    private static final int SECTION_BYTES = 144;

    private static final int BOX_BYTES = 16;
    private static final int SAMPLES = 32;

    private long offered;
    private long measured;
    private long measuredBytes;

    /** Offers a value that is added to the state. The first few are measured, and then one in {@value #SAMPLES}. */
    public void sample(@Nullable Object value) {
        if (offered++ % SAMPLES == 0 || measured < SAMPLES) {
            measured++;
            measuredBytes += of(value);
        }
    }

    /** The mean size of the sampled values; 0 before the first. */
    public long meanBytes() {
        return measured == 0 ? 0 : measuredBytes / measured;
    }

    /** The approximate size of a value. It neither changes nor materializes the value. */
    public static long of(@Nullable Object value) {
        if (value == null) {
            return 0;
        } else if (value instanceof Number || value instanceof Boolean) {
            return BOX_BYTES;
        } else if (value instanceof LazyBinaryFormat<?> lazy) {
            return BOX_BYTES + of(lazy.getBinarySection()) + of(lazy.getJavaObject());
        } else if (value instanceof BinarySection section) {
            return SECTION_BYTES + (long) section.getSizeInBytes();
        } else if (value instanceof String text) {
            return OBJECT_BYTES + (long) text.length();
        } else if (value instanceof byte[] bytes) {
            return BOX_BYTES + (long) bytes.length;
        } else if (value instanceof GenericRowData row) {
            long bytes = OBJECT_BYTES;
            for (int field = 0; field < row.getArity(); field++) {
                bytes += Integer.BYTES + of(row.getField(field));
            }
            return bytes;
        } else if (value instanceof GenericArrayData array) {
            return OBJECT_BYTES
                    + (array.isPrimitiveArray() ? (long) Long.BYTES * array.size() : ofArray(array.toObjectArray()));
        } else if (value instanceof GenericMapData map) {
            return (long) OBJECT_BYTES * map.size() + of(map.keyArray()) + of(map.valueArray());
        }
        return OBJECT_BYTES;
    }

    /** The approximate size of an array and its values, extrapolated from evenly spaced elements if it is long. */
    static long ofArray(@Nullable Object[] values) {
        int samples = Math.min(values.length, SAMPLES);
        long bytes = 0;
        for (int i = 0; i < samples; i++) {
            bytes += Integer.BYTES + of(values[(int) ((2L * i + 1) * values.length / (2L * samples))]);
        }
        return samples == 0 ? 0 : bytes * values.length / samples;
    }
}
