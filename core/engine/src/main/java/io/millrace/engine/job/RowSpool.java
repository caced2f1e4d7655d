package io.millrace.engine.job;

import io.millrace.engine.journal.RowJournal;
import io.millrace.engine.journal.TemporaryFiles;
import io.millrace.engine.recovery.StateFiles;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;

/**
 * The rows that a candidate has computed for a table without a key, in their order. It is one file among the journals, with a version and
 * then batches behind their lengths. Only the release that has written it reads it.
 */
final class RowSpool {
    private static final String PREFIX = "spool-";
    private static final int VERSION = 1;

    private final TemporaryFiles files;
    private final String name;

    /** Takes batches. */
    @FunctionalInterface
    interface Receiver {
        void accept(ByteBuffer encoded) throws Exception;
    }

    RowSpool(TemporaryFiles files, String table) {
        this.files = files;
        this.name = PREFIX + RowJournal.prefix(table);
    }

    static boolean isFile(String name) {
        return name.startsWith(PREFIX);
    }

    void begin() throws IOException {
        try (StateFiles.Growing file = files.create(name)) {
            file.write(ByteBuffer.allocate(Integer.BYTES).putInt(VERSION).array());
        }
    }

    boolean exists() {
        return files.names().contains(name);
    }

    void append(ByteBuffer encoded) throws IOException {
        try (OutputStream out = files.append(name)) {
            out.write(ByteBuffer.allocate(Integer.BYTES + encoded.remaining())
                    .putInt(encoded.remaining())
                    .put(encoded)
                    .array());
        }
    }

    void read(Receiver batches) throws Exception {
        try (DataInputStream in = new DataInputStream(new BufferedInputStream(files.read(name)))) {
            if (in.readInt() != VERSION) {
                throw new IOException("the new rows have a format that this release does not know");
            }
            for (long left = files.size(name) - Integer.BYTES; left > 0; ) {
                byte[] batch = new byte[in.readInt()];
                in.readFully(batch);
                left -= Integer.BYTES + batch.length;
                batches.accept(ByteBuffer.wrap(batch));
            }
        }
    }
}
