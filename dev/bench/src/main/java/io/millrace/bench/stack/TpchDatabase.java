package io.millrace.bench.stack;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.trino.tpch.CustomerGenerator;
import io.trino.tpch.LineItem;
import io.trino.tpch.Order;
import io.trino.tpch.OrderGenerator;
import io.trino.tpch.PartGenerator;
import io.trino.tpch.TpchColumn;
import io.trino.tpch.TpchEntity;
import io.trino.tpch.TpchTable;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGConnection;
import org.postgresql.copy.PGCopyOutputStream;

/**
 * TPC-H in PostgreSQL: its eight tables, its 22 queries as views, and its refresh functions with one order in each transaction. The rows
 * and the queries, which have the specification's validation parameters, come from the library {@code io.trino.tpch}.
 */
final class TpchDatabase extends SourceDatabase {
    private static final int QUERIES = 22;

    private final double scale;

    // New orders are the second half of a database of twice the size.
    private final Iterator<Order> newOrders;
    private final Iterator<LineItem> newLines;
    private @Nullable LineItem nextLine;

    TpchDatabase(Connection connection, double scale) {
        super(connection);
        this.scale = scale;
        this.newOrders = TpchTable.ORDERS.createGenerator(2 * scale, 2, 2).iterator();
        this.newLines = TpchTable.LINE_ITEM.createGenerator(2 * scale, 2, 2).iterator();
        this.nextLine = newLines.next();
    }

    @Override
    void fill() throws SQLException, IOException {
        for (TpchTable<?> table : TpchTable.getTables()) {
            load(table);
        }
        execute(script("/tpch/keys.sql"));
        for (int number = 1; number <= QUERIES; number++) {
            execute(String.format(Locale.ROOT, "CREATE VIEW q%02d AS%n%s", number, query(number)));
        }
    }

    private void load(TpchTable<?> table) throws SQLException, IOException {
        String columns = table.getColumns().stream()
                .map(column -> column.getColumnName() + " " + type(column) + " NOT NULL")
                .collect(Collectors.joining(", "));
        execute("CREATE TABLE " + table.getTableName() + " (" + columns + ")");
        String copy = "COPY " + table.getTableName() + " FROM STDIN (DELIMITER '|')";
        try (Writer out = new BufferedWriter(new OutputStreamWriter(
                new PGCopyOutputStream(connection.unwrap(PGConnection.class), copy), StandardCharsets.UTF_8))) {
            for (TpchEntity row : table.createGenerator(scale, 1, 1)) {
                String line = row.toLine();
                out.write(line, 0, line.length() - 1); // it ends with a delimiter
                out.write('\n');
            }
        }
    }

    private static String type(TpchColumn<?> column) {
        return switch (column.getType().getBase()) {
            case IDENTIFIER -> "bigint";
            case INTEGER -> "integer";
            case DATE -> "date";
            case DOUBLE -> "numeric(15, 2)";
            case VARCHAR -> "varchar(" + column.getType().getPrecision().orElseThrow() + ")";
        };
    }

    private String query(int number) {
        String text = script("/io/trino/tpch/queries/q" + number + ".sql");
        return switch (number) {
            // The specification divides this fraction by the scale.
            case 11 -> text.replace("0.0001", String.format(Locale.ROOT, "%.10f", 0.0001 / scale));
            case 15 -> text.replaceFirst("(?s)CREATE OR REPLACE VIEW revenue AS(.*?);", "WITH revenue AS ($1)");
            default -> text;
        };
    }

    @Override
    List<String> readTables() {
        return TpchTable.getTables().stream().map(TpchTable::getTableName).toList();
    }

    @Override
    long orders() {
        return count(OrderGenerator.SCALE_BASE);
    }

    private long count(int atScaleOne) {
        return (long) (atScaleOne * scale);
    }

    /** The refresh function RF1. It refers to a customer, parts and suppliers that this database has. */
    @Override
    String purchase() {
        if (!newOrders.hasNext()) {
            throw new MillraceException(
                    ErrorCode.USAGE,
                    "The benchmark has used up its new orders",
                    "Raise --scale, or lower --rate or --seconds.",
                    null);
        }
        Order order = newOrders.next();
        long customer = 1 + (order.getCustomerKey() - 1) % count(CustomerGenerator.SCALE_BASE);
        List<String> lines = new ArrayList<>();
        while (nextLine != null && nextLine.getOrderKey() == order.getOrderKey()) {
            LineItem line = nextLine;
            nextLine = newLines.hasNext() ? newLines.next() : null;
            long part = 1 + (line.getPartKey() - 1) % count(PartGenerator.SCALE_BASE);
            String supplier = "(SELECT ps_suppkey FROM partsupp WHERE ps_partkey = " + part
                    + " ORDER BY md5(ps_suppkey || ' " + line.getOrderKey() + "') LIMIT 1)";
            lines.add(values(TpchTable.LINE_ITEM, line, Map.of("l_partkey", part, "l_suppkey", supplier)));
        }
        return "INSERT INTO orders VALUES " + values(TpchTable.ORDERS, order, Map.of("o_custkey", customer))
                + "; INSERT INTO lineitem VALUES " + String.join(", ", lines);
    }

    /** @param replaced the SQL for some columns */
    private static String values(TpchTable<?> table, TpchEntity row, Map<String, Object> replaced) {
        Iterator<String> fields = List.of(row.toLine().split("\\|", -1)).iterator();
        List<String> values = new ArrayList<>();
        for (TpchColumn<?> column : table.getColumns()) {
            String literal = "'" + fields.next().replace("'", "''") + "'";
            values.add(replaced.getOrDefault(column.getColumnName(), literal).toString());
        }
        return "(" + String.join(", ", values) + ")";
    }

    /** The refresh function RF2, which removes the oldest order. */
    @Override
    String correction() {
        return """
                DELETE FROM lineitem WHERE l_orderkey = (SELECT min(o_orderkey) FROM orders);
                DELETE FROM orders WHERE o_orderkey = (SELECT min(o_orderkey) FROM orders)""";
    }
}
