package io.millrace.sql.duck;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.base.Json;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import java.io.IOException;
import java.sql.SQLException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** DuckDB's errors as clients get them. */
final class DuckErrors {
    /** An error of our own macros, with the name of its state. */
    private static final Pattern RAISED =
            Pattern.compile("(?:Could not convert string ')?millrace ([A-Z_]+): (.*?)(?:' to BOOL.*)?");

    private DuckErrors() {}

    static SqlFailure of(SQLException cause) {
        String text = String.valueOf(cause.getMessage());
        JsonNode error = details(text);
        String[] lines = error.path("exception_message").asText(text).strip().split("\n", 2);
        Matcher raised = RAISED.matcher(lines[0]);
        SqlState named = Stream.of(SqlState.values())
                .filter(state -> raised.matches() && state.name().equals(raised.group(1)))
                .findFirst()
                .orElse(null);
        String message = named == null ? lines[0] : raised.group(2);
        SqlState state =
                named == null ? state(error.path("exception_type").asText(text.split(" Error", 2)[0]), message) : named;
        return state == SqlState.OUT_OF_MEMORY
                ? tooLarge(message)
                : new SqlFailure(state, message, lines.length > 1 ? lines[1].strip() : null);
    }

    static SqlFailure tooLarge(String reason) {
        return new SqlFailure(
                SqlState.OUT_OF_MEMORY,
                "the query needs too much memory: " + reason,
                "Ask for less, or give Millrace a larger heap (-Xmx): queries get a quarter of that on top.");
    }

    private static JsonNode details(String message) {
        try {
            return Json.mapper().readTree(message.substring(Math.max(0, message.indexOf('{'))));
        } catch (IOException e) {
            return Json.mapper().createObjectNode(); // the driver's own errors are plain text
        }
    }

    private static SqlState state(String kind, String message) {
        return switch (kind) {
            case "Conversion" -> SqlState.BAD_TEXT;
            case "Out of Range" -> SqlState.OUT_OF_RANGE;
            case "Out of Memory" -> SqlState.OUT_OF_MEMORY;
            case "Not implemented" -> SqlState.NOT_SUPPORTED;
            case "Parser", "Catalog", "Binder", "INTERNAL", "FATAL" -> SqlState.INTERNAL;
            default -> message.contains("by zero") ? SqlState.DIVISION_BY_ZERO : SqlState.DATA;
        };
    }
}
