package io.millrace.app.check;

import io.millrace.data.MillraceException;
import io.millrace.planner.text.SqlError;
import io.millrace.planner.text.SqlPosition;
import java.util.Comparator;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An error or a warning at a place in a file.
 *
 * @param hint what to do about it; may be empty
 */
public record Diagnostic(SqlPosition position, boolean isError, String message, String hint) {
    /** By file, then by place. */
    public static final Comparator<Diagnostic> ORDER = Comparator.comparing(
                    (Diagnostic each) -> each.position().file())
            .thenComparingInt(each -> each.position().offset());

    /** @param fallback the place of an error that has none of its own */
    public static Diagnostic error(MillraceException error, SqlPosition fallback) {
        return error instanceof SqlError placed
                ? error(placed)
                : new Diagnostic(
                        fallback,
                        true,
                        String.valueOf(error.getMessage()),
                        Objects.requireNonNullElse(error.hint(), ""));
    }

    public static Diagnostic error(SqlError error) {
        return new Diagnostic(error.position(), true, error.reason(), Objects.requireNonNullElse(error.hint(), ""));
    }

    /** @param message starts with {@code file: } or {@code file:line:column: } */
    public static Diagnostic errorIn(String file, String message, String hint) {
        Matcher place =
                Pattern.compile(Pattern.quote(file) + "(?::(\\d+):(\\d+))?: ").matcher(message);
        if (!place.lookingAt()) {
            return new Diagnostic(startOf(file), true, message, hint);
        }
        SqlPosition position = place.group(1) == null
                ? startOf(file)
                : new SqlPosition(file, 0, Integer.parseInt(place.group(1)), Integer.parseInt(place.group(2)), 1);
        return new Diagnostic(position, true, message.substring(place.end()), hint);
    }

    /** The beginning of a file, for what concerns all of it. */
    public static SqlPosition startOf(String file) {
        return new SqlPosition(file, 0, 1, 1, 1);
    }

    /** One line: {@code file:line:column: error: message. Hint.} */
    public String render() {
        String text = hint.isEmpty() ? message : message.replaceFirst("(?<![.?])$", ".") + " " + hint;
        return position + (isError ? ": error: " : ": warning: ") + text.replaceAll("\\s*\\R\\s*", " ");
    }
}
