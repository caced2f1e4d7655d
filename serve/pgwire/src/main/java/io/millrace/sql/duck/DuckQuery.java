package io.millrace.sql.duck;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.base.CpuShares;
import io.millrace.serve.store.Selection;
import io.millrace.serve.store.UnreadableRowsException;
import io.millrace.serve.table.TableMoment;
import io.millrace.sql.plan.PrintedQuery;
import io.millrace.sql.table.Rows;
import io.millrace.sql.table.Scannable;
import io.millrace.sql.table.SqlTable;
import io.millrace.sql.table.TableAccess;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.Token;
import io.millrace.sql.text.Tokens;
import io.millrace.sql.type.BaseType;
import io.millrace.sql.type.ResultColumn;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import org.duckdb.DuckDBPreparedStatement;
import org.jspecify.annotations.Nullable;

/** One query in DuckDB, from its text to its last row. Rows are computed as they are asked for. */
final class DuckQuery implements Rows {
    static final List<ResultColumn> PLAN = List.of(new ResultColumn("QUERY PLAN", BaseType.TEXT.single()));

    private final DuckDatabase database;
    private final QueryContext context;
    private final PlannedRun planned;
    private final CpuShares.Turn turn = CpuShares.ofProcess().scan();
    private final List<TableAccess> accesses = new ArrayList<>();
    private final boolean analyzes;
    private final boolean isExplained;
    private final DuckConnection connection;
    private final NativeMemory memory;
    private final UnservedRelations unserved;
    private final Future<?> watch;

    /** Null for a query of the catalog. */
    private final @Nullable PrintedQuery printed;

    private final DuckText query;
    private DuckText text;
    private TableScan.@Nullable Reading scans;
    private @Nullable PreparedStatement statement;
    private @Nullable ResultSet result;
    private List<ResultColumn> columns = List.of();
    private boolean collects;

    private boolean isClosed;

    /** Why DuckDB was interrupted. It may notice only at the next fetch, when the session's timeout has started again. */
    private volatile @Nullable SqlFailure interruption;

    /** A cursor that waits for its client is not what a cancel or a timeout is meant for. */
    private volatile boolean isWorking;

    /** What is done with the prepared query. */
    interface Use<T> {
        T of(PreparedStatement statement) throws SQLException;
    }

