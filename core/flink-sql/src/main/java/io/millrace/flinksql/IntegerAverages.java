package io.millrace.flinksql;

import io.millrace.planner.logical.Rewrites;
import io.millrace.planner.text.SqlStatement;
import io.millrace.planner.text.SqlWarning;
import java.util.Collection;
import java.util.Optional;
import java.util.Set;
import org.apache.flink.table.api.internal.TableEnvironmentInternal;

/** Finds the calls of {@code AVG} and of the variances whose result is an integer. */
final class IntegerAverages {

    private static final Set<String> FUNCTIONS =
            Set.of("AVG", "STDDEV", "STDDEV_POP", "STDDEV_SAMP", "VARIANCE", "VAR_POP", "VAR_SAMP");

    private IntegerAverages() {}

    /** None if the statement has no query, or one that is only valid after {@link StatementText} has rewritten it. */
    public static Collection<SqlWarning> in(TableEnvironmentInternal environment, SqlStatement statement) {
        Optional<String> query =
                statement.tokens().stream().anyMatch(token -> FUNCTIONS.stream().anyMatch(token::is))
                        ? StatementText.queryInPlace(statement)
                        : Optional.empty();
        return query.stream()
                .flatMap(text -> Rewrites.of(environment).integerCalls(environment, text).stream())
                .filter(call -> FUNCTIONS.contains(call.function()))
                .distinct()
                .map(call -> warning(statement, call.function(), call.line(), call.column()))
                .toList();
    }

    private static SqlWarning warning(SqlStatement statement, String function, int line, int column) {
        return new SqlWarning(
                SqlWarning.Kind.INTEGER_AVERAGE,
                statement.position(line, column, line, column + function.length() - 1),
                function + " over integers is an integer, so "
                        + (function.equals("AVG") ? "the average of 1 and 2 is 1" : "it is 0 for 1 and 2"),
                "For the fraction, write " + function + "(CAST(... AS DOUBLE)).");
    }
}
