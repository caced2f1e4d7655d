package io.millrace.conformance.database;

import io.millrace.conformance.oracle.Choices;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Makes conditions and values that ask another table. */
final class SubqueryMaker {
    private static final List<String> COMPARED =
            List.of(" = ", " = ", " = ", " = ", " = ", " = ", " = ", " = ", " IS NOT DISTINCT FROM ", " > ");

    private final Choices choices;
    private final UnaryOperator<Query> rows;
    private final Names names;
    private final ExpressionMaker expressions;

    /** @param rows makes what a subquery reads, given the columns outside */
    SubqueryMaker(Choices choices, UnaryOperator<Query> rows, Names names) {
        this.choices = choices;
        this.rows = rows;
        this.names = names;
        this.expressions = new ExpressionMaker(choices, false);
    }

    /** A condition over the fields outside, with a query in it. */
    String condition(Query outer) {
        Query inner = rows.apply(outer);
        Field asked = choices.pick(outer.fields());
        List<Field> same = inner.of(asked.type());
        int kind = choices.below(8);
        if (kind >= 4 && same.isEmpty()) {
            kind -= 4;
        }
        return switch (kind) {
            case 0 -> "EXISTS (SELECT 1 FROM " + inner.sql() + where(outer, inner, 80) + ")";
            case 1 -> "NOT EXISTS (SELECT 1 FROM " + inner.sql() + where(outer, inner, 80) + ")";
            case 2 -> asked.isNumeric() ? asked.name() + " > " + total(outer, asked.type()) : asked.name() + " IS NULL";
            case 3 -> total(outer, Field.BIGINT) + choices.pick(List.of(" > ", " = ")) + choices.below(3);
            case 4, 5 -> in(outer, asked, inner, same);
            case 6 -> asked.name() + " NOT IN " + column(outer, inner, same);
            default ->
                asked.name()
                        + choices.pick(List.of(" > ", " <> ", " <= "))
                        + choices.pick(List.of("ANY ", "ALL "))
                        + column(outer, inner, same);
        };
    }

    private String in(Query outer, Field asked, Query inner, List<Field> same) {
        Field also = choices.pick(outer.fields());
        List<Field> second = inner.of(also.type());
        if (second.isEmpty() || !choices.chance(20)) {
            return asked.name() + " IN " + column(outer, inner, same);
        }
        String one = choices.pick(same).name();
        String other = choices.pick(second).name();
        // DuckDB cannot compare rows with a correlated subquery.
        String equal = "(%s = %s AND %s = %s)".formatted(one, asked.name(), other, also.name());
        return Dialects.of(
                        "(%s, %s) IN (SELECT %s, %s".formatted(asked.name(), also.name(), one, other),
                        "(SELECT CASE WHEN BOOL_OR(%s) THEN TRUE WHEN BOOL_OR(%1$s IS NULL) THEN NULL ELSE FALSE END"
                                .formatted(equal))
                + " FROM " + inner.sql() + where(outer, inner, 25) + ")";
    }

    private String column(Query outer, Query inner, List<Field> same) {
        Field value = choices.pick(same);
        if (choices.chance(10)) {
            return "(SELECT " + extreme(value) + " FROM " + inner.sql() + where(outer, inner, 80) + having() + ")";
        }
        boolean isLimited = choices.chance(20);
        return "(SELECT " + value.name() + " FROM " + inner.sql() + where(outer, inner, isLimited ? 80 : 25)
                + (isLimited ? first(inner, List.of(value), 1 + choices.below(3)) : "") + ")";
    }

    /** {@code LATERAL} with the rows, the first ones or the totals of those that belong to the row outside, and its alias. */
    Query lateral(Query outer) {
        Query inner = rows.apply(outer);
        if (choices.chance(35)) {
            return lateralTotals(outer, inner);
        }
        List<Field> selected = List.of(choices.pick(inner.fields()), choices.pick(inner.fields()));
        List<Field> fields = selected.stream()
                .map(field -> field.named(names.column()).nullable())
                .toList();
        String list = selected.get(0).name() + " AS " + fields.get(0).name() + ", "
                + selected.get(1).name() + " AS " + fields.get(1).name();
        return names.aliased(
                "LATERAL (SELECT " + list + " FROM " + inner.sql() + where(outer, inner, 95)
                        + (choices.chance(40) ? first(inner, selected, 1 + choices.below(3)) : "") + ")",
                fields);
    }

