package io.millrace.sql.exec;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** The state of one run of a plan. Each column has a register, which holds its value in the current row. */
final class Frame {
    /** Beyond about so many rows, DuckDB is faster. */
    private static final long MAX_ROWS = 20_000;

    private static final long MAX_BYTES =
            Math.min(32 << 20, Runtime.getRuntime().maxMemory() / 64);

    private static final int VALUE_BYTES = 32;

    final @Nullable Object[] registers;
    final ReadEnvironment environment;
    private long rowsLeft = MAX_ROWS;
    private long bytesLeft = MAX_BYTES;

    Frame(int registers, ReadEnvironment environment) {
        this.registers = new Object[registers];
        this.environment = environment;
    }

    /** For another run, which keeps the values that are the same for all rows. */
    void renew() {
        rowsLeft = MAX_ROWS;
        bytesLeft = MAX_BYTES;
    }

    long rowsLeft() {
        return rowsLeft;
    }

    /** Makes room for rows that are in memory anyway. */
    void allow(long rows, long bytes) {
        rowsLeft += rows;
        bytesLeft += bytes;
    }

    void spendRows(long count) {
        rowsLeft -= count;
        if (rowsLeft < 0) {
            throw new NotDirectException("too many rows");
        }
    }

    /** The values of some registers, to be kept. The last row may be of any size. */
    @Nullable
    Object[] save(int[] from) {
        @Nullable Object[] row = new Object[from.length];
        for (int i = 0; i < from.length; i++) {
            row[i] = registers[from[i]];
        }
        return keep(row);
    }

    @Nullable
    Object[] keep(@Nullable Object[] row) {
        if (bytesLeft < 0) {
            throw new NotDirectException("too much memory");
        }
        for (Object value : row) {
            bytesLeft -= sizeOf(value);
        }
        return row;
    }

    void load(int[] into, @Nullable Object[] row) {
        for (int i = 0; i < into.length; i++) {
            registers[into[i]] = row[i];
        }
    }

    void clear(int[] some) {
        for (int register : some) {
            registers[register] = null;
        }
    }

    static long sizeOf(@Nullable Object value) {
        long bytes = VALUE_BYTES;
        if (value instanceof List<?> elements) {
            for (Object element : elements) {
                bytes += sizeOf(element);
            }
        }
        return bytes
                + (value instanceof String text ? text.length() : value instanceof byte[] binary ? binary.length : 0);
    }
}
