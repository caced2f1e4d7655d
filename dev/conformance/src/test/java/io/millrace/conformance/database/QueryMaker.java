package io.millrace.conformance.database;

import io.millrace.conformance.oracle.Choices;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Makes random queries as people write them, nested up to three deep. Any of them can stand in a subquery, and use its outer columns. */
final class QueryMaker {
    private static final List<String> JOINS = List.of("JOIN", "LEFT JOIN", "RIGHT JOIN", "FULL JOIN", "LEFT JOIN");

    private static final int NESTED_QUERIES = 2;
    private static final Query NO_COLUMNS = new Query("", List.of());

    private final Choices choices;
    private final List<InputTable> tables;
    private final Names names = new Names();
    private final ExpressionMaker expressions;
    private final SubqueryMaker subqueries;
    private final TimeMaker times;
    private final AggregateMaker aggregates;

    /** The columns of the queries around the one that is being made. */
    private Query outer = NO_COLUMNS;

    /** How many more subqueries may read a query instead of a table. */
    private int nestedQueries = NESTED_QUERIES;

    QueryMaker(Choices choices, List<InputTable> tables) {
        this(choices, tables, false);
    }

    /** @param isHostile whether expressions may fail, and aggregates may round or read the clock: a database cannot judge these */
    QueryMaker(Choices choices, List<InputTable> tables, boolean isHostile) {
        this.choices = choices;
        this.tables = tables;
        this.expressions = new ExpressionMaker(choices, isHostile);
        this.subqueries = new SubqueryMaker(choices, this::rowsOfSubquery, names);
        this.times = new TimeMaker(choices, names);
        this.aggregates = new AggregateMaker(choices, names, expressions, subqueries);
    }

    Query query() {
        if (choices.chance(30)) {
            return forEachRow();
        }
        return choices.chance(6) ? readTwice(choices.below(2)) : query(choices.below(3));
    }

    /** A projection or an aggregate of one table. No join or filter hides what happens to its rows. */
    Query plain() {
        Query table = names.aliased(choices.pick(tables));
        if (choices.chance(50)) {
            return aggregates.of(table, NO_COLUMNS);
        }
        List<String> list = new ArrayList<>();
        List<Field> fields = new ArrayList<>();
        add(list, fields, table.fields().get(0).name(), table.fields().get(0));
        for (int more = 1 + choices.below(3); more > 0; more--) {
            Field field = choices.pick(table.fields());
            add(list, fields, expressions.of(field.type(), table, 2), field.nullable());
        }
        return new Query("SELECT " + String.join(", ", list) + " FROM " + table.sql(), fields);
    }

    private Query readTwice(int depth) {
        Query query = query(depth);
        String name = names.table();
        Query both =
                join(names.aliased(name, query.fields()), names.aliased(name, query.fields()), choices.pick(JOINS));
        Query select = select(both);
        return new Query("WITH " + name + " AS (" + query.sql() + ") " + select.sql(), select.fields());
    }

    private Query query(int depth) {
        return switch (choices.below(16)) {
            case 2, 3, 4, 5 -> aggregate(depth);
            case 6 -> distinct(depth);
            case 7, 8 -> setOperation(depth);
            case 9 -> topN(depth);
            case 10 -> over(depth);
            case 11 -> limit(depth);
            case 12 -> windows(depth);
            case 13 -> recursion(depth);
            case 14 -> choices.chance(50) ? aggregates.ofCollections(filtered(from(depth))) : select(depth);
            default -> select(depth);
        };
    }

    /** A recursive table cannot use outer columns, and its recursive term cannot have every operator. */
    private Query recursion(int depth) {
        SubqueryMaker ofTables = new SubqueryMaker(choices, any -> names.aliased(choices.pick(tables)), names);
        return within(
                NO_COLUMNS,
                () -> new RecursionMaker(choices, tables, names, expressions, ofTables).from(filtered(item(depth))));
    }

    // ---- subqueries

