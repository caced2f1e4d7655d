package io.millrace.base;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/** Bytes that were appended to a file without a sync. A write-ahead log stores them, so that one sync protects many files. */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record FileAppend(Path file, long offset, byte[] bytes) {
    /**
     * Writes the bytes again if a power failure has cut them off or left zeros in their place. It does not sync, and does nothing if the
     * file has been deleted, or replaced by one with other content.
     */
    public void redo() throws IOException {
        if (!Files.isRegularFile(file) || Files.size(file) < offset) {
            return;
        }
        try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "rw")) {
            byte[] found = new byte[(int) Math.min(bytes.length, open.length() - offset)];
            open.seek(offset);
            open.readFully(found);
            for (int i = 0; i < found.length; i++) {
                if (found[i] != 0 && found[i] != bytes[i]) {
                    return;
                }
            }
            if (!Arrays.equals(found, bytes)) {
                open.seek(offset);
                open.write(bytes);
            }
        }
    }
}
