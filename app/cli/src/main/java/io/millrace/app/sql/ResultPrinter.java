package io.millrace.app.sql;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.planner.result.PlannedQuery;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.utils.LogicalTypeParser;
import org.jspecify.annotations.Nullable;

/**
 * The rows of one query on their way to standard output. What changes until the input ends is printed at its end, as the table
 * that is left; all else as it comes, and where no end is known, with what happens to each row in a first column. The first
 * rows are held back for a moment, so that columns are as wide as they need to be.
 *
 * <p>Thread-safe.
 */
final class ResultPrinter implements QueryRows {
    /** Rows that are held back at most, and for how long after the first. */
    private static final int HELD_ROWS = 10_000;

    private static final long HELD_NANOS = TimeUnit.MILLISECONDS.toNanos(400);

    private static final int MAX_WIDTH = 32;
    private static final String OPERATION = "op";

    private final ResultFormat format;
    private final PrintStream out;
    private final List<String> names = new ArrayList<>();
    private final List<LogicalType> types;
    private final RowData.FieldGetter[] fields;
    private final boolean showsChanges;
    private final boolean isLimited;
    private final long limit;
    private final ValueText values;
    private final boolean[] toTheRight;
    private final RowOrder order;
    /** What is left of the rows so far; null where they are printed as they come. */
    private final @Nullable ChangedRows<Line> table;

    private final List<List<String>> held = new ArrayList<>();
    private boolean hasBegun;
    private boolean isHeld;
    private long firstRowNanos;
    private @Nullable Grid grid;
    private long rows;

    /** A row as it will be printed, and what it is sorted by. */
    private record Line(List<String> cells, RowOrder.Key key) {}

    /** @param ends whether the end of the rows is known to come */
    ResultPrinter(
            ResultFormat format,
            PrintStream out,
            PlannedQuery query,
            boolean ends,
            ClassLoader classLoader,
            ValueText values) {
        this.format = format;
        this.out = out;
        this.types = query.columns().stream()
                .map(column -> LogicalTypeParser.parse(column.type(), classLoader))
                .toList();
        this.values = values;
        this.fields = new RowData.FieldGetter[types.size()];
        for (int i = 0; i < fields.length; i++) {
            fields[i] = RowData.createFieldGetter(types.get(i), i);
        }
        this.order = new RowOrder(query.order(), classLoader);
        this.table = ends && (query.isUpdating() || !query.order().isEmpty()) ? new ChangedRows<>() : null;
        this.showsChanges = query.isUpdating() && table == null;
        this.isLimited = !query.isUpdating() && query.limit() < Long.MAX_VALUE && table == null;
        this.limit = query.limit();
        int shift = showsChanges ? 1 : 0;
        if (showsChanges) {
            names.add(OPERATION);
        }
        query.columns().forEach(column -> names.add(column.name()));
        this.toTheRight = new boolean[types.size() + shift];
        for (int i = 0; i < types.size(); i++) {
            toTheRight[i + shift] = ValueText.isNumber(types.get(i));
        }
        this.isHeld = format == ResultFormat.TABLE && ends;
    }

    @Override
    public synchronized void row(RowData row) {
        if (table != null) {
            table.change(row.getRowKind(), new Line(cells(row), order.keyOf(row)));
        } else {
            print(cells(row));
        }
    }

    private void print(List<String> cells) {
        rows++;
        if (!hasBegun) {
            begin();
        }
        if (format == ResultFormat.JSON) {
            out.println(cells.get(0));
        } else if (format == ResultFormat.CSV) {
            out.println(Csv.line(cells));
        } else if (!isHeld) {
            printLine(cells);
        } else {
            held.add(cells);
            if (held.size() == HELD_ROWS) {
                letGo(new int[names.size()]);
            }
        }
    }

    /** Prints the names, if rows follow as they come: not before a row is there, for a query may yet fail. */
    private void begin() {
        hasBegun = true;
        firstRowNanos = System.nanoTime();
        if (format == ResultFormat.CSV) {
            out.println(Csv.line(names));
        } else if (format == ResultFormat.TABLE && !isHeld) {
            beginGrid(typicalWidths());
        }
    }

