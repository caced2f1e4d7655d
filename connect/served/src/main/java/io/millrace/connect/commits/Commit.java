package io.millrace.connect.commits;

import io.millrace.kafka.ServedFormat.EpochHeader;
import java.util.List;

/** One epoch of one pipeline in the commit log, until it is exported. Its rows are in the log's file. */
final class Commit {
    private final EpochHeader header;
    private final List<LogWriter.Marker> markers;
    private final List<Chunk> chunks;
    private final CommitInputs inputs;

    private volatile boolean isApplied;

    // Guarded by this.
    private boolean wasRead;
    private boolean isCoalesced;

    /** @param header in the long form */
    Commit(EpochHeader header, List<LogWriter.Marker> markers, List<Chunk> chunks, CommitInputs inputs) {
        this.inputs = inputs;
        this.header = header;
        this.markers = markers;
        this.chunks = List.copyOf(chunks);
    }

    EpochHeader header() {
        return header;
    }

    List<LogWriter.Marker> markers() {
        return markers;
    }

    /** In the order of their offsets within each partition. */
    List<Chunk> chunks() {
        return chunks;
    }

    CommitInputs inputs() {
        return inputs;
    }

    long rows() {
        long rows = 0;
        for (Chunk chunk : chunks) {
            rows += chunk.rows();
        }
        return rows;
    }

    long sizeBytes() {
        long bytes = 0;
        for (Chunk chunk : chunks) {
            bytes += chunk.sizeBytes();
        }
        return bytes;
    }

    /** Whether a chunk has this commit's last row for its topic. */
    @SuppressWarnings("ReferenceEquality") // the very chunk
    boolean endsTopic(Chunk chunk) {
        for (int i = chunks.size() - 1; i >= 0; i--) {
            if (chunks.get(i).topic().equals(chunk.topic())) {
                return chunks.get(i) == chunk;
            }
        }
        return false;
    }

    /** No table of this process needs its records from the topic. */
    void markApplied() {
        isApplied = true;
    }

    /**
     * Lets a reader have all rows; false if the export is leaving some out. A replay has to find what the reader got, so only one of this
     * and {@link #tryCoalesce} succeeds.
     */
    synchronized boolean tryRead() {
        wasRead |= !isCoalesced;
        return wasRead;
    }

    /** Lets the export leave out the rows that later commits replace; false if somebody needs them. */
    synchronized boolean tryCoalesce() {
        isCoalesced |= isApplied && !wasRead;
        return isCoalesced;
    }
}
