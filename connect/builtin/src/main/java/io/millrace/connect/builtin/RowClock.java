package io.millrace.connect.builtin;

/**
 * When the rows of a generator were made: at a steady rate, so that the time of a row follows from its number and can be told
 * again after a restart. Belongs to one reader.
 */
public final class RowClock {
    private static final long MILLIS_PER_SECOND = 1_000;

    /** More is not to be had, and would overflow what counts them. */
    private static final long MAX_ROWS_PER_SECOND = 1_000_000_000;

    private final long rowsPerSecond;
    private boolean isRead;

    /** When row 0 would have been made. */
    private long originMillis;

    public RowClock(long rowsPerSecond) {
        this.rowsPerSecond = Math.min(rowsPerSecond, MAX_ROWS_PER_SECOND);
    }

    long rowsPerSecond() {
        return rowsPerSecond;
    }

    /** A field of the rows has their time. */
    public void read() {
        isRead = true;
    }

    boolean isRead() {
        return isRead;
    }

    public void setOrigin(long millis) {
        originMillis = millis;
    }

    /** The origin of rows of which this one is made at that time. */
    long originOf(long row, long millis) {
        return millis - sinceOrigin(row);
    }

    public long millis(long row) {
        return originMillis + sinceOrigin(row);
    }

    private long sinceOrigin(long row) {
        return row / rowsPerSecond * MILLIS_PER_SECOND + row % rowsPerSecond * MILLIS_PER_SECOND / rowsPerSecond;
    }
}
