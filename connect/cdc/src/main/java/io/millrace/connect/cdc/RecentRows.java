package io.millrace.connect.cdc;

import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The newest large rows that the log has delivered. They supply the values that PostgreSQL leaves out of an update, without a query, and
 * exactly as they were at that point of the log.
 */
final class RecentRows {
    /** PostgreSQL stores no value outside a row that is smaller than 2 kB, unless {@code toast_tuple_target} was lowered. */
    static final int MIN_ROW_BYTES = 1_000;

    private static final long MAX_BYTES = 32L << 20;

    private final Map<Key, byte[]> rows = new LinkedHashMap<>();
    private long bytes;

    private record Key(String topic, ByteBuffer key) {}

    byte @Nullable [] get(String topic, byte[] key) {
        return rows.get(new Key(topic, ByteBuffer.wrap(key)));
    }

    /** @param row null for a deletion */
    void put(String topic, byte[] key, byte @Nullable [] row) {
        Key name = new Key(topic, ByteBuffer.wrap(key));
        byte[] before = rows.remove(name);
        bytes -= before == null ? 0 : before.length;
        if (row != null && row.length >= MIN_ROW_BYTES) {
            rows.put(name, row);
            bytes += row.length;
        }
        Iterator<byte[]> oldest = rows.values().iterator();
        while (bytes > MAX_BYTES) {
            bytes -= oldest.next().length;
            oldest.remove();
        }
    }

    void clear() {
        rows.clear();
        bytes = 0;
    }
}
