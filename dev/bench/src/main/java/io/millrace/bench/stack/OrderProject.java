package io.millrace.bench.stack;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Materialized views in four layers over the topic of {@link Orders}.
 *
 * @param views their queries by name
 * @param totals queries for the SQL port, each of which gives the sum of all orders once the views have them
 * @param probes where probes are counted
 */
record OrderProject(Map<String, String> views, List<String> totals, Subscription.Counter probes) {
    static final int LAYERS = 4;

    /** Twelve views with filters, aggregates, a top 10 and a join. */
    static OrderProject layered() {
        Map<String, String> views = new LinkedHashMap<>();
        views.put("paid", "SELECT * FROM orders WHERE cents >= 0");
        views.put("by_customer", "SELECT customer, COUNT(*) AS n, SUM(cents) AS cents FROM paid GROUP BY customer");
        views.put("by_product", "SELECT product, COUNT(*) AS n, SUM(cents) AS cents FROM paid GROUP BY product");
        views.put(
                "by_shop_product",
                "SELECT shop, product, COUNT(*) AS n, SUM(cents) AS cents FROM paid GROUP BY shop, product");
        views.put("large_orders", "SELECT * FROM paid WHERE cents > 9900");
        views.put("by_shop", "SELECT shop, SUM(n) AS n, SUM(cents) AS cents FROM by_shop_product GROUP BY shop");
        views.put(
                "segments",
                "SELECT n AS visits, COUNT(*) AS customers, SUM(cents) AS cents FROM by_customer GROUP BY n");
        views.put("best_products", "SELECT * FROM by_product ORDER BY cents DESC, product LIMIT 10");
        views.put("large_by_shop", "SELECT shop, COUNT(*) AS n FROM large_orders GROUP BY shop");
        views.put("regulars", "SELECT * FROM by_customer WHERE n >= 10");
        views.put(
                "shops",
                "SELECT s.shop, s.n, s.cents, l.n AS large_orders FROM by_shop s LEFT JOIN large_by_shop l ON s.shop = l.shop");
        views.put("total", "SELECT SUM(cents) AS cents FROM segments");
        return new OrderProject(
                views, List.of("SELECT cents FROM total", "SELECT sum(cents) FROM shops"), counter("shops"));
    }

    /** Chains of four small views. Each chain has a filter of its own, so that no two compute the same. */
    static OrderProject chains(int count) {
        Map<String, String> views = new LinkedHashMap<>();
        List<String> totals = new ArrayList<>();
        for (int chain = 0; chain < count; chain++) {
            views.put(
                    "a" + chain,
                    "SELECT shop, product, COUNT(*) AS n, SUM(cents) AS cents FROM orders WHERE id <> -" + (chain + 1)
                            + " GROUP BY shop, product");
            views.put("b" + chain, "SELECT shop, SUM(n) AS n, SUM(cents) AS cents FROM a" + chain + " GROUP BY shop");
            views.put("c" + chain, "SELECT shop, n, cents, cents / n AS mean FROM b" + chain);
            views.put("d" + chain, "SELECT SUM(cents) AS cents FROM c" + chain);
            totals.add("SELECT cents FROM d" + chain);
        }
        return new OrderProject(views, totals, counter("c0"));
    }

    private static Subscription.Counter counter(String table) {
        return new Subscription.Counter(table, "shop", Orders.PROBE_SHOP, "n");
    }

    /** One file for each view. */
    void writeTo(Path folder) throws IOException {
        Files.createDirectories(folder);
        Files.writeString(folder.resolve("orders.sql"), Orders.SOURCE);
        for (Map.Entry<String, String> view : views.entrySet()) {
            Files.writeString(
                    folder.resolve(view.getKey() + ".sql"),
                    "CREATE MATERIALIZED VIEW " + view.getKey() + " AS " + view.getValue() + ";\n");
        }
    }
}
