package io.millrace.app.command;

import io.millrace.planner.text.SqlDialect;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The dialect of a command that takes SQL by itself. */
final class DialectOption {
    @Option(
            names = "--dialect",
            paramLabel = "flink|postgres",
            description = "The dialect in which the SQL begins. Default: the project's, else postgres.")
    private @Nullable SqlDialect dialect;

    /** They take the place of the project's. */
    Map<String, String> asVariables() {
        return dialect == null ? Map.of() : Map.of(SqlDialect.KEY, dialect.toString());
    }
}
