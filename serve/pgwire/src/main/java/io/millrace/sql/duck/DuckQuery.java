package io.millrace.sql.duck;

import io.millrace.base.CpuShares;
import io.millrace.optimizer.logical.ScanNode;
import io.millrace.planner.postgres.lexer.Token;
import io.millrace.serve.store.UnreadableRowsException;
import io.millrace.serve.table.TableMoment;
import io.millrace.sql.exec.Explain;
import io.millrace.sql.exec.ReadEnvironment;
import io.millrace.sql.exec.ReadPlan;
import io.millrace.sql.exec.ScanSelections;
import io.millrace.sql.plan.PrintedQuery;
import io.millrace.sql.table.ProjectRelations;
import io.millrace.sql.table.Rows;
import io.millrace.sql.table.Scannable;
import io.millrace.sql.table.SqlTable;
import io.millrace.sql.table.TableAccess;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.type.ResultColumn;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import org.duckdb.DuckDBPreparedStatement;
import org.jspecify.annotations.Nullable;

/** One query in DuckDB, from its plan to its last row. Rows are computed as they are asked for. */
final class DuckQuery implements Rows {
    private final DuckDatabase database;
    private final QueryContext context;
    /** The catalog shows the session's own rights, not those that the views of the plan give. */
    private final QueryContext ofSession;

    private final ReadPlan plan;
    private final ReadEnvironment environment;
    private final PrintedQuery printed;
    private final ScanSelections selections;
    private final Explain explain;
    private final CpuShares.Turn turn = CpuShares.ofProcess().scan();
    private final List<TableAccess> accesses = new ArrayList<>();
    private final DuckConnection connection;
    private final NativeMemory memory;
    private final UnservedRelations unserved;
    private final Future<?> watch;

    private TableScan.@Nullable Reading scans;
    private @Nullable PreparedStatement statement;
    private @Nullable ResultSet result;
    private List<ResultColumn> columns = List.of();
    private boolean isClosed;
    /** Why DuckDB was interrupted. It may notice only at the next fetch, when the session's timeout has started again. */
    private volatile @Nullable SqlFailure interruption;
    /** A cursor that waits for its client is not what a cancel or a timeout is meant for. */
    private volatile boolean isWorking;

    /** What is done with the prepared query. */
    interface Use<T> {
        T of(PreparedStatement statement) throws SQLException;
    }

    DuckQuery(
            DuckDatabase database,
            ReadPlan plan,
            Explain explain,
            ReadEnvironment environment,
            QueryContext ofSession) {
        this.database = database;
        this.plan = plan;
        this.explain = explain;
        this.environment = environment;
        this.ofSession = ofSession;
        this.context = ofSession.forViewsOf(plan);
        this.printed = database.print(plan);
        this.selections = plan.selections(environment);
        this.unserved = new UnservedRelations(database, context);
        this.memory = new NativeMemory(database.memoryBytes());
        this.connection = database.borrow(printed.systemRelations());
        this.watch = database.watch(this::interruptIfDue);
    }

    private String sql() {
        return switch (explain) {
                    case NO -> "";
                    case PLAN -> "EXPLAIN ";
                    case ANALYZE -> "EXPLAIN ANALYZE ";
                }
                + printed.sql();
    }

    private synchronized void interruptIfDue() {
        if (!isWorking || isClosed) {
            memory.reset();
            return;
        }
        if (interruption == null) {
            interruption = reasonToStop();
        }
        if (interruption != null) {
            connection.interrupt();
        }
    }

    private @Nullable SqlFailure reasonToStop() {
        if (database.isClosed()) {
            return DuckDatabase.stopping();
        } else if (memory.hasGrownTooMuch()) {
            return DuckErrors.tooLarge("the process grew far beyond the limit of queries while it ran");
        }
        return context.cancellation().failure();
    }

    private void checkInterrupted() {
        SqlFailure reason = interruption;
        if (reason != null) {
            throw reason;
        }
        context.cancellation().check();
    }

