package io.millrace.planner.postgres.catalog;

import io.millrace.plan.expression.Expression;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.flink.table.types.logical.LogicalType;
import org.jspecify.annotations.Nullable;

/**
 * A function that {@code CREATE FUNCTION … RETURN} has defined, in either dialect.
 *
 * @param body a Flink expression of the result type, in which {@link #placeholder} stands for the arguments
 * @param bound the same over the positions of the parameters; null if only Flink can resolve the body
 */
public record InlineFunction(
        String name,
        List<LogicalType> parameters,
        LogicalType result,
        String body,
        @Nullable Expression bound) {
    private static final Pattern PLACEHOLDER = Pattern.compile("'[^']*+'|`\\$parameter (\\d+)`|`[^`]*+`");

    /** @param index from 0 */
    public static String placeholder(int index) {
        return "`$parameter " + index + "`";
    }

    /** @param arguments Flink expressions of the parameters' types */
    public String expand(List<String> arguments) {
        return PLACEHOLDER
                .matcher(body)
                .replaceAll(found -> Matcher.quoteReplacement(
                        found.group(1) == null ? found.group() : arguments.get(Integer.parseInt(found.group(1)))));
    }
}
