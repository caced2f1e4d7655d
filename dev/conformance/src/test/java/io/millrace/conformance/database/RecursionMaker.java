package io.millrace.conformance.database;

import io.millrace.conformance.oracle.Choices;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Makes queries with {@code WITH RECURSIVE}. Two integer columns of a table are the edges of a small graph, which has cycles. */
final class RecursionMaker {
    private final Choices choices;
    private final List<InputTable> tables;
    private final Names names;
    private final ExpressionMaker expressions;
    private final SubqueryMaker subqueries;

    RecursionMaker(
            Choices choices,
            List<InputTable> tables,
            Names names,
            ExpressionMaker expressions,
            SubqueryMaker subqueries) {
        this.choices = choices;
        this.tables = tables;
        this.names = names;
        this.expressions = expressions;
        this.subqueries = subqueries;
    }

    /**
     * Its columns are a node, a value that is carried along, and a depth. Either that is bounded, or it stays 0 and duplicates are removed.
     *
     * @param start the first rows are taken from it; with its condition
     */
    Query from(Query start) {
        Field carried = choices.pick(start.fields());
        List<Field> fields = List.of(
                new Field(names.column(), Field.INT, true),
                carried.named(names.column()).nullable(),
                new Field(names.column(), Field.INT, true));
        String name = names.table();
        String first =
                "SELECT " + expressions.of(Field.INT, start, 0) + ", " + carried.name() + ", 0 FROM " + start.sql();
        boolean isBounded = choices.chance(50);
        String union = isBounded && choices.chance(70) ? " UNION ALL " : " UNION ";
        String sql = "WITH RECURSIVE %s (%s) AS (%s) SELECT * FROM %1$s"
                .formatted(
                        name,
                        String.join(", ", fields.stream().map(Field::name).toList()),
                        first + union + step(names.aliased(name, fields), isBounded));
        return new Query("SELECT * FROM (" + sql + ") AS " + names.table(), fields);
    }

    private String step(Query before, boolean isBounded) {
        Query edges = names.aliased(choices.pick(tables));
        List<Field> ends = edges.of(Field.INT);
        Query both = new Query(
                "",
                Stream.concat(before.fields().stream(), edges.fields().stream()).toList());
        String depth = before.fields().get(2).name();
        String on = " ON " + choices.pick(ends).name() + choices.pick(List.of(" = ", " = ", " = ", " > "))
                + before.fields().get(0).name();
        String joined = choices.chance(50)
                ? before.sql() + choices.pick(List.of(" JOIN ", " JOIN ", " LEFT JOIN ")) + edges.sql() + on
                : edges.sql() + choices.pick(List.of(" JOIN ", " JOIN ", " RIGHT JOIN ")) + before.sql() + on;
        List<String> conditions = new ArrayList<>(List.of(depth + " BETWEEN 0 AND 1"));
        if (choices.chance(30)) {
            conditions.add(expressions.condition(both, 1));
        }
        if (choices.chance(10)) {
            conditions.add(subqueries.condition(both));
        }
        String node = choices.pick(ends).name();
        return "SELECT " + (choices.chance(15) ? "DISTINCT " : "")
                + (choices.chance(30)
                        ? "MOD(" + node + " + " + before.fields().get(0).name() + ", 7)"
                        : node)
                + ", " + before.fields().get(1).name() + ", " + depth + (isBounded ? " + 1" : "") + " FROM " + joined
                + " WHERE "
                + String.join(" AND ", conditions);
    }
}
