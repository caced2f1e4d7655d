package io.millrace.operators;

import io.millrace.data.Batch;
import io.millrace.data.BytesColumn;
import io.millrace.data.Column;
import io.millrace.data.ColumnBuilder;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.data.PhysicalType;
import io.millrace.dataflow.OperatorContext;
import io.millrace.dataflow.OperatorFactory;
import io.millrace.dataflow.Output;
import io.millrace.dataflow.StatelessOperator;
import io.millrace.expression.ExpressionCompiler;
import io.millrace.expression.RowText;
import java.util.Arrays;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.LogicalTypeRoot;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.utils.LogicalTypeChecks;

/**
 * Holds strings and binary values to the declared lengths of a sink's columns: cuts what is too long and pads CHAR with
 * blanks and BINARY with zeros, or rejects the row. Lengths of strings are in characters.
 */
public final class LengthEnforcerOperator implements StatelessOperator {
    private final RowType type;
    private final ConstraintRows rows;
    private final boolean trimAndPad;

    private LengthEnforcerOperator(ConstraintRows rows, boolean trimAndPad) {
        this.type = rows.type();
        this.rows = rows;
        this.trimAndPad = trimAndPad;
    }

    /** @param trimAndPad whether values are brought to their length; otherwise rows with wrong ones are rejected */
    public static OperatorFactory factory(
            RowType type, int[] upsertKey, boolean trimAndPad, ExpressionCompiler compiler) {
        RowText text = new RowText(type, compiler);
        return () -> new LengthEnforcerOperator(new ConstraintRows(text, upsertKey), trimAndPad);
    }

    /** Whether any column has a length to be held to. */
    static boolean isNeeded(RowType type) {
        return type.getChildren().stream().anyMatch(LengthEnforcerOperator::hasLength);
    }

    private static boolean hasLength(LogicalType type) {
        return PhysicalType.of(type) == PhysicalType.BYTES && LogicalTypeChecks.getLength(type) < Integer.MAX_VALUE;
    }

    @Override
    public void open(OperatorContext context) {
        rows.open(context);
    }

    @Override
    public void process(int input, Batch batch, Output output) {
        Column[] columns = batch.columns().clone();
        boolean allFit = true;
        for (int i = 0; i < columns.length; i++) {
            if (hasLength(type.getTypeAt(i)) && !allFit((BytesColumn) columns[i], type.getTypeAt(i))) {
                allFit = false;
                columns[i] = trimAndPad ? fitted((BytesColumn) columns[i], type.getTypeAt(i)) : columns[i];
            }
        }
        Batch kept = allFit || trimAndPad ? rows.keepAll(batch.withColumns(columns)) : rows.keep(batch, this::keeps);
        if (kept.size() > 0) {
            output.emit(kept);
        }
    }

    @Override
    public int inputRow(int row) {
        return rows.inputRow(row);
    }

    private static boolean allFit(BytesColumn column, LogicalType type) {
        for (int row = 0; row < column.size(); row++) {
            if (!fits(column, row, type)) {
                return false;
            }
        }
        return true;
    }

    private static boolean fits(BytesColumn column, int row, LogicalType type) {
        if (column.isNull(row)) {
            return true;
        }
        int actual = length(column, row, isText(type));
        int length = LogicalTypeChecks.getLength(type);
        return isFixed(type) ? actual == length : actual <= length;
    }

    private static boolean isFixed(LogicalType type) {
        return type.is(LogicalTypeRoot.CHAR) || type.is(LogicalTypeRoot.BINARY);
    }

    private static boolean isText(LogicalType type) {
        return type.is(LogicalTypeRoot.CHAR) || type.is(LogicalTypeRoot.VARCHAR);
    }

    private boolean keeps(Batch batch, int row) {
        for (int i = 0; i < type.getFieldCount(); i++) {
            LogicalType columnType = type.getTypeAt(i);
            if (hasLength(columnType) && !fits((BytesColumn) batch.column(i), row, columnType)) {
                int actual = length((BytesColumn) batch.column(i), row, isText(columnType));
                rows.reject(batch, row, wrongLength(i, actual, isText(columnType)));
                return false;
            }
        }
        return true;
    }

    private static Column fitted(BytesColumn column, LogicalType type) {
        int length = LogicalTypeChecks.getLength(type);
        ColumnBuilder builder = ColumnBuilder.of(type);
        for (int row = 0; row < column.size(); row++) {
            builder.appendInternal(
                    column.isNull(row) ? null : fitted(column, row, length, isFixed(type), isText(type)));
        }
        return builder.build();
    }

    private MillraceException wrongLength(int index, int actual, boolean isText) {
        return new MillraceException(
                ErrorCode.DATA,
                "Column '" + type.getFieldNames().get(index) + "' is "
                        + type.getTypeAt(index).copy(true).asSummaryString() + ", however, a "
                        + (isText ? "string" : "value") + " of length " + actual + " is being written into it.",
                "Set '" + SinkConstraints.LENGTH.key() + "' to 'TRIM_PAD' or 'IGNORE' to control this.",
                null);
    }

    private static int length(BytesColumn column, int row, boolean isText) {
        if (!isText) {
            return column.length(row);
        }
        byte[] bytes = column.bytes();
        int characters = 0;
        for (int i = column.start(row); i < column.end(row); i++) {
            characters += isFirstByte(bytes[i]) ? 1 : 0;
        }
        return characters;
    }

    /** Whether a byte begins a character in UTF-8; all others are {@code 10xxxxxx}. */
    private static boolean isFirstByte(byte b) {
        return (b & 0xC0) != 0x80;
    }

    private static byte[] fitted(BytesColumn column, int row, int length, boolean isFixed, boolean isText) {
        byte[] value = column.copy(row);
        int actual = length(column, row, isText);
        if (actual > length) {
            return Arrays.copyOf(value, isText ? bytesOf(value, length) : length);
        } else if (isFixed && actual < length) {
            byte[] padded = Arrays.copyOf(value, value.length + length - actual);
            if (isText) {
                Arrays.fill(padded, value.length, padded.length, (byte) ' ');
            }
            return padded;
        }
        return value;
    }

    /** Bytes of the first {@code characters} characters; there are more of them. */
    private static int bytesOf(byte[] text, int characters) {
        int seen = 0;
        int position = 0;
        while (!(isFirstByte(text[position]) && seen++ == characters)) {
            position++;
        }
        return position;
    }
}
