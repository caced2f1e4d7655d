package io.millrace.sql;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.util.RawValue;
import io.millrace.base.SearchPath;
import io.millrace.plan.postgres.TextType;
import io.millrace.planner.postgres.lexer.Token;
import io.millrace.serve.http.ApiException;
import io.millrace.serve.http.SqlQueries;
import io.millrace.serve.table.ServedTables;
import io.millrace.sql.duck.DuckDatabase;
import io.millrace.sql.edit.ProjectEdits;
import io.millrace.sql.session.Prepared;
import io.millrace.sql.session.Session;
import io.millrace.sql.session.Settings;
import io.millrace.sql.table.Cancellation;
import io.millrace.sql.table.Rows;
import io.millrace.sql.table.ServerRoles;
import io.millrace.sql.table.TableRights;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import io.millrace.sql.text.Statements;
import io.millrace.sql.type.BaseType;
import io.millrace.sql.type.JsonValues;
import io.millrace.sql.type.ResultColumn;
import io.millrace.sql.wire.WireServer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** Runs the statement of an HTTP request in a session of its own. */
final class HttpQueries implements SqlQueries {
    private static final String TIMEOUT = "30s";
    private static final long MAX_ANSWER_CHARACTERS = 16 << 20;

    private final ServedTables tables;
    private final DuckDatabase database;
    private final @Nullable ProjectEdits project;

    HttpQueries(ServedTables tables, DuckDatabase database, @Nullable ProjectEdits project) {
        this.tables = tables;
        this.database = database;
        this.project = project;
    }

    @Override
    public Answer answer(Query query, int limit) {
        return execute(query, (session, rows) -> collect(rows, limit, session));
    }

    @Override
    public void stream(Query query, Receiver receiver) {
        var unused = execute(query, (session, rows) -> {
            receiver.start(columns(rows), session.takeWarnings());
            for (Object[] row = rows.next(); row != null; row = rows.next()) {
                receiver.row(json(row, rows.columns()));
                session.startClock();
            }
            return true;
        });
    }

    private <T> T execute(Query query, BiFunction<Session, Rows, T> reader) {
        try {
            return CompletableFuture.supplyAsync(
                            () -> run(query, reader), task -> WireServer.start("millrace-sql-http", task))
                    .join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof SqlFailure failure) {
                throw refusal(project != null && project.isStarting() ? failure.duringStart() : failure, query.sql());
            }
            throw e.getCause() instanceof ApiException refused ? refused : e;
        }
    }

    private <T> T run(Query query, BiFunction<Session, Rows, T> reader) {
        NamedParameters parameters = new NamedParameters(query.parameters());
        List<List<Token>> statements = Statements.of(query.sql(), parameters);
        if (statements.size() != 1) {
            throw new SqlFailure(SqlState.SYNTAX, "a request has one statement, not " + statements.size());
        }
        Settings settings = Settings.of("millrace")
                .in(database.relations())
                .with("statement_timeout", TIMEOUT)
                .with(Settings.READ_YOUR_WRITES, query.includeAcknowledged() ? "on" : "off");
        if (query.searchPath() != null) {
            settings = settings.with(SearchPath.SETTING, query.searchPath());
        }
        try (Session session = new Session(
                tables,
                new TableRights(query::rights, new ServerRoles(tables, null, null, "")),
                database,
                settings,
                0,
                new Cancellation(() -> {}))) {
            session.attach(
                    () -> {
                        throw new SqlFailure(SqlState.NOT_SUPPORTED, "other sessions are known only on the SQL port");
                    },
                    query.rights()::isOperator);
            Prepared statement = session.prepare(statements.get(0), parameters.declaredTypes());
            if (!statement.givesRows() || statements.get(0).get(0).is("subscribe")) {
                throw new SqlFailure(
                        SqlState.NOT_SUPPORTED,
                        "only queries are answered over HTTP",
                        "Connect to the PostgreSQL port for this statement.");
            }
            try (Rows rows = session.run(statement, parameters.values(statement.parameterTypes()))) {
                return reader.apply(session, rows);
            }
        }
    }

    private static Answer collect(Rows rows, int limit, Session session) {
        List<JsonNode> all = new ArrayList<>();
        long characters = 0;
        Object[] row = rows.next();
        for (; row != null && all.size() < limit && characters < MAX_ANSWER_CHARACTERS; row = rows.next()) {
            String text = json(row, rows.columns());
            characters += text.length();
            all.add(JsonValues.write(new RawValue(text)));
        }
        return new Answer(columns(rows), all, row != null, session.takeWarnings());
    }

    private static List<Column> columns(Rows rows) {
        return rows.columns().stream()
                .map(column -> new Column(column.name(), column.type().sqlName()))
                .toList();
    }

    private static String json(Object[] row, List<ResultColumn> columns) {
        for (int i = 0; i < row.length; i++) {
            BaseType type = columns.get(i).type().base();
            row[i] = type == BaseType.JSON || type == BaseType.JSONB ? nested(row[i]) : row[i];
        }
        return JsonValues.write(Arrays.asList(row)).toString();
    }

    private static @Nullable Object nested(@Nullable Object value) {
        if (value instanceof List<?> array) {
            return array.stream().map(HttpQueries::nested).toList();
        }
        return value instanceof String json ? new RawValue(TextType.asJson(json)) : value;
    }

    private static RuntimeException refusal(SqlFailure failure, String sql) {
        int status = switch (failure.state()) {
            case SQL_UNAVAILABLE, OUT_OF_MEMORY, TABLE_CHANGED -> 503;
            case CANCELED -> 504;
            case INTERNAL -> 500;
            default -> 400;
        };
        String message = String.valueOf(failure.getMessage());
        if (failure.offset() >= 0) {
            String[] lines = sql.substring(0, failure.offset()).split("\n", -1);
            message = "Line " + lines.length + ", column " + (lines[lines.length - 1].length() + 1) + ": " + message;
        }
        return SqlQueries.failure(
                status,
                failure.state().name().toLowerCase(Locale.ROOT),
                message,
                Objects.requireNonNullElse(failure.hint(), "Queries are in PostgreSQL's dialect."));
    }
}
