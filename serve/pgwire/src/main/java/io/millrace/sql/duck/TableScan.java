package io.millrace.sql.duck;

import io.millrace.serve.store.ChunkReader;
import io.millrace.serve.store.ColumnVector;
import io.millrace.serve.store.RowSnapshot;
import io.millrace.serve.store.UnreadableRowsException;
import io.millrace.serve.store.ValueType;
import io.millrace.serve.table.TableColumn;
import io.millrace.sql.table.GeneratedKey;
import io.millrace.sql.table.Scannable;
import io.millrace.sql.table.SqlTable;
import io.millrace.sql.text.SqlFailure;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BiFunction;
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
 * The table function that scans a table. It hands DuckDB the columns that a query needs, a chunk at a time and in
 * their own types, except what the driver has no typed vector for: the query converts times of day, bytes and nested values. DuckDB binds a query on the thread that prepares it, which is how a scan learns what moment to read.
 */
final class TableScan implements DuckDBTableFunction<TableScan.Bound, TableScan.Position, Object> {
    private static final ThreadLocal<Reading> READING = new ThreadLocal<>();

    private TableScan() {}

    /** Says, until it is closed, what the queries read that this thread prepares. */
    static final class Reading implements AutoCloseable {
        private final BiFunction<String, Integer, Scannable> tables;
        private final Queue<Scannable.Scan> open = new ConcurrentLinkedQueue<>();
        private final Runnable betweenChunks;
        private final @Nullable Reading outer = READING.get();
        private volatile @Nullable SqlFailure failure;

        /** @param tables by {@link ScanSql#signature} and the number of the scan */
        Reading(BiFunction<String, Integer, Scannable> tables, Runnable betweenChunks) {
            this.tables = tables;
            this.betweenChunks = betweenChunks;
            READING.set(this);
        }

        @Override
        public void close() {
            READING.set(outer);
        }

        /** The query has ended, perhaps before its scans. */
        void endScans() {
            open.forEach(Scannable.Scan::close);
            open.clear();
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

    record Bound(Scannable table, List<ValueType> types, Reading reading) {}

    static final class Position {
        private final int[] columns;
        private Scannable.@Nullable Scan scan;

        private @Nullable ChunkReader chunks;

        Position(int[] columns) {
            this.columns = columns;
        }

        /** Moves to the next chunk that has any rows, and returns where these are in its columns; none at the end. */
        int[] advance(Bound bound, int capacity) {
            if (scan == null) {
                scan = bound.table().scans().get();
                bound.reading().open.add(scan);
            }
            while (true) {
                ChunkReader reader = chunks;
                int count = reader == null ? 0 : reader.next();
                if (reader != null && count > 0) {
                    int[] rows = new int[count];
                    Arrays.setAll(rows, reader::row);
                    return rows;
                }
                RowSnapshot part = scan.next();
                if (part == null) {
                    return new int[0];
                }
                chunks = part.chunks(capacity);
            }
        }
    }

    static void register(Connection connection) throws SQLException {
        try (DuckDBTableFunctionBuilder builder = DuckDBFunctions.tableFunction()) {
            builder.withName(ScanSql.FUNCTION)
                    .withParameter(String.class)
                    .withParameter(Integer.class)
                    .withProjectionPushdown()
                    .withFunction(new TableScan())
                    .register(connection);
        }
    }

    @Override
    public Bound bind(DuckDBTableFunctionBindInfo info) throws SQLException {
        Reading reading = READING.get();
        try {
            Scannable table = reading.tables.apply(
                    info.getParameter(0).getString(), info.getParameter(1).getInt());
            List<ValueType> types = GeneratedKey.withColumns(table.descriptor()).stream()
                    .map(TableColumn::storage)
                    .toList();
            for (int i = 0; i < types.size(); i++) {
                DuckVectors.declare(info, "c" + i, types.get(i));
            }
            // A join keeps its smaller side in memory, which must not be a topic of unknown length.
            info.setCardinality(table.size() < 0 ? Integer.MAX_VALUE : table.size(), table.size() >= 0);
            return new Bound(table, types, reading);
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
        try {
            bound.reading().betweenChunks.run();
            int[] rows = position.advance(bound, (int) chunk.capacity());
            for (int i = 0; rows.length > 0 && i < position.columns.length; i++) {
                int column = position.columns[i];
                ColumnVector source = Objects.requireNonNull(position.chunks).column(column);
                if (!DuckVectors.fill(
                        chunk.vector(i), source, rows, bound.types().get(column))) {
                    throw SqlTable.notOfType(
                            SqlTable.columns(bound.table().descriptor()).get(column));
                }
            }
            return rows.length;
        } catch (UnreadableRowsException e) {
            throw bound.reading().fail(SqlTable.unreadable(e));
        } catch (SqlFailure e) {
            throw bound.reading().fail(e);
        }
    }
}
