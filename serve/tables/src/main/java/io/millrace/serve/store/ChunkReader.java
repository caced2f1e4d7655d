package io.millrace.serve.store;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Scans a snapshot. The rows of a chunk are in one segment, and only the columns that are asked for are loaded. */
public final class ChunkReader {
    private final RowSnapshot snapshot;
    private final int[] rows;
    private int part;
    private int nextRow;
    private @Nullable SegmentReader reader;

    ChunkReader(RowSnapshot snapshot, int maxRows) {
        this.snapshot = snapshot;
        this.rows = new int[maxRows];
    }

    /** Moves to the next chunk and returns its number of rows; 0 at the end. */
    public int next() {
        for (; part < snapshot.parts().size(); part++) {
            Part current = snapshot.parts().get(part);
            int count = 0;
            for (int row = current.nextRow(nextRow); row >= 0 && count < rows.length; row = current.nextRow(nextRow)) {
                rows[count++] = row;
                nextRow = row + 1;
            }
            if (count > 0) {
                reader = reader == null ? snapshot.reader(current) : reader;
                return count;
            }
            nextRow = 0;
            reader = null;
        }
        return 0;
    }

    public ColumnVector column(int column) {
        return Objects.requireNonNull(reader).vector(column);
    }

    /** Where a row of the chunk is in its columns. */
    public int row(int position) {
        return rows[position];
    }

    Row storedRow(int position) {
        return Objects.requireNonNull(reader).row(rows[position]);
    }
}
