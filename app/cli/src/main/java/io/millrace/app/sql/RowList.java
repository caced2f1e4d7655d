package io.millrace.app.sql;

import io.millrace.planner.result.PlannedQuery;
import io.millrace.planner.result.PlannedTable;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.data.conversion.DataStructureConverter;
import org.apache.flink.table.data.conversion.DataStructureConverters;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.utils.LogicalTypeParser;
import org.apache.flink.table.types.utils.TypeConversions;
import org.jspecify.annotations.Nullable;

/** The rows that a query leaves when its input has ended, as maps from the names of its columns to Java's own objects. */
final class RowList implements QueryRows {
    private final PlannedQuery query;
    private final RowOrder order;
    private final List<Column> columns = new ArrayList<>();
    private final ValueText texts;
    private final ChangedRows<Line> table = new ChangedRows<>();
    private final List<Map<String, @Nullable Object>> rows = new ArrayList<>();
    private long count;

    private record Column(
            String name,
            LogicalType type,
            RowData.FieldGetter field,
            DataStructureConverter<Object, Object> converter) {}

    /** A row; equal to another one if it reads the same, since not all values can be compared. */
    private record Line(List<String> cells, RowOrder.Key key, Map<String, @Nullable Object> values) {
        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Line line && cells.equals(line.cells) && key.equals(line.key);
        }

        @Override
        public int hashCode() {
            return cells.hashCode();
        }
    }

    RowList(PlannedQuery query, ClassLoader classLoader, ValueText texts) {
        this.query = query;
        this.texts = texts;
        this.order = new RowOrder(query.order(), classLoader);
        for (PlannedTable.Column column : query.columns()) {
            LogicalType type = LogicalTypeParser.parse(column.type(), classLoader);
            DataStructureConverter<Object, Object> converter =
                    DataStructureConverters.getConverter(TypeConversions.fromLogicalToDataType(type));
            converter.open(classLoader);
            columns.add(new Column(column.name(), type, RowData.createFieldGetter(type, columns.size()), converter));
        }
    }

    @Override
    public synchronized void row(RowData row) {
        List<String> cells = new ArrayList<>();
        Map<String, @Nullable Object> values = new LinkedHashMap<>();
        for (Column column : columns) {
            Object value = column.field().getFieldOrNull(row);
            cells.add(texts.text(value, column.type()));
            values.put(column.name(), column.converter().toExternalOrNull(value));
        }
        table.change(row.getRowKind(), new Line(cells, order.keyOf(row), Collections.unmodifiableMap(values)));
        count++;
    }

    @Override
    public synchronized boolean isFull() {
        return !query.isUpdating() && query.order().isEmpty() && count >= query.limit();
    }

    @Override
    public boolean waitsForEnd() {
        return true;
    }

    @Override
    public boolean flush() {
        return true;
    }

    @Override
    public synchronized void end() {
        List<Line> lines = table.left();
        lines.sort((one, other) -> order.compare(one.key(), other.key()));
        lines.stream().limit(query.limit()).forEach(line -> rows.add(line.values()));
    }

    /** The rows, in the order that the query asks for. */
    synchronized List<Map<String, @Nullable Object>> rows() {
        return List.copyOf(rows);
    }
}
