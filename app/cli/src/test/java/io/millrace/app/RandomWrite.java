package io.millrace.app;

import java.math.BigDecimal;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Types;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Pattern;

/** A write to {@link #TABLE} whose constants are literals, parameters with a type, or parameters without one. */
record RandomWrite(String sql, List<Object> values, boolean declaresTypes) {
    static final String TABLE =
            "CREATE TABLE parts (id int PRIMARY KEY, name varchar(4) UNIQUE, n int DEFAULT 5 CHECK (n < 12), price numeric(6, 2), day date, code uuid)";

    /** A letter after {@code #} stands for a constant. */
    private static final List<String> ASSIGNMENTS = List.of(
            "n = p.n + #i",
            "n = DEFAULT",
            "n = #i, name = #s",
            "name = p.name || #s",
            "price = p.price * #d / 7",
            "price = #d",
            "n = p.price - #d",
            "day = #t",
            "day = greatest(p.day, #t) + 1",
            "code = coalesce(p.code, #u)",
            "n = CASE WHEN p.code = #u THEN #i ELSE 0 END",
            "n = (SELECT count(*) FROM parts WHERE n > #i)",
            "name = NULL");

    private static final List<String> CONDITIONS = List.of(
            "p.id = #i",
            "p.id IN (#i, #i)",
            "(p.id = #i AND p.price > #d)",
            "p.id = #i OR p.name = #s",
            "p.id = #i AND p.code <> #u",
            "p.n BETWEEN #i AND #i AND p.id = #i",
            "p.code = #u",
            "p.day < #t");
    private static final List<String> SOURCES = List.of(
            "VALUES (#i, #s, #i, #d, #t, #u)",
            "(name, id, price) VALUES (#s, #i, #d), (DEFAULT, #i + 1, 1)",
            "(id, name, code) SELECT count(*) + #i, #s, #u FROM parts WHERE n = #i",
            "(id, n, code) VALUES (#i, (SELECT max(n) - #i FROM parts), #u)");

    static RandomWrite of(Random random) {
        String change = "SET " + any(random, ASSIGNMENTS);
        String where = " WHERE " + any(random, CONDITIONS);
        String insert = "INSERT INTO parts AS p " + any(random, SOURCES);
        String template = any(
                        random,
                        List.of(
                                "UPDATE parts p " + change + where,
                                "UPDATE parts p " + change + " WHERE id = #i",
                                "DELETE FROM parts p" + where,
                                insert,
                                insert + " ON CONFLICT DO NOTHING",
                                insert + " ON CONFLICT (name) DO UPDATE " + change,
                                insert + " ON CONFLICT (id) DO UPDATE " + change + where))
                + any(random, List.of(" RETURNING *", " RETURNING id, n + #i, code"));
        List<Object> values = new ArrayList<>();
        String sql = Pattern.compile("#(\\w)").matcher(template).replaceAll(mark -> {
            Object value = value(random, mark.group(1));
            if (random.nextInt(3) == 0) {
                return value instanceof Number ? value.toString() : "'" + value + "'";
            }
            values.add(value);
            return "?";
        });
        return new RandomWrite(sql, values, random.nextBoolean());
    }

    private static String any(Random random, List<String> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private static Object value(Random random, String kind) {
        return switch (kind) {
            case "i" -> random.nextInt(8);
            case "s" -> Character.toString('a' + random.nextInt(8));
            case "d" -> BigDecimal.valueOf(random.nextInt(9_000), 3);
            case "t" -> LocalDate.of(2024, 2, 25 + random.nextInt(5));
            default -> new UUID(0xABCDEF, random.nextInt(3));
        };
    }

    /** Its rows, or that it has broken a rule: a statement that breaks several may name any. */
    String run(Connection db) {
        try (PreparedStatement statement = db.prepareStatement(sql)) {
            for (int i = 0; i < values.size(); i++) {
                Object value = values.get(i);
                if (declaresTypes) {
                    statement.setObject(i + 1, value);
                } else {
                    statement.setObject(
                            i + 1,
                            value instanceof UUID ? value.toString().toUpperCase(Locale.ROOT) : value.toString(),
                            Types.OTHER);
                }
            }
            return PortScript.rows(statement.executeQuery());
        } catch (SQLException e) {
            return Set.of("21000", "22001", "23505", "23514").contains(e.getSQLState()) ? "refused" : e.toString();
        }
    }
}
