package io.millrace.connect.host;

import io.millrace.data.BatchBuilder;
import io.millrace.dataflow.SourceRequest;
import java.util.ArrayList;
import java.util.List;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;

/** Takes the columns that a plan reads out of whole rows of a table; nobody reads the others. */
final class ColumnPicker {
    private final Getter[] columns;

    /** Takes one value out of a row. */
    private interface Getter {
        @Nullable
        Object of(RowData row);
    }

    private ColumnPicker(Getter[] columns) {
        this.columns = columns;
    }

    static ColumnPicker of(SourceRequest request) {
        RowType physical = request.table().physicalType();
        List<Getter> getters = new ArrayList<>();
        for (int column = 0; column < request.producedType().getFieldCount(); column++) {
            if (!request.needed().get(column)) {
                getters.add(row -> null);
            } else if (column < request.physicalColumnCount()) {
                getters.add(path(physical, request.paths().get(column)));
            } else {
                int place = physical.getFieldCount() + column - request.physicalColumnCount();
                RowData.FieldGetter getter =
                        RowData.createFieldGetter(request.producedType().getTypeAt(column), place);
                getters.add(getter::getFieldOrNull);
            }
        }
        return new ColumnPicker(getters.toArray(Getter[]::new));
    }

    /** A column, or a field of a row in it. */
    private static Getter path(RowType type, List<String> names) {
        int place = type.getFieldIndex(names.get(0));
        LogicalType fieldType = type.getTypeAt(place);
        RowData.FieldGetter getter = RowData.createFieldGetter(fieldType, place);
        if (names.size() == 1) {
            return getter::getFieldOrNull;
        }
        Getter inner = path((RowType) fieldType, names.subList(1, names.size()));
        return row -> getter.getFieldOrNull(row) instanceof RowData nested ? inner.of(nested) : null;
    }

    void append(RowData row, BatchBuilder into) {
        for (int column = 0; column < columns.length; column++) {
            into.column(column).appendInternal(columns[column].of(row));
        }
        into.endRow(row.getRowKind().toByteValue());
    }
}
