package io.millrace.conformance.database;

import io.millrace.conformance.oracle.Choices;
import java.util.ArrayList;
import java.util.List;

/** Makes trees of joins of all kinds over keyed tables, each of which has the integer columns {@code id} and {@code n}. */
final class JoinMaker {
    private static final List<String> JOINS = List.of("JOIN", "JOIN", "JOIN", "LEFT JOIN", "LEFT JOIN", "RIGHT JOIN");

    private final Choices choices;
    private final List<InputTable> tables;
    private int aliases;

    JoinMaker(Choices choices, List<InputTable> tables) {
        this.choices = choices;
        this.tables = tables;
    }

    String query() {
        String rows = select(2 + choices.below(4));
        return choices.chance(30) ? "SELECT id, COUNT(*) AS c, MIN(n) AS m FROM (" + rows + ") q GROUP BY id" : rows;
    }

    /** A query of so many tables with the columns {@code id} and {@code n}. */
    private String select(int size) {
        List<String> names = new ArrayList<>();
        StringBuilder from = new StringBuilder();
        List<String> conditions = new ArrayList<>();
        for (int left = size; left > 0; ) {
            int part = left < size || left > 2
                    ? 1 + (choices.chance(30) ? choices.below(left == size ? left - 1 : left) : 0)
                    : 1;
            left -= part;
            String name = "t" + aliases++;
            String input = (part > 1 || (size > 1 && choices.chance(25))
                            ? "(" + select(part) + ")"
                            : choices.pick(tables).name())
                    + " " + name;
            if (names.isEmpty()) {
                from.append(input);
            } else if (choices.chance(25)) {
                conditions.add((choices.chance(50) ? "NOT " : "") + "EXISTS (SELECT 1 FROM " + input + " WHERE "
                        + condition(names, name) + ")");
                continue;
            } else {
                from.append(' ')
                        .append(choices.pick(JOINS))
                        .append(' ')
                        .append(input)
                        .append(" ON ")
                        .append(condition(names, name));
            }
            names.add(name);
        }
        if (choices.chance(40)) {
            conditions.add(
                    column(choices.pick(names)) + choices.pick(List.of(" > 0", " <> 2", " < 4", " IS NOT NULL")));
        }
        return "SELECT " + choices.pick(names) + ".id, " + value(choices.pick(names)) + " AS n FROM " + from
                + (conditions.isEmpty() ? "" : " WHERE " + String.join(" AND ", conditions));
    }

    private String condition(List<String> earlier, String name) {
        String condition = value(choices.pick(earlier)) + " = " + value(name);
        return choices.chance(30)
                ? condition + " AND " + column(choices.pick(earlier)) + choices.pick(List.of(" = ", " <> ", " <= "))
                        + column(name)
                : condition;
    }

    private String value(String table) {
        return choices.chance(15)
                ? choices.pick(List.of("MOD(%s, 3)", "COALESCE(%s, 1)")).formatted(column(table))
                : column(table);
    }

    private String column(String table) {
        return table + (choices.chance(50) ? ".id" : ".n");
    }
}
