package io.millrace.engine.job;

import io.millrace.data.Batch;
import io.millrace.data.BatchCodec;
import io.millrace.dataflow.DeadLetter;
import io.millrace.spill.ScratchFile;
import io.millrace.spill.SpillFolder;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * The rows and dead letters of one lane that wait for a checkpoint to complete. They are on local disk, and those of each checkpoint are a
 * blob in it too. Used by the task's thread; the entries may be read by another one until they are {@linkplain #drop dropped}.
 *
 * <p>An entry is the index of its pipeline (int) and sink (int), its epoch (long), and its content. A blob has each behind its length (int).
 */
final class PendingOutput implements AutoCloseable {
    /** In place of a sink: the content is a JSON array of dead letters, and not a batch. */
    static final int DEAD_LETTERS = -1;

    private static final int HEADER_BYTES = 2 * Integer.BYTES + Long.BYTES;

    private final Blobs blobs;
    private final SpillFolder folder = new SpillFolder();
    private final List<Segment> sealed = new ArrayList<>();
    private Segment open = new Segment();

    /** @param epoch counted by the job */
    record Entry(int pipeline, int sink, long epoch, ScratchFile.Block block) {
        ByteBuffer content() {
            return ByteBuffer.wrap(block.read()).position(HEADER_BYTES);
        }
    }

    /** The entries between two checkpoints. */
    private final class Segment {
        final ScratchFile file = new ScratchFile(folder);
        final List<Entry> entries = new ArrayList<>();
        long lastEpoch;

        String name() {
            return BlobNames.OUTPUT + lastEpoch;
        }
    }

    /** Starts with what the blobs have. */
    PendingOutput(Blobs blobs) throws IOException {
        this.blobs = blobs;
        for (String name : blobs.names(BlobNames.OUTPUT)) {
            try (DataInputStream in = new DataInputStream(blobs.open(name))) {
                for (int length = in.readInt(); length > 0; length = in.readInt()) {
                    add(in.readNBytes(length));
                }
            }
            open.lastEpoch = Long.parseLong(name.substring(BlobNames.OUTPUT.length()));
            sealed.add(open);
            open = new Segment();
        }
        sealed.sort(Comparator.comparingLong(segment -> segment.lastEpoch));
    }

    static byte[] rows(int pipeline, int sink, long epoch, Batch batch, BatchCodec codec) {
        return codec.encode(HEADER_BYTES, batch)
                .putInt(pipeline)
                .putInt(sink)
                .putLong(epoch)
                .array();
    }

    static byte[] deadLetters(int pipeline, long epoch, List<DeadLetter> letters) {
        byte[] json = Message.json(letters);
        return ByteBuffer.allocate(HEADER_BYTES + json.length)
                .putInt(pipeline)
                .putInt(DEAD_LETTERS)
                .putLong(epoch)
                .put(json)
                .array();
    }

    void add(byte[] entry) {
        ByteBuffer header = ByteBuffer.wrap(entry);
        open.entries.add(
                new Entry(header.getInt(), header.getInt(), header.getLong(), open.file.write(entry, entry.length)));
    }

    /** Puts the new entries into a checkpoint that ends with this epoch. */
    void seal(long epoch) throws IOException {
        if (open.entries.isEmpty()) {
            return;
        }
        open.lastEpoch = epoch;
        try (DataOutputStream out = new DataOutputStream(blobs.create(open.name()))) {
            for (Entry entry : open.entries) {
                byte[] bytes = entry.block().read();
                out.writeInt(bytes.length);
                out.write(bytes);
            }
            out.writeInt(0);
        }
        sealed.add(open);
        open = new Segment();
    }

    /** The entries of the checkpoints up to an epoch: epoch by epoch, and otherwise in the order in which they were added. */
    List<Entry> through(long epoch) {
        return sealed.stream()
                .filter(segment -> segment.lastEpoch <= epoch)
                .flatMap(segment -> segment.entries.stream())
                .sorted(Comparator.comparingLong(Entry::epoch))
                .toList();
    }

    /** The checkpoints up to an epoch have been delivered. */
    void drop(long epoch) throws IOException {
        while (!sealed.isEmpty() && sealed.get(0).lastEpoch <= epoch) {
            Segment delivered = sealed.remove(0);
            blobs.remove(delivered.name());
            delivered.file.clear();
        }
    }

    @Override
    public void close() {
        sealed.forEach(segment -> segment.file.clear());
        open.file.clear();
        folder.close();
    }
}
