package io.millrace.connect.commits;

import io.millrace.base.FileAppend;
import io.millrace.kafka.InternalTopics;
import io.millrace.kafka.ServedFormat.EpochHeader;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.flink.core.memory.DataInputDeserializer;
import org.apache.flink.core.memory.DataOutputSerializer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/**
 * The frames of a {@link CommitFile}. A commit is its {@code ROWS} frames and then one {@code COMMIT}; without that it does not count. Numbers
 * are big-endian, and "bytes" have their length (int) in front.
 *
 * <pre>
 * TABLE   1, number (int), topic (UTF), topic id (two longs), {@link TableLayout#write}; before the table's first rows in each file
 * ROWS    2, table number (int), partitions (int), for each: first offset, end offset (longs) and leader epoch (int);
 *         {@link TableLayout#writeRows}; if there are several partitions, that of each row (int)
 * COMMIT  3, the long form of the epoch header (bytes), markers (int), for each: key (bytes); since version 4: topic (UTF), and
 *         whether it has a value (byte); value (bytes);
 *         since version 2: input positions (int), for each: topic (UTF), partition (int), topic id (two longs), end offset (long);
 *         epoch records (byte: 0 none, 1 plain, 2 with all bits inverted): their file (UTF), their offset in it (long), the records (bytes)
 * SYNCED  4, the size of the file that the disk had when this was written (long); since version 2
 * </pre>
 */
final class CommitFormat {
    private static final byte TABLE = 1;
    private static final byte ROWS = 2;
    private static final byte COMMIT = 3;
    static final byte SYNCED = 4;
    static final int SYNCED_BYTES = 1 + Long.BYTES;
    private static final byte NO_RECORDS = 0;
    private static final byte INVERTED_RECORDS = 2;
    private static final int BYTES_PER_PARTITION = 2 * Long.BYTES + Integer.BYTES;

    private CommitFormat() {}

    /** Finds the topic of a table that a file names. */
    @FunctionalInterface
    interface Topics {
        /** Null if it was deleted. */
        @Nullable
        ReservedTopic find(String name, Uuid id) throws IOException;
    }

    static void writeTable(int number, LoggedTable table, DataOutputSerializer out) throws IOException {
        int body = CommitFile.beginFrame(out);
        out.writeByte(TABLE);
        out.writeInt(number);
        out.writeUTF(table.topic().name());
        out.writeLong(table.topic().id().getMostSignificantBits());
        out.writeLong(table.topic().id().getLeastSignificantBits());
        table.layout().write(out);
        CommitFile.endFrame(out, body);
    }

    /** Returns where in the buffer the frame's body starts. */
    static int writeRows(
            int number, TableLayout layout, Chunk.Offsets offsets, Chunk.Content content, DataOutputSerializer out)
            throws IOException {
        int body = CommitFile.beginFrame(out);
        out.writeByte(ROWS);
        out.writeInt(number);
        out.writeInt(offsets.starts().length);
        for (int partition = 0; partition < offsets.starts().length; partition++) {
            out.writeLong(offsets.starts()[partition]);
            out.writeLong(offsets.ends()[partition]);
            out.writeInt(offsets.leaderEpochs()[partition]);
        }
        layout.writeRows(content.rows(), out);
        if (offsets.starts().length > 1) {
            for (int row = 0; row < content.rows().size(); row++) {
                out.writeInt(content.partition(row));
            }
        }
        CommitFile.endFrame(out, body);
        return body;
    }

    static Chunk.Content readContent(byte[] body, TableLayout layout) throws IOException {
        DataInputDeserializer in = new DataInputDeserializer(body);
        in.skipBytesToRead(1 + Integer.BYTES);
        int partitionCount = in.readInt();
        in.skipBytesToRead(partitionCount * BYTES_PER_PARTITION);
        var rows = layout.readRows(in);
        int[] partitions = partitionCount == 1 ? null : new int[rows.size()];
        for (int row = 0; partitions != null && row < partitions.length; row++) {
            partitions[row] = in.readInt();
        }
        return new Chunk.Content(rows, partitions);
    }

    static void writeCommit(Commit commit, DataOutputSerializer out) throws IOException {
        int body = CommitFile.beginFrame(out);
        out.writeByte(COMMIT);
        writeBytes(commit.header().encode().value(), out);
        out.writeInt(commit.markers().size());
        for (LogWriter.Marker marker : commit.markers()) {
            writeBytes(marker.key(), out);
            out.writeUTF(marker.topic());
            byte[] value = marker.value();
            out.writeBoolean(value != null);
            if (value != null) {
                writeBytes(value, out);
            }
        }
        writeInputs(commit.inputs(), out);
        CommitFile.endFrame(out, body);
    }

    static void writeSynced(long size, DataOutputSerializer out) throws IOException {
        int body = CommitFile.beginFrame(out);
        out.writeByte(SYNCED);
        out.writeLong(size);
        CommitFile.endFrame(out, body);
    }

