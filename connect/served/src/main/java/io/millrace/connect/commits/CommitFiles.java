package io.millrace.connect.commits;

import io.millrace.data.Batch;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.apache.flink.core.memory.DataOutputSerializer;
import org.jspecify.annotations.Nullable;

/** Appends commits to the newest file of the commit log. Used under the log's lock. */
final class CommitFiles {
    /** A commit that is not larger than this is one write. */
    private static final int WRITE_BYTES = 1 << 20;

    private final Path folder;
    private final Map<LoggedTable, Integer> numbers = new HashMap<>();
    private DataOutputSerializer buffer = new DataOutputSerializer(1 << 16);
    private CommitFile file;

    /** The synced size of the file, as its last frame about that has it. */
    private long notedSize;

    /** Set if the rest of a failed commit could not be removed: a recovery would not read beyond it. */
    private @Nullable IOException damage;

    CommitFiles(Path folder, long number) throws IOException {
        this.folder = folder;
        this.file = CommitFile.create(folder, number);
    }

    CommitFile newest() {
        return file;
    }

    /** Continues in a new file, and returns the former one. The disk has that first, so a crash always leaves a prefix of the log. */
    CommitFile roll() throws IOException {
        CommitFile former = file;
        former.sync();
        file = CommitFile.create(folder, former.number() + 1);
        numbers.clear();
        damage = null;
        notedSize = 0;
        return former;
    }

    /**
     * Appends a commit whole or not at all.
     *
     * @param ends the end offsets of each topic; moved past the commit's rows, even if it fails
     * @param turn chooses the partition for rows without a key
     * @param commitOf completes the commit, given its chunks
     * @param contents gets the content of each chunk, unless it is null
     */
    Commit append(
            List<LogWriter.Part> parts,
            Map<ReservedTopic, long[]> ends,
            long turn,
            Function<List<Chunk>, Commit> commitOf,
            @Nullable List<Chunk.Content> contents)
            throws IOException {
        if (damage != null) {
            throw damage;
        }
        long sizeBefore = file.size();
        boolean isWritten = false;
        try {
            if (file.syncedSize() > notedSize) {
                notedSize = file.syncedSize();
                CommitFormat.writeSynced(notedSize, buffer);
            }
            List<Chunk> chunks = new ArrayList<>();
            for (LogWriter.Part part : parts) {
                long[] next = ends.computeIfAbsent(part.table().topic(), ReservedTopic::reservedEnds);
                for (Batch rows : part.rows()) {
                    Chunk.Content content = new Chunk.Content(rows, partitions(part.table(), rows, next.length, turn));
                    chunks.add(appendRows(part.table(), content, next));
                    if (contents != null) {
                        contents.add(content);
                    }
                }
            }
            Commit commit = commitOf.apply(chunks);
            CommitFormat.writeCommit(commit, buffer);
            write();
            isWritten = true;
            return commit;
        } finally {
            if (!isWritten) {
                takeBack(sizeBefore);
            }
        }
    }

    private static int @Nullable [] partitions(LoggedTable table, Batch rows, int partitionCount, long turn) {
        if (partitionCount == 1) {
            return null;
        } else if (table.layout().hasBatches()) {
            return new int[] {BatchRows.partition(rows)};
        } else if (table.layout().hasKey()) {
            int[] ofKeys = table.encoderForTopic().partitions(rows, partitionCount);
            if (table.layout().hasRecords()) {
                EncodedRows.applyPartitions(rows, ofKeys, partitionCount);
            }
            return ofKeys;
        }
        int[] partitions = new int[rows.size()];
        Arrays.fill(partitions, Math.floorMod(turn, partitionCount));
        return partitions;
    }

    private Chunk appendRows(LoggedTable table, Chunk.Content content, long[] next) throws IOException {
        Integer number = numbers.get(table);
        if (number == null) {
            number = numbers.size();
            numbers.put(table, number);
            CommitFormat.writeTable(number, table, buffer);
        }
        long[] starts = next.clone();
        if (content.partitions() == null || content.rows().size() == 1) {
            next[content.partition(0)] += table.layout().recordCount(content.rows());
        } else {
            for (int row = 0; row < content.rows().size(); row++) {
                next[content.partition(row)]++;
            }
        }
        Chunk.Offsets offsets =
                new Chunk.Offsets(starts, next.clone(), table.topic().leaderEpochs());
        int body = CommitFormat.writeRows(number, table.layout(), offsets, content, buffer);
        Chunk chunk = new Chunk(table, new Chunk.Place(file, file.size() + body, buffer.length() - body), offsets);
        if (buffer.length() >= WRITE_BYTES) {
            write();
        }
        return chunk;
    }

    private void write() throws IOException {
        file.append(buffer.getSharedBuffer(), buffer.length());
        buffer.clear();
        if (buffer.getSharedBuffer().length > 4 * WRITE_BYTES) {
            buffer = new DataOutputSerializer(WRITE_BYTES);
        }
    }

    private void takeBack(long size) {
        buffer.clear();
        numbers.clear(); // the frames of tables may be among what is removed
        try {
            file.truncate(size);
        } catch (IOException e) {
            damage = e;
        }
    }
}
