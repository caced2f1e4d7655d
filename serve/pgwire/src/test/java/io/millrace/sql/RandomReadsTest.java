package io.millrace.sql;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.planner.text.SqlDialect;
import io.millrace.serve.store.TableFolder;
import io.millrace.serve.table.ServedTable;
import io.millrace.spill.MemoryBudget;
import io.millrace.testkit.PostgresServer;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Random reads give PostgreSQL's rows with indexes and without, directly and in DuckDB, in memory and on disk, between and within writes. */
@Tag("programs")
class RandomReadsTest {
    private static final int ORDERS = 1_000;
    private static final String OPTIONS = "stringtype=unspecified&prepareThreshold=0";

    @Test
    void allPathsGiveTheRowsOfPostgres(@TempDir Path folder) throws Exception {
        try (PostgresServer server = PostgresServer.start("jit=off");
                Connection postgres =
                        DriverManager.getConnection(server.jdbcUrl() + "?" + OPTIONS, PostgresServer.USER, "");
                OrderTables indexed = new OrderTables(SqlDialect.POSTGRES, true);
                OrderTables plain = new OrderTables(SqlDialect.POSTGRES, false);
                OrderTables spilled = new OrderTables(SqlDialect.POSTGRES, true);
                Connection withIndexes = indexed.project.connect(OPTIONS);
                Connection without = plain.project.connect(OPTIONS);
                Connection onDisk = spilled.project.connect(OPTIONS)) {
            List<Connection> ours = List.of(withIndexes, without, onDisk);
            Shop.rows(
                    postgres,
                    OrderTables.SCHEMA.replace(" text", " text COLLATE \"C\"") + "CREATE INDEX ON orders (customer)");
            long from = Long.getLong("oracle.from", 0);
            Random data = new Random(from);
            for (OrderTables.Put row : IntStream.range(0, ORDERS)
                    .mapToObj(order -> OrderTables.rowsOf(order, ORDERS, data))
                    .flatMap(List::stream)
                    .toList()) {
                List.of(indexed, plain, spilled).forEach(tables -> tables.put(row));
                Shop.rows(
                        postgres,
                        "INSERT INTO " + row.table() + " SELECT * FROM json_populate_record(NULL::" + row.table()
                                + ", ?)",
                        row.json());
            }
            for (ServedTable table : spilled.project.tables.all()) {
                spill(table, folder);
            }
            for (long seed = from; seed < from + Long.getLong("oracle.seeds", 10); seed++) {
                compare(seed, postgres, ours);
            }
            assertThat(indexed.visited()).isLessThan(plain.visited());
        }
    }

    private static void spill(ServedTable table, Path folder) throws IOException {
        TableFolder files = new TableFolder(folder.resolve(table.descriptor().name()), table.codec());
        table.memory().spillTo(files, new MemoryBudget(1));
        table.memory().maintain();
        table.indexes().build(table.storedRows(), () -> true);
        table.indexes().maintain(table.storedRows(), files);
        assertThat(files.directory()).isNotEmptyDirectory();
    }

    private static void compare(long seed, Connection postgres, List<Connection> ours) throws SQLException {
        Random random = new Random(new SplittableRandom(seed).nextLong());
        int id = random.nextInt(ORDERS);
        String writes = "BEGIN; UPDATE orders SET total = " + id % 40 + ", status = 's1' WHERE id BETWEEN " + id
                + " AND " + (id + 60) + "; UPDATE orders SET id = id + " + ORDERS + " WHERE id = " + id
                + "; DELETE FROM items WHERE order_id = " + id
                + "; UPDATE customers SET email = 'USER3@example.com' WHERE id = '" + OrderTables.uuid(id / 5) + "'";
        for (String step : List.of(writes, "COMMIT")) {
            Shop.rows(postgres, step);
            for (Connection connection : ours) {
                Shop.rows(connection, step);
            }
            for (int i = 0; i < 8; i++) {
                RandomReads read = new RandomReads(random, ORDERS);
                for (String direct : List.of("on", "on", "off")) {
                    Object[] arguments = read.arguments();
                    List<String> expected = Shop.rows(postgres, read.sql(), arguments);
                    for (Connection connection : direct.equals("on") ? ours : ours.subList(0, 1)) {
                        Shop.rows(connection, "SET millrace.direct_reads = " + direct);
                        assertThat(answer(connection, read.sql(), arguments))
                                .as(
                                        "seed %d, server %d, direct %s: %s %s",
                                        seed, ours.indexOf(connection), direct, read.sql(), Arrays.asList(arguments))
                                .isEqualTo(expected);
                    }
                }
            }
        }
    }

    private static List<String> answer(Connection connection, String sql, Object[] arguments) {
        try {
            return Shop.rows(connection, sql, arguments);
        } catch (SQLException e) {
            return List.of(e.toString());
        }
    }
}
