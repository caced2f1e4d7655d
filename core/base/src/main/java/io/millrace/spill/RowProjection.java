package io.millrace.spill;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.stream.IntStream;

/**
 * One reader's rows in a file that an earlier release wrote for all readers of a table. A merge replaces such a file by a plain one.
 *
 * <p>A value there is a list of versions. Each has its holders (a little-endian long, with a bit for each reader), the length of its cells
 * (count), and a cell for each column, of which the last ones may be missing. A cell is a count, which is 0 for null and else the length
 * plus one, and so many bytes.
 */
final class RowProjection {
    private final int slot;
    private final int[] columns;

    /** @param slot the number of the reader's bit */
    private RowProjection(int slot, int[] columns) {
        this.slot = slot;
        this.columns = columns;
    }

    /** The reader's row, from a value in which it holds a version. */
    byte[] rowOf(byte[] versions) {
        RecordReader in = new RecordReader(versions);
        while (true) {
            long holders =
                    ByteBuffer.wrap(versions).order(ByteOrder.LITTLE_ENDIAN).getLong(in.position());
            in.skip(Long.BYTES);
            int length = in.readSize();
            if ((holders >>> slot & 1) != 0) {
                return cells(versions, in, in.position() + length);
            }
            in.skip(length);
        }
    }

    private byte[] cells(byte[] versions, RecordReader in, int end) {
        int[] starts = new int[IntStream.of(columns).max().orElse(-1) + 2];
        for (int column = 0; column < starts.length; column++) {
            starts[column] = in.position();
            if (in.position() < end) {
                in.skip(Math.max(0, in.readSize() - 1));
            }
        }
        RecordWriter row = new RecordWriter();
        for (int column : columns) {
            row.write(versions, starts[column], starts[column + 1] - starts[column]);
        }
        return row.finish();
    }

    /** Bytes: the slot (byte), the number of columns, and the position of each (ints). */
    void write(DataOutput out) throws IOException {
        out.writeByte(slot);
        out.writeInt(columns.length);
        for (int column : columns) {
            out.writeInt(column);
        }
    }

    static RowProjection read(DataInput in) throws IOException {
        int slot = in.readUnsignedByte();
        int[] columns = new int[in.readInt()];
        for (int i = 0; i < columns.length; i++) {
            columns[i] = in.readInt();
        }
        return new RowProjection(slot, columns);
    }
}
