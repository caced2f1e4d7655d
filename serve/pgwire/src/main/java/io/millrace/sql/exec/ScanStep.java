package io.millrace.sql.exec;

import static java.util.Objects.requireNonNull;

import io.millrace.serve.store.Restriction;
import io.millrace.serve.store.Row;
import io.millrace.serve.store.RowCursor;
import io.millrace.serve.store.Selection;
import io.millrace.serve.store.SortKey;
import io.millrace.serve.table.TableDescriptor;
import io.millrace.sql.table.TableAccess;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Reads a served table. The access path is chosen in each run, for the values that it has then. */
final class ScanStep implements Step.Producer {
    private static final long MAX_OVERLAY_BYTES = 256 << 20;

    private final TableDescriptor table;
    private final BiConsumer<Row, Frame> load;
    private final ScanCondition condition;
    private final Demand.@Nullable Top top;
    private final List<SortKey> order;

    /** Holds the {@link TableAccess}. */
    private final int accessRegister;

    private ScanStep(ScanColumns columns, Demand demand, TermCompiler terms, int accessRegister) {
        this.table = columns.table();
        this.load = columns.loader(columns.registers());
        this.condition = ScanCondition.of(demand.conditions(), columns, demand.outer(), terms);
        this.top = demand.top();
        this.order = top == null ? List.of() : columns.order(top.order());
        this.accessRegister = accessRegister;
    }

    static Step of(ScanColumns columns, long size, Demand demand, TermCompiler terms, int accessRegister) {
        ScanStep scan = new ScanStep(columns, demand, terms, accessRegister);
        ScanCondition.Reach reach = scan.condition.reach();
        boolean stopsEarly = !scan.order.isEmpty()
                && columns.isIndexed(scan.order.get(0).attribute())
                && ScanCondition.Reach.FIRST_IN_ORDER.isLessThan(reach);
        return new Step(
                scan,
                (frame, withCounts) -> scan.access(frame).describe(withCounts),
                List.of(),
                stopsEarly ? ScanCondition.Reach.FIRST_IN_ORDER : reach,
                size);
    }

    private TableAccess access(Frame frame) {
        return (TableAccess) requireNonNull(frame.registers[accessRegister], table.name());
    }

    @Override
    public boolean run(Frame frame, BooleanSupplier consumer) {
        TableAccess access = access(frame);
        Restriction where = condition.restriction().apply(frame);
        List<RowCursor> cursors = access.open(new Selection(where, order, top == null ? Long.MAX_VALUE : top.limit()));
        RowCursor committed = cursors.get(0);
        if (access.isFirstLoop() && access.overlayRows() > 0) {
            frame.allow(2 * access.overlayRows(), MAX_OVERLAY_BYTES);
        }
        frame.spendRows(access.overlayRows());
        long rows = committed.maxRows(frame.rowsLeft());
        if (Math.min(rows, top != null && (top.order().isEmpty() || committed.sortedTerms() > 0) ? top.limit() : rows)
                > frame.rowsLeft()) {
            throw new NotDirectException("too many rows");
        }
        try {
            // The overlay is not sorted, so it comes first.
            return (cursors.size() == 1 || read(cursors.get(1), frame, consumer)) && read(committed, frame, consumer);
        } finally {
            access.finish(cursors);
        }
    }

    private boolean read(RowCursor cursor, Frame frame, BooleanSupplier consumer) {
        if (top != null) {
            frame.registers[top.sortedRegister()] = cursor.sortedTerms();
        }
        cursor.onProgress(() -> {
            frame.environment.checkCanceled().run();
            frame.spendRows(RowCursor.ROWS_PER_REPORT);
        });
        Row row = cursor.next();
        for (; row != null; row = cursor.next()) {
            load.accept(row, frame);
            if (!consumer.getAsBoolean()) {
                break;
            }
        }
        frame.spendRows(cursor.visited() % RowCursor.ROWS_PER_REPORT);
        return row == null;
    }
}
