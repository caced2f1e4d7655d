package io.millrace.app;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Pipelines with much state over two streams, and what they must have given once a number of orders has been read: every
 * order is another one, so that one which is missing or there twice is seen in each result.
 */
final class BusyShop {
    /** Topics that are read; their partitions. */
    static final List<String> INPUTS = List.of("orders", "payments");

    static final int PARTITIONS = 2;

    /** Orders of the next day, with which the windows of this one close. */
    static final int CLOSING_ORDERS = 4;

    private static final int SHOPS = 40;
    private static final int CUSTOMERS = 700;
    private static final int BEST = 3;
    private static final int ORDERS_A_GROUP = 3;
    private static final int WINDOW_SECONDS = 5;
    private static final int ORDERS_A_SECOND = 100;
    private static final LocalDateTime BEGIN = LocalDateTime.of(2024, 5, 1, 9, 0);
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss.SSS");

    private static final String TABLES = """
            SET 'execution.checkpointing.interval' = '300 ms';
            CREATE TABLE orders (n BIGINT, shop STRING, customer BIGINT, amount BIGINT, placed TIMESTAMP(3),
              WATERMARK FOR placed AS placed - INTERVAL '2' MINUTE)
            WITH ('connector' = 'kafka', 'topic' = 'orders', 'properties.bootstrap.servers' = '${BROKER}',
              'scan.startup.mode' = 'earliest-offset', 'format' = 'json');
            CREATE TABLE payments (n BIGINT, amount BIGINT)
            WITH ('connector' = 'kafka', 'topic' = 'payments', 'properties.bootstrap.servers' = '${BROKER}',
              'scan.startup.mode' = 'earliest-offset', 'format' = 'json');
            """;

    /** Served tables by their name: columns, key, query. */
    private static final Map<String, List<String>> SERVED = new TreeMap<>(Map.of(
            "totals",
            List.of(
                    "shop STRING, orders BIGINT, total BIGINT, newest BIGINT",
                    "shop",
                    "SELECT shop, COUNT(*), SUM(n), MAX(n) FROM orders GROUP BY shop"),
            "best",
            List.of("shop STRING, place BIGINT, amount BIGINT", "shop, place", """
                    SELECT shop, place, amount
                    FROM (SELECT *, ROW_NUMBER() OVER (PARTITION BY shop ORDER BY amount DESC) AS place FROM orders)
                    WHERE place <= 3"""),
            "loyalty",
            List.of("orders BIGINT, customers BIGINT", "orders", """
                    SELECT orders, COUNT(*)
                    FROM (SELECT customer, COUNT(*) AS orders FROM orders GROUP BY customer) GROUP BY orders""")));

    /** Topics by their name: columns, query. */
    private static final Map<String, List<String>> WRITTEN = new TreeMap<>(Map.of(
            "copies",
            List.of("n BIGINT, shop STRING", "SELECT n, shop FROM orders"),
            "paid",
            List.of(
                    "n BIGINT, shop STRING, amount BIGINT",
                    "SELECT o.n, o.shop, p.amount FROM orders o JOIN payments p ON o.n = p.n"),
            "spells",
            List.of("shop STRING, oldest BIGINT, orders BIGINT, total BIGINT", """
                    SELECT shop, MIN(n), COUNT(*), SUM(n)
                    FROM TABLE(TUMBLE(TABLE orders, DESCRIPTOR(placed), INTERVAL '5' SECOND))
                    GROUP BY window_start, window_end, shop"""),
            "firsts",
            List.of("g BIGINT", """
                    SELECT g FROM (SELECT g, ROW_NUMBER() OVER (PARTITION BY g ORDER BY seen) AS r
                      FROM (SELECT n / 3 AS g, PROCTIME() AS seen FROM orders)) WHERE r = 1""")));

    private BusyShop() {}

    /** Whether a result is a served table, and no topic. */
    static boolean isServed(String result) {
        return SERVED.containsKey(result);
    }

    static Iterable<String> writtenTopics() {
        return WRITTEN.keySet();
    }

