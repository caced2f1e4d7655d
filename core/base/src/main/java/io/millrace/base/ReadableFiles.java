package io.millrace.base;

import java.io.IOException;
import java.io.InputStream;

/** The files of a folder, by name, as a {@link FrameReader} needs them. */
public interface ReadableFiles {
    /** The smallest unit that a power failure loses; file systems use multiples of it. */
    default int blockBytes() {
        return 512;
    }

    /** Bytes of a file. */
    long size(String name) throws IOException;

    /** A file from its first byte on. To skip bytes costs nothing. */
    InputStream read(String name) throws IOException;
}
