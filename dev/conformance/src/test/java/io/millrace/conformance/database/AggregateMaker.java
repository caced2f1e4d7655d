package io.millrace.conformance.database;

import io.millrace.conformance.oracle.Choices;
import java.util.ArrayList;
import java.util.List;

/** Makes queries that group rows. */
final class AggregateMaker {
    private final Choices choices;
    private final Names names;
    private final ExpressionMaker expressions;
    private final SubqueryMaker subqueries;

    AggregateMaker(Choices choices, Names names, ExpressionMaker expressions, SubqueryMaker subqueries) {
        this.choices = choices;
        this.names = names;
        this.expressions = expressions;
        this.subqueries = subqueries;
    }

    /**
     * @param from with the condition behind it
     * @param outer the columns of the queries around it
     */
    Query of(Query from, Query outer) {
        List<String> list = new ArrayList<>();
        List<Field> fields = new ArrayList<>();
        List<String> keys = new ArrayList<>();
        List<Field> grouped = new ArrayList<>();
        int keyCount = choices.pick(List.of(1, 0, 1, 2));
        for (int i = 0; i < keyCount; i++) {
            Field field = choices.pick((!outer.fields().isEmpty() && choices.chance(20) ? outer : from).fields());
            String key = choices.chance(15) ? expressions.of(field.type(), from, 1) : field.name();
            if (choices.chance(5)) {
                key = subqueries.count(from);
                field = new Field("", Field.BIGINT, true);
            }
            if (!keys.contains(key)) {
                keys.add(key);
                if (key.equals(field.name())) {
                    grouped.add(field);
                }
                add(list, fields, key, field.nullable());
            }
        }
        addCalls(from, list, fields);
        Query group = new Query("", grouped);
        if (!grouped.isEmpty() && choices.chance(10)) {
            add(list, fields, subqueries.count(group), new Field("", Field.BIGINT, true));
        }
        String sql = "SELECT " + String.join(", ", list) + " FROM " + from.sql()
                + (keys.isEmpty()
                        ? ""
                        : " GROUP BY " + groups(keys, grouped, !outer.fields().isEmpty()));
        if (choices.chance(20)) {
            Field call = call(from);
            boolean asks = !grouped.isEmpty() && choices.chance(40);
            sql += " HAVING " + call.name() + choices.pick(List.of(" > ", " = ", " < "))
                    + (asks && call.isNumeric() ? subqueries.count(group) : expressions.literal(call.type()));
        } else if (!grouped.isEmpty() && choices.chance(15)) {
            sql += " HAVING "
                    + (choices.chance(50)
                            ? expressions.condition(group, 0)
                            : grouped.get(0).name() + " IS NULL");
        }
        return new Query(sql, fields);
    }

    /**
     * Groups by an array or a map, and selects its elements. The entries of equal maps come in both orders.
     *
     * @param from with the condition behind it
     */
    Query ofCollections(Query from) {
        Field one = choices.pick(from.fields());
        String first = one.name();
        String second = choices.pick(from.of(one.type())).name();
        String array = "ARRAY[" + first + ", " + second + "] ";
        String maps = "CASE WHEN %s IS NULL THEN MAP[1, %s, 2, %s] ELSE MAP[2, %3$s, 1, %2$s] END"
                .formatted(choices.pick(from.fields()).name(), first, second);
        Field value = choices.pick(from.fields());
        Query rows = names.aliased(
                "(SELECT " + (choices.chance(50) ? array : Dialects.of(maps, array)) + " AS k, " + value.name()
                        + " AS v FROM " + from.sql() + ")",
                List.of(one.named("k"), value.named("v")));
        String key = rows.fields().get(0).name();
        List<String> list = new ArrayList<>();
        List<Field> fields = new ArrayList<>();
        add(list, fields, key + "[1]", one.nullable());
        add(list, fields, key + "[2]", one.nullable());
        addCalls(new Query("", rows.fields().subList(1, 2)), list, fields);
        return new Query("SELECT " + String.join(", ", list) + " FROM " + rows.sql() + " GROUP BY " + key, fields);
    }

    /**
     * The keys, or subtotals as well.
     *
     * @param isInSubquery DuckDB loses a correlated grand total of no rows there; {@link PostgresQueryMaker} covers those
     */
    private String groups(List<String> keys, List<Field> grouped, boolean isInSubquery) {
        String list = String.join(", ", keys);
        if (grouped.size() < keys.size() || !choices.chance(15)) {
            return list;
        }
        String subtotals = "GROUPING SETS ((" + list + "), (" + keys.get(0) + "))";
        String any = choices.pick(List.of(
                "ROLLUP (" + list + ")", "CUBE (" + list + ")", subtotals, "GROUPING SETS ((" + list + "), ())"));
        return isInSubquery ? subtotals : any;
    }

