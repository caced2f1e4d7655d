package io.millrace.app.sqltest;

import io.millrace.app.sqltest.syntax.Name;
import io.millrace.data.NearestName;
import io.millrace.kafka.ServedFormat;
import io.millrace.planner.text.SqlError;
import java.time.ZoneId;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.flink.table.data.GenericRowData;
import org.apache.flink.table.types.logical.LogicalType;
import org.jspecify.annotations.Nullable;

/**
 * A table as one pipeline reads or writes it.
 *
 * @param path the file behind a table that the SQL names by its path; else null
 * @param location equal for tables that hold the same data: what one pipeline writes there, another reads
 * @param columns the physical columns, then the metadata columns
 * @param key the indexes of the columns of the primary key
 * @param zone the session time zone of the pipeline
 */
record TableSchema(
        String name,
        @Nullable String path,
        String location,
        List<Column> columns,
        List<Integer> key,
        @Nullable EventTime eventTime,
        ZoneId zone) {

    /** @param metadataKey null for a physical column */
    record Column(String name, LogicalType type, @Nullable String metadataKey) {
        boolean isHidden() {
            return ServedFormat.isHidden(name);
        }
    }

    /** @param followsUpstream whether the watermark is that of the pipeline which writes the table */
    record EventTime(LogicalType type, boolean followsUpstream) {}

    boolean isNamed(String text) {
        return name.equals(text) || (path != null && (path.equals(text) || path.endsWith("/" + text)));
    }

    /** -1 if there is no such column. */
    int indexOf(String column) {
        return columns.stream().map(Column::name).toList().indexOf(column);
    }

    LogicalType type(int column) {
        return columns.get(column).type();
    }

    /** The indexes of the columns that users see. */
    List<Integer> visible() {
        return IntStream.range(0, columns.size())
                .filter(index -> !columns.get(index).isHidden())
                .boxed()
                .toList();
    }

    List<String> names(List<Integer> indexes) {
        return indexes.stream().map(index -> columns.get(index).name()).toList();
    }

    /** Some values of a row as literals. */
    List<String> texts(GenericRowData row, List<Integer> indexes, LiteralText text) {
        return indexes.stream()
                .map(index -> text.of(row.getField(index), type(index)))
                .toList();
    }

    static SqlError unknownColumn(Name table, Name column, List<String> known) {
        return column.place()
                .error(
                        "'" + table.text() + "' has no column '" + column.text() + "' that a test can name",
                        NearestName.hint(column.text(), known, "Check the spelling; computed columns cannot be set."));
    }
}
