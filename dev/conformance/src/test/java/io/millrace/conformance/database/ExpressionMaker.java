package io.millrace.conformance.database;

import io.millrace.conformance.oracle.Choices;
import java.util.List;

/**
 * Makes random expressions that mean the same in both dialects, and fail for no value. Left out is what databases answer
 * differently: texts of floating point numbers, GREATEST and CONCAT of nulls, rounding by casts.
 */
final class ExpressionMaker {
    private static final List<String> COMPARED = List.of(" = ", " > ", " <> ", " <= ", " < ", " >= ");

    private final Choices choices;

    private final boolean mayFail;

    /** @param mayFail whether there are also divisions, products and narrowing casts, for which a database would refuse the whole query */
    ExpressionMaker(Choices choices, boolean mayFail) {
        this.choices = choices;
        this.mayFail = mayFail;
    }

    boolean mayFail() {
        return mayFail;
    }

    /** An expression of the type over the fields. */
    String of(String type, Query from, int depth) {
        List<Field> same = from.of(type);
        if (!same.isEmpty() && (depth == 0 || !choices.chance(60))) {
            return choices.pick(same).name();
        } else if (depth == 0) {
            return literal(type);
        }
        return call(type, from, depth - 1);
    }

    private String call(String type, Query from, int depth) {
        String first = of(type, from, depth);
        if (mayFail && new Field("", type, true).isNumeric() && choices.chance(50)) {
            String other = of(choices.pick(List.of(Field.INT, type, Field.BIGINT)), from, 0);
            return "CAST(" + first + choices.pick(List.of(" / ", " / ", " * ", " + ")) + other + " AS " + type + ")";
        }
        return switch (choices.below(8)) {
            case 1 ->
                "CASE WHEN " + condition(from, depth) + " THEN " + first + " ELSE " + of(type, from, depth) + " END";
            case 2 -> "COALESCE(" + first + ", " + of(type, from, depth) + ")";
            case 3 -> "NULLIF(" + first + ", " + of(type, from, 0) + ")";
            case 4 -> "CASE WHEN " + condition(from, depth) + " THEN " + first + " END";
            default -> ofType(type, first, from, depth);
        };
    }

    private String ofType(String type, String first, Query from, int depth) {
        return switch (type) {
            case Field.INT -> integer(from, depth);
            case Field.BIGINT -> whole(first, from, depth);
            case Field.DOUBLE, Field.DECIMAL ->
                "CAST(" + first + choices.pick(List.of(" + ", " - ")) + of(Field.INT, from, 0) + " AS " + type + ")";
            case Field.STRING -> text(from, depth);
            case Field.TIMESTAMP -> time(first);
            default -> "(" + condition(from, depth) + ")";
        };
    }

    private String whole(String first, Query from, int depth) {
        List<Field> times = from.of(Field.TIMESTAMP);
        if (!times.isEmpty() && choices.chance(30)) {
            return "EXTRACT(" + choices.pick(List.of("HOUR", "DAY", "MONTH", "MINUTE")) + " FROM "
                    + of(Field.TIMESTAMP, from, depth) + ")";
        }
        return "CAST(" + first + choices.pick(List.of(" + ", " - ")) + of(Field.INT, from, 0) + " AS BIGINT)";
    }

    private String integer(Query from, int depth) {
        String number = of(Field.INT, from, depth);
        return switch (choices.below(6)) {
            case 0 -> "(" + number + choices.pick(List.of(" + ", " - ")) + of(Field.INT, from, 0) + ")";
            case 1 -> "MOD(" + number + ", 3)";
            case 2 -> "(" + number + " / 2)";
            case 3 -> "CHAR_LENGTH(" + of(Field.STRING, from, depth) + ")";
            case 4 -> "(" + number + " * 2)";
            default -> "ABS(" + number + ")";
        };
    }

    private String text(Query from, int depth) {
        String text = of(Field.STRING, from, depth);
        return switch (choices.below(6)) {
            case 0 -> "UPPER(" + text + ")";
            case 1 -> "(" + text + " || " + of(Field.STRING, from, 0) + ")";
            case 2 -> "SUBSTRING(" + text + ", 1, 1)";
            case 3 -> "REPLACE(" + text + ", 'a', 'xy')";
            case 4 -> "LOWER(" + text + ")";
            default -> "CAST(" + of(Field.INT, from, depth) + " AS STRING)";
        };
    }

    private String time(String time) {
        return choices.chance(50)
                ? "(" + time + " + INTERVAL '1' DAY)"
                : Dialects.of("FLOOR(", "date_trunc('hour', ") + time + Dialects.of(" TO HOUR)", ")");
    }

    /** A condition, which may be unknown. */
    String condition(Query from, int depth) {
        Field field = choices.pick(from.fields());
        String name = field.name();
        String type = field.type();
        if (type.equals(Field.BOOLEAN) && choices.chance(40)) {
            return name;
        }
        return switch (choices.below(12)) {
            case 0 -> name + " IS NOT NULL";
            case 1, 2, 3 -> name + choices.pick(COMPARED) + other(field, from, depth);
            case 4 -> name + " IS NULL";
            case 5 -> name + choices.pick(List.of(" IN (", " NOT IN (")) + literal(type) + ", " + literal(type) + ")";
            case 6 -> depth == 0 ? name + " = " + literal(type) : "NOT (" + condition(from, depth - 1) + ")";
            case 7, 8 ->
                depth == 0
                        ? name + choices.pick(COMPARED) + literal(type)
                        : "(" + condition(from, depth - 1) + choices.pick(List.of(" AND ", " OR "))
                                + condition(from, depth - 1) + ")";
            case 9 ->
                name + choices.pick(List.of(" IS DISTINCT FROM ", " IS NOT DISTINCT FROM ")) + other(field, from, 0);
            case 10 -> name + " BETWEEN " + literal(type) + " AND " + literal(type);
            default -> of(Field.STRING, from, depth) + " LIKE " + choices.pick(List.of("'a%'", "'%b%'", "'_'", "''"));
        };
    }

    /** Seldom the field itself: a condition that is never true hides what the rest of the query does. */
    private String other(Field field, Query from, int depth) {
        String value = of(field.type(), from, depth);
        return value.equals(field.name()) && !choices.chance(10) ? literal(field.type()) : value;
    }

    String literal(String type) {
        int small = choices.below(4);
        return switch (type) {
            case Field.INT -> String.valueOf(small);
            case Field.BIGINT -> String.valueOf(small * 10);
            case Field.DOUBLE -> "CAST(" + List.of("0", "0.25", "-0.25", "0.5").get(small) + " AS DOUBLE)";
            case Field.DECIMAL -> small + "." + small + "5";
            case Field.STRING -> List.of("'a'", "''", "'b'", "'\u00e4'").get(small);
            case Field.BOOLEAN -> small % 2 == 0 ? "TRUE" : "FALSE";
            default -> "TIMESTAMP '2024-02-29 0" + small + ":00:00'";
        };
    }
}