    /**
     * Totals of windows.
     *
     * @param windows with their start and end as the last fields
     */
    Query ofWindows(Query windows) {
        List<Field> rows = windows.fields().subList(0, windows.fields().size() - 2);
        List<Field> window =
                windows.fields().subList(rows.size(), windows.fields().size());
        List<String> keys = new ArrayList<>(window.stream().map(Field::name).toList());
        List<String> list = new ArrayList<>();
        List<Field> fields = new ArrayList<>();
        if (choices.chance(50)) {
            Field key = choices.pick(rows);
            keys.add(key.name());
            add(list, fields, key.name(), key);
        }
        window.forEach(field -> add(list, fields, field.name(), field));
        addCalls(new Query("", rows), list, fields);
        return new Query(
                "SELECT " + String.join(", ", list) + " FROM " + windows.sql() + " GROUP BY " + String.join(", ", keys),
                fields);
    }

    private void addCalls(Query from, List<String> list, List<Field> fields) {
        int calls = 1 + choices.below(3);
        for (int i = 0; i < calls; i++) {
            Field result = call(from);
            add(list, fields, result.name(), result);
        }
    }

    private void add(List<String> list, List<Field> fields, String value, Field field) {
        Field named = field.named(names.column());
        list.add(value + " AS " + named.name());
        fields.add(named);
    }

    /** Of those that Flink lacks, the ones that both systems compute without rounding, since outer queries compare the results. */
    private Field ordered(Field field, Query from) {
        Field other = choices.pick(from.fields());
        String name = field.name();
        String direction = choices.pick(List.of("", " DESC", " DESC NULLS FIRST"));
        if (field.type().equals(Field.STRING)) {
            return new Field(
                    "STRING_AGG(" + name + ", '+' ORDER BY " + other.name() + direction + ", " + name + ")",
                    Field.STRING,
                    true);
        } else if (field.type().equals(Field.BOOLEAN)) {
            return new Field(choices.pick(List.of("BOOL_AND(", "BOOL_OR(")) + name + ")", Field.BOOLEAN, true);
        } else if (field.isNumeric() && other.isNumeric() && choices.chance(30)) {
            return new Field("REGR_COUNT(" + name + ", " + other.name() + ")", Field.BIGINT, false);
        }
        return choices.chance(50)
                ? median(field)
                : new Field("PERCENTILE_DISC(0.25) WITHIN GROUP (ORDER BY " + name + ")", field.type(), true);
    }

    /** The median of integers; for another type, the maximum. */
    Field median(Field field) {
        return field.type().equals(Field.INT) || field.type().equals(Field.BIGINT)
                ? new Field("MEDIAN(" + field.name() + ")", Field.DOUBLE, true)
                : new Field("MAX(" + field.name() + ")", field.type(), true);
    }

    /** Calls that round, whose argument may fail, or that must be refused because they read the clock. */
    private Field hostile(Query from) {
        String number = expressions.of(Field.DOUBLE, from, 1);
        String call = switch (choices.below(8)) {
            case 1 -> choices.pick(List.of("STDDEV_SAMP(", "VAR_POP(")) + number + ")";
            case 2 ->
                choices.pick(List.of("COVAR_POP(", "CORR(", "REGR_SLOPE(")) + number + ", "
                        + expressions.of(Field.INT, from, 1) + ")";
            case 3 -> choices.pick(List.of("MEDIAN(", "MODE(", "MIN(", "MAX(")) + number + ")";
            case 4 ->
                "CAST(SUM("
                        + expressions.of(choices.pick(List.of(Field.INT, Field.BIGINT, Field.DECIMAL)), from, 1)
                        + ") AS DOUBLE)";
            case 5 -> "SUM(" + (choices.chance(70) ? "CAST(UNIX_TIMESTAMP() AS DOUBLE)" : number) + ")";
            default -> choices.pick(List.of("SUM(", "AVG(")) + number + ")";
        };
        return new Field(call, Field.DOUBLE, true);
    }

    /** A call, as the name of a field of its type. */
    private Field call(Query from) {
        if (expressions.mayFail() && choices.chance(50)) {
            return hostile(from);
        }
        Field field = choices.pick(from.fields());
        if (field.type().equals(Field.INT) && choices.chance(12)) {
            String divisor = Dialects.of(field.name(), "NULLIF(" + field.name() + ", 0)");
            return new Field("SUM(12 / " + divisor + ") FILTER (WHERE " + field.name() + " <> 0)", Field.INT, true);
        }
        String distinct = choices.chance(20) ? "DISTINCT " : "";
        String name = field.name();
        boolean isNumeric = field.isNumeric();
        Field call = switch (choices.below(7)) {
            case 1 -> new Field("COUNT(" + distinct + name + ")", Field.BIGINT, false);
            case 2 -> new Field("MIN(" + name + ")", field.type(), true);
            case 3 -> new Field("MAX(" + name + ")", field.type(), true);
            case 4, 5 ->
                isNumeric
                        ? new Field("SUM(" + distinct + name + ")", field.type(), true)
                        : new Field("COUNT(" + distinct + name + ")", Field.BIGINT, false);
            case 6 ->
                isNumeric
                        ? new Field("AVG(" + distinct + "CAST(" + name + " AS DOUBLE))", Field.DOUBLE, true)
                        : new Field("MAX(" + name + ")", field.type(), true);
            default -> choices.chance(50) ? ordered(field, from) : new Field("COUNT(*)", Field.BIGINT, false);
        };
        return choices.chance(12)
                ? call.named(call.name() + " FILTER (WHERE " + expressions.condition(from, 1) + ")")
                : call;
    }
}