    private Query lateralTotals(Query outer, Query inner) {
        List<Field> fields = new ArrayList<>();
        List<String> list = new ArrayList<>();
        for (int more = 1 + choices.below(2); more > 0; more--) {
            Field field = choices.pick(inner.fields());
            boolean counts = choices.chance(50);
            fields.add(new Field(names.column(), counts ? Field.BIGINT : field.type(), true));
            list.add((counts ? "COUNT(" + choices.pick(List.of("*", field.name())) + ")" : extreme(field)) + " AS "
                    + fields.get(fields.size() - 1).name());
        }
        return names.aliased(
                "LATERAL (SELECT " + String.join(", ", list) + " FROM " + inner.sql() + where(outer, inner, 95)
                        + having() + ")",
                fields);
    }

    /** Sometimes it has a value over no rows. */
    private String extreme(Field field) {
        String call = choices.pick(List.of("MAX(", "MIN(")) + field.name() + ")";
        return choices.chance(30) ? "COALESCE(" + call + ", " + expressions.literal(field.type()) + ")" : call;
    }

    private String having() {
        return choices.chance(12) ? " HAVING COUNT(*)" + choices.pick(List.of(" = 0", " < 2", " > 1")) : "";
    }

    /** The selected fields break ties. */
    private String first(Query inner, List<Field> selected, int rows) {
        StringBuilder order = new StringBuilder(
                " ORDER BY " + choices.pick(inner.fields()).name() + choices.pick(List.of("", " DESC", " NULLS LAST")));
        selected.forEach(field -> order.append(", ").append(field.name()));
        return order + " LIMIT " + rows + (choices.chance(15) ? " OFFSET 1" : "");
    }

    /** One value that summarizes the rows of another table, or those that belong to the row outside. */
    String total(Query outer, String type) {
        Query inner = rows.apply(outer);
        List<Field> same = inner.of(type);
        if (!same.isEmpty() && choices.chance(15)) {
            Field value = choices.pick(same);
            return "(SELECT " + value.name() + " FROM " + inner.sql() + where(outer, inner, 90)
                    + first(inner, List.of(value), 1) + ")";
        }
        String call = same.isEmpty()
                ? "COUNT(*)"
                : choices.pick(List.of("MAX", "MIN", "COUNT", "SUM")) + "("
                        + choices.pick(same).name() + ")";
        if (call.startsWith("SUM") && !choices.pick(same).isNumeric()) {
            call = "COUNT(*)";
        }
        if (choices.chance(15)) {
            call = call.startsWith("COUNT") ? call + " + 1" : extreme(choices.pick(same));
        }
        return "(SELECT " + call + " FROM " + inner.sql() + where(outer, inner, 60) + having() + ")";
    }

    /** How many rows another table has, or how many that belong to the row outside. */
    String count(Query outer) {
        Query inner = rows.apply(outer);
        return "(SELECT COUNT(*) FROM " + inner.sql() + where(outer, inner, 80) + ")";
    }

    /** @param percent how often the rows belong to the row outside */
    private String where(Query outer, Query inner, int percent) {
        List<String> conditions = new ArrayList<>();
        if (choices.chance(inner.sql().startsWith("(") ? percent / 3 : percent)) { // A query has its own conditions.
            for (int attempt = 0; attempt < 4 && conditions.isEmpty(); attempt++) {
                Field field = choices.pick(inner.fields());
                List<Field> same = outer.of(field.type());
                if (!same.isEmpty()) {
                    conditions.add(field.name()
                            + choices.pick(COMPARED)
                            + choices.pick(same).name());
                }
            }
        }
        if (choices.chance(30)) {
            conditions.add(expressions.condition(inner, 1));
        }
        if (choices.chance(5)) {
            conditions.add(condition(new Query(
                    "",
                    Stream.concat(inner.fields().stream(), outer.fields().stream())
                            .toList())));
        }
        return conditions.isEmpty() ? "" : " WHERE " + String.join(" AND ", conditions);
    }
}
