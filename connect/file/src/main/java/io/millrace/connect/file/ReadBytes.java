package io.millrace.connect.file;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.zip.CRC32C;

/** Counts and sums up what is read of a file, as it is stored. */
final class ReadBytes extends FilterInputStream {
    private static final int SKIPPED_BYTES = 1 << 16;

    private final CRC32C sum = new CRC32C();
    private long count;

    ReadBytes(InputStream in) {
        super(in);
    }

    /** The sum of as many bytes from the beginning of a stream, or of all there are if these are less. */
    static int sum(InputStream in, long bytes) throws IOException {
        ReadBytes read = new ReadBytes(in);
        long left = bytes;
        while (left > 0) {
            long skipped = read.skip(left);
            if (skipped == 0) {
                break;
            }
            left -= skipped;
        }
        return read.sum();
    }

    long count() {
        return count;
    }

    int sum() {
        return (int) sum.getValue();
    }

    @Override
    public int read() throws IOException {
        int value = in.read();
        if (value >= 0) {
            sum.update(value);
            count++;
        }
        return value;
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        int read = in.read(into, offset, length);
        if (read > 0) {
            sum.update(into, offset, read);
            count += read;
        }
        return read;
    }

    @Override
    public long skip(long bytes) throws IOException {
        byte[] skipped = new byte[(int) Math.min(bytes, SKIPPED_BYTES)];
        return Math.max(0, read(skipped, 0, skipped.length));
    }

    @Override
    public boolean markSupported() {
        return false;
    }
}
