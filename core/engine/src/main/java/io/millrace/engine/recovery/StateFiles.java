package io.millrace.engine.recovery;

import io.millrace.base.ReadableFiles;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * The files of a state folder, by name: all that recovery asks of a disk, and what it may rely on.
 *
 * <p>What was written is there when the process has died. A power failure leaves what was synced; the rest may end anywhere,
 * and any of its blocks may read as zeros.
 */
public interface StateFiles extends ReadableFiles {
    /** The files of a folder that exists. */
    static StateFiles of(Path folder) {
        return new FilesOnDisk(folder);
    }

    /** In alphabetical order. */
    List<String> names() throws IOException;

    /** When a file was last written. */
    long modifiedMillis(String name) throws IOException;

    /** A new file without bytes; takes the place of one of that name. */
    Growing create(String name) throws IOException;

    /** When this returns, no power failure takes the file, or what any process has written to it so far. */
    void sync(String name) throws IOException;

    /** In one step, in place of a file that has the new name. When this returns, no power failure undoes it. */
    void rename(String from, String to) throws IOException;

    /** Nothing happens if there is no such file. A power failure may bring it back. */
    void delete(String name) throws IOException;

    /** A file that is being written, at its end. */
    interface Growing extends Closeable {
        /** All of it or, when this throws, nothing: the next bytes take its place. A crash may leave a part. */
        void write(byte[] bytes, int offset, int length) throws IOException;

        default void write(byte[] bytes) throws IOException {
            write(bytes, 0, bytes.length);
        }

        /** Bytes so far. */
        long size();

        /** When this returns, no power failure takes the file, or what was written to it so far. From any thread. */
        void sync() throws IOException;
    }
}
