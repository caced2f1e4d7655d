package io.millrace.connect.s3;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SeekableByteChannel;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.ResponseInputStream;
import software.amazon.awssdk.core.sync.ResponseTransformer;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;

/**
 * Reads an object. A connection that breaks, as one does that is read from slowly, is made anew where it was. It is the same object to
 * the end: one that takes its place meanwhile is an error.
 */
final class S3Input implements SeekableByteChannel {
    private static final int ATTEMPTS = 5;
    private static final int CHUNK_BYTES = 1 << 16;

    private final S3Path path;
    private final S3Attributes attributes;
    private final byte[] chunk = new byte[CHUNK_BYTES];
    private @Nullable ResponseInputStream<GetObjectResponse> stream;
    private long position;
    private boolean isClosed;

    S3Input(S3Path path, S3Attributes attributes) {
        this.path = path;
        this.attributes = attributes;
    }

    @Override
    public int read(ByteBuffer into) throws IOException {
        if (position >= attributes.size()) {
            return -1;
        }
        for (int attempt = 1; true; attempt++) {
            try {
                int read = open().read(chunk, 0, Math.min(into.remaining(), CHUNK_BYTES));
                if (read < 0) {
                    throw new IOException("the connection ended too early");
                }
                into.put(chunk, 0, read);
                position += read;
                return read;
            } catch (java.nio.file.FileSystemException e) {
                throw e;
            } catch (IOException e) {
                hangUp();
                if (attempt == ATTEMPTS) {
                    throw e;
                }
            }
        }
    }

    private ResponseInputStream<GetObjectResponse> open() throws IOException {
        ResponseInputStream<GetObjectResponse> opened = stream;
        if (opened == null) {
            S3FileSystem bucket = path.getFileSystem();
            opened = S3FileSystem.ask(
                    path,
                    () -> bucket.client()
                            .getObject(
                                    request -> request.bucket(bucket.name())
                                            .key(path.key())
                                            .ifMatch(attributes.version())
                                            .range("bytes=" + position + "-"),
                                    ResponseTransformer.toInputStream()));
            stream = opened;
        }
        return opened;
    }

    /** What has not been read is not waited for. */
    private void hangUp() {
        if (stream != null) {
            stream.abort();
            stream = null;
        }
    }

    @Override
    public long position() {
        return position;
    }

    @Override
    public SeekableByteChannel position(long newPosition) {
        if (newPosition != position) {
            hangUp();
            position = newPosition;
        }
        return this;
    }

    @Override
    public long size() {
        return attributes.size();
    }

    @Override
    public int write(ByteBuffer from) {
        throw new UnsupportedOperationException("objects are written as a whole");
    }

    @Override
    public SeekableByteChannel truncate(long size) {
        throw new UnsupportedOperationException("objects are written as a whole");
    }

    @Override
    public boolean isOpen() {
        return !isClosed;
    }

    @Override
    public void close() {
        isClosed = true;
        hangUp();
    }
}
