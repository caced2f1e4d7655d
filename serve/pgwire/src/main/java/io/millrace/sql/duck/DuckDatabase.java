package io.millrace.sql.duck;

import io.millrace.base.Threads;
import io.millrace.base.WorkFolder;
import io.millrace.serve.table.RowPolicies;
import io.millrace.serve.table.ServedTables;
import io.millrace.sql.exec.Explain;
import io.millrace.sql.exec.PlanCache;
import io.millrace.sql.exec.ReadEnvironment;
import io.millrace.sql.exec.ReadPlan;
import io.millrace.sql.exec.StatementStatistics;
import io.millrace.sql.plan.DuckDbLibrary;
import io.millrace.sql.plan.KernelCalls;
import io.millrace.sql.plan.PrintedQuery;
import io.millrace.sql.plan.SystemCatalog;
import io.millrace.sql.table.ProjectRelations;
import io.millrace.sql.table.Rows;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import io.millrace.sql.type.BaseType;
import io.millrace.sql.type.ResultColumn;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.duckdb.DuckDBDriver;
import org.jspecify.annotations.Nullable;

/** The DuckDB that all sessions share. It holds no rows, and is loaded when the first query needs it. */
public final class DuckDatabase implements AutoCloseable {
    public static final List<ResultColumn> PLAN = List.of(new ResultColumn("QUERY PLAN", BaseType.TEXT.single()));

    private static final int MAX_IDLE_CONNECTIONS = 8;
    private static final long WATCH_MILLIS = 20;
    /** A single value that is generated or returned may take this part of the memory. */
    private static final int VALUES_PER_MEMORY = 16;

    private static final String LOCK = """
            SET GLOBAL integer_division = true; SET GLOBAL default_null_order = 'postgres'; SET GLOBAL TimeZone = 'UTC';
            SET GLOBAL ieee_floating_point_ops = false;
            SET GLOBAL errors_as_json = true; SET GLOBAL disabled_filesystems = 'LocalFileSystem';
            SET allowed_configs = ['search_path', 'jdbc_stream_results', 'max_streaming_buffer_size'];
            SET lock_configuration = true
            """;

    private final ServedTables tables;
    private final long memoryBytes;
    private final PlanCache plans = new PlanCache();
    private final StatementStatistics statistics = new StatementStatistics();
    private final ProjectRelations relations;
    private final Deque<DuckConnection> idle = new ArrayDeque<>();
    private final ScheduledThreadPoolExecutor watcher =
            new ScheduledThreadPoolExecutor(1, Threads.daemonFactory("millrace-sql-watcher"));
    private @Nullable Opened opened;

    private record Opened(Connection database, Catalog catalog) {}

    /** @param memoryBytes what all queries together may take, outside of Java's heap */
    public DuckDatabase(ServedTables tables, long memoryBytes) {
        this(tables, memoryBytes, ProjectRelations.NONE);
    }

    /** The same with the views and sources of a project. */
    public DuckDatabase(ServedTables tables, long memoryBytes, ProjectRelations relations) {
        this.relations = relations;
        this.tables = tables;
        this.memoryBytes = memoryBytes;

        watcher.setRemoveOnCancelPolicy(true);
    }

    public PlanCache plans() {
        return plans;
    }

    public StatementStatistics statistics() {
        return statistics;
    }

    /** It does not load DuckDB. */
    public PrintedQuery print(ReadPlan plan) {
        return plan.print(ScanSql::call, memoryBytes / VALUES_PER_MEMORY);
    }

    public Rows run(
            ReadPlan plan,
            Explain explain,
            ReadEnvironment environment,
            List<ResultColumn> columns,
            QueryContext context) {
        if (!DuckDbLibrary.IS_INSTALLED) {
            throw new SqlFailure(
                    SqlState.SQL_UNAVAILABLE,
                    "this query needs DuckDB, which is not installed",
                    "Run 'millrace install sql' on the server, then start Millrace again.");
        }
        DuckQuery running = new DuckQuery(this, plan, explain, environment, context);
        running.start(columns);
        return running;
    }

