package io.millrace.sql;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** One random query of the {@link OrderTables}, whose rows have one possible order. Some constants are parameters. */
final class RandomReads {
    private static final List<String> OF_ORDERS =
            List.of("o.id", "o.customer", "o.status", "o.total", "o.placed", "o.score");

    private final Random random;
    private final int orders;
    private final List<String> parameters = new ArrayList<>();
    private final String sql;

    RandomReads(Random random, int orders) {
        this.random = random;
        this.orders = orders;
        this.sql = query();
    }

    String sql() {
        return sql;
    }

    /** Other values each time, so that a cached plan gets several. */
    Object[] arguments() {
        return parameters.stream()
                .map(column -> random.nextInt(30) == 0 && !column.equals("limit") ? null : value(column))
                .toArray();
    }

    private String oneOf(String... choices) {
        return choices[random.nextInt(choices.length)];
    }

    private String oneOf(List<String> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private String query() {
        List<String> columns = new ArrayList<>(OF_ORDERS);
        String keys = "o.id";
        String from = switch (random.nextInt(8)) {
            case 0 -> {
                columns.addAll(List.of("lower(o.email)", "o.country"));
                yield "listed o";
            }
            case 1 -> "(SELECT * FROM orders o WHERE " + condition(columns, 1) + top(columns, keys) + ") o";
            case 2 ->
                "(SELECT * FROM orders o WHERE id < 300 UNION ALL SELECT * FROM orders o WHERE id >= 300 AND "
                        + condition(columns, 1) + ") o";
            default -> "orders o";
        };
        if (random.nextInt(3) == 0) {
            columns.addAll(List.of("c.id", "lower(c.email)", "c.country"));
            from += oneOf("", " LEFT", " RIGHT") + " JOIN customers c ON c.id = o.customer"
                    + (random.nextInt(4) == 0 ? " AND " + condition(columns, 0) : "");
            keys += ", c.id";
        }
        if (random.nextInt(4) == 0) {
            columns.addAll(List.of("i.order_id", "i.line", "i.quantity * 2"));
            from += oneOf("", " LEFT")
                    + oneOf(
                            " JOIN items i ON i.order_id = o.id",
                            " JOIN LATERAL (SELECT * FROM items WHERE order_id = o.id ORDER BY quantity DESC, line LIMIT 1) i ON true");
            keys += ", i.line";
        }
        String rest = " FROM " + from + (random.nextInt(8) == 0 ? "" : " WHERE " + condition(columns, 2));
        return switch (random.nextInt(8)) {
            case 0 ->
                "SELECT " + oneOf("count(*)", "min(o.total)", "max(o.id)", "count(DISTINCT o.customer), sum(o.total)")
                        + rest;
            case 1 -> "SELECT o.status, " + oneOf("count(*)", "max(o.total)") + rest + " GROUP BY 1 ORDER BY 1";
            default ->
                "SELECT " + keys
                        + oneOf(
                                "",
                                "",
                                ", o.total",
                                ", abs(o.total)",
                                ", count(*) OVER ()",
                                ", (SELECT max(total) FROM orders WHERE customer = o.customer)")
                        + rest + top(columns, keys);
        };
    }

    private String top(List<String> columns, String keys) {
        StringBuilder order = new StringBuilder(" ORDER BY ");
        for (int terms = random.nextInt(3); terms > 0; terms--) {
            order.append(oneOf(columns))
                    .append(oneOf("", " DESC", " DESC NULLS LAST", " NULLS FIRST"))
                    .append(", ");
        }
        return order
                + keys
                + oneOf("", " DESC")
                + (random.nextInt(4) == 0 ? "" : " LIMIT " + constant("limit") + oneOf("", "", " OFFSET 3"));
    }

    private String condition(List<String> columns, int depth) {
        String column = oneOf(columns);
        String other = oneOf(columns);
        return switch (random.nextInt(depth == 0 ? 10 : 19)) {
            case 0, 1 -> column + " = " + constant(column);
            case 2 -> constant(column) + oneOf(" < ", " >= ", " = ", " <> ") + column;
            case 3 -> column + oneOf(" > ", " <= ", " IS NOT DISTINCT FROM ") + constant(column);
            case 4 ->
                column
                        + oneOf("", "", " NOT")
                        + IntStream.rangeClosed(0, random.nextInt(10))
                                .mapToObj(i -> constant(column))
                                .collect(Collectors.joining(", ", " IN (", ")"));
            case 5 -> column + " BETWEEN " + constant(column) + " AND " + constant(column);
            case 6 -> column + oneOf(" IS NULL", " IS NOT NULL");
            case 7 ->
                "(" + column + ", " + other + oneOf(") > (", ") <= (") + constant(column) + ", " + constant(other)
                        + ")";
            case 8 ->
                column.startsWith("lower")
                        ? column + " LIKE " + constant("pattern")
                        : "o.id = ANY (" + constant("array") + "::bigint[])";
            case 9 -> "o.id " + oneOf("=", "<", ">=") + oneOf(" 7.0", " 7.5", " 1e30", " -1e30");
            case 10 -> "NOT (" + condition(columns, depth - 1) + ")";
            case 11 ->
                oneOf(
                                "o.customer IN (SELECT id FROM customers c WHERE ",
                                "NOT EXISTS (SELECT 1 FROM customers c WHERE c.id = o.customer AND ")
                        + oneOf("c.country", "c.id::text") + " = " + constant("c.country") + ")";
            default ->
                "(" + condition(columns, depth - 1) + oneOf(" AND ", " OR ") + condition(columns, depth - 1) + ")";
        };
    }

    private String constant(String column) {
        if (random.nextBoolean()) {
            return "'" + value(column) + "'";
        }
        parameters.add(column);
        return "?";
    }

    private Object value(String column) {
        return switch (column) {
            case "limit" -> random.nextInt(12);
            case "pattern" -> oneOf("user1%", "user_2%", "%7@%", "user3@example.com", "user\\1%");
            case "array" -> "{" + value("o.id") + oneOf("", ",NULL", "," + value("o.id")) + "}";
            case "o.id", "i.order_id" -> random.nextInt(orders);
            case "o.customer", "c.id" -> OrderTables.uuid(random.nextInt(orders / 4));
            case "o.status" -> "s" + random.nextInt(5);
            case "o.total" -> BigDecimal.valueOf(random.nextInt(400) * 125L - 5000, 3);
            case "o.placed" -> OrderTables.time(random.nextInt(orders / 2)).toString();
            case "o.score" -> oneOf("NaN", "0", "-0", "1.5", "1");
            case "o.country", "c.country" -> "c" + random.nextInt(9);
            case "i.line" -> random.nextInt(2);
            case "i.quantity * 2" -> random.nextInt(100);
            default -> "user" + random.nextInt(orders / 5) + "@example.com";
        };
    }
}
