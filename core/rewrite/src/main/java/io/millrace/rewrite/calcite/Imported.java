package io.millrace.rewrite.calcite;

import static io.millrace.optimizer.logical.Lists.map;

import io.millrace.optimizer.build.Relation;
import io.millrace.optimizer.logical.Column;
import io.millrace.optimizer.logical.LogicalNode;
import io.millrace.optimizer.logical.SortKey;
import java.util.List;
import org.apache.calcite.rel.RelCollation;
import org.apache.calcite.rel.RelFieldCollation;

/** @param columns the logical column for each field of Calcite's node; one column can stand for several fields */
record Imported(LogicalNode node, List<Column> columns) {
    Imported(LogicalNode node) {
        this(node, node.columns());
    }

    Imported with(LogicalNode other) {
        return new Imported(other, columns);
    }

    List<Column> at(List<Integer> fields) {
        return map(fields, columns::get);
    }

    List<SortKey> order(RelCollation collation) {
        return map(
                collation.getFieldCollations(),
                field -> sortKey(columns.get(field.getFieldIndex()), field.direction, field.nullDirection));
    }

    /** In Flink's dialect, NULL is the smallest value. */
    static SortKey sortKey(
            Column column, RelFieldCollation.Direction direction, RelFieldCollation.NullDirection nulls) {
        return new SortKey(
                column,
                !direction.isDescending(),
                nulls == RelFieldCollation.NullDirection.UNSPECIFIED
                        ? direction.isDescending()
                        : nulls == RelFieldCollation.NullDirection.LAST);
    }

    Relation relation() {
        return new Relation(node, columns);
    }
}
