package io.millrace.engine.job;

import io.millrace.base.Json;
import io.millrace.data.Batch;
import io.millrace.data.BatchCodec;
import io.millrace.dataflow.DeadLetter;
import io.millrace.spill.ScratchFile;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The rows and dead letters of one lane that wait for a checkpoint to complete. Those between two checkpoints are a blob, with a block for
 * each entry. Used by the task's thread; the entries may be read by another one until they are {@linkplain #drop dropped}.
 *
 * <p>An entry is the index of its pipeline (int) and sink (int), its epoch (long), and its content.
 */
final class PendingOutput {
    /** In place of a sink: the content is a JSON array of dead letters, and not a batch. */
    static final int DEAD_LETTERS = -1;

    private static final int HEADER_BYTES = 2 * Integer.BYTES + Long.BYTES;

    private final Blobs blobs;

    /** The entries of each checkpoint, by the epoch of the first, which also names their blob. */
    private final NavigableMap<Long, List<Entry>> sealed = new TreeMap<>();

    private List<Entry> open = new ArrayList<>();

    /** @param epoch counted by the job */
    record Entry(int pipeline, int sink, long epoch, ScratchFile.Block block) {
        private static Entry of(ByteBuffer header, ScratchFile.Block block) {
            return new Entry(header.getInt(), header.getInt(), header.getLong(), block);
        }

        ByteBuffer content() {
            return ByteBuffer.wrap(block.read()).position(HEADER_BYTES);
        }
    }

    /** Starts with what the blobs have. */
    PendingOutput(Blobs blobs) {
        this.blobs = blobs;
        for (String name : blobs.names(BlobNames.OUTPUT)) {
            blobs.blocks(name).forEach(block -> open.add(Entry.of(ByteBuffer.wrap(block.read()), block)));
            seal();
        }
    }

    /** Valid until the codec is used again. */
    static ByteBuffer rows(int pipeline, int sink, long epoch, Batch batch, BatchCodec codec) {
        return codec.encode(HEADER_BYTES, batch)
                .putInt(pipeline)
                .putInt(sink)
                .putLong(epoch)
                .rewind();
    }

    static ByteBuffer deadLetters(int pipeline, long epoch, List<DeadLetter> letters) {
        byte[] json = Json.bytes(letters);
        return ByteBuffer.allocate(HEADER_BYTES + json.length)
                .putInt(pipeline)
                .putInt(DEAD_LETTERS)
                .putLong(epoch)
                .put(json)
                .rewind();
    }

    /** @param entry at position 0 */
    void add(ByteBuffer entry) {
        long firstEpoch =
                open.isEmpty() ? entry.getLong(2 * Integer.BYTES) : open.get(0).epoch();
        byte[] bytes = entry.arrayOffset() == 0 ? entry.array() : Message.rest(entry.duplicate());
        open.add(Entry.of(entry, blobs.append(BlobNames.OUTPUT + firstEpoch, bytes, entry.limit())));
    }

    /** A checkpoint is being taken. */
    void seal() {
        if (!open.isEmpty()) {
            sealed.put(open.get(0).epoch(), open);
            open = new ArrayList<>();
        }
    }

    /** The entries up to the checkpoint that ends with an epoch: epoch by epoch, and otherwise in the order in which they were added. */
    List<Entry> through(long epoch) {
        return sealed.headMap(epoch, true).values().stream()
                .flatMap(List::stream)
                .sorted(Comparator.comparingLong(Entry::epoch))
                .toList();
    }

    /** The newest entry of each sink. */
    Collection<Entry> lastEntries() {
        return Stream.concat(sealed.values().stream().flatMap(List::stream), open.stream())
                .collect(Collectors.toMap(
                        entry -> List.of(entry.pipeline(), entry.sink()),
                        entry -> entry,
                        BinaryOperator.maxBy(Comparator.comparingLong(Entry::epoch))))
                .values();
    }

    /** Those have been delivered. */
    void drop(long epoch) {
        Set<Long> delivered = sealed.headMap(epoch, true).keySet();
        delivered.forEach(firstEpoch -> blobs.remove(BlobNames.OUTPUT + firstEpoch));
        delivered.clear();
    }
}