    DuckQuery(DuckDatabase database, List<Token> statement, PlannedRun planned, QueryContext context) {
        this.planned = planned;
        this.printed = planned.printed();
        Tokens tokens = new Tokens(statement);
        this.isExplained = tokens.take("explain");
        this.analyzes = tokens.take("analyze") || tokens.take("(", "analyze", ")");
        String explain = analyzes ? "EXPLAIN ANALYZE" : "EXPLAIN";
        if (tokens.isAtEnd()) {
            throw tokens.unexpected();
        }
        this.database = database;
        this.context = context;

        this.unserved = new UnservedRelations(database, context);
        this.query = printed != null ? new DuckText(tokens.rest()) : Dialect.translate(tokens.rest(), context);

        this.text = isExplained ? query.between(explain, "") : query;
        this.memory = new NativeMemory(database.memoryBytes());
        this.connection = database.borrow(statement);
        this.watch = database.watch(this::interruptIfDue);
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
            return ValueSizes.tooLarge("the process grew far beyond the limit of queries while it ran");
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

    /** See {@link DuckDatabase#readsCatalog}. */
    boolean readsCatalog() {
        try {
            return new QueryGuard(query, unserved::unknown, connection.jdbc()).readsCatalog();
        } catch (SQLException e) {
            throw failed(e);
        }
    }

    /** Closes the query if it fails. */
    <T> T prepare(Use<T> use) {
        isWorking = true;
        TableScan.Reading reading = new TableScan.Reading(this::scan, this::betweenChunks);
        scans = reading;
        try (reading) {
            if (printed != null) {
                printed.kernels().open(this::checkInterrupted, planned.session());
            } else {
                provideCatalog();
            }
            connection.setZone(context.zone());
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

    private void provideCatalog() throws SQLException {
        JsonNode tree = new QueryGuard(query, unserved::unknown, connection.jdbc()).check();
        unserved.provide(tree, connection);
        Scripts.requireSmallExpansion(tree);
        collects = new ValueSizes(tree, database.memoryBytes()).collects();
        if (SessionValues.needsVariable(text.sql())) {
            DuckConnection.execute(
                    connection.jdbc(),
                    "SET VARIABLE session = "
                            + Token.string(SessionValues.variable(
                                    context, context.relations(), database.policies(), text.sql())));
        }
    }

    private void betweenChunks() {
        turn.pauseIfDue(context.cancellation()::isDue);
        checkInterrupted();
    }

    private Scannable scan(String signature, int number) {
        if (printed == null) {
            throw new IllegalStateException("A query of the catalog scans " + signature);
        }
        return planned.computed()
                .filter(result -> ScanSql.signature(result.descriptor()).equals(signature))
                .map(result -> result.rows().apply(unserved.reader()))
                .orElseGet(() -> table(signature, planned.selections().ofScan(printed.scan(number))));
    }

    private Scannable table(String signature, Selection selection) {
        TableMoment table = context.tables().values().stream()
                .filter(one -> ScanSql.signature(one.descriptor()).equals(signature))
                .findFirst()
                .orElse(null);
        if (table == null) {
            return Optional.ofNullable(unserved.find(signature)).orElseThrow(QueryContext::tableChanged);
        }
        TableAccess access = new TableAccess(table, context.rights(), context.overlays());

        accesses.add(access);
        try {
            return access.scannable(selection, this::betweenChunks);
        } catch (UnreadableRowsException e) {
            throw SqlTable.unreadable(e);
        }
    }

    List<ResultColumn> describe() {
        return prepare(prepared -> isExplained ? PLAN : DuckValues.columns(prepared.getMetaData()));
    }

    /** Starts a text. */
    void start() {
        columns = prepare(prepared -> {
            List<ResultColumn> found = isExplained ? PLAN : DuckValues.columns(prepared.getMetaData());
            String select = DuckValues.intact(found);
            String filter = collects && !isExplained ? sizeFilter(found) : "";
            if (select != null || !filter.isEmpty()) {
                prepared.close();
                text = query.between(Objects.requireNonNullElse(select, "SELECT *") + " FROM (", ")" + filter);
                statement = connection.jdbc().prepareStatement(text.sql());
            }
            result = execute(statement);
            return found;
        });
    }

    /** Starts a printed query. */
    void start(List<ResultColumn> known) {
        columns = known;
        result = prepare(this::execute);
    }

    /** Fails the query at a value that DuckDB has room for, but that would fill Java's heap. */
    private String sizeFilter(List<ResultColumn> result) {
        StringJoiner checks = new StringJoiner(" AND ", " WHERE ", "").setEmptyValue("");
        for (int i = 0; i < result.size(); i++) {
            if (result.get(i).type().bytes() < 0) {
                checks.add("fits_result(#" + (i + 1) + ", " + ValueSizes.maxValueBytes(database.memoryBytes()) + ")");
            }
        }
        return checks.toString();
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
            checkInterrupted();
            if (hasRow) {
                return isExplained
                        ? new Object[] {result.getString(2) + paths()}
                        : printed != null ? printed.row(result) : DuckValues.row(result, columns);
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
        SqlFailure ofKernel = printed == null ? null : printed.kernels().failure();
        if (ofKernel != null) {
            return ofKernel;
        }
        String message = String.valueOf(cause.getMessage());
        if (message.contains("millrace: result too large")) {
            return ValueSizes.tooLarge(String.format(
                    Locale.ROOT,
                    "a value of the result may have %,d bytes",
                    ValueSizes.maxValueBytes(database.memoryBytes())));
        }
        SqlFailure ofScan = scans == null ? null : scans.failure();
        return ofScan != null ? ofScan : text.failure(cause, unserved::unknown);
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
            if (printed != null) {
                printed.kernels().close();
            }
        }
    }
}
