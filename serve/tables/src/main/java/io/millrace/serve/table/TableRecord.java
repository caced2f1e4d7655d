package io.millrace.serve.table;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A record of a table's topic. The table owns the bytes from now on.
 *
 * @param key the JSON object of the key columns; ignored by an append-only table
 * @param value the JSON object of the row; null deletes
 */
@SuppressWarnings("ArrayRecordComponent") // bytes on their way into the table; nobody compares two records
public record TableRecord(
        byte @Nullable [] key, byte @Nullable [] value, long timestampMillis, int partition, long offset) {

    private static final int FIXED_BYTES = 28;

    /** For temporary files. */
    public byte[] encode() {
        ByteBuffer out =
                ByteBuffer.allocate(FIXED_BYTES + (key == null ? 0 : key.length) + (value == null ? 0 : value.length));
        put(out, key);
        put(out, value);
        return out.putLong(timestampMillis).putInt(partition).putLong(offset).array();
    }

    public static TableRecord decode(ByteBuffer in) {
        return new TableRecord(get(in), get(in), in.getLong(), in.getInt(), in.getLong());
    }

    private static void put(ByteBuffer out, byte @Nullable [] bytes) {
        out.putInt(bytes == null ? -1 : bytes.length);
        if (bytes != null) {
            out.put(bytes);
        }
    }

    private static byte @Nullable [] get(ByteBuffer in) {
        int length = in.getInt();
        if (length < 0) {
            return null;
        }
        byte[] bytes = new byte[length];
        in.get(bytes);
        return bytes;
    }
}
