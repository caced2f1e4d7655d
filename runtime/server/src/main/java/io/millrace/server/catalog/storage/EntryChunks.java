package io.millrace.server.catalog.storage;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Divides entries into Kafka records below the default size limit, and joins them again.
 *
 * <pre>
 * encrypted: long id of the entry, int index, int count, bytes
 * </pre>
 */
final class EntryChunks {
    private static final int CHUNK_BYTES = 512 << 10;
    private static final int HEADER_BYTES = Long.BYTES + 2 * Integer.BYTES;

    private final CatalogKey key;
    private final Map<Long, ByteArrayOutputStream> incomplete = new HashMap<>();
    private final List<byte[]> entries = new ArrayList<>();

    EntryChunks(CatalogKey key) {
        this.key = key;
    }

    static List<byte[]> split(CatalogKey key, byte[] entry) {
        long id = UUID.randomUUID().getLeastSignificantBits();
        int count = entry.length / CHUNK_BYTES + 1;
        List<byte[]> chunks = new ArrayList<>();
        for (int index = 0; index < count; index++) {
            int length = Math.min(CHUNK_BYTES, entry.length - index * CHUNK_BYTES);
            chunks.add(key.encrypt(ByteBuffer.allocate(HEADER_BYTES + length)
                    .putLong(id)
                    .putInt(index)
                    .putInt(count)
                    .put(entry, index * CHUNK_BYTES, length)
                    .array()));
        }
        return chunks;
    }

    /** Ignores what others have written. */
    void add(byte @Nullable [] record) {
        byte[] plain = key.decrypt(record);
        if (plain == null) {
            return;
        }
        ByteBuffer header = ByteBuffer.wrap(plain);
        long id = header.getLong();
        int index = header.getInt();
        ByteArrayOutputStream entry = incomplete.computeIfAbsent(id, first -> new ByteArrayOutputStream());
        if (entry.size() == index * CHUNK_BYTES) {
            entry.write(plain, HEADER_BYTES, plain.length - HEADER_BYTES);
            if (index + 1 == header.getInt()) {
                entries.add(entry.toByteArray());
                incomplete.remove(id);
            }
        }
    }

    /** Those that are complete. */
    List<byte[]> entries() {
        return entries;
    }
}
