package io.millrace.sql.duck;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.millrace.base.Json;
import io.millrace.plan.postgres.FormatTemplate;
import io.millrace.sql.plan.KernelCalls;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;
import org.duckdb.DuckDBFunctions;
import org.duckdb.DuckDBScalarFunctionBuilder;
import org.jspecify.annotations.Nullable;

/** The scalar functions that macros call and that SQL cannot express. {@link QueryGuard} keeps clients from calling them directly. */
final class JavaFunctions {
    private static final String TOO_LARGE =
            "the query needs too much memory: the result of format is far longer than its arguments";

    private JavaFunctions() {}

    static void register(Connection connection) throws SQLException {
        KernelCalls.register(connection);
        try (DuckDBScalarFunctionBuilder builder = DuckDBFunctions.scalarFunction()) {
            builder.withName("millrace_format")
                    .withParameter(String.class)
                    .withReturnType(String.class)
                    .withFunction((String request) -> format(request))
                    .register(connection);
        }
    }

    /** The longest result of {@code format} for a template and arguments of some length. */
    static double maxFormatted(double length) {
        return 3 * length + 100;
    }

    /** @param request a JSON array of the template and its arguments */
    private static @Nullable String format(String request) {
        try {
            List<@Nullable String> all = Arrays.asList(Json.mapper().readValue(request, String[].class));
            String template = all.get(0);
            if (template == null) {
                return null;
            }
            FormatTemplate call = new FormatTemplate(template, all.subList(1, all.size()));
            if (call.length() <= maxFormatted(request.length())) {
                return call.result();
            }
        } catch (JsonProcessingException e) {
            throw new IllegalArgumentException(TOO_LARGE, e);
        } catch (IllegalArgumentException | ArithmeticException e) {
            SqlState state = e instanceof ArithmeticException ? SqlState.OUT_OF_RANGE : SqlState.BAD_SETTING;
            throw new IllegalArgumentException(
                    DuckText.raised(new SqlFailure(state, String.valueOf(e.getMessage()))), e);
        }
        throw new IllegalArgumentException(DuckText.raised(new SqlFailure(SqlState.OUT_OF_MEMORY, TOO_LARGE)));
    }
}
