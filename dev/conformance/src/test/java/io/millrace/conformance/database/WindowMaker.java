package io.millrace.conformance.database;

import io.millrace.conformance.oracle.Choices;
import java.util.ArrayList;
import java.util.List;

/** Makes queries with several window functions and any frames. */
final class WindowMaker {
    private final Choices choices;
    private final Names names;
    private final AggregateMaker aggregates;

    WindowMaker(Choices choices, Names names, AggregateMaker aggregates) {
        this.choices = choices;
        this.names = names;
        this.aggregates = aggregates;
    }

    /**
     * Only the first call tells equal rows apart. Two such calls could pair their results for these rows in either way.
     *
     * @param totalOrder by all fields
     */
    Query over(Query input, String totalOrder) {
        List<Field> calls = new ArrayList<>();
        calls.add(choices.chance(60) ? byPosition(input, totalOrder) : byValue(input));
        for (int more = choices.below(3); more > 0; more--) {
            calls.add(byValue(input));
        }
        List<Field> fields = new ArrayList<>(input.fields());
        StringBuilder sql = new StringBuilder("SELECT *");
        for (Field call : calls) {
            Field named = call.named(names.column());
            fields.add(named);
            sql.append(", ").append(call.name()).append(" AS ").append(named.name());
        }
        return new Query(sql + " FROM (" + input.sql() + ") AS " + names.table(), fields);
    }

    /** A call with its window, as the name of a field of its type. */
    private Field byPosition(Query input, String order) {
        Field field = choices.pick(input.fields());
        String window = " OVER (" + partition(input) + "ORDER BY " + order;
        int number = 1 + choices.below(3);
        Field call = switch (choices.below(8)) {
            case 1 -> new Field("NTH_VALUE(" + field.name() + ", " + number + ")", field.type(), true);
            case 2 ->
                new Field(
                        choices.pick(List.of("FIRST_VALUE(", "LAST_VALUE(")) + field.name()
                                + Dialects.of("", " IGNORE NULLS") + ")",
                        field.type(),
                        true);
            case 3 -> new Field("NTILE(" + number + ")", Field.BIGINT, false);
            case 4 ->
                new Field(
                        choices.pick(List.of("LAG(", "LEAD(")) + field.name() + ", " + number + ")",
                        field.type(),
                        true);
            case 5 -> withDefault(input, field, number);
            default -> aggregate(field);
        };
        boolean hasFrame = !call.name().matches("(NTILE|LAG|LEAD).*");
        String value = call.name() + window + (hasFrame ? frame("ROWS") : "") + ")";
        // The planner answers this test by itself if it takes the call for NOT NULL.
        return choices.chance(20) ? new Field("(" + value + " IS NULL)", Field.BOOLEAN, false) : call.named(value);
    }

    private Field withDefault(Query input, Field field, int offset) {
        String fallback = switch (choices.below(3)) {
            case 1 -> choices.pick(input.of(field.type())).name();
            case 2 -> field.isNumeric() ? choices.pick(List.of("7", "7.0")) : field.name();
            default -> new ExpressionMaker(choices, false).literal(field.type());
        };
        return new Field(
                choices.pick(List.of("LAG(", "LEAD(")) + field.name() + ", " + offset + ", " + fallback + ")",
                field.type(),
                true);
    }

    /** The same for a call that gives rows with equal sort keys the same result. */
    private Field byValue(Query input) {
        Field key = choices.pick(input.fields());
        String order = "ORDER BY " + key.name() + choices.pick(List.of("", " DESC", " NULLS LAST"));
        int kind = choices.below(5);
        if (kind == 1) {
            Field rank = choices.pick(List.of(
                    new Field("RANK()", Field.BIGINT, false),
                    new Field("DENSE_RANK()", Field.BIGINT, false),
                    new Field("PERCENT_RANK()", Field.DOUBLE, false),
                    new Field("CUME_DIST()", Field.DOUBLE, false)));
            return rank.named(rank.name() + " OVER (" + partition(input) + order + ")");
        }
        Field call = aggregate(choices.pick(input.fields()));
        String frame = key.isNumeric() && !key.type().equals(Field.DOUBLE)
                ? frame("RANGE")
                : choices.pick(List.of("", " RANGE BETWEEN CURRENT ROW AND UNBOUNDED FOLLOWING"));
        return call.named(call.name() + " OVER (" + partition(input) + (kind == 0 ? "" : order + frame) + ")");
    }

    private Field aggregate(Field field) {
        String name = field.name();
        return switch (choices.below(6)) {
            case 1 -> new Field("MIN(" + name + ")", field.type(), true);
            case 2 -> new Field("COUNT(DISTINCT " + name + ")", Field.BIGINT, false);
            case 3, 4 ->
                field.isNumeric() && !field.type().equals(Field.DOUBLE)
                        ? new Field("SUM(" + name + ")", field.type(), true)
                        : new Field("MAX(" + name + ")", field.type(), true);
            case 5 -> aggregates.median(field);
            default -> new Field("COUNT(" + choices.pick(List.of("*", name)) + ")", Field.BIGINT, false);
        };
    }

    private String frame(String unit) {
        List<String> bounds = List.of(
                "UNBOUNDED PRECEDING",
                "3 PRECEDING",
                "1 PRECEDING",
                "CURRENT ROW",
                "1 FOLLOWING",
                "2 FOLLOWING",
                "UNBOUNDED FOLLOWING");
        int lower = choices.below(bounds.size() - 1);
        int upper = Math.max(1, lower + choices.below(bounds.size() - lower));
        return " " + unit + " BETWEEN " + bounds.get(lower) + " AND " + bounds.get(upper);
    }

    private String partition(Query input) {
        return choices.chance(50)
                ? "PARTITION BY " + choices.pick(input.fields()).name() + " "
                : "";
    }
}
