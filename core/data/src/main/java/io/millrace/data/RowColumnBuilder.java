package io.millrace.data;

import java.util.List;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.types.logical.LogicalType;
import org.jspecify.annotations.Nullable;

/**
 * Builds {@link RowColumn}: append a value to fields, then call {@link #endRow}. A field that gets none is null; it is
 * filled up when somebody asks for it, so that rows that are null and fields that nobody reads cost nothing.
 */
public final class RowColumnBuilder extends ColumnBuilder {
    private final List<LogicalType> types;
    private final ColumnBuilder[] fields;
    private final RowData.FieldGetter[] getters;

    RowColumnBuilder(List<LogicalType> types) {
        this.types = types;
        this.fields = new ColumnBuilder[types.size()];
        this.getters = new RowData.FieldGetter[types.size()];
        for (int i = 0; i < fields.length; i++) {
            fields[i] = of(types.get(i));
            getters[i] = RowData.createFieldGetter(types.get(i).copy(true), i);
        }
    }

    /** Where the next row's value of a field goes. */
    public ColumnBuilder field(int index) {
        ColumnBuilder field = fields[index];
        if (field.size < size) {
            field.appendNulls(size - field.size);
        }
        return field;
    }

    /** Ends a row. */
    public void endRow() {
        ensureOne();
        size++;
    }

    @Override
    public void append(Column from, int row) {
        if (from instanceof RowColumn rows && !rows.isNull(row)) {
            for (int i = 0; i < fields.length; i++) {
                field(i).append(rows.field(i), row);
            }
            endRow();
        } else {
            appendInternal(((ObjectColumn) from).get(row));
        }
    }

    @Override
    public void appendInternal(@Nullable Object value) {
        if (value == null) {
            appendNull();
            return;
        }
        for (int i = 0; i < fields.length; i++) {
            field(i).appendInternal(getters[i].getFieldOrNull((RowData) value));
        }
        endRow();
    }

    @Override
    public void truncate(int newSize) {
        for (ColumnBuilder field : fields) {
            field.truncate(newSize);
        }
        super.truncate(newSize);
    }

    @Override
    void copyValues(Column from, int[] rows, int start, int end) {
        if (from instanceof RowColumn column) {
            for (int i = 0; i < fields.length; i++) {
                field(i).appendAll(column.field(i), rows, start, end);
            }
            return;
        }
        for (int field = 0; field < fields.length; field++) {
            ColumnBuilder builder = field(field);
            for (int i = start; i < end; i++) {
                RowData row = (RowData) ((ObjectColumn) from).get(rows[i]);
                builder.appendInternal(row == null ? null : getters[field].getFieldOrNull(row));
            }
        }
    }

    @Override
    boolean shares(Column from) {
        if (from instanceof RowColumn column) {
            for (int i = 0; i < fields.length; i++) {
                if (!fields[i].shares(column.field(i))) {
                    return false;
                }
            }
        }
        return true;
    }

    @Override
    public Column build() {
        Column[] built = new Column[fields.length];
        for (int i = 0; i < fields.length; i++) {
            built[i] = fields[i].size == 0 ? NullColumns.of(types.get(i), size) : field(i).build();
        }
        RowColumn column = new RowColumn(built, types, takeNulls(), size);

        startOver();
        return column;
    }

    @Override
    void grow(int newCapacity) {}
}
