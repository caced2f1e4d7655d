package io.millrace.spill;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.Objects;
import java.util.function.UnaryOperator;

/** Which of the {@link RowVersions} in a file belong to one reader, and which of their cells. Immutable. */
final class RowProjection {
    private final int slot;
    private final int[] columns;

    /** @param slot the number of the reader's bit */
    RowProjection(int slot, int[] columns) {
        this.slot = slot;
        this.columns = columns;
    }

    int slot() {
        return slot;
    }

    long bit() {
        return 1L << slot;
    }

    int[] columns() {
        return columns;
    }

    /** Gives the reader's row, from a value in which it holds a version. For one thread. */
    UnaryOperator<byte[]> newDecoder() {
        RowVersions codec = new RowVersions(new long[0]).withReader(bit(), columns);
        return versions -> Objects.requireNonNull(codec.rowOf(versions, bit(), columns), "the reader's version");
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
