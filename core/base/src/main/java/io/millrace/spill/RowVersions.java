package io.millrace.spill;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The value of a key in {@link SharedRows}: the versions of its row that some reader holds. Used by one thread.
 *
 * <p>A version has its holders (long, a bit for each reader), the length of its cells (count), and a cell for each column. A cell is a
 * count, which is 0 for null and else the length plus one, and so many bytes. Only the cells that a holder reads have a meaning, so readers
 * of different columns share a version whenever they agree on the columns that both read.
 */
final class RowVersions {
    static final byte[] NONE = {};

    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    /** By column. */
    private final long[] readersOf;

    private final Cells added;
    private final Cells stored;
    private final RecordWriter cells = new RecordWriter();
    private final RecordWriter value = new RecordWriter();

    /** Where the cells of a row are. A column that the row lacks has no bytes. */
    private static final class Cells {
        final int[] starts;
        final int[] ends;
        byte[] bytes = NONE;

        Cells(int width) {
            starts = new int[width];
            ends = new int[width];
        }

        void readVersion(byte[] versions, int version) {
            bytes = versions;
            RecordReader in = new RecordReader(versions, version + Long.BYTES);
            int length = in.readSize();
            int end = in.position() + length;
            for (int column = 0; column < starts.length; column++) {
                read(column, in, end);
            }
        }

        void readRow(byte[] row, int[] columns) {
            bytes = row;
            RecordReader in = new RecordReader(row);
            for (int column : columns) {
                read(column, in, row.length);
            }
            if (in.position() != row.length) {
                throw new IllegalArgumentException("a row does not consist of " + columns.length + " cells");
            }
        }

        private void read(int column, RecordReader in, int end) {
            starts[column] = in.position();
            if (in.position() < end) {
                in.skip(Math.max(0, in.readSize() - 1));
            }
            ends[column] = in.position();
        }

        boolean isEqual(int column, Cells other) {
            return Arrays.equals(
                    bytes, starts[column], ends[column], other.bytes, other.starts[column], other.ends[column]);
        }

        void write(int column, RecordWriter out) {
            out.write(bytes, starts[column], ends[column] - starts[column]);
        }
    }

    /** @param readersOf by column, a bit for each reader that reads it; it must not change */
    RowVersions(long[] readersOf) {
        this.readersOf = readersOf;
        this.added = new Cells(readersOf.length);
        this.stored = new Cells(readersOf.length);
    }

    /** For another thread. */
    RowVersions copy() {
        return new RowVersions(readersOf);
    }

    /** One in which a reader has these columns, in place of those that it had. */
    RowVersions withReader(long reader, int[] columns) {
        long[] changed = Arrays.copyOf(
                readersOf,
                Math.max(readersOf.length, IntStream.of(columns).max().orElse(-1) + 1));
        Arrays.setAll(changed, column -> changed[column] & ~reader);
        IntStream.of(columns).forEach(column -> changed[column] |= reader);
        return new RowVersions(changed);
    }

    private static long holdersAt(byte[] versions, int version) {
        return (long) LONGS.get(versions, version);
    }

    private static int next(byte[] versions, int version) {
        RecordReader in = new RecordReader(versions, version + Long.BYTES);
        in.skip(in.readSize());
        return in.position();
    }

    /** The readers that hold any of the versions. */
    static long holders(byte[] versions) {
        long all = 0;
        for (int version = 0; version < versions.length; version = next(versions, version)) {
            all |= holdersAt(versions, version);
        }
        return all;
    }

    /** Takes readers off their versions, in place. */
    static void release(byte[] versions, long readers) {
        for (int version = 0; version < versions.length; version = next(versions, version)) {
            LONGS.set(versions, version, holdersAt(versions, version) & ~readers);
        }
    }

    /** The cells that a reader has added; null if it holds no version. */
    byte @Nullable [] rowOf(byte[] versions, long reader, int[] columns) {
        for (int version = 0; version < versions.length; version = next(versions, version)) {
            if ((holdersAt(versions, version) & reader) != 0) {
                stored.readVersion(versions, version);
                for (int column : columns) {
                    stored.write(column, cells);
                }
                return cells.finish();
            }
        }
        return null;
    }

    /** Adds the row of a reader that holds no version. It may change {@code versions} in place. */
    byte[] addRow(byte[] versions, long reader, int[] columns, byte[] row) {
        added.readRow(row, columns);
        return add(versions, reader);
    }

    /** Adds what some readers hold of other versions, and joins the versions that agree. It may change {@code versions} in place. */
    byte[] addAll(byte[] versions, byte[] others, long readers) {
        byte[] all = versions;
        for (int version = 0; version < others.length; version = next(others, version)) {
            long holders = holdersAt(others, version) & readers;
            if (holders != 0) {
                added.readVersion(others, version);
                all = add(all, holders);
            }
        }
        return all;
    }

    private byte[] add(byte[] versions, long readers) {
        for (int version = 0; version < versions.length; version = next(versions, version)) {
            long holders = holdersAt(versions, version);
            stored.readVersion(versions, version);
            long readersOfDifferences = 0;
            for (int column = 0; column < readersOf.length; column++) {
                if ((readersOf[column] & readers) != 0 && !added.isEqual(column, stored)) {
                    readersOfDifferences |= readersOf[column];
                }
            }
            if (readersOfDifferences == 0) {
                LONGS.set(versions, version, holders | readers);
                return versions;
            } else if (holders != 0 && (readersOfDifferences & holders) == 0) {
                return rewrite(versions, readers, holders);
            }
        }
        return rewrite(versions, readers, 0);
    }

    /** Puts a new version first. It has the added cells for {@code readers}, and replaces the stored version of {@code holders}. */
    private byte[] rewrite(byte[] versions, long readers, long holders) {
        for (int column = 0; column < readersOf.length; column++) {
            if ((readersOf[column] & readers) != 0) {
                added.write(column, cells);
            } else if ((readersOf[column] & holders) != 0) {
                stored.write(column, cells);
            } else {
                cells.writeByte(0);
            }
        }
        value.writeOrdered(0).writeCount(cells.size()).write(cells.buffer(), 0, cells.size());
        LONGS.set(value.buffer(), 0, readers | holders);
        cells.clear();
        for (int version = 0; version < versions.length; version = next(versions, version)) {
            if ((holdersAt(versions, version) & ~holders) != 0) {
                value.write(versions, version, next(versions, version) - version);
            }
        }
        return value.finish();
    }
}
