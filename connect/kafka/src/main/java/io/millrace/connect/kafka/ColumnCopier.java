package io.millrace.connect.kafka;

import io.millrace.connect.format.Utf8;
import io.millrace.connect.records.WrittenRows;
import io.millrace.data.Batch;
import io.millrace.data.BatchBuilder;
import io.millrace.data.BytesColumn;
import io.millrace.data.Column;
import io.millrace.data.DoubleColumn;
import io.millrace.data.FloatColumn;
import io.millrace.data.IntColumn;
import io.millrace.data.LongColumn;
import io.millrace.data.ObjectColumn;
import io.millrace.dataflow.SourceRequest;
import java.math.BigInteger;
import java.time.LocalDate;
import java.util.Objects;
import java.util.function.IntPredicate;
import org.apache.flink.table.data.DecimalData;
import org.apache.flink.table.data.TimestampData;
import org.apache.flink.table.types.logical.DecimalType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;

/**
 * Takes the rows of a served table from the columns that this process has encoded them from. A replay parses the JSON instead, so rows are copied only
 * if parsing is certain to give the same values. Belongs to one decoder.
 */
final class ColumnCopier {
    private static final long MILLIS_PER_DAY = 86_400_000;
    private static final long FIRST_DAY = LocalDate.of(1, 1, 1).toEpochDay();
    private static final long END_DAY = LocalDate.of(10_000, 1, 1).toEpochDay();
    private static final int UNNEEDED = -1;

    private final SourceRequest request;

    // Of the last event.
    private Events events = Events.NONE;
    private @Nullable WrittenRows written;

    /** By physical column of the reader, that of the writer; null if {@link #written} has to be parsed. */
    private int @Nullable [] sources;

    ColumnCopier(SourceRequest request) {
        this.request = request;
    }

    /** Appends the physical columns of an event with a value, without ending the row. Returns false if the event has to be parsed. */
    boolean append(Events fetched, int event, BatchBuilder into) {
        long offset = fetched.offset(event);
        WrittenRows rows = written;
        if (rows == null || !fetched.equals(events) || !rows.contains(offset)) {
            rows = fetched.writtenRows(event);
            events = fetched;
            written = rows;
            sources = rows == null ? null : sourcesIn(rows);
        }
        int[] from = sources;
        if (rows == null || from == null) {
            return false;
        }
        int row = rows.rowAt(offset);
        for (int column = 0; column < from.length; column++) {
            if (from[column] == UNNEEDED) {
                into.column(column).appendNull();
            } else {
                into.column(column).append(rows.batch().column(from[column]), row);
            }
        }
        return true;
    }

    void release() {
        events = Events.NONE;
        written = null;
    }

    /** The parser also rejects a record for a field that is not needed, so all columns are checked. */
    private int @Nullable [] sourcesIn(WrittenRows rows) {
        RowType type = rows.type();
        for (RowType.RowField field : request.table().physicalType().getFields()) {
            int source = type.getFieldIndex(field.getName());
            if (source < 0
                    || !type.getTypeAt(source).copy(true).equals(field.getType().copy(true))) {
                return null;
            }
            Column column = rows.batch().column(source);
            if (!field.getType().isNullable()
                    && column.nulls() != null
                    && !allValues(rows, null, row -> !column.isNull(row))) {
                return null;
            }
        }
        for (int source = 0; source < type.getFieldCount(); source++) {
            if (!survivesJson(rows, type.getTypeAt(source), rows.batch().column(source))) {
                return null;
            }
        }
        int[] found = new int[request.physicalColumnCount()];
        for (int column = 0; column < found.length; column++) {
            found[column] = request.needed().get(column)
                    ? type.getFieldIndex(
                            request.producedType().getFields().get(column).getName())
                    : UNNEEDED;
        }
        return found;
    }

    private static boolean survivesJson(WrittenRows rows, LogicalType type, Column column) {
        return switch (type.getTypeRoot()) {
            case BOOLEAN, INTEGER, BIGINT, BINARY, VARBINARY -> true;
            case TINYINT -> isWithin(rows, column, Byte.MIN_VALUE, Byte.MAX_VALUE + 1);
            case SMALLINT -> isWithin(rows, column, Short.MIN_VALUE, Short.MAX_VALUE + 1);
            case DATE -> isWithin(rows, column, FIRST_DAY, END_DAY);
            case TIME_WITHOUT_TIME_ZONE -> isWithin(rows, column, 0, MILLIS_PER_DAY);
            case TIMESTAMP_WITHOUT_TIME_ZONE, TIMESTAMP_WITH_LOCAL_TIME_ZONE ->
                isWithin(rows, column, FIRST_DAY * MILLIS_PER_DAY, END_DAY * MILLIS_PER_DAY);
            // There are many NaNs, and one text for them.
            case FLOAT -> allValues(rows, column, row -> !Float.isNaN(((FloatColumn) column).get(row)));
            case DOUBLE -> allValues(rows, column, row -> !Double.isNaN(((DoubleColumn) column).get(row)));
            case DECIMAL -> fitsType(rows, column, (DecimalType) type);
            case CHAR, VARCHAR -> {
                BytesColumn texts = (BytesColumn) column;
                yield allValues(
                        rows,
                        column,
                        row -> Utf8.firstInvalid(texts.bytes(), texts.start(row), texts.end(row)) == texts.end(row));
            }
            default -> false;
        };
    }

    private static boolean isWithin(WrittenRows rows, Column column, long first, long end) {
        return allValues(rows, column, row -> {
            long value = numberAt(column, row);
            return value >= first && value < end;
        });
    }

    private static long numberAt(Column column, int row) {
        if (column instanceof ObjectColumn times) {
            return ((TimestampData) Objects.requireNonNull(times.get(row))).getMillisecond();
        }
        return column instanceof LongColumn longs ? longs.get(row) : ((IntColumn) column).get(row);
    }

    private static boolean fitsType(WrittenRows rows, Column column, DecimalType type) {
        if (column instanceof ObjectColumn decimals) {
            return allValues(
                    rows,
                    column,
                    row -> decimals.get(row) instanceof DecimalData value
                            && value.precision() == type.getPrecision()
                            && value.scale() == type.getScale()
                            && value.toBigDecimal().precision() <= type.getPrecision());
        }
        long limit = BigInteger.TEN.pow(type.getPrecision()).longValueExact();
        return isWithin(rows, column, 1 - limit, limit);
    }

    /** Leaves out deletions, and the rows in which the column is null, if one is given. */
    private static boolean allValues(WrittenRows rows, @Nullable Column column, IntPredicate condition) {
        for (long offset = rows.firstOffset(), end = rows.endOffset(); offset < end; offset++) {
            int row = rows.rowAt(offset);
            if (Batch.isAddition(rows.batch().rowKind(row))
                    && (column == null || !column.isNull(row))
                    && !condition.test(row)) {
                return false;
            }
        }
        return true;
    }
}
