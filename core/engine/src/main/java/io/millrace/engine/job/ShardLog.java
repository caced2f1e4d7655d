package io.millrace.engine.job;

import io.millrace.engine.run.GraphSlice;
import io.millrace.spill.ScratchFile;
import java.io.DataInputStream;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;

/**
 * The input of one shard of a slice since its last snapshot, as a blob of records behind their lengths (int). It also decides when the
 * next snapshot is due. A checkpoint thus costs about the smaller of the shard's state and its input since the checkpoint before.
 */
final class ShardLog {
    private static final int BLOCK_BYTES = 1 << 16;

    /** A snapshot is cheaper than a log if the input between two checkpoints has so many times its size. */
    private static final int MAX_INTERVAL_FACTOR = 2;

    // These bound a recovery: the bytes that it reads, the number of their files, and the time that it computes.
    private static final int MAX_LOG_FACTOR = 4;
    static final int MAX_CHECKPOINTS = 128;
    static final long MAX_REPLAY_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final Blobs blobs;
    private final String name;

    private byte[] buffer = {};
    private int buffered;

    /** False if records have been dropped since the snapshot, or will be. */
    private boolean isKept = true;

    private long snapshotBytes;
    private long heapBytesOfSnapshot;
    private long heapBytes;
    private long inputBytes;
    private long intervalBytes;
    private int checkpoints;
    private long replayNanos;

    /** Continues the log that the blobs have, if any. */
    ShardLog(Blobs blobs, String name, long snapshotBytes) {
        this.blobs = blobs;
        this.name = name;
        this.snapshotBytes = snapshotBytes;
        this.inputBytes = blobs.size(name);
        this.checkpoints = blobs.has(name)
                ? (int) blobs.blocks(name).stream()
                        .map(ScratchFile.Block::file)
                        .distinct()
                        .count()
                : 0;
    }

    /** What was restored. */
    GraphSlice.Records read() {
        InputStream in = blobs.open(name);
        return () -> {
            byte[] length = in.readNBytes(Integer.BYTES);
            if (length.length == 0) {
                return null;
            }
            byte[] record = new byte[ByteBuffer.wrap(length).getInt()];
            new DataInputStream(in).readFully(record);
            return record;
        };
    }

    void append(ByteBuffer record) {
        inputBytes += Integer.BYTES + record.remaining();
        intervalBytes += Integer.BYTES + record.remaining();
        isKept &= isCheaperThanSnapshot();
        if (isKept) {
            write(ByteBuffer.allocate(Integer.BYTES).putInt(0, record.remaining()));
            write(record.duplicate());
        }
    }

    private boolean isCheaperThanSnapshot() {
        return intervalBytes <= MAX_INTERVAL_FACTOR * nextSnapshotBytes();
    }

    /** Tells it how much memory the state takes; first when the snapshot has been restored. */
    void measure(long bytes) {
        heapBytes = Math.max(1, bytes);
        heapBytesOfSnapshot = heapBytesOfSnapshot == 0 ? heapBytes : heapBytesOfSnapshot;
    }

    /** An estimate. If the state keeps all its input, a snapshot would be no smaller than the log. */
    private double nextSnapshotBytes() {
        return (double) snapshotBytes * heapBytes / heapBytesOfSnapshot;
    }

    private void write(ByteBuffer bytes) {
        while (bytes.hasRemaining()) {
            int some = Math.min(bytes.remaining(), BLOCK_BYTES - buffered);
            if (buffer.length < buffered + some) {
                buffer = Arrays.copyOf(buffer, Math.min(BLOCK_BYTES, 2 * (buffered + some)));
            }
            bytes.get(buffer, buffered, some);
            buffered += some;
            if (buffered == BLOCK_BYTES) {
                flush();
            }
        }
    }

    private void flush() {
        if (buffered > 0) {
            blobs.archive(name, buffer, buffered);
            buffered = 0;
        }
    }

    /** All shards of its slice together have computed for so long. */
    void addWork(long nanos) {
        replayNanos += isEmpty() ? 0 : nanos;
    }

    /** Makes the next checkpoint do without a log. */
    void abandon() {
        isKept = false;
    }

    /** The same, also if it has had no input. */
    void requireSnapshot() {
        isKept = false;
        snapshotBytes = 0;
    }

    /** Whether the snapshot is up to date. */
    boolean isEmpty() {
        return inputBytes == 0;
    }

    /** Whether a checkpoint without a new snapshot would lose state. */
    boolean needsSnapshot() {
        return snapshotBytes == 0 || (!isKept && !isEmpty());
    }

    /** At least 1 if a snapshot is due. */
    double urgency() {
        return Math.max(
                inputBytes / Math.max(1, MAX_LOG_FACTOR * nextSnapshotBytes()),
                Math.max((double) checkpoints / MAX_CHECKPOINTS, (double) replayNanos / MAX_REPLAY_NANOS));
    }

    /** The input since the last checkpoint. */
    long intervalBytes() {
        return intervalBytes;
    }

    void snapshotTaken(long bytes) {
        blobs.remove(name);
        buffered = 0;
        snapshotBytes = bytes;
        heapBytesOfSnapshot = heapBytes;
        inputBytes = 0;
        checkpoints = 0;
        replayNanos = 0;
    }

    /** Called at each checkpoint, after any snapshot. It expects as much input until the next one. */
    void checkpoint() {
        flush();
        buffer = new byte[0];
        if (isEmpty()) {
            isKept = isCheaperThanSnapshot();
        } else {
            checkpoints++;
        }
        intervalBytes = 0;
    }
}
