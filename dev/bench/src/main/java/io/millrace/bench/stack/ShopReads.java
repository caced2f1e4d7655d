package io.millrace.bench.stack;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.sql.Types;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;
import org.apache.commons.codec.digest.DigestUtils;

/** Short reads of the views of a {@link ShopDatabase}, as prepared statements, with the same indexes on both servers. */
final class ShopReads {
    private static final String LISTED = "SELECT id, number, customer_id, total FROM order_list ";
    private static final String INDEXES =
            "CREATE INDEX ON order_list (customer_id); CREATE INDEX ON order_list (number); CREATE INDEX ON order_list (id)";
    private static final List<Read> READS = List.of(
            new Read("by id", LISTED + "WHERE id = ?::uuid", order -> List.of(id("o" + order))),
            new Read(
                    "list of ids",
                    LISTED + "WHERE id IN (?, ?)",
                    order -> List.of(id("o" + order), id("o" + (order + 1)))),
            new Read(
                    "join by key",
                    "SELECT o.total, c.spent FROM order_list o JOIN customer_summary c ON c.id = o.customer_id WHERE o.id = ?",
                    order -> List.of(id("o" + order))),
            new Read("by customer", LISTED + "WHERE customer_id = ?", order -> List.of(id("c" + order / 5))),
            new Read("newest 20", LISTED + "ORDER BY number DESC LIMIT ?", order -> List.of(20)),
            new Read("page of 20", LISTED + "WHERE number > ? ORDER BY number LIMIT 20", List::of));

    private final int orders;
    private final long nanosEach;
    private final Random random = new Random(0);

    /** @param cpuMillis of all its processes so far */
    record Server(Connection connection, LongSupplier cpuMillis) {}

    private record Read(String name, String sql, IntFunction<List<Object>> arguments) {}

    /** @param seconds for how long all reads together are measured on each server, after as long a warm-up */
    ShopReads(int orders, int seconds) {
        this.orders = orders;
        this.nanosEach = TimeUnit.SECONDS.toNanos(seconds) / READS.size();
    }

    /** @param differences gets the reads whose rows differ */
    List<DatabaseResult.Read> measure(Server millrace, Server postgres, List<String> differences) throws SQLException {
        execute(millrace, INDEXES);
        execute(postgres, """
                CREATE SCHEMA stored; SET search_path = stored;
                CREATE MATERIALIZED VIEW order_list AS TABLE public.order_list;
                CREATE MATERIALIZED VIEW customer_summary AS TABLE public.customer_summary;
                CREATE UNIQUE INDEX ON customer_summary (id);
                """ + INDEXES + "; ANALYZE order_list, customer_summary; CHECKPOINT");
        for (Read read : READS) {
            if (!rows(millrace, read, orders / 2).equals(rows(postgres, read, orders / 2))) {
                differences.add("the read \"" + read.name + "\"");
            }
            cpuMillisEach(millrace, read);
            cpuMillisEach(postgres, read);
        }
        List<DatabaseResult.Read> costs = new ArrayList<>();
        for (Read read : READS) {
            costs.add(new DatabaseResult.Read(read.name, cpuMillisEach(millrace, read), cpuMillisEach(postgres, read)));
        }
        return costs;
    }

    private double cpuMillisEach(Server server, Read read) throws SQLException {
        long before = server.cpuMillis.getAsLong();
        long start = System.nanoTime();
        int count = 0;
        do {
            rows(server, read, 1 + random.nextInt(orders));
            count++;
        } while (System.nanoTime() - start < nanosEach);
        return (double) (server.cpuMillis.getAsLong() - before) / count;
    }

    /** The first two columns, sorted. The driver keeps the statement prepared on the server. */
    private static List<String> rows(Server server, Read read, int order) throws SQLException {
        try (PreparedStatement statement = server.connection.prepareStatement(read.sql)) {
            List<Object> arguments = read.arguments.apply(order);
            for (int i = 0; i < arguments.size(); i++) {
                statement.setObject(i + 1, arguments.get(i).toString(), Types.OTHER);
            }
            List<String> found = new ArrayList<>();
            try (ResultSet rows = statement.executeQuery()) {
                while (rows.next()) {
                    found.add(rows.getString(1) + " " + rows.getString(2));
                }
            }
            return found.stream().sorted().toList();
        }
    }

    private static void execute(Server server, String statements) throws SQLException {
        try (Statement statement = server.connection.createStatement()) {
            for (String sql : statements.split(";", -1)) {
                statement.execute(sql);
            }
        }
    }

    /** As the shop's script computes it. */
    private static String id(String name) {
        return DigestUtils.md5Hex(name);
    }
}