    /** Shows what was printed so far, and what was held back for long enough; and whether there still is somebody who reads it. */
    @Override
    public synchronized boolean flush() {
        if (isHeld && hasBegun && System.nanoTime() - firstRowNanos > HELD_NANOS) {
            letGo(typicalWidths());
        }
        // Checking flushes first.
        return !out.checkError();
    }

    @Override
    public boolean waitsForEnd() {
        return table != null;
    }

    @Override
    public synchronized boolean isFull() {
        return isLimited && rows >= limit;
    }

    /** Prints what was held back, and for people how many rows it was. */
    @Override
    public synchronized void end() {
        if (table != null) {
            List<Line> lines = table.left();
            lines.sort((one, other) -> order.compare(one.key(), other.key()));
            lines.forEach(line -> print(line.cells()));
        }
        if (!hasBegun) {
            begin();
        }
        if (isHeld) {
            letGo(new int[names.size()]);
        }
        if (format == ResultFormat.TABLE) {
            out.println(String.format(Locale.ROOT, rows == 1 ? "(%,d row)" : "(%,d rows)", rows));
        }
        out.flush();
    }

    /** @param atLeast widths for rows that are still to come */
    private void letGo(int[] atLeast) {
        isHeld = false;
        int[] widths = atLeast.clone();
        for (int i = 0; i < widths.length; i++) {
            widths[i] = Math.max(widths[i], Grid.width(names.get(i)));
            for (List<String> row : held) {
                widths[i] = Math.max(widths[i], Grid.width(row.get(i)));
            }
        }
        beginGrid(widths);
        held.forEach(this::printLine);
        held.clear();
    }

    private void beginGrid(int[] widths) {
        Grid opened = new Grid(widths, toTheRight);
        grid = opened;
        out.print(opened.head(names));
    }

    private void printLine(List<String> cells) {
        if (grid == null) {
            throw new IllegalStateException("rows came before the beginning");
        }
        out.println(grid.line(cells));
    }

    /** A row as text: its cells, or one with the whole object. */
    private List<String> cells(RowData row) {
        if (format == ResultFormat.JSON) {
            return List.of(json(row).toString());
        }
        List<String> cells = new ArrayList<>(names.size());
        if (showsChanges) {
            cells.add(row.getRowKind().shortString());
        }
        for (int i = 0; i < fields.length; i++) {
            Object value = fields[i].getFieldOrNull(row);
            boolean isEmpty = value == null && format == ResultFormat.CSV;
            cells.add(isEmpty ? "" : values.text(value, types.get(i)));
        }
        return cells;
    }

    private JsonNode json(RowData row) {
        ObjectNode object = JsonNodeFactory.instance.objectNode();
        int shift = showsChanges ? 1 : 0;
        if (showsChanges) {
            object.put(OPERATION, row.getRowKind().shortString());
        }
        for (int i = 0; i < fields.length; i++) {
            object.set(names.get(i + shift), values.json(fields[i].getFieldOrNull(row), types.get(i)));
        }
        return object;
    }

    /** Widths before the first row is known, by what values of a type take as a rule. */
    private int[] typicalWidths() {
        int[] widths = new int[names.size()];
        int shift = showsChanges ? 1 : 0;
        for (int i = 0; i < widths.length; i++) {
            int typical = i < shift ? OPERATION.length() : typicalWidth(types.get(i - shift));
            widths[i] = Math.max(Grid.width(names.get(i)), Math.min(MAX_WIDTH, typical));
        }
        return widths;
    }

    private static int typicalWidth(LogicalType type) {
        return switch (type.getTypeRoot()) {
            case BOOLEAN -> 5;
            case TINYINT -> 4;
            case SMALLINT -> 6;
            case INTEGER, DATE -> 10;
            case TIME_WITHOUT_TIME_ZONE -> 12;
            case TIMESTAMP_WITHOUT_TIME_ZONE, TIMESTAMP_WITH_LOCAL_TIME_ZONE -> 23;
            case BIGINT, FLOAT, DOUBLE, DECIMAL -> 12;
            default -> 20;
        };
    }
}