    /** All rows and columns of a correlated query beside their outer rows. Nothing around it hides a wrong one. */
    private Query forEachRow() {
        nestedQueries--;
        Query left = choices.chance(20) ? joinedBack() : item(1);
        Query right = within(left, () -> derived(query(0)));
        List<String> list = new ArrayList<>();
        List<Field> fields = new ArrayList<>();
        Stream.concat(left.fields().stream(), right.fields().stream())
                .forEach(field -> add(list, fields, field.name(), field.nullable()));
        return new Query(
                "SELECT " + String.join(", ", list) + " FROM " + left.sql() + choices.pick(List.of("", " LEFT"))
                        + " JOIN LATERAL " + right.sql() + " ON TRUE",
                fields);
    }

    /** What stands behind the FROM of a subquery. */
    private Query rowsOfSubquery(Query around) {
        if (nestedQueries == 0 || !choices.chance(60)) {
            return names.aliased(choices.pick(tables));
        }
        nestedQueries--;
        return within(withOuter(around), () -> choices.chance(20) ? from(0) : derived(query(choices.below(4) / 3)));
    }

    private Query within(Query around, Supplier<Query> make) {
        Query before = outer;
        outer = around;
        Query query = make.get();
        outer = before;
        return query;
    }

    private Query withOuter(Query rows) {
        return new Query(
                rows.sql(),
                Stream.concat(rows.fields().stream(), outer.fields().stream()).toList());
    }

    private boolean usesOuter(int percent) {
        return !outer.fields().isEmpty() && choices.chance(percent);
    }

    private String correlation(Query rows) {
        return choices.chance(25) ? expressions.condition(withOuter(rows), 1) : equality(rows, outer);
    }

    private Query derived(Query query) {
        return names.aliased("(" + query.sql() + ")", query.fields());
    }

    // ---- FROM and WHERE

    private Query from(int depth) {
        if (tables.contains(InputTables.EVENTS) && choices.chance(12)) {
            return times.from(nestedQueries < NESTED_QUERIES);
        }
        Query left = choices.chance(5) ? joinedBack() : item(depth);
        int joins = choices.pick(List.of(0, 1, 0, 1, 2));
        for (int i = 0; i < joins; i++) {
            left = join(left, item(depth), choices.pick(JOINS));
        }
        return choices.chance(12) ? lateral(left) : left;
    }

    /** A table with something that is computed for each distinct value of one of its columns. */
    private Query joinedBack() {
        InputTable table = choices.pick(tables);
        Field key = choices.pick(table.fields());
        Query values = names.aliased("(SELECT DISTINCT " + key.name() + " FROM " + table.name() + ")", List.of(key));
        Query joined = join(values, item(0), choices.pick(JOINS));
        Query counts = names.aliased(
                "(SELECT %s AS k, COUNT(*) AS c FROM %s GROUP BY %1$s)"
                        .formatted(values.fields().get(0).name(), joined.sql()),
                List.of(key.named("k").nullable(), new Field("c", Field.BIGINT, false)));
        Query rows = names.aliased(table);
        return new Query(
                rows.sql() + " JOIN " + counts.sql() + " ON "
                        + rows.fields().get(table.fields().indexOf(key)).name() + " = "
                        + counts.fields().get(0).name(),
                Stream.concat(rows.fields().stream(), counts.fields().stream()).toList());
    }

    private Query lateral(Query left) {
        Query right = subqueries.lateral(left);
        List<Field> fields = new ArrayList<>(left.fields());
        fields.addAll(right.fields());
        return new Query(
                left.sql()
                        + (choices.chance(50)
                                ? " LEFT JOIN " + right.sql() + " ON TRUE"
                                : " CROSS JOIN " + right.sql()),
                fields);
    }

    private Query filtered(Query from) {
        return new Query(from.sql() + where(from), from.fields());
    }

    private Query item(int depth) {
        if (depth > 0 && choices.chance(40)) {
            return derived(query(depth - 1));
        } else if (usesOuter(20)) {
            return derived(select(names.aliased(choices.pick(tables))));
        } else if (choices.chance(4)) {
            Query rows = item(depth);
            List<Field> keys = rows.of(Field.INT);
            return keys.isEmpty()
                    ? rows
                    : LookupMaker.of(rows, choices.pick(keys).name(), choices, names);
        }
        return names.aliased(choices.pick(tables));
    }

