package io.millrace.base;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/** The checksummed frames in the files of a state folder and of the commit log. A frame is a length (int), the CRC32C of its body (int), and the body. */
public enum FrameFormat {
    /** In the epoch log, snapshots and the commit log: the length is that of the body, which is never empty. */
    PLAIN(0, 1),

    /** In journals: the body starts with an epoch (long), which the length does not count. */
    WITH_EPOCH(Long.BYTES, 0);

    public static final int HEADER_BYTES = 2 * Integer.BYTES;

    private final int uncountedBytes;
    private final int minLength;

    FrameFormat(int uncountedBytes, int minLength) {
        this.uncountedBytes = uncountedBytes;
        this.minLength = minLength;
    }

    /** The header for a body. */
    public byte[] header(byte[] body, int offset, int bytes) {
        return ByteBuffer.allocate(HEADER_BYTES)
                .putInt(bytes - uncountedBytes)
                .putInt(checksum(body, offset, bytes))
                .array();
    }

    /** The size of the body that a length field announces; negative if no frame has this length. */
    long bodyBytes(int length) {
        return length < minLength ? -1 : (long) length + uncountedBytes;
    }

    public static int checksum(byte[] bytes, int offset, int length) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, offset, length);
        return (int) crc.getValue();
    }
}
