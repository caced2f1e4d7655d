package io.millrace.sql.table;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.serve.store.Restriction;
import io.millrace.serve.store.RowCursor;
import io.millrace.serve.store.RowSnapshot;
import io.millrace.serve.store.Search;
import io.millrace.serve.store.Selection;
import io.millrace.serve.table.RowCondition;
import io.millrace.serve.table.TableMoment;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** How one scan of a running statement reads its table: under the client's policies, and with what its transaction has written. For one thread. */
public final class TableAccess {
    private final TableMoment table;
    private final Restriction visible;
    private Overlay.Provider overlays;

    /** The last one over the committed rows. */
    private @Nullable RowCursor path;

    private long examined;
    private long loops;
    private long skippedSegments;
    private long overlayRows;

    /** Fails unless the client may read the table, and the table is loaded and has the answer to its query. */
    public TableAccess(TableMoment table, TableRights rights, Overlay.Provider overlays) {
        this(table, rights.rowsOf(table.descriptor()), overlays);
    }

    public TableAccess(TableMoment table, RowCondition rows, Overlay.Provider overlays) {
        this.table = table;
        this.overlays = overlays;
        this.visible = table.restriction(rows);
        try {
            table.requireAnswer();
        } catch (MillraceException e) {
            throw new SqlFailure(
                    e.code() == ErrorCode.DATA ? SqlState.DATA : SqlState.SQL_UNAVAILABLE, e.getMessage(), e.hint());
        }
        SqlTable.requireReadable(table.descriptor().name(), table.state(), table.isSettled());
    }

    /** A cursor over the committed rows, and one over the overlay if there is one. Each has to be {@linkplain #finish finished}. */
    public List<RowCursor> open(Selection wanted) {
        // The policies come first, so that no expression of the client sees a row that they hide.
        Restriction where = visible.and(wanted.where());
        Overlay overlay = overlays.over(table, where);
        RowCursor committed = new RowCursor(
                table.columns(),
                table.indexes(),
                new Selection(overlay == null ? where : overlay.kept().and(where), wanted.order(), wanted.limit()));
        path = committed;
        overlayRows = overlay == null ? 0 : overlay.added().size();
        return overlay == null
                ? List.of(committed)
                : List.of(committed, new RowCursor(overlay.added(), List.of(), Selection.of(where)));
    }

    /** Of the last call of {@link #open}. */
    public long overlayRows() {
        return overlayRows;
    }

    public boolean isFirstLoop() {
        return loops == 0;
    }

    /** Counts what the cursors have read. */
    public void finish(List<RowCursor> cursors) {
        loops++;
        for (RowCursor cursor : cursors) {
            examined += cursor.visited();
            skippedSegments += cursor.skippedSegments();
            table.noteVisited(cursor.visited());
        }
    }

    /**
     * At least the rows of a selection, in any order.
     *
     * @param wanted if it has an order, its restriction must be exact
     */
    public Scannable scannable(Selection wanted, Runnable onProgress) {
        Overlay overlay = overlays.over(table, wanted.where());
        overlays = (same, where) -> overlay; // a cursor does not see later writes
        RowCursor committed = open(wanted).get(0);
        long size = (committed.isScan() ? table.size() : committed.maxRows(table.size())) + overlayRows;
        return new Scannable(table.descriptor(), Math.min(wanted.limit(), size), () -> new Scan(wanted, onProgress));
    }

    private final class Scan implements Scannable.Scan {
        private final Selection wanted;
        private final List<RowCursor> cursors;
        private int current;
        private boolean isClosed;

        Scan(Selection wanted, Runnable onProgress) {
            this.wanted = wanted;
            this.cursors = open(wanted);
            cursors.forEach(cursor -> cursor.onProgress(onProgress));
        }

        @Override
        public @Nullable RowSnapshot next() {
            if (current == 0 && !wanted.order().isEmpty()) {
                return new Search(table.columns(), List.of(), wanted).narrow(cursors.get(current++));
            }
            for (; current < cursors.size(); current++) {
                RowSnapshot rows = cursors.get(current).nextSegment();
                if (rows != null) {
                    return rows;
                }
            }
            return null;
        }

        @Override
        public void close() {
            if (!isClosed) {
                isClosed = true;
                finish(cursors);
            }
        }
    }

    /** 0 under a policy, where it would tell of hidden rows. */
    public long examined() {
        return visible.isAll() ? examined : 0;
    }

    /** Its line in {@code EXPLAIN}. */
    public String describe(boolean withCounts) {
        String on = " on " + table.descriptor().name();
        if (path == null) {
            return "Scan" + on + " (never executed)";
        }
        List<String> indexes = path.indexNames();
        String kind = path.isScan()
                ? "Seq Scan"
                : indexes.isEmpty()
                        ? "Key Lookup"
                        : (path.sortedTerms() > 0 ? "Ordered " : "") + "Index Scan using " + String.join(", ", indexes);
        return kind
                + on
                + (!visible.isAll()
                        ? " (under row policies)"
                        : !withCounts
                                ? ""
                                : " (rows=" + examined + " loops=" + loops
                                        + (skippedSegments > 0 ? " skipped segments=" + skippedSegments : "") + ")");
    }
}
