package io.millrace.bench.stack;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Locale;
import java.util.Random;

/** A shop in PostgreSQL: seven tables with wide rows, twelve views, and the transactions that change them. */
final class ShopDatabase extends SourceDatabase {
    private static final List<String> READ_TABLES =
            List.of("countries", "campaigns", "products", "customers", "orders", "items");

    private final int orders;
    private final int customers;
    private final int products;
    private final Random random = new Random(0);
    private long purchases;

    ShopDatabase(Connection connection, int orders) {
        super(connection);
        this.orders = orders;
        this.customers = orders / 5;
        this.products = orders / 25;
    }

    @Override
    void fill() throws SQLException {
        execute(script("/shop/tables.sql")
                .replace("${orders}", String.valueOf(orders))
                .replace("${customers}", String.valueOf(customers))
                .replace("${products}", String.valueOf(products))
                .replace("${suppliers}", String.valueOf(Math.max(25, orders / 500))));
        execute(script("/shop/views.sql"));
    }

    @Override
    List<String> readTables() {
        return READ_TABLES;
    }

    @Override
    long orders() {
        return orders;
    }

    /** An order has three items. */
    @Override
    String purchase() {
        long number = ++purchases;
        return String.format(Locale.ROOT, """
                INSERT INTO orders VALUES (md5('o%1$d')::uuid, %1$d, md5('c%2$d')::uuid, 'open',
                  timestamptz '2025-12-31 00:00+00' + interval '%3$d s', 5 + 195 * random(), '{"city": "City 1"}', '');
                INSERT INTO items SELECT 3 * %1$d::bigint - i, md5('o%1$d')::uuid, 1 + floor(random() * %4$d), 1, 1 + 59 * random(), '{}'
                FROM generate_series(0, 2) i""", orders + number, 1 + random.nextInt(customers), number, products);
    }

    @Override
    String correction() {
        return String.format(Locale.ROOT, """
                UPDATE items SET quantity = quantity + 1 WHERE id = 3 * %1$d;
                UPDATE orders SET total = total + 10 WHERE id = md5('o%1$d')::uuid""", 1 + random.nextInt(orders));
    }
}