    private static void writeInputs(CommitInputs inputs, DataOutput out) throws IOException {
        out.writeInt(inputs.positions().size());
        for (CommitInputs.Position position : inputs.positions()) {
            out.writeUTF(position.partition().topic());
            out.writeInt(position.partition().partition());
            out.writeLong(position.topicId().getMostSignificantBits());
            out.writeLong(position.topicId().getLeastSignificantBits());
            out.writeLong(position.end());
        }
        FileAppend records = inputs.records();
        out.writeByte(records == null ? NO_RECORDS : INVERTED_RECORDS);
        if (records != null) {
            out.writeUTF(records.file().toString());
            out.writeLong(records.offset());
            writeBytes(inverted(records.bytes()), out);
        }
    }

    private static CommitInputs readInputs(DataInput in) throws IOException {
        List<CommitInputs.Position> positions = new ArrayList<>();
        for (int count = in.readInt(); count > 0; count--) {
            positions.add(new CommitInputs.Position(
                    new TopicPartition(in.readUTF(), in.readInt()),
                    new Uuid(in.readLong(), in.readLong()),
                    in.readLong()));
        }
        byte form = in.readByte();
        if (form == NO_RECORDS) {
            return new CommitInputs(positions, null);
        }
        Path file = Path.of(in.readUTF());
        long offset = in.readLong();
        byte[] bytes = readBytes(in);
        return new CommitInputs(
                positions, new FileAppend(file, offset, form == INVERTED_RECORDS ? inverted(bytes) : bytes));
    }

    /** Epoch records are frames themselves. Within a torn commit they would pass for intact frames behind it, which means damage. */
    private static byte[] inverted(byte[] bytes) {
        byte[] inverted = new byte[bytes.length];
        for (int i = 0; i < bytes.length; i++) {
            inverted[i] = (byte) ~bytes[i];
        }
        return inverted;
    }

    private static void writeBytes(byte[] bytes, DataOutput out) throws IOException {
        out.writeInt(bytes.length);
        out.write(bytes);
    }

    private static byte[] readBytes(DataInput in) throws IOException {
        byte[] bytes = new byte[in.readInt()];
        in.readFully(bytes);
        return bytes;
    }

    /**
     * Adds the complete commits of a file to a list, without their rows for topics that were deleted.
     *
     * @throws DamagedFileException if no crash explains what the file has
     */
    static CommitScanner.End readCommits(CommitFile file, Topics topics, List<Commit> commits) throws IOException {
        Map<Integer, LoggedTable> tables = new HashMap<>();
        List<Chunk> chunks = new ArrayList<>();
        return new CommitScanner(file.path()).scan((body, position, version) -> {
            DataInputDeserializer in = new DataInputDeserializer(body);
            switch (in.readByte()) {
                case TABLE -> {
                    int number = in.readInt();
                    ReservedTopic topic = topics.find(in.readUTF(), new Uuid(in.readLong(), in.readLong()));
                    if (topic != null) {
                        tables.put(number, new LoggedTable(topic, TableLayout.read(in)));
                    }
                }
                case ROWS -> {
                    LoggedTable table = tables.get(in.readInt());
                    if (table != null) {
                        chunks.add(new Chunk(table, new Chunk.Place(file, position, body.limit()), readOffsets(in)));
                    }
                }
                case COMMIT -> {
                    commits.add(readCommit(in, chunks, version));
                    chunks.clear();
                }
                case SYNCED -> {}
                default -> throw new IOException(file.path() + " has an unknown frame at byte " + position);
            }
        });
    }

    private static Chunk.Offsets readOffsets(DataInput in) throws IOException {
        int count = in.readInt();
        Chunk.Offsets offsets = new Chunk.Offsets(new long[count], new long[count], new int[count]);
        for (int partition = 0; partition < count; partition++) {
            offsets.starts()[partition] = in.readLong();
            offsets.ends()[partition] = in.readLong();
            offsets.leaderEpochs()[partition] = in.readInt();
        }
        return offsets;
    }

    private static Commit readCommit(DataInputDeserializer in, List<Chunk> chunks, int version) throws IOException {
        EpochHeader header = EpochHeader.decode(readBytes(in));
        if (header == null) {
            throw new IOException("a commit has a malformed header");
        }
        List<LogWriter.Marker> markers = new ArrayList<>();
        for (int count = in.readInt(); count > 0; count--) {
            byte[] key = readBytes(in);
            String topic = version < 4 ? InternalTopics.EPOCHS : in.readUTF();
            markers.add(new LogWriter.Marker(topic, key, version < 4 || in.readBoolean() ? readBytes(in) : null));
        }
        return new Commit(header, markers, chunks, in.available() > 0 ? readInputs(in) : CommitInputs.NONE);
    }
}
