package io.millrace.sql;

import io.millrace.serve.http.HttpAddress;
import io.millrace.serve.table.ServedTable;
import io.millrace.serve.table.ServedTables;
import io.millrace.serve.table.TableColumn;
import io.millrace.serve.table.TableDescriptor;
import io.millrace.serve.table.TableRecord;
import io.millrace.serve.table.TableTopics;
import io.millrace.sql.type.JsonValues;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Served tables without a log, and one endpoint over them for the tests of a class. */
public final class Shop {
    static final int ORDERS = 50_000;
    static final String AWKWARD = "O'Neil \"x\"; \\ --\n<b>é😀";
    static final ServedTables TABLES = tables();

    private static SqlEndpoint endpoint;

    static {
        ServedTable customers =
                table(TABLES, "shop_customers", "id INT NOT NULL", "name STRING", "credit DECIMAL(10, 2)");
        put(customers, "{\"id\":1,\"name\":\"Ann\",\"credit\":10.5}");
        put(customers, "{\"id\":2,\"name\":" + JsonValues.write(AWKWARD) + ",\"credit\":null}");
        ServedTable orders = table(TABLES, "shop_orders", "id BIGINT", "customer INT", "placed TIMESTAMP(3)");
        for (int i = 0; i < ORDERS; i++) {
            put(
                    orders,
                    "{\"id\":" + i + ",\"customer\":" + (1 + i % 2) + ",\"placed\":\"2024-05-01T09:0" + i % 10
                            + ":00\"}");
        }
        ServedTable kinds = table(
                TABLES,
                "kinds",
                "k STRING",
                "b BOOLEAN",
                "s TINYINT",
                "l BIGINT",
                "f FLOAT",
                "d DOUBLE",
                "n DECIMAL(30, 6)",
                "bin BYTES",
                "day DATE",
                "t TIME(3)",
                "ts TIMESTAMP(6)",
                "tz TIMESTAMP(3) WITH LOCAL TIME ZONE",
                "tags ARRAY<STRING>",
                "homeAddress ROW<`zipCode` INT>");
        put(kinds, """
                {"k":"full","b":true,"s":-3,"l":9007199254740993,"f":1.5,"d":1.0E-7,"n":-12345678901234567890.00012,"bin":"AP8=","day":"1999-12-31",
                "t":"09:30:00.25","ts":"2024-03-31T02:30:00.123456","tz":"2024-05-01T09:30:00Z","tags":["a,b",null,"NULL","\\""],"homeAddress":{"zipCode":7}}""");
        put(kinds, "{\"k\":\"empty\",\"b\":null}");
    }

    private Shop() {}

    /** Opens on first use. A class that uses it calls {@link #closeEndpoint} after its tests. */
    static synchronized SqlEndpoint endpoint() {
        if (endpoint == null) {
            endpoint = new SqlEndpoint(HttpAddress.onThisMachine(0), TABLES, 128 << 20, socket -> true);
        }
        return endpoint;
    }

    static synchronized void closeEndpoint() {
        if (endpoint != null) {
            endpoint.close();
            endpoint = null;
        }
    }

    public static ServedTables tables() {
        return tables(Map.of());
    }

    /** @param lags by topic */
    static ServedTables tables(Map<String, Duration> lags) {
        return new ServedTables(new TableTopics() {
            @Override
            public Duration lag(String topic) {
                return lags.getOrDefault(topic, Duration.ZERO);
            }

            @Override
            public void follow(ServedTable table) {
                table.loaded();
                table.settled();
            }

            @Override
            public void unfollow(ServedTable table) {}

            @Override
            public CompletableFuture<Void> current(Collection<String> topics) {
                return CompletableFuture.completedFuture(null);
            }

            @Override
            public Map<Integer, Long> ends(String topic, Duration timeout) {
                return Map.of();
            }
        });
    }

    /** The first column is the key. */
    static ServedTable table(ServedTables tables, String name, String... columns) {
        List<TableColumn> all = Stream.of(columns)
                .map(column -> column.split(" ", 2))
                .map(parts -> new TableColumn(parts[0], parts[1]))
                .toList();
        tables.remove(name);
        return tables.register(
                TableDescriptor.keyed(name, all, List.of(all.get(0).name()), name));
    }

    static void put(ServedTable table, String row) {
        byte[] json = row.getBytes(StandardCharsets.UTF_8);
        table.apply(new TableRecord(json, json, 0, 0, 0));
    }

    static Connection connect(String options) throws SQLException {
        return connect(endpoint(), options);
    }

    static Connection connect(SqlEndpoint endpoint, String options) throws SQLException {
        return DriverManager.getConnection(
                "jdbc:postgresql://127.0.0.1:" + endpoint.port() + "/millrace?socketTimeout=60&" + options);
    }

    /** Each row as its values with bars between them. */
    static List<String> rows(Connection connection, String sql, Object... arguments) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            for (int i = 0; i < arguments.length; i++) {
                statement.setObject(i + 1, arguments[i]);
            }
            return statement.execute() ? rows(statement.getResultSet()) : List.of();
        }
    }

    static List<String> rows(ResultSet result, String... columns) throws SQLException {
        List<String> rows = new ArrayList<>();
        while (result.next()) {
            StringJoiner row = new StringJoiner("|");
            for (int i = 0;
                    i
                            < (columns.length > 0
                                    ? columns.length
                                    : result.getMetaData().getColumnCount());
                    i++) {
                row.add(columns.length > 0 ? result.getString(columns[i]) : result.getString(i + 1));
            }
            rows.add(row.toString());
        }
        return rows;
    }

    /** Code and message of the error that a statement ends with. */
    static String error(Connection connection, String sql, Object... arguments) {
        try {
            throw new AssertionError(
                    sql + " gave " + rows(connection, sql, arguments).size() + " rows");
        } catch (SQLException e) {
            return e.getSQLState() + " " + e.getMessage();
        }
    }
}
