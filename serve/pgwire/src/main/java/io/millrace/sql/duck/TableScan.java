package io.millrace.sql.duck;

import io.millrace.serve.store.ChunkReader;
import io.millrace.serve.store.UnreadableRowsException;
import io.millrace.serve.store.ValueType;
import io.millrace.serve.table.TableDescriptor;
import io.millrace.serve.table.TableMoment;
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
 * The table function behind the view of each served table. It hands DuckDB the columns that a query needs, a chunk at a time and in
 * their own types, except what the driver has no typed vector for: the view converts times of day, bytes and nested values. DuckDB binds a query on the thread that prepares it, which is how a scan learns what moment to read.
 */
final class TableScan implements DuckDBTableFunction<TableScan.Bound, TableScan.Position, Object> {
    private static final String NAME = "millrace_rows";
    private static final ThreadLocal<Reading> READING = new ThreadLocal<>();

    private TableScan() {}

    /** Says, until it is closed, what the queries read that this thread prepares. */
    static final class Reading implements AutoCloseable {
        private final Function<String, TableMoment> tables;
        private final Runnable betweenChunks;
        private volatile @Nullable SqlFailure failure;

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

        SqlFailure fail(SqlFailure cause) {
            failure = cause;
            return cause;
        }

        /** What kept a table from being read; DuckDB keeps only a text of it. */
        @Nullable
        SqlFailure failure() {
            return failure;
        }
    }

    record Bound(TableMoment table, Reading reading) {}

    static final class Position {
        private final int[] columns;
        private @Nullable ChunkReader chunks;

        Position(int[] columns) {
            this.columns = columns;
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
            String stored = "stored.c" + i;
            String value;
            if (type.isArray()) {
                value = stored + "::JSON::" + type.duckName();
            } else if (type.base() == BaseType.BYTEA) {
                value = "from_base64(" + stored + ")";
            } else if (type.base() == BaseType.TIME) {
                value = "TIME '00:00:00' + to_microseconds(" + stored + ")";
            } else {
                value = stored + "::" + type.duckName();
            }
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
                DuckVectors.declare(
                        info, "c" + i, table.columns().layout().types().get(i));
            }
            info.setCardinality(table.size(), true);
            return new Bound(table, reading);
        } catch (SqlFailure e) {
            throw reading.fail(e);
        }
    }

    @Override
    public Position init(DuckDBTableFunctionInitInfo info) {
        info.setMaxThreads(1);
        return new Position(IntStream.range(0, (int) info.getColumnCount())
                .map(i -> (int) info.getColumnIndex(i))
                .toArray());
    }

    @Override
    public long apply(DuckDBTableFunctionCallInfo info, DuckDBDataChunkWriter chunk) {
        Bound bound = info.getBindData();
        Position position = info.getInitData();
        bound.reading().betweenChunks.run();
        TableMoment table = bound.table();
        if (position.chunks == null) {
            position.chunks = table.columns().chunks((int) chunk.capacity());
        }
        int count = position.chunks.next();
        table.noteVisited(count);
        try {
            for (int i = 0; count > 0 && i < position.columns.length; i++) {
                int column = position.columns[i];
                ValueType type = table.columns().layout().types().get(column);
                if (!DuckVectors.fill(chunk.vector(i), position.chunks, count, column, type)) {
                    throw bound.reading()
                            .fail(SqlTable.notOfType(
                                    SqlTable.columns(table.descriptor()).get(column)));
                }
            }
        } catch (UnreadableRowsException e) {
            throw bound.reading().fail(SqlTable.unreadable(e));
        }
        return count;
    }
}
