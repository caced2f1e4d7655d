package io.millrace.sql.duck;

import io.millrace.serve.table.StoredRow;
import io.millrace.serve.table.TableDescriptor;
import io.millrace.serve.table.TableMoment;
import io.millrace.sql.table.JsonFields;
import io.millrace.sql.table.SqlTable;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.Token;
import io.millrace.sql.type.BaseType;
import io.millrace.sql.type.ResultColumn;
import io.millrace.sql.type.SqlType;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.StringJoiner;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.duckdb.DuckDBDataChunkWriter;
import org.duckdb.DuckDBFunctions;
import org.duckdb.DuckDBTableFunction;
import org.duckdb.DuckDBTableFunctionBindInfo;
import org.duckdb.DuckDBTableFunctionBuilder;
import org.duckdb.DuckDBTableFunctionCallInfo;
import org.duckdb.DuckDBTableFunctionInitInfo;
import org.jspecify.annotations.Nullable;

/**
 * The table function behind the view of each served table. It hands DuckDB the columns that a query needs, as text and a chunk at a
 * time; the view casts them. DuckDB binds a query on the thread that prepares it, which is how a scan learns what moment to read.
 */
final class TableScan implements DuckDBTableFunction<TableScan.Bound, TableScan.Position, Object> {
    private static final String NAME = "millrace_rows";
    private static final ThreadLocal<Reading> READING = new ThreadLocal<>();

    private TableScan() {}

    /** Says, until it is closed, what the queries read that this thread prepares. */
    static final class Reading implements AutoCloseable {
        private final Function<String, TableMoment> tables;
        private final Runnable betweenChunks;
        private @Nullable SqlFailure failure;

        /** @param tables by {@link #signature} */
        Reading(Function<String, TableMoment> tables, Runnable betweenChunks) {
            this.tables = tables;
            this.betweenChunks = betweenChunks;
            READING.set(this);
        }

        @Override
        public void close() {
            READING.remove();
        }

        /** What kept a table from being read; DuckDB keeps only a text of it. */
        @Nullable
        SqlFailure failure() {
            return failure;
        }
    }

    record Bound(TableMoment table, Runnable betweenChunks) {}

    static final class Position {
        private final JsonFields fields;
        private final int columns;
        private int next;

        Position(List<ResultColumn> needed) {
            fields = new JsonFields(needed);
            columns = needed.size();
        }
    }

    static void register(Connection connection) throws SQLException {
        try (DuckDBTableFunctionBuilder builder = DuckDBFunctions.tableFunction()) {
            builder.withName(NAME)
                    .withParameter(String.class)
                    .withProjectionPushdown()
                    .withFunction(new TableScan())
                    .register(connection);
        }
    }

    /** What a view knows its table by. It changes with the columns. */
    static String signature(TableDescriptor table) {
        return table.name() + table.columns();
    }

    /** The query of a table's view. */
    static String select(TableDescriptor table) {
        StringJoiner items = new StringJoiner(
                ", ", "SELECT ", " FROM " + NAME + "(" + Token.string(signature(table)) + ") AS stored");
        List<ResultColumn> columns = SqlTable.columns(table);
        for (int i = 0; i < columns.size(); i++) {
            SqlType type = columns.get(i).type();
            String text = "stored.c" + i;
            String value = type.base() == BaseType.BYTEA
                    ? "from_base64(" + text + ")"
                    : text + (type.isArray() ? "::JSON::" : "::") + type.duckName();
            items.add(value + " AS " + Token.name(columns.get(i).name()));
        }
        return items.toString();
    }

    @Override
    public Bound bind(DuckDBTableFunctionBindInfo info) throws SQLException {
        Reading reading = READING.get();
        try {
            TableMoment table = reading.tables.apply(info.getParameter(0).getString());
            for (int i = 0; i < table.descriptor().columns().size(); i++) {
                info.addResultColumn("c" + i, String.class);
            }
            info.setCardinality(table.rows().size(), true);
            return new Bound(table, reading.betweenChunks);
        } catch (SqlFailure e) {
            reading.failure = e;
            throw e;
        }
    }

    @Override
    public Position init(DuckDBTableFunctionInitInfo info) {
        Bound bound = info.getBindData();
        List<ResultColumn> all = SqlTable.columns(bound.table().descriptor());
        info.setMaxThreads(1);
        return new Position(IntStream.range(0, (int) info.getColumnCount())
                .mapToObj(i -> all.get((int) info.getColumnIndex(i)))
                .toList());
    }

    @Override
    public long apply(DuckDBTableFunctionCallInfo info, DuckDBDataChunkWriter chunk) {
        Bound bound = info.getBindData();
        Position position = info.getInitData();
        bound.betweenChunks().run();
        List<StoredRow> rows = bound.table().rows();
        int count = (int) Math.min(chunk.capacity(), rows.size() - position.next);
        // Rows lie all over the heap. A loop that only fetches them lets the processor wait for many at once.
        byte[][] json = new byte[count][];
        for (int row = 0; row < count; row++) {
            json[row] = rows.get(position.next++).json();
        }
        byte[][][] columns = new byte[position.columns][count][];
        byte[][] values = new byte[position.columns][];
        for (int row = 0; row < count; row++) {
            position.fields.read(json[row], values);
            for (int column = 0; column < values.length; column++) {
                columns[column][row] = values[column];
            }
        }
        for (int column = 0; count > 0 && column < columns.length; column++) {
            chunk.vector(column).setStringUtf8Batch(0, columns[column]);
        }
        return count;
    }
}
