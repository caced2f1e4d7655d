package io.millrace.serve.table;

import io.millrace.data.MillraceException;
import io.millrace.kafka.ServedFormat;
import io.millrace.kafka.ServedIndex;
import io.millrace.serve.store.RowLayout;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * What the application says about a served table: its columns and the topic that is its truth.
 *
 * <p>With a primary key the topic is read as a changelog of upserts: the record key is a JSON object of the key
 * columns, the value a JSON object of the whole row, a null value deletes the row. Without one every record appends a
 * row.
 *
 * @param columns those that readers see; the constructor moves {@linkplain ServedFormat#isHidden hidden} ones to {@code hiddenColumns}
 * @param primaryKey names of key columns in order, hidden ones included; empty for an append-only table
 * @param alert whether each row that appears is an alert, shown in the page's feed
 * @param order the order in which rows are shown when a reader asks for none, as {@link RowOrder} writes it
 * @param retainedRows how many of the newest rows of an append-only table alerts and the snapshot of a change stream look at
 */
public record TableDescriptor(
        String name,
        List<TableColumn> columns,
        List<String> primaryKey,
        String topic,
        boolean alert,
        List<String> order,
        int retainedRows,
        List<TableColumn> hiddenColumns,
        List<ServedIndex> indexes) {

    public static final int DEFAULT_RETAINED_ROWS = 10_000;

    public TableDescriptor {
        List<TableColumn> all =
                Stream.concat(columns.stream(), hiddenColumns.stream()).toList();
        columns = all.stream()
                .filter(column -> !ServedFormat.isHidden(column.name()))
                .toList();
        hiddenColumns = all.stream()
                .filter(column -> ServedFormat.isHidden(column.name()))
                .toList();
        primaryKey = List.copyOf(primaryKey);
        order = List.copyOf(order);
        indexes = List.copyOf(indexes);
        if (name.isEmpty() || topic.isEmpty() || columns.isEmpty()) {
            throw new IllegalArgumentException("A served table needs a name, a topic and columns: name=" + name
                    + " topic=" + topic + " columns=" + columns.size());
        }
        if (retainedRows < 1) {
            throw new IllegalArgumentException("retainedRows must be positive: table=" + name + " is=" + retainedRows);
        }
        Set<String> names = new HashSet<>();
        for (TableColumn column : all) {
            if (!names.add(column.name())) {
                throw new IllegalArgumentException("Column declared twice: table=" + name + " column=" + column.name());
            }
        }
        for (String key : primaryKey) {
            if (!names.contains(key)) {
                throw new IllegalArgumentException("Key column is not a column: table=" + name + " column=" + key);
            }
        }
        for (String term : order) {
            RowOrder.parse(term, columns);
        }
    }

    public TableDescriptor(
            String name,
            List<TableColumn> columns,
            List<String> primaryKey,
            String topic,
            boolean alert,
            List<String> order,
            int retainedRows) {
        this(name, columns, primaryKey, topic, alert, order, retainedRows, List.of(), List.of());
    }

    /** A table of upserts by {@code primaryKey}. */
    public static TableDescriptor keyed(String name, List<TableColumn> columns, List<String> primaryKey, String topic) {
        if (primaryKey.isEmpty()) {
            throw new IllegalArgumentException("A keyed table needs key columns: table=" + name);
        }
        return new TableDescriptor(name, columns, primaryKey, topic, false, List.of(), DEFAULT_RETAINED_ROWS);
    }

    /** A table to which every record appends a row. */
    public static TableDescriptor appendOnly(String name, List<TableColumn> columns, String topic) {
        return new TableDescriptor(name, columns, List.of(), topic, false, List.of(), DEFAULT_RETAINED_ROWS);
    }

    /** The same table, its rows shown as alerts. */
    public TableDescriptor asAlerts() {
        return new TableDescriptor(name, columns, primaryKey, topic, true, order, retainedRows, hiddenColumns, indexes);
    }

    /** The same table, shown in this order when a reader asks for none: {@code "-window_start", "rank"}. */
    public TableDescriptor orderedBy(String... terms) {
        return new TableDescriptor(
                name, columns, primaryKey, topic, alert, List.of(terms), retainedRows, hiddenColumns, indexes);
    }

    /** The same table, with another number of {@code retainedRows}. */
    public TableDescriptor retaining(int rows) {
        return new TableDescriptor(name, columns, primaryKey, topic, alert, order, rows, hiddenColumns, indexes);
    }

    /**
     * The same table with the indexes of the option {@code indexes}.
     *
     * @throws MillraceException if the option does not fit the table
     */
    public TableDescriptor indexedBy(String option) {
        List<ServedIndex> parsed = ServedIndex.parse(
                option, name, columns.stream().map(TableColumn::name).toList());
        return new TableDescriptor(name, columns, primaryKey, topic, alert, order, retainedRows, hiddenColumns, parsed);
    }

    /** How its rows are stored. */
    RowLayout layout() {
        List<String> names = storedColumns().stream().map(TableColumn::name).toList();
        return new RowLayout(
                names,
                storedColumns().stream().map(TableColumn::storage).toList(),
                columns.size(),
                primaryKey.stream().map(names::indexOf).toList());
    }

    public boolean appendOnly() {
        return primaryKey.isEmpty();
    }

    /** The visible columns, then the hidden ones. */
    public List<TableColumn> storedColumns() {
        return Stream.concat(columns.stream(), hiddenColumns.stream()).toList();
    }

    /** Whether the visible columns do not identify a row, so that readers get an opaque key instead. */
    public boolean hasHiddenKey() {
        return !hiddenColumns.isEmpty() && primaryKey.stream().anyMatch(ServedFormat::isHidden);
    }

    /** The primary key that readers know: none if any part of it is hidden. */
    public List<String> visibleKey() {
        return hasHiddenKey() ? List.of() : primaryKey;
    }

    /** The visible column of this name, or null. */
    public @org.jspecify.annotations.Nullable TableColumn column(String columnName) {
        for (TableColumn column : columns) {
            if (column.name().equals(columnName)) {
                return column;
            }
        }
        return null;
    }
}
