package io.millrace.sql.table;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.RawValue;
import io.millrace.planner.postgres.WriteQuery;
import io.millrace.serve.table.TableColumn;
import io.millrace.serve.table.TableDescriptor;
import io.millrace.sql.type.BaseType;
import io.millrace.sql.type.JsonValues;
import io.millrace.sql.type.SqlType;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The rows that a write gives to one run of a plan, as the table {@link WriteQuery#GIVEN}. Values are as {@code BaseType} describes them. */
public record GivenRows(List<@Nullable Object[]> rows) {
    public static final GivenRows NONE = new GivenRows(List.of());

    public static TableDescriptor descriptor(List<TableColumn> columns) {
        return TableDescriptor.appendOnly(WriteQuery.GIVEN, columns, WriteQuery.GIVEN);
    }

    public Scannable scannable(TableDescriptor table) {
        return Scannable.of(
                table, rows.stream().map(row -> json(row, table.columns())).toList());
    }

    private static String json(@Nullable Object[] row, List<TableColumn> columns) {
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        for (int i = 0; i < columns.size(); i++) {
            TableColumn column = columns.get(i);
            boolean isNested = SqlType.stored(column.resolved()).base() == BaseType.JSON;
            json.set(
                    column.name(),
                    JsonValues.write(isNested && row[i] instanceof String text ? new RawValue(text) : row[i]));
        }
        return json.toString();
    }
}
