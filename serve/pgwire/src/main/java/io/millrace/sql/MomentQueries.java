package io.millrace.sql;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.serve.table.TableMoment;
import io.millrace.sql.duck.DuckDatabase;
import io.millrace.sql.duck.QueryContext;
import io.millrace.sql.table.Cancellation;
import io.millrace.sql.table.Overlay;
import io.millrace.sql.table.Rows;
import io.millrace.sql.table.TableRights;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import io.millrace.sql.text.Statements;
import io.millrace.sql.text.Token;
import io.millrace.sql.text.Tokens;
import io.millrace.sql.type.JsonValues;
import io.millrace.sql.wire.WireServer;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;

/** Runs the server's own queries in DuckDB, over given moments of served tables. Thread-safe. */
public final class MomentQueries {
    private final DuckDatabase database;

    MomentQueries(DuckDatabase database) {
        this.database = database;
    }

    /**
     * Passes on each row of a query as a JSON object, on another thread. Equal numbers have the same text, whatever their types.
     *
     * @param names for the columns of the result, by position
     * @throws SqlFailure if DuckDB is not installed or cannot answer
     */
    public void run(String query, Map<String, TableMoment> tables, List<String> names, Consumer<byte[]> rows)
            throws InterruptedException {
        Cancellation cancellation = new Cancellation(() -> {});
        QueryContext context = new QueryContext(
                tables,
                Overlay.Provider.NONE,
                TableRights.ALL,
                table -> false,
                Map.of(),
                ZoneId.of(database.relations().timeZone()),
                0,
                cancellation,
                warning -> {
                    throw new SqlFailure(SqlState.NOT_SUPPORTED, warning);
                },
                Instant.now(),
                null,
                database.relations().pinned());
        CompletableFuture<Void> done = CompletableFuture.runAsync(
                () -> read(query, context, names, rows), task -> WireServer.start("millrace-sql-verify", task));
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

    private static List<Token> withoutSchema(List<Token> query) {
        List<Token> rest = new ArrayList<>();
        for (Tokens in = new Tokens(query); !in.isAtEnd(); ) {
            if (!in.take("public", ".")) {
                rest.add(in.next());
            }
        }
        return rest;
    }

    private void read(String query, QueryContext context, List<String> names, Consumer<byte[]> rows) {
        try (Rows result =
                database.runUnplanned(withoutSchema(Statements.of(query).getFirst()), context)) {
            if (result.columns().size() != names.size()) {
                throw new SqlFailure(SqlState.NOT_SUPPORTED, "the query does not have the columns " + names);
            }
            for (Object[] values = result.next(); values != null; values = result.next()) {
                ObjectNode row = JsonNodeFactory.instance.objectNode();
                for (int i = 0; i < values.length; i++) {
                    row.set(
                            names.get(i),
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
