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
import org.duckdb.DuckDBColumnType;
import org.duckdb.DuckDBFunctions;
import org.duckdb.DuckDBLogicalType;
import org.duckdb.DuckDBScalarFunctionBuilder;
import org.jspecify.annotations.Nullable;

/** The scalar functions that macros call and that SQL cannot express. {@link QueryGuard} keeps clients from calling them directly. */
final class JavaFunctions {
    private static final String TOO_LARGE = "millrace: value too large";

    private JavaFunctions() {}

    static void register(Connection connection) throws SQLException {
        KernelCalls.register(connection);
        try (DuckDBScalarFunctionBuilder builder = DuckDBFunctions.scalarFunction()) {
            builder.withName("millrace_format")
                    .withParameters(String.class, Long.class)
                    .withReturnType(String.class)
                    .withFunction(JavaFunctions::format)
                    .register(connection);
        }
        try (DuckDBScalarFunctionBuilder builder = DuckDBFunctions.scalarFunction()) {
            builder.withName("millrace_text")
                    .withParameters(String.class, String.class)
                    .withReturnType(String.class)
                    .withFunction(
                            (String type, @Nullable String text) -> text == null ? null : TextForms.of(type, text))
                    .register(connection);
        }

        for (DuckDBColumnType type : List.of(
                DuckDBColumnType.BOOLEAN,
                DuckDBColumnType.TINYINT,
                DuckDBColumnType.SMALLINT,
                DuckDBColumnType.INTEGER,
                DuckDBColumnType.BIGINT,
                DuckDBColumnType.DOUBLE)) {
            registerSumType(connection, type);
        }
    }

    /** @param request a JSON array of the template and its arguments */
    private static @Nullable String format(String request, Long maxLength) {
        try {
            List<@Nullable String> all = Arrays.asList(Json.mapper().readValue(request, String[].class));
            String template = all.get(0);
            if (template == null) {
                return null;
            }
            FormatTemplate call = new FormatTemplate(template, all.subList(1, all.size()));
            if (call.length() <= maxLength) {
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

    /** Only the type of its result is used: see {@code as_summand}. */
    private static void registerSumType(Connection connection, DuckDBColumnType argument) throws SQLException {
        try (DuckDBScalarFunctionBuilder builder = DuckDBFunctions.scalarFunction();
                DuckDBLogicalType result = argument == DuckDBColumnType.BIGINT
                        ? DuckDBLogicalType.decimal(1, 0)
                        : DuckDBLogicalType.of(
                                argument == DuckDBColumnType.BOOLEAN ? argument : DuckDBColumnType.TINYINT)) {
            builder.withName("millrace_sum_type")
                    .withParameter(argument)
                    .withReturnType(result)
                    .withVectorizedFunction((input, output) -> input.stream().forEach(output::setNull))
                    .register(connection);
        }
    }
}
