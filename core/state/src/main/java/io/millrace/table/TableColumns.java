package io.millrace.table;

import io.millrace.data.Column;
import io.millrace.data.NullColumns;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;

/** The columns of a {@link SharedTable} that one reader needs, at the positions that they have in its rows. */
final class TableColumns {
    private static final int UNREAD = -1;

    private final RowType type;
    private final Defects defects;

    /** By column of the reader, that of the table. */
    private final int[] sources;

    private final BitSet needed = new BitSet();
    private final long mask;

    private TableColumns(RowType type, int[] sources, Defects defects) {
        this.type = type;
        this.sources = sources;
        this.defects = defects;
        IntStream.of(sources).filter(source -> source != UNREAD).forEach(needed::set);
        this.mask = RowLog.mask(needed.stream());
    }

    /** Null if the table lacks one of the columns, or has it with another type. */
    static @Nullable TableColumns of(SharedTable table, RowType type, BitSet read) {
        int[] sources = new int[type.getFieldCount()];
        for (int column = 0; column < sources.length; column++) {
            int source = table.type().getFieldIndex(type.getFieldNames().get(column));
            if (read.get(column)
                    && (source < 0 || !table.type().getTypeAt(source).equals(type.getTypeAt(column)))) {
                return null;
            }
            sources[column] = read.get(column) ? source : UNREAD;
        }
        return new TableColumns(type, sources, table.defects());
    }

    /** As columns of the table. */
    BitSet needed() {
        return needed;
    }

    long mask() {
        return mask;
    }

    /** By state, whether such a row exists for this reader. Asked under the lock of the log. */
    boolean[] visibleStates() {
        return defects.having(needed);
    }

    /** @param only null for all that the reader needs. The others are NULL */
    Column[] gather(RowLog log, RowNumbers rows, @Nullable BitSet only) {
        Column[] columns = new Column[sources.length];
        for (int column = 0; column < columns.length; column++) {
            columns[column] = sources[column] != UNREAD && (only == null || only.get(column))
                    ? log.column(sources[column]).gather(rows)
                    : NullColumns.of(type.getTypeAt(column), rows.count());
        }
        return columns;
    }

    /** Those that need more than a few bytes for some rows. */
    StoredColumn[] wideColumns(RowLog log) {
        List<StoredColumn> wide = new ArrayList<>();
        for (int source : sources) {
            if (source != UNREAD && log.column(source).hasVariableWidth()) {
                wide.add(log.column(source));
            }
        }
        return wide.toArray(StoredColumn[]::new);
    }
}
