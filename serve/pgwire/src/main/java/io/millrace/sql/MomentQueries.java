package io.millrace.sql;

import static io.millrace.optimizer.logical.Lists.map;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.base.SearchPath;
import io.millrace.planner.postgres.syntax.Query;
import io.millrace.serve.table.TableColumn;
import io.millrace.serve.table.TableMoment;
import io.millrace.sql.duck.DuckDatabase;
import io.millrace.sql.duck.QueryContext;
import io.millrace.sql.exec.Explain;
import io.millrace.sql.exec.ReadEnvironment;
import io.millrace.sql.exec.ReadPlan;
import io.millrace.sql.plan.QuerySyntax;
import io.millrace.sql.plan.ReadCatalog;
import io.millrace.sql.plan.UnprintableException;
import io.millrace.sql.table.Cancellation;
import io.millrace.sql.table.Overlay;
import io.millrace.sql.table.Rows;
import io.millrace.sql.table.SessionCaller;
import io.millrace.sql.table.TableRights;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import io.millrace.sql.type.JsonValues;
import io.millrace.sql.type.ResultColumn;
import io.millrace.sql.type.SqlType;
import io.millrace.sql.wire.WireServer;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import java.util.function.Function;

/** Runs the server's own queries in DuckDB, over given moments of served tables. Thread-safe. */
public final class MomentQueries {
    private final DuckDatabase database;

    MomentQueries(DuckDatabase database) {
        this.database = database;
    }

    /**
     * Passes on each row of a query as a JSON object, on another thread. Equal numbers have the same text.
     *
     * @param columns those that the result must have, by position
     * @throws SqlFailure if DuckDB is not installed, or the query has other types or needs the clock, a session or the engine
     */
    public void run(
            Query query, ZoneId zone, Map<String, TableMoment> tables, List<TableColumn> columns, Consumer<byte[]> rows)
            throws InterruptedException {
        Cancellation cancellation = new Cancellation(() -> {});
        QueryContext context = new QueryContext(
                tables,
                Overlay.Provider.NONE,
                TableRights.ALL,
                table -> false,
                Map.of(),
                zone,
                0,
                cancellation,
                warning -> {
                    throw new SqlFailure(SqlState.NOT_SUPPORTED, warning);
                },
                Instant.now(),
                null,
                database.relations().pinned());
        CompletableFuture<Void> done = CompletableFuture.runAsync(
                () -> read(query, context, columns, rows), task -> WireServer.start("millrace-sql-verify", task));
        try {
            done.get();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RuntimeException failure ? failure : new IllegalStateException(e);
        } catch (InterruptedException e) {
            cancellation.cancel();
            done.exceptionally(canceled -> null).join(); // the caller may close what receives the rows
            throw e;
        }
    }

    private Rows start(Query query, QueryContext context, List<TableColumn> columns) {
        Function<String, Optional<TableMoment>> tables =
                name -> Optional.ofNullable(context.tables().get(name));
        ReadCatalog catalog = new ReadCatalog(
                context.relations().definitions(),
                name -> tables.apply(name).map(TableMoment::descriptor),
                SearchPath.DEFAULT,
                context.transactionStart().atZone(context.zone()));
        ReadPlan plan = new ReadPlan(new QuerySyntax(query), catalog, List.of(), false, tables);
        if (!plan.isReusable()
                || !map(plan.columns(), ResultColumn::type)
                        .equals(map(columns, column -> SqlType.of(column.resolved())))) {
            throw new SqlFailure(
                    SqlState.NOT_SUPPORTED, "the query reads the clock, or has other types than " + columns);
        }
        SessionCaller session = (function, arguments) -> {
            throw new SqlFailure(SqlState.NOT_SUPPORTED, function + " needs a session");
        };
        ReadEnvironment environment = ReadEnvironment.of(session);
        try {
            return database.run(plan, Explain.NO, environment, plan.columns(), context);
        } catch (UnprintableException e) {
            throw new SqlFailure(SqlState.NOT_SUPPORTED, String.valueOf(e.getMessage()));
        }
    }

    private void read(Query query, QueryContext context, List<TableColumn> columns, Consumer<byte[]> rows) {
        try (Rows result = start(query, context, columns)) {
            for (Object[] values = result.next(); values != null; values = result.next()) {
                ObjectNode row = JsonNodeFactory.instance.objectNode();
                for (int i = 0; i < values.length; i++) {
                    row.set(
                            columns.get(i).name(),
                            JsonValues.write(
                                    values[i] instanceof BigDecimal decimal
                                            ? decimal.stripTrailingZeros()
                                            : values[i]));
                }
                rows.accept(row.toString().getBytes(StandardCharsets.UTF_8));
            }
        }
    }
}
