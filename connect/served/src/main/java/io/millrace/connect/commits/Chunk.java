package io.millrace.connect.commits;

import io.millrace.connect.records.RecordBatchWriter;
import io.millrace.connect.records.WrittenRows;
import io.millrace.data.Batch;
import io.millrace.kafka.ServedFormat.EpochHeader;
import java.io.IOException;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/** Some thousand rows of one table and one commit, with their offsets: one frame of the commit log. Thread-safe. */
final class Chunk {
    private final LoggedTable table;
    private final Place place;
    private final Offsets offsets;

    /** The records for readers in the process, by partition, while that is within the log's budget. */
    private volatile byte @Nullable [][] encoded;

    /** The rows that {@link #encoded} was made from. */
    private volatile @Nullable Content encodedContent;

    /** See {@link #cache}. */
    private volatile @Nullable Content cached;

    /** Where the frame's body is. */
    record Place(CommitFile file, long position, int length) {}

    /** By partition, the offsets {@code [start, end)} and the leader epoch of the rows. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Offsets(long[] starts, long[] ends, int[] leaderEpochs) {}

    /** @param partitions by row; null if the topic has only one */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Content(Batch rows, int @Nullable [] partitions) {
        int partition(int row) {
            return partitions == null ? 0 : partitions[row];
        }
    }

    /**
     * Which rows are encoded, and with which header.
     *
     * @param kept null for all
     * @param header the last row that is kept gets its long form if {@code endsTopic}, and all others its short one
     */
    record Selection(@Nullable BitSet kept, EpochHeader header, boolean endsTopic) {}

    Chunk(LoggedTable table, Place place, Offsets offsets) {
        this.table = table;
        this.place = place;
        this.offsets = offsets;
    }

    LoggedTable table() {
        return table;
    }

    ReservedTopic topic() {
        return table.topic();
    }

    CommitFile file() {
        return place.file();
    }

    int sizeBytes() {
        return place.length();
    }

    long start(int partition) {
        return offsets.starts()[partition];
    }

    long end(int partition) {
        return offsets.ends()[partition];
    }

    int partitionCount() {
        return offsets.starts().length;
    }

    int rows() {
        long rows = 0;
        for (int partition = 0; partition < partitionCount(); partition++) {
            rows += end(partition) - start(partition);
        }
        return (int) rows;
    }

    /** The file has to be open. */
    Content read() throws IOException {
        Content known = cached;
        return known != null
                ? known
                : CommitFormat.readContent(place.file().read(place.position(), place.length()), table.layout());
    }

    /** Spares {@link #read} the file, until it is called with null. */
    void cache(@Nullable Content content) {
        cached = content;
    }

    long[] offsetsOfRows(Content content) {
        long[] next = offsets.starts().clone();
        long[] byRow = new long[content.rows().size()];
        for (int row = 0; row < byRow.length; row++) {
            byRow[row] = next[content.partition(row)]++;
        }
        return byRow;
    }

    /**
     * Encodes rows as records.
     *
     * @param from by partition, the first offset that is wanted
     * @param out by partition
     */
    void encode(Selection selection, long timestampMillis, long[] from, RecordBatchWriter[] out) throws IOException {
        encode(read(), selection, timestampMillis, from, out);
    }

    private void encode(
            Content content, Selection selection, long timestampMillis, long[] from, RecordBatchWriter[] out) {
        Batch rows = content.rows();
        if (table.layout().hasBatches()) {
            int partition = content.partition(0);
            if (start(partition) >= from[partition]) {
                out[partition].addBatches(BatchRows.at(rows, start(partition), offsets.leaderEpochs()[partition]));
            }
            return;
        }
        BitSet kept = selection.kept();
        EpochHeader header = selection.header();
        EpochHeader shortForm = new EpochHeader(header.writer(), header.epoch());
        byte[] ofAnyRow = headers(null, shortForm);
        boolean hasRecords = table.layout().hasRecords();
        int last = !selection.endsTopic() ? -1 : kept == null ? rows.size() - 1 : kept.length() - 1;
        long[] next = offsets.starts().clone();
        for (int partition = 0; partition < next.length; partition++) {
            out[partition].use(timestampMillis, offsets.leaderEpochs()[partition]);
        }
        RowEncoder encoder = table.encoderForTopic();
        synchronized (encoder) {
            for (int row = 0; row < rows.size(); row++) {
                int partition = content.partition(row);
                long offset = next[partition]++;
                if (offset >= from[partition] && (kept == null || kept.get(row))) {
                    byte[] version = hasRecords ? EncodedRows.version(rows, row) : null;
                    out[partition].add(
                            offset,
                            encoder.encodeKey(rows, row),
                            encoder.encodeValue(rows, row),
                            row == last || version != null
                                    ? headers(version, row == last ? header : shortForm)
                                    : ofAnyRow);
                }
            }
        }
    }

    private static byte[] headers(byte @Nullable [] version, EpochHeader header) {
        return RecordBatchWriter.headers(version, header.encode().value());
    }

    /** All rows as record batches, by partition. */
    byte[][] encodeWhole(Commit commit, Content content) {
        RecordBatchWriter[] out = topic().newWriters();
        encode(
                content,
                new Selection(null, commit.header(), commit.endsTopic(this)),
                commit.header().timeMillis(),
                offsets.starts(),
                out);
        byte[][] batches = new byte[partitionCount()][];
        for (int partition = 0; partition < batches.length; partition++) {
            batches[partition] = out[partition].toByteArray();
        }
        return batches;
    }

    /** The rows of one partition. */
    WrittenRows writtenRows(Content content, int partition) {
        int[] partitions = content.partitions();
        return new WrittenRows(
                table.layout().type(),
                content.rows(),
                partitions == null ? null : WrittenRows.byPartition(partitions, partitionCount())[partition],
                0,
                (int) (end(partition) - start(partition)),
                start(partition));
    }

    /** What {@link #keep} was given, or null. */
    byte @Nullable [][] kept() {
        return encoded;
    }

    @Nullable
    Content keptContent() {
        return encodedContent;
    }

    void keep(byte @Nullable [][] batches, @Nullable Content content) {
        encodedContent = content;
        encoded = batches;
    }
}
