package io.millrace.serve.store;

import io.millrace.base.Json;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The file that says what a checkpoint consists of.
 *
 * <pre>
 * int magic, int version, int CRC32C of the rest (from version 3 on, XOR the version), then this record as JSON
 * </pre>
 *
 * @param layout the {@linkplain RowLayout#signature signature} of the table's columns and key
 * @param keyRuns the {@linkplain ColdKeys keys on disk}; null in version 1
 * @param coldEndId see {@link ColdKeys#endId}
 */
record Manifest(
        String layout,
        Checkpoint checkpoint,
        List<Entry> segments,
        @Nullable List<Run> keyRuns,
        long coldEndId) {
    private static final int MAGIC = 0x4D52544D; // MRTM
    private static final int VERSION = 3;
    private static final int HEADER_BYTES = 12;

    /**
     * A {@link Part} and its file.
     *
     * @param id null in version 1, where it is the position in the list
     * @param length of the file; null if that has version 1
     * @param checksum the file's {@linkplain TableFile#salt salt}
     * @param indexes those that are on disk; null in manifests of earlier releases
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Entry(
            @Nullable Long id,
            String file,
            @Nullable Long length,
            int checksum,
            int size,
            boolean sealed,
            byte[] deleted,
            long jsonBytes,
            Map<Integer, Long> firstOffsets,
            @Nullable List<IndexFile> indexes) {}

    /** A {@link SegmentIndex}. */
    record IndexFile(String signature, String file, long length, int checksum, int filterWords) {}

    /** A {@link KeyRun}. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Run(String file, long length, int checksum, long homeSlots, long[] segments) {}

    byte[] encode() throws IOException {
        byte[] json = Json.mapper().writeValueAsBytes(this);
        return ByteBuffer.allocate(HEADER_BYTES + json.length)
                .putInt(MAGIC)
                .putInt(VERSION)
                .putInt(checksum(json, VERSION))
                .put(json)
                .array();
    }

    static Manifest decode(byte[] bytes) throws IOException {
        ByteBuffer in = ByteBuffer.wrap(bytes);
        if (bytes.length < HEADER_BYTES || in.getInt() != MAGIC) {
            throw new IOException("its manifest is damaged");
        }
        int version = in.getInt();
        if (version < 1 || version > VERSION) {
            throw new IOException(
                    "its manifest has format version " + version + ", and this release reads up to " + VERSION);
        }
        byte[] json = Arrays.copyOfRange(bytes, HEADER_BYTES, bytes.length);
        if (in.getInt() != checksum(json, version)) {
            throw new IOException("its manifest is damaged");
        }
        return Json.mapper().readValue(json, Manifest.class);
    }

    private static int checksum(byte[] json, int version) {
        return SegmentFile.checksum(json) ^ (version < 3 ? 0 : version);
    }
}