    private Query join(Query left, Query right, String kind) {
        boolean keepsLeft = kind.startsWith("LEFT") || kind.startsWith("FULL");
        boolean keepsRight = kind.startsWith("RIGHT") || kind.startsWith("FULL");
        List<Field> fields = new ArrayList<>();
        left.fields().forEach(field -> fields.add(keepsRight ? field.nullable() : field));
        right.fields().forEach(field -> fields.add(keepsLeft ? field.nullable() : field));
        String condition = equality(left, right);
        if (choices.chance(20)) {
            condition += " AND " + expressions.condition(new Query("", fields), 0);
        }
        if (usesOuter(25)) {
            condition += " AND " + correlation(new Query("", fields));
        }
        return new Query(left.sql() + " " + kind + " " + right.sql() + " ON " + condition, fields);
    }

    private String equality(Query left, Query right) {
        for (int attempt = 0; attempt < 5; attempt++) {
            Field field = choices.pick(left.fields());
            List<Field> same = right.of(field.type());
            if (!same.isEmpty()) {
                return field.name() + " = " + choices.pick(same).name();
            }
        }
        return choices.pick(left.fields()).name() + " IS NOT NULL";
    }

    private String where(Query from) {
        List<String> conditions = new ArrayList<>();
        if (usesOuter(60)) {
            conditions.add(correlation(from));
        }
        if (choices.chance(40)) {
            conditions.add(expressions.condition(from, 2));
        }
        if (choices.chance(30)) {
            conditions.add(subqueries.condition(from));
            if (choices.chance(20)) {
                conditions.add(subqueries.condition(from));
            }
        }
        return conditions.isEmpty()
                ? ""
                : " WHERE " + String.join(choices.pick(List.of(" AND ", " AND ", " OR ")), conditions);
    }

    // ---- SELECT

    private Query select(int depth) {
        return select(from(depth));
    }

    private Query select(Query from) {
        List<String> list = new ArrayList<>();
        List<Field> fields = new ArrayList<>();
        if (expressions.mayFail() && choices.chance(50)) {
            add(list, fields, from.fields().get(0).name(), from.fields().get(0)); // often a key
        }
        int columns = 1 + choices.below(4);
        for (int i = 0; i < columns; i++) {
            Field field = choices.pick((usesOuter(20) ? outer : from).fields());
            String value = field.name();
            int kind = choices.below(8);
            if (kind == 1 || kind == 2 || (kind > 5 && expressions.mayFail())) {
                value = expressions.of(field.type(), withOuter(from), 2);
                field = field.nullable();
            } else if (kind == 3) {
                value = subqueries.total(from, field.type());
                field = new Field(field.name(), value.startsWith("(SELECT COUNT(") ? Field.BIGINT : field.type(), true);
            } else if (kind == 4 && choices.chance(30)) {
                value = "(" + subqueries.condition(from) + ")";
                field = new Field(field.name(), Field.BOOLEAN, true);
            }
            add(list, fields, value, field);
        }
        return new Query("SELECT " + String.join(", ", list) + " FROM " + from.sql() + where(from), fields);
    }

    private void add(List<String> list, List<Field> fields, String value, Field field) {
        Field named = field.named(names.column());
        list.add(value + " AS " + named.name());
        fields.add(named);
    }

    private Query distinct(int depth) {
        Query query = select(depth);
        return new Query("SELECT DISTINCT" + query.sql().substring("SELECT".length()), query.fields());
    }

    private Query aggregate(int depth) {
        if (tables.contains(InputTables.EVENTS) && choices.chance(8)) {
            return aggregates.ofWindows(times.window());
        }
        return aggregates.of(filtered(from(depth)), outer);
    }

    private Query setOperation(int depth) {
        Query left = select(depth);
        Query from = from(Math.max(0, depth - 1));
        List<String> list = new ArrayList<>();
        left.fields().forEach(field -> list.add(expressions.of(field.type(), from, 0)));
        String operator =
                choices.pick(List.of("UNION ALL", "UNION", "INTERSECT", "EXCEPT", "INTERSECT ALL", "EXCEPT ALL"));
        String sql = left.sql() + " " + operator + " SELECT " + String.join(", ", list) + " FROM " + from.sql()
                + where(from);
        return new Query(sql, left.fields().stream().map(Field::nullable).toList());
    }

