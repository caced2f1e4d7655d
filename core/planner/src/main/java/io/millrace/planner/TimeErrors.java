package io.millrace.planner;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Windows and the like over a column without a watermark: what is missing is in the statement that made the table. */
final class TimeErrors {
    private static final Pattern NO_TIME_ATTRIBUTE = Pattern.compile(
            "(?i)timecol is a time attribute|defined (over|on) a time attribute|\\browtime or proctime\\b");
    private static final Pattern DESCRIPTOR = Pattern.compile("DESCRIPTOR\\((?:_UTF-16LE)?'([^']+)'\\)");

    private TimeErrors() {}

    static Optional<SqlError> translate(List<String> messages, SqlStatement statement, Throwable failure) {
        return messages.stream()
                .filter(message -> NO_TIME_ATTRIBUTE.matcher(message).find())
                .reduce((outer, deeper) -> deeper)
                .map(message -> error(message, column(messages, statement), statement, failure));
    }

    private static SqlError error(
            String message, @Nullable SqlToken column, SqlStatement statement, Throwable failure) {
        String name = column == null ? "ordered_at" : column.value();
        return ErrorTranslation.at(
                statement,
                column == null ? statement.tokens().get(0) : column,
                column == null
                        ? ErrorTranslation.withoutStop(message)
                        : "Column '" + name + "' has no watermark here, and a window needs one",
                "Declare it among the columns of the table: WATERMARK FOR `" + name + "` AS `" + name
                        + "` - INTERVAL '5' SECOND, if rows come up to 5 seconds late. Expressions, joins and GROUP BY in between"
                        + " do not pass it on.",
                failure);
    }

    private static @Nullable SqlToken column(List<String> messages, SqlStatement statement) {
        return messages.stream()
                .flatMap(message -> DESCRIPTOR.matcher(message).results())
                .flatMap(found -> statement.identifier(found.group(1)).stream())
                .findFirst()
                .orElse(null);
    }
}
