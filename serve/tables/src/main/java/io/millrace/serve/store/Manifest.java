package io.millrace.serve.store;

import io.millrace.base.Json;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/**
 * The file that says what a checkpoint consists of.
 *
 * <pre>
 * int magic, int version, int CRC32C of the rest, then this record as JSON
 * </pre>
 *
 * @param layout the {@linkplain RowLayout#signature signature} of the table's columns, key and indexes
 */
record Manifest(String layout, Checkpoint checkpoint, List<Entry> segments) {
    private static final int MAGIC = 0x4D52544D; // MRTM
    private static final int VERSION = 1;
    private static final int HEADER_BYTES = 12;

    /** A {@link Part} and its file. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Entry(
            String file,
            int checksum,
            int size,
            boolean sealed,
            byte[] deleted,
            long jsonBytes,
            Map<Integer, Long> firstOffsets) {}

    byte[] encode() throws IOException {
        byte[] json = Json.mapper().writeValueAsBytes(this);
        return ByteBuffer.allocate(HEADER_BYTES + json.length)
                .putInt(MAGIC)
                .putInt(VERSION)
                .putInt(SegmentFile.checksum(json))
                .put(json)
                .array();
    }

    static Manifest decode(byte[] bytes) throws IOException {
        ByteBuffer in = ByteBuffer.wrap(bytes);
        if (bytes.length < HEADER_BYTES || in.getInt() != MAGIC) {
            throw new IOException("its manifest is damaged");
        }
        int version = in.getInt();
        if (version != VERSION) {
            throw new IOException("its manifest has format version " + version + ", and this release reads " + VERSION);
        }
        byte[] json = Arrays.copyOfRange(bytes, HEADER_BYTES, bytes.length);
        if (in.getInt() != SegmentFile.checksum(json)) {
            throw new IOException("its manifest is damaged");
        }
        return Json.mapper().readValue(json, Manifest.class);
    }
}