    /** Closes the query if it fails. */
    <T> T prepare(Use<T> use) {
        isWorking = true;
        TableScan.Reading reading = new TableScan.Reading(this::scan, this::betweenChunks);
        scans = reading;
        try (reading) {
            printed.kernels().open(this::checkInterrupted, environment.session());
            if (plan.readsCatalog()) {
                provideCatalog();
            }
            statement = connection.jdbc().prepareStatement(sql());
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

    private void provideCatalog() throws SQLException {
        unserved.provide(printed, connection);
        DuckConnection.execute(
                connection.jdbc(),
                "SET VARIABLE session = "
                        + Token.literal(SessionValues.variable(
                                ofSession, database.policies(), plan.text(), printed, environment.session())));
    }

    private void betweenChunks() {
        turn.pauseIfDue(context.cancellation()::isDue);
        checkInterrupted();
    }

    private Scannable scan(String signature, int number) {
        return plan.computed()
                .or(() -> plan.given()
                        .map(table -> new ProjectRelations.Computed(
                                table, reader -> environment.given().scannable(table))))
                .filter(result -> ScanSql.signature(result.descriptor()).equals(signature))
                .map(result -> result.rows().apply(unserved.reader()))
                .orElseGet(() -> table(signature, printed.scan(number)));
    }

    private Scannable table(String signature, ScanNode scan) {
        TableMoment table = context.tables().values().stream()
                .filter(one -> ScanSql.signature(one.descriptor()).equals(signature))
                .findFirst()
                .orElse(null);
        if (table == null) {
            return Optional.ofNullable(unserved.find(signature, scan)).orElseThrow(QueryContext::tableChanged);
        }
        TableAccess access = new TableAccess(table, context.rights(), context.overlays());

        accesses.add(access);
        try {
            return access.scannable(selections.ofScan(scan), this::betweenChunks);
        } catch (UnreadableRowsException e) {
            throw SqlTable.unreadable(e);
        }
    }

    void start(List<ResultColumn> known) {
        columns = known;
        result = prepare(this::execute);
    }

    private ResultSet execute(PreparedStatement prepared) throws SQLException {
        try {
            return prepared.executeQuery();
        } catch (SQLException e) {
            if (String.valueOf(e.getMessage()).contains("Invalid result set")
                    && interruption == null
                    && !context.cancellation().isDue()) {
                // The driver loses the reason when a streamed query fails before its first rows. Its other interface
                // tells it.
                try (PreparedStatement again = connection.jdbc().prepareStatement(sql())) {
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
            checkInterrupted();
            if (hasRow) {
                return explain == Explain.NO ? printed.row(result) : new Object[] {result.getString(2) + paths()};
            }
            close();
            return null;
        } catch (SQLException e) {
            throw failed(e);
        } finally {
            isWorking = false;
        }
    }

    /** The lines that {@code EXPLAIN} adds to DuckDB's plan. */
    private String paths() {
        Objects.requireNonNull(scans).endScans();
        boolean analyzes = explain == Explain.ANALYZE;
        return accesses.stream()
                .filter(access -> !analyzes || !access.isFirstLoop())
                .map(access -> "\n" + access.describe(analyzes))
                .distinct()
                .collect(Collectors.joining());
    }

    @Override
    public long examined() {
        return accesses.stream().mapToLong(TableAccess::examined).sum();
    }

    private SqlFailure failed(SQLException cause) {
        close();
        checkInterrupted();
        SqlFailure ofKernel = printed.kernels().failure();
        if (ofKernel != null) {
            return ofKernel;
        }
        SqlFailure ofScan = scans == null ? null : scans.failure();
        return ofScan != null ? ofScan : DuckErrors.of(cause);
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
            connection.endSnapshot();
            // Only the next statement makes DuckDB let go of a result that was not read to its end.
            DuckConnection.execute(connection.jdbc(), "RESET VARIABLE session");
            database.giveBack(connection);
        } catch (SQLException e) {
            connection.close();
        } finally {
            if (scans != null) {
                scans.endScans();
            }
            printed.kernels().close();
        }
    }
}
