package io.millrace.connect.commits;

import io.millrace.base.AtomicFile;
import io.millrace.base.FrameFormat;
import io.millrace.kafka.LocalLog;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.apache.flink.core.memory.DataOutputSerializer;

/**
 * One file of the commit log: the format's version (int), then {@linkplain FrameFormat#PLAIN frames}, whose bodies {@link CommitFormat}
 * defines.
 *
 * <p>It uses no file channel, since pipelines are stopped by interrupts, and those close a channel for all its users. One thread at a time
 * may append; all else is thread-safe.
 */
final class CommitFile {
    /** No checksum covers it, so it differs from each earlier one in two bits. */
    static final int VERSION = 4;

    private final Path path;
    private final long number;
    private final RandomAccessFile writing;
    private final RandomAccessFile reading;
    private final Object syncing = new Object();
    private volatile long size;
    private volatile long syncedSize;

    /** Guarded by this. The log holds one until it deletes the file. */
    private int references = 1;

    private CommitFile(Path path, long number) throws IOException {
        this.path = path;
        this.number = number;
        this.writing = new RandomAccessFile(path.toFile(), "rw");
        try {
            this.reading = new RandomAccessFile(path.toFile(), "r");
        } catch (IOException e) {
            writing.close();
            throw e;
        }
        this.size = path.toFile().length();
    }

    static CommitFile create(Path folder, long number) throws IOException {
        CommitFile file = new CommitFile(folder.resolve(LocalLog.OVERLAY_FILE_PREFIX + number), number);
        try {
            file.append(ByteBuffer.allocate(Integer.BYTES).putInt(VERSION).array(), Integer.BYTES);
            AtomicFile.sync(folder);
            return file;
        } catch (IOException e) {
            file.delete();
            throw e;
        }
    }

    /** The files that an earlier process has left, oldest first. */
    static List<CommitFile> openAll(Path folder) throws IOException {
        List<CommitFile> files = new ArrayList<>();
        try (DirectoryStream<Path> paths = Files.newDirectoryStream(folder, LocalLog.OVERLAY_FILE_PREFIX + "*")) {
            for (Path path : paths) {
                String number = path.getFileName().toString().substring(LocalLog.OVERLAY_FILE_PREFIX.length());
                if (number.matches("\\d{1,18}")) {
                    files.add(new CommitFile(path, Long.parseLong(number)));
                }
            }
        } catch (IOException e) {
            files.forEach(CommitFile::release);
            throw e;
        }
        files.sort(Comparator.comparingLong(CommitFile::number));
        return files;
    }

    Path path() {
        return path;
    }

    long number() {
        return number;
    }

    long size() {
        return size;
    }

    boolean hasFrames() {
        return size > Integer.BYTES;
    }

    /** Starts a frame in a buffer; returns where, for {@link #endFrame}. */
    static int beginFrame(DataOutputSerializer out) throws IOException {
        out.writeLong(0);
        return out.length();
    }

    static void endFrame(DataOutputSerializer out, int bodyStart) {
        int length = out.length() - bodyStart;
        byte[] header = FrameFormat.PLAIN.header(out.getSharedBuffer(), bodyStart, length);
        System.arraycopy(header, 0, out.getSharedBuffer(), bodyStart - header.length, header.length);
    }

    void append(byte[] frames, int length) throws IOException {
        long end = size + length;
        writing.write(frames, 0, length);
        size = end;
    }

    /** Takes back a commit that could not be written whole. */
    void truncate(long newSize) throws IOException {
        synchronized (syncing) {
            writing.setLength(newSize);
            writing.seek(newSize);
            size = newSize;
            syncedSize = Math.min(syncedSize, newSize);
        }
    }

    long syncedSize() {
        return syncedSize;
    }

    /** Returns when the disk has all that was appended before the call. Callers that wait together share one flush. */
    void sync() throws IOException {
        long wanted = size;
        if (syncedSize >= wanted) {
            return;
        }
        synchronized (syncing) {
            if (syncedSize < wanted) {
                long covered = size;
                writing.getFD().sync();
                syncedSize = covered;
            }
        }
    }

    /** Reads the body of a frame. */
    byte[] read(long position, int length) throws IOException {
        byte[] frame = new byte[length];
        byte[] header = new byte[FrameFormat.HEADER_BYTES];
        synchronized (reading) {
            reading.seek(position - header.length);
            reading.readFully(header);
            reading.readFully(frame);
        }
        if (ByteBuffer.wrap(header).getInt(Integer.BYTES) != FrameFormat.checksum(frame, 0, length)) {
            throw new IOException(path + " is damaged at byte " + position);
        }
        return frame;
    }

    /** Keeps the file readable until {@link #release}, even if it is deleted; false if it is closed already. */
    synchronized boolean retain() {
        if (references == 0) {
            return false;
        }
        references++;
        return true;
    }

    synchronized void release() {
        if (--references == 0) {
            try (writing) {
                reading.close();
            } catch (IOException e) {
                throw new UncheckedIOException(path + " cannot be closed", e);
            }
        }
    }

    /** Deletes the file for good, and gives up the log's reference. */
    void delete() throws IOException {
        Files.deleteIfExists(path);
        AtomicFile.sync(path.resolveSibling("."));
        release();
    }
}
