package io.millrace.bench.stack;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Random;

/** A shop in PostgreSQL: seven tables with wide rows, twelve views, and the transactions that change them. */
final class ShopDatabase {
    private static final List<String> READ_TABLES =
            List.of("countries", "campaigns", "products", "customers", "orders", "items");

    private final Connection connection;
    private final int orders;
    private final int customers;
    private final int products;
    private final Random random = new Random(0);
    private long transactions;
    private long purchases;

    ShopDatabase(Connection connection, int orders) {
        this.connection = connection;
        this.orders = orders;
        this.customers = orders / 5;
        this.products = orders / 25;
    }

    void create() throws SQLException, IOException {
        execute("SET TIME ZONE 'UTC'"); // the driver has set that of this JVM
        execute(script("tables.sql")
                .replace("${orders}", String.valueOf(orders))
                .replace("${customers}", String.valueOf(customers))
                .replace("${products}", String.valueOf(products))
                .replace("${suppliers}", String.valueOf(Math.max(25, orders / 500))));
        execute(script("views.sql"));
        execute("VACUUM ANALYZE");
        execute("CHECKPOINT");
    }

    private static String script(String name) throws IOException {
        try (InputStream text = Objects.requireNonNull(ShopDatabase.class.getResourceAsStream("/shop/" + name))) {
            return new String(text.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    List<String> views() throws SQLException {
        return column("SELECT viewname FROM pg_views WHERE schemaname = 'public' ORDER BY 1");
    }

    long bytes() throws SQLException {
        return Long.parseLong(
                column("SELECT pg_database_size(current_database())").get(0));
    }

    /** Exports the tables that the views read. With {@link #materialize}, that is the work of a first load. */
    void copy() throws SQLException {
        for (String table : READ_TABLES) {
            execute("COPY " + table + " TO '/dev/null'");
        }
    }

    /** Stores the rows of each view, as a refresh does. */
    void materialize() throws SQLException {
        for (String view : views()) {
            execute("CREATE MATERIALIZED VIEW stored AS TABLE " + view + "; DROP MATERIALIZED VIEW stored");
        }
    }

    /** Commits, in turn, a new order with three items and the correction of an old one. */
    void commitNext() throws SQLException {
        if (transactions++ % 2 == 0) {
            commitPurchase();
        } else {
            commit(correction());
        }
    }

    void commitPurchase() throws SQLException {
        commit(purchase(++purchases));
    }

    private void commit(String statements) throws SQLException {
        execute("BEGIN; " + statements + "; COMMIT");
    }

    private String purchase(long number) {
        return String.format(Locale.ROOT, """
                INSERT INTO orders VALUES (md5('o%1$d')::uuid, %1$d, md5('c%2$d')::uuid, 'open',
                  timestamptz '2025-12-31 00:00+00' + interval '%3$d s', 5 + 195 * random(), '{"city": "City 1"}', '');
                INSERT INTO items SELECT 3 * %1$d::bigint - i, md5('o%1$d')::uuid, 1 + floor(random() * %4$d), 1, 1 + 59 * random(), '{}'
                FROM generate_series(0, 2) i""", orders + number, 1 + random.nextInt(customers), number, products);
    }

    private String correction() {
        return String.format(Locale.ROOT, """
                UPDATE items SET quantity = quantity + 1 WHERE id = 3 * %1$d;
                UPDATE orders SET total = total + 10 WHERE id = md5('o%1$d')::uuid""", 1 + random.nextInt(orders));
    }

    RowDigest rowsOf(String view) throws SQLException {
        return RowDigest.of(connection, view);
    }

    private void execute(String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    private List<String> column(String query) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(query)) {
            List<String> values = new ArrayList<>();
            while (rows.next()) {
                values.add(rows.getString(1));
            }
            return values;
        }
    }
}
