package io.millrace.connect.s3;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Gathers what is written in a file on this machine, which becomes an object when it is closed. */
final class S3Output extends FilterOutputStream {
    private final S3Path path;
    private final Path gathered;
    private final boolean mustBeNew;
    private boolean hasFailed;
    private boolean isClosed;

    private S3Output(S3Path path, Path gathered, boolean mustBeNew) throws IOException {
        super(Files.newOutputStream(gathered));
        this.path = path;
        this.gathered = gathered;
        this.mustBeNew = mustBeNew;
    }

    /** @param mustBeNew whether {@link #close} fails if the object exists by then */
    static S3Output open(S3Path path, boolean mustBeNew) throws IOException {
        return new S3Output(path, Files.createTempFile("millrace-s3", ""), mustBeNew);
    }

    @Override
    public void write(byte[] bytes, int from, int length) throws IOException {
        try {
            out.write(bytes, from, length);
        } catch (IOException e) {
            hasFailed = true;
            throw e;
        }
    }

    @Override
    public void close() throws IOException {
        if (isClosed) {
            return;
        }
        isClosed = true;
        try {
            out.close();
            if (!hasFailed) {
                path.getFileSystem().put(path, gathered, mustBeNew);
            }
        } finally {
            Files.deleteIfExists(gathered);
        }
    }
}