    // ---- order

    /** All fields, so that only equal rows tie. */
    private String order(Query of) {
        Field first = choices.pick(of.fields());
        return first.name()
                + choices.pick(List.of(" DESC", " ASC", " DESC NULLS LAST", ""))
                + of.fields().stream()
                        .filter(field -> !field.equals(first))
                        .map(field -> ", " + field.name())
                        .collect(Collectors.joining());
    }

    private String partition(Query of, int percent) {
        return choices.chance(percent)
                ? "PARTITION BY " + choices.pick(of.fields()).name() + " "
                : "";
    }

    private static String columns(Query of) {
        return of.fields().stream().map(Field::name).collect(Collectors.joining(", "));
    }

    private Query limit(int depth) {
        Query query = select(depth);
        return new Query(
                query.sql() + " ORDER BY " + order(query) + " LIMIT " + (1 + choices.below(5)), query.fields());
    }

    private Query topN(int depth) {
        Query query = query(Math.max(0, depth - 1));
        boolean ties = choices.chance(5);
        String call = ties ? choices.pick(List.of("RANK", "DENSE_RANK")) : "ROW_NUMBER";
        String order = ties ? choices.pick(query.fields()).name() + choices.pick(List.of(" DESC", "")) : order(query);
        Field rank = new Field(names.column(), Field.BIGINT, false);
        List<Field> fields = new ArrayList<>(query.fields());
        if (choices.chance(40)) {
            fields.add(rank);
        }
        String sql = "SELECT " + columns(new Query("", fields)) + " FROM (SELECT *, " + call + "() OVER ("
                + partition(query, 60) + "ORDER BY " + order + ") AS " + rank.name() + " FROM (" + query.sql() + ") AS "
                + names.table() + ") AS " + names.table() + " WHERE " + rank.name()
                + choices.pick(List.of(" = 1", " <= 2", " <= 3", " = 2"));
        return new Query(sql, fields);
    }

    private Query windows(int depth) {
        Query query = query(Math.max(0, depth - 1));
        return new WindowMaker(choices, names, aggregates).over(query, order(query));
    }

    /** Values that do not depend on the order of rows that tie. */
    private Query over(int depth) {
        Query query = query(Math.max(0, depth - 1));
        Field field = choices.pick(query.fields());
        Field by = choices.pick(query.fields());
        String order = choices.chance(8) ? order(query) : by.name();
        Field result = switch (choices.below(11)) {
            case 1 -> new Field("COUNT(" + field.name() + ")", Field.BIGINT, false);
            case 8, 9, 10 -> {
                order = order(query); // as below
                String values = by.name() + Dialects.of("", " IGNORE NULLS");
                yield choices.pick(List.of(
                        new Field("ROW_NUMBER()", Field.BIGINT, false),
                        new Field("LEAD(" + by.name() + ")", by.type(), true),
                        new Field("FIRST_VALUE(" + values + ")", by.type(), true),
                        new Field("LAST_VALUE(" + values + ")", by.type(), true)));
            }
            case 2, 3 ->
                field.isNumeric()
                        ? new Field("SUM(" + field.name() + ")", field.type(), true)
                        : new Field("MAX(" + field.name() + ")", field.type(), true);
            case 4 -> new Field("RANK()", Field.BIGINT, false);
            case 5 -> new Field("DENSE_RANK()", Field.BIGINT, false);
            case 6 -> {
                order = order(query); // of rows that tie, any may be the one before
                yield new Field("LAG(" + by.name() + ")", by.type(), true);
            }
            case 7 -> new Field("MIN(" + field.name() + ")", field.type(), true);
            default -> new Field("COUNT(*)", Field.BIGINT, false);
        };
        Field named = result.named(names.column());
        List<Field> fields = new ArrayList<>(query.fields());
        fields.add(named);
        String sql = "SELECT *, " + result.name() + " OVER (" + partition(query, 60) + "ORDER BY " + order + ") AS "
                + named.name() + " FROM (" + query.sql() + ") AS " + names.table();
        return new Query(sql, fields);
    }
}
