package io.millrace.planner.postgres;

import java.util.ArrayList;
import java.util.List;
import org.apache.flink.table.types.logical.RowType;

/**
 * The rows of an array, as an item of a FROM clause.
 *
 * @param columns the element, or the fields of a struct
 */
record Unnest(String sql, List<Column> columns, Column ordinality) {
    static Unnest of(Translation translation, Value array, boolean hasOrdinality) {
        String alias = translation.alias("elements");
        Type element = array.type().element();
        List<Column> fields = new ArrayList<>();
        if (element.flink() instanceof RowType row) {
            row.getFields()
                    .forEach(field -> fields.add(new Column(field.getName(), Value.of("", Type.of(field.getType())))));
        } else {
            fields.add(new Column("element", Value.of("", element)));
        }
        int count = fields.size();
        fields.add(new Column("ordinality", Value.of("", Type.INT4)));
        Block all = new Block(fields, "");
        List<Column> columns = all.columnsOf(alias);
        String names = FlinkText.names(all.flinkNames().subList(0, hasOrdinality ? count + 1 : count));
        return new Unnest(
                "UNNEST(" + array.sql() + ")" + (hasOrdinality ? " WITH ORDINALITY" : "") + " AS " + alias + " ("
                        + names + ")",
                columns.subList(0, count),
                new Column("ordinality", columns.get(count).value().cast(Type.INT8)));
    }
}