    synchronized DuckConnection borrow(List<SystemCatalog.Relation> read) {
        if (watcher.isShutdown()) {
            throw stopping();
        }
        try {
            if (opened == null) {
                opened = open();
            }

            opened.catalog().provide(read);
            return idle.isEmpty() ? new DuckConnection(opened.database()) : idle.pop();
        } catch (SQLException e) {
            throw new IllegalStateException("DuckDB cannot be prepared for a query: " + e.getMessage(), e);
        } catch (LinkageError e) {
            throw new SqlFailure(
                    SqlState.SQL_UNAVAILABLE,
                    "DuckDB cannot be loaded on this machine: " + Objects.requireNonNullElse(e.getCause(), e),
                    "Its library is unpacked into the folder java.io.tmpdir, and must be allowed to run from there.");
        }
    }

    public ProjectRelations relations() {
        return relations;
    }

    /**
     * Has a connection see one version of the project until it is given back, whatever other statements do to the shared catalog.
     *
     * @return the relations that have columns in it
     */
    synchronized Set<String> pinCatalog(ProjectRelations version, DuckConnection connection) throws SQLException {
        if (opened == null || isClosed()) {
            throw stopping();
        }
        opened.catalog().update(tables, version);
        connection.beginSnapshot();
        return opened.catalog().described();
    }

    private Opened open() throws SQLException {
        Properties settings = new Properties();
        settings.setProperty("threads", "1"); // none of its own: a query runs on the thread of its session
        settings.setProperty("memory_limit", memoryBytes + "B");
        settings.setProperty("temp_directory", "");
        // It computes an aggregate below a join, where it can fail for rows that the join removes.
        settings.setProperty("disabled_optimizers", "partial_aggregate_pushdown");
        settings.setProperty(
                "disable_database_invalidation", "true"); // a defect that one query meets must not end all others
        for (String off : List.of(
                "enable_external_access",
                "autoinstall_known_extensions",
                "autoload_known_extensions",
                "allow_community_extensions",
                "allow_persistent_secrets")) {
            settings.setProperty(off, "false");
        }
        Connection database = new DuckDBDriver().connect("jdbc:duckdb:", settings);
        WorkFolder.trackUnpackedLibraries();
        try {

            TableScan.register(database);
            KernelCalls.register(database);
            Catalog catalog = new Catalog(database);
            DuckConnection.execute(database, LOCK);
            return new Opened(database, catalog);
        } catch (SQLException e) {
            database.close();
            throw e;
        }
    }

    synchronized void giveBack(DuckConnection connection) {
        if (watcher.isShutdown() || idle.size() >= MAX_IDLE_CONNECTIONS) {
            connection.close();
        } else {
            idle.push(connection);
        }
    }

    /** Runs a check again and again, on another thread. */
    Future<?> watch(Runnable check) {
        return watcher.scheduleWithFixedDelay(check, WATCH_MILLIS, WATCH_MILLIS, TimeUnit.MILLISECONDS);
    }

    long memoryBytes() {
        return memoryBytes;
    }

    RowPolicies policies() {
        return tables.policies();
    }

    static SqlFailure stopping() {
        return new SqlFailure(SqlState.SQL_UNAVAILABLE, "the server is stopping");
    }

    boolean isClosed() {
        return watcher.isShutdown();
    }

    /** Queries that still run are interrupted, and close their own connections. */
    @Override
    public synchronized void close() {
        watcher.setContinueExistingPeriodicTasksAfterShutdownPolicy(true);
        watcher.shutdown();
        idle.forEach(DuckConnection::close);
        idle.clear();
        try {
            if (opened != null) {
                opened.database().close();
            }
        } catch (SQLException e) {
            // It has nothing that could be lost.
        }
    }
}
