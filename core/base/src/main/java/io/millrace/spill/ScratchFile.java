package io.millrace.spill;

import java.io.IOException;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** Blocks of bytes that wait on disk for the duration of one task. The file exists from the first write until {@link #clear}. Thread-safe. */
public final class ScratchFile {
    private final SpillFolder folder;
    private @Nullable SpillFile file;

    /** What {@link #write} has written. It can be read until the file is cleared, or for as long as somebody retains its file. */
    public record Block(SpillFile file, long position, int length, int checksum) {
        /** @throws io.millrace.data.MillraceException if the bytes are not as they were written */
        public byte[] read() {
            byte[] bytes = new byte[length];
            file.read(position, bytes, length);
            if (ScratchFile.checksum(bytes, length) != checksum) {
                throw file.damaged("the block at byte " + position + " has a wrong checksum", null);
            }
            return bytes;
        }
    }

    public ScratchFile(SpillFolder folder) {
        this.folder = folder;
    }

    /** Writes {@code bytes[0..length)}, and waits as long as the disk is full. */
    public Block write(byte[] bytes, int length) {
        int checksum = checksum(bytes, length);
        return folder.writeOrWait(() -> append(bytes, length, checksum));
    }

    private synchronized Block append(byte[] bytes, int length, int checksum) throws IOException {
        SpillFile open = file == null ? folder.create() : file;
        file = open;
        Block block = new Block(open, open.size(), length, checksum);
        open.append(bytes, length);
        return block;
    }

    private static int checksum(byte[] bytes, int length) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, 0, length);
        return (int) crc.getValue();
    }

    /** Lets go of all blocks. The next one begins another file. */
    public synchronized void clear() {
        if (file != null) {
            file.release();
            file = null;
        }
    }
}
