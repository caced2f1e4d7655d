package io.millrace.app.sqltest;

import io.millrace.planner.text.SqlPosition;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One reason why a test has failed.
 *
 * @param details further lines, such as the missing and surplus rows
 * @param edit makes the test expect what was seen; null if no edit would make it pass
 */
public record Failure(
        SqlPosition position,
        String message,
        List<String> details,
        @Nullable Edit edit) {
    /** Replaces the characters {@code [from, to)} of the test's file. */
    public record Edit(int from, int to, String text) {}

    /** The position and the message, then the indented details. */
    public String render() {
        StringBuilder text = new StringBuilder(position + ": " + message);
        details.forEach(line -> text.append("\n  ").append(line));
        return text.toString();
    }
}
