package io.millrace.sql.duck;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.serve.log.ExactJson;
import io.millrace.sql.table.SessionCaller;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.duckdb.DuckDBFunctions;
import org.duckdb.DuckDBScalarFunctionBuilder;
import org.jspecify.annotations.Nullable;

/** The functions that act on a session, such as {@code nextval}. DuckDB runs a query on the thread of its session, which is how a call finds it. */
public final class SessionCalls {
    private static final ThreadLocal<SessionCaller> HANDLER = new ThreadLocal<>();

    private SessionCalls() {}

    /** For the rest of this thread's life. */
    public static void handleWith(SessionCaller handler) {
        HANDLER.set(handler);
    }

    static void register(Connection connection) throws SQLException {
        try (DuckDBScalarFunctionBuilder builder = DuckDBFunctions.scalarFunction()) {
            builder.withName("millrace_session")
                    .withParameters(String.class, String.class)
                    .withReturnType(String.class)
                    .withVolatile()
                    .withFunction((String function, String arguments) -> call(function, arguments))
                    .register(connection);
        }
    }

    /** @param arguments a JSON array */
    private static @Nullable String call(String function, String arguments) {
        List<@Nullable String> texts = new ArrayList<>();
        for (JsonNode argument : ExactJson.tree(arguments.getBytes(StandardCharsets.UTF_8))) {
            texts.add(argument.isNull() ? null : argument.asText());
        }
        try {
            return Optional.ofNullable(HANDLER.get())
                    .orElseThrow(() ->
                            new SqlFailure(SqlState.NOT_SUPPORTED, function + " is available only on the SQL port"))
                    .call(function, texts);
        } catch (SqlFailure e) {
            throw new IllegalArgumentException(DuckText.raised(e), e);
        }
    }
}
