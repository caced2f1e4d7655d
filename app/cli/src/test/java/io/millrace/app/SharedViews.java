package io.millrace.app;

import io.millrace.testkit.PostgresServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;

/** Views that share the tables of a database, which changes at random and gives the expected rows. */
final class SharedViews {
    /** By name. Only {@code above} reads a view. */
    private static final Map<String, String> QUERIES = new TreeMap<>(Map.of(
            "totals",
            "SELECT r.name, count(*) AS n, sum(o.cents) AS cents FROM orders o JOIN customers c ON c.id = o.customer"
                    + " JOIN regions r ON r.id = c.region WHERE o.cents > 5 GROUP BY r.name",
            "padded",
            "SELECT o.id, o.cents, c.region FROM orders o LEFT JOIN customers c ON c.id = o.customer",
            "matched",
            "SELECT id, region FROM customers c WHERE EXISTS (SELECT 1 FROM orders o WHERE o.customer = c.id AND o.cents > 80)"
                    + " AND NOT EXISTS (SELECT 1 FROM regions r WHERE r.id = c.region AND r.name = 'r0')",
            "largest",
            "SELECT region, place, id, cents FROM (SELECT c.region, o.id, o.cents, row_number() OVER (PARTITION BY c.region"
                    + " ORDER BY o.cents DESC, o.id) AS place FROM orders o JOIN customers c ON c.id = o.customer) t WHERE place <= 3",
            "recent",
            "SELECT o.customer, c.region, max(o.cents) AS cents FROM orders o JOIN customers c ON c.id = o.customer"
                    + " WHERE o.placed > now() - interval '10 days' GROUP BY o.customer, c.region",
            "above",
            "SELECT sum(cents) AS cents FROM totals"));

    private final PostgresServer postgres;
    private final Random random = new Random(1);
    private final Map<String, String> queries = new TreeMap<>(QUERIES);

    SharedViews(PostgresServer postgres) throws Exception {
        this.postgres = postgres;
        postgres.execute("""
                CREATE TABLE regions (id int PRIMARY KEY, name text);
                CREATE TABLE customers (id int PRIMARY KEY, region int);
                CREATE TABLE orders (id int PRIMARY KEY, customer int, cents int, placed timestamptz);
                INSERT INTO regions SELECT n, 'r' || n % 3 FROM generate_series(0, 4) n;
                INSERT INTO customers SELECT n, n % 6 FROM generate_series(0, 19) n;
                INSERT INTO orders SELECT n, n % 24, n * 37 % 100, now() - n % 3 * interval '7 days' FROM generate_series(0, 59) n""");
    }

    void remove(String view) {
        queries.remove(view);
    }

    Set<String> names() {
        return queries.keySet();
    }

    /** Writes the files of a project, and returns that of the views. */
    String writeTo(Path project) throws Exception {
        FollowingProjects.importDatabase(project, postgres);
        return writeViews(project);
    }

    void edit(Path project, String view, String part, String replacement) throws Exception {
        expect(view, part, replacement);
        writeViews(project);
    }

    /** A view runs another query, whatever its file says. */
    void expect(String view, String part, String replacement) {
        queries.put(view, queries.get(view).replace(part, replacement));
    }

    private String writeViews(Path project) throws Exception {
        StringBuilder sql = new StringBuilder("SET 'execution.checkpointing.interval' = '500 ms';\n");
        queries.forEach((name, query) -> sql.append("CREATE MATERIALIZED VIEW " + name + " AS " + query + ";\n"));
        return Files.writeString(project.resolve("views.sql"), sql).toString();
    }

    /** Inserts, updates and deletes rows of all tables. */
    void change() throws Exception {
        StringJoiner sql = new StringJoiner(";");
        for (int round = 0; round < 12; round++) {
            sql.add(
                    "INSERT INTO orders VALUES (%d, %d, %d, now()) ON CONFLICT (id) DO UPDATE SET customer = excluded.customer, cents = excluded.cents"
                            .formatted(random.nextInt(70), random.nextInt(24), random.nextInt(100)));
            sql.add("INSERT INTO customers VALUES (%d, %d) ON CONFLICT (id) DO UPDATE SET region = excluded.region"
                    .formatted(random.nextInt(24), random.nextInt(6)));
        }
        for (int round = 0; round < 3; round++) {
            sql.add("DELETE FROM orders WHERE id = " + random.nextInt(70));
            sql.add("DELETE FROM customers WHERE id = " + random.nextInt(24));
        }
        sql.add("UPDATE regions SET name = 'r%d' WHERE id = %d".formatted(random.nextInt(3), random.nextInt(5)));
        postgres.execute(sql.toString());
    }

    void awaitAll(RunningFolder up) throws Exception {
        for (String view : queries.keySet()) {
            up.awaitRows(view, expected(view).toArray(String[]::new));
        }
    }

    /** In the form of {@link RunningFolder#rows}. */
    List<String> expected(String view) throws Exception {
        List<String> rows = new ArrayList<>();
        try (Connection database = DriverManager.getConnection(postgres.jdbcUrl(), PostgresServer.USER, "");
                Statement statement = database.createStatement();
                ResultSet result =
                        statement.executeQuery("WITH totals AS (" + queries.get("totals") + ") " + queries.get(view))) {
            while (result.next()) {
                StringJoiner row = new StringJoiner(" ");
                for (int column = 1; column <= result.getMetaData().getColumnCount(); column++) {
                    row.add(result.getString(column));
                }
                rows.add(row.toString());
            }
        }
        return rows.stream().sorted().toList();
    }
}