    /** Writes a file for each pipeline. */
    static void writeSql(Path folder) throws IOException {
        for (Map.Entry<String, List<String>> table : SERVED.entrySet()) {
            List<String> parts = table.getValue();
            String made = "CREATE TABLE %s (%s, PRIMARY KEY (%s) NOT ENFORCED) WITH ('connector' = 'served');\n"
                    .formatted(table.getKey(), parts.get(0), parts.get(1));
            write(folder, table.getKey(), made, parts.get(2));
        }
        for (Map.Entry<String, List<String>> topic : WRITTEN.entrySet()) {
            String made = """
                    CREATE TABLE %1$s (%2$s) WITH ('connector' = 'kafka', 'topic' = '%1$s',
                      'properties.bootstrap.servers' = '${BROKER}', 'sink.delivery-guarantee' = 'exactly-once',
                      'sink.transactional-id-prefix' = '%1$s', 'format' = 'json');
                    """.formatted(topic.getKey(), topic.getValue().get(0));
            write(folder, topic.getKey(), made, topic.getValue().get(1));
        }
    }

    private static void write(Path folder, String name, String table, String query) throws IOException {
        Files.writeString(folder.resolve(name + ".sql"), TABLES + table + "INSERT INTO " + name + " " + query + ";\n");
    }

    /** @param isClosing whether it is one of the next day */
    static String order(long n, boolean isClosing) {
        LocalDateTime placed =
                BEGIN.plus(n * 1000 / ORDERS_A_SECOND, ChronoUnit.MILLIS).plusDays(isClosing ? 1 : 0);
        return json(Map.of(
                "n", n, "shop", shop(n), "customer", customer(n), "amount", amount(n), "placed", TIME.format(placed)));
    }

    static String payment(long n) {
        return json(Map.of("n", n, "amount", amount(n)));
    }

    private static String json(Map<String, Object> event) {
        return JSON.valueToTree(event).toString();
    }

    private static String shop(long n) {
        return "s" + mixed(n) % SHOPS;
    }

    private static long customer(long n) {
        return mixed(n + 1) % CUSTOMERS;
    }

    /** Different for each order. */
    private static long amount(long n) {
        return n * 7_919 % 10_000_019;
    }

    private static long mixed(long n) {
        return ((n + 1) * 0x9e3779b97f4a7c15L) >>> 40;
    }

    /**
     * What must be in the tables and topics, by their name.
     *
     * @param orders how many there are, with those that close the windows
     */
    static Map<String, RowCounts> results(long orders) {
        Map<String, RowCounts> results = new TreeMap<>();
        SERVED.keySet().forEach(table -> results.put(table, new RowCounts()));
        WRITTEN.keySet().forEach(topic -> results.put(topic, new RowCounts()));
        Map<String, long[]> totals = new TreeMap<>();
        Map<String, long[]> spells = new TreeMap<>();
        Map<String, List<Long>> amounts = new TreeMap<>();
        Map<Long, Long> ofCustomers = new HashMap<>();
        for (long n = 0; n < orders; n++) {
            results.get("copies").add(n, shop(n));
            results.get("paid").add(n, shop(n), amount(n));
            if (n % ORDERS_A_GROUP == 0) {
                results.get("firsts").add(n / ORDERS_A_GROUP);
            }
            sum(totals, shop(n), n);
            if (n < orders - CLOSING_ORDERS) {
                sum(spells, shop(n) + "|" + n / (WINDOW_SECONDS * ORDERS_A_SECOND), n);
            }
            amounts.computeIfAbsent(shop(n), shop -> new ArrayList<>()).add(amount(n));
            ofCustomers.merge(customer(n), 1L, Long::sum);
        }
        totals.forEach((shop, sums) -> results.get("totals").add(shop, sums[1], sums[2], sums[3]));
        spells.forEach((spell, sums) ->
                results.get("spells").add(spell.substring(0, spell.indexOf('|')), sums[0], sums[1], sums[2]));
        amounts.forEach((shop, all) -> {
            all.sort(Comparator.reverseOrder());
            for (int i = 0; i < Math.min(BEST, all.size()); i++) {
                results.get("best").add(shop, i + 1, all.get(i));
            }
        });
        Map<Long, Long> customers = new TreeMap<>();
        ofCustomers.values().forEach(count -> customers.merge(count, 1L, Long::sum));
        customers.forEach((count, those) -> results.get("loyalty").add(count, those));
        return results;
    }

    /** Oldest, count, sum and newest by key; orders come in ascending order. */
    private static void sum(Map<String, long[]> sums, String key, long n) {
        long[] of = sums.computeIfAbsent(key, added -> new long[] {n, 0, 0, 0});
        of[1]++;
        of[2] += n;
        of[3] = n;
    }
}
