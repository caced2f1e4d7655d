package io.millrace.sql.duck;

import io.millrace.serve.table.TableColumn;
import io.millrace.serve.table.TableMoment;
import io.millrace.sql.table.Rows;
import io.millrace.sql.table.SqlTable;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import io.millrace.sql.text.Token;
import io.millrace.sql.text.Tokens;
import io.millrace.sql.type.BaseType;
import io.millrace.sql.type.JsonValues;
import io.millrace.sql.type.ResultColumn;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Future;
import org.duckdb.DuckDBPreparedStatement;
import org.jspecify.annotations.Nullable;

/** One query in DuckDB, from its text to its last row. Rows are computed as they are asked for. */
final class DuckQuery implements Rows {
    private static final List<ResultColumn> PLAN = List.of(new ResultColumn("QUERY PLAN", BaseType.TEXT.single()));

    private final DuckDatabase database;
    private final QueryContext context;
    private final Runnable betweenChunks;
    private final DuckText query;
    private final boolean isExplained;
    private final DuckConnection connection;
    private final Future<?> watch;

    private DuckText text;
    private TableScan.@Nullable Reading scans;
    private @Nullable PreparedStatement statement;
    private @Nullable ResultSet result;
    private List<ResultColumn> columns = List.of();
    private boolean isClosed;

    /** A cursor that waits for its client is not what a cancel or a timeout is meant for. */
    private volatile boolean isWorking;

    /** What is done with the prepared query. */
    interface Use<T> {
        T of(PreparedStatement statement) throws SQLException;
    }

    DuckQuery(DuckDatabase database, List<Token> statement, QueryContext context, Runnable betweenChunks) {
        Tokens tokens = new Tokens(statement);
        this.isExplained = tokens.take("explain");
        String explain = tokens.take("analyze") || tokens.take("(", "analyze", ")") ? "EXPLAIN ANALYZE" : "EXPLAIN";
        if (tokens.isAtEnd()) {
            throw tokens.unexpected();
        }
        this.database = database;
        this.context = context;
        this.betweenChunks = betweenChunks;
        this.query = Dialect.translate(tokens.rest(), context);
        this.text = isExplained ? query.between(explain, "") : query;
        this.connection = database.borrow();
        this.watch = database.watch(this::interruptIfDue);
    }

    private synchronized void interruptIfDue() {
        if (isWorking && !isClosed && (context.cancellation().isDue() || database.isClosed())) {
            connection.interrupt();
        }
    }

    /** Closes the query if it fails. */
    <T> T prepare(Use<T> use) {
        TableScan.Reading reading = new TableScan.Reading(this::table, betweenChunks);
        scans = reading;
        isWorking = true;
        try (reading) {
            new QueryGuard(query, context.tables().keySet()).check(connection.jdbc());
            connection.setZone(context.zone());
            if (text.sql().contains("pg_settings")) {
                DuckConnection.execute(
                        connection.jdbc(),
                        "SET VARIABLE settings = "
                                + Token.string(
                                        JsonValues.write(context.settings()).toString()));
            }
            statement = connection.jdbc().prepareStatement(text.sql());
            return use.of(statement);
        } catch (SQLException e) {
            throw failed(e);
        } catch (RuntimeException e) {
            close();
            throw e;
        } finally {
            isWorking = false;
        }
    }

    private TableMoment table(String signature) {
        TableMoment table = context.tables().values().stream()
                .filter(one -> TableScan.signature(one.descriptor()).equals(signature))
                .findFirst()
                .orElseThrow(() -> new SqlFailure(
                        SqlState.TABLE_CHANGED,
                        "a table was added or got other columns during the transaction",
                        "Run it again."));
        String name = table.descriptor().name();
        SqlTable.requireReadable(name, table.state(), table.isSettled());
        List<TableColumn> its = table.descriptor().columns();
        if (context.tables().keySet().stream().filter(name::equalsIgnoreCase).count() > 1
                || its.stream()
                                .map(column -> column.name().toLowerCase(Locale.ROOT))
                                .distinct()
                                .count()
                        < its.size()) {
            throw new SqlFailure(
                    SqlState.NOT_SUPPORTED,
                    "the name of table \"" + name + "\", or of one of its columns, differs from another in case only",
                    "Rename one in the pipeline.");
        }
        return table;
    }

    List<ResultColumn> describe() {
        return prepare(prepared -> isExplained ? PLAN : DuckValues.columns(prepared.getMetaData()));
    }

    void start() {
        columns = prepare(prepared -> {
            List<ResultColumn> found = isExplained ? PLAN : DuckValues.columns(prepared.getMetaData());
            String select = DuckValues.withoutZones(prepared.getMetaData());
            if (select != null) {
                prepared.close();
                text = query.between(select + " FROM (", ")");
                statement = connection.jdbc().prepareStatement(text.sql());
            }
            result = execute(statement);
            return found;
        });
    }

    private ResultSet execute(PreparedStatement prepared) throws SQLException {
        try {
            return prepared.executeQuery();
        } catch (SQLException e) {
            if (String.valueOf(e.getMessage()).contains("Invalid result set")
                    && !context.cancellation().isDue()) {
                // The driver loses the reason when a streamed query fails before its first rows. Its other interface
                // tells it.
                try (PreparedStatement again = connection.jdbc().prepareStatement(text.sql())) {
                    ((DuckDBPreparedStatement) again).query().close();
                }
            }
            throw e;
        }
    }

    @Override
    public List<ResultColumn> columns() {
        return columns;
    }

    @Override
    public @Nullable Object @Nullable [] next() {
        if (isClosed || result == null) {
            return null;
        }
        isWorking = true;
        try {
            boolean hasRow = result.next();
            context.cancellation().check();
            if (hasRow) {
                return isExplained ? new Object[] {result.getString(2)} : DuckValues.row(result, columns);
            }
            close();
            return null;
        } catch (SQLException e) {
            throw failed(e);
        } finally {
            isWorking = false;
        }
    }

    private SqlFailure failed(SQLException cause) {
        close();
        context.cancellation().check();
        SqlFailure ofScan = scans == null ? null : scans.failure();
        return ofScan != null ? ofScan : text.failure(cause, context.tables().keySet());
    }

    @Override
    public synchronized void close() {
        if (isClosed) {
            return;
        }
        isClosed = true;
        watch.cancel(false);
        try {
            if (statement != null) {
                statement.close();
            }
            // Only the next statement makes DuckDB let go of a result that was not read to its end.
            DuckConnection.execute(connection.jdbc(), "RESET VARIABLE settings");
            database.giveBack(connection);
        } catch (SQLException e) {
            connection.close();
        }
    }
}
