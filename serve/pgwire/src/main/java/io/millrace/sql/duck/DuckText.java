package io.millrace.sql.duck;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.base.Json;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import io.millrace.sql.text.Token;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.BiFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** A query as DuckDB gets it, and the way back from DuckDB's errors to the client's text. */
final class DuckText {

    /** An error of our own macros and functions, with the name of its state. */
    private static final Pattern RAISED =
            Pattern.compile("(?:java\\S+: |Could not convert string ')?millrace ([A-Z_]+): (.*?)(?:' to BOOL.*)?");

    private final List<Token> tokens;

    /** Where each token ends in the bytes of {@link #sql}; empty until it is needed. */
    private long[] ends = {};

    DuckText(List<Token> tokens) {
        this.tokens = tokens;
    }

    String sql() {
        return tokens.stream().map(Token::sql).collect(Collectors.joining(" "));
    }

    DuckText between(String before, String after) {
        List<Token> all = new ArrayList<>(tokens);
        all.add(0, tokens.get(0).as(before));
        all.add(tokens.get(0).as(after));
        return new DuckText(all);
    }

    /** The place in the client's text of a byte of {@link #sql}; -1 for -1. */
    int offsetOf(long position) {
        if (ends.length == 0) {
            ends = tokens.stream()
                    .mapToLong(token -> token.sql().getBytes(StandardCharsets.UTF_8).length + 1L)
                    .toArray();
            for (int i = 1; i < ends.length; i++) {
                ends[i] += ends[i - 1];
            }
        }
        int found = Arrays.binarySearch(ends, position);
        int token = found < 0 ? -found - 1 : found + 1;
        return position < 0 || token == ends.length ? -1 : tokens.get(token).offset();
    }

    /** The message with which a function gets a failure through DuckDB. */
    static String raised(SqlFailure failure) {
        return "millrace " + failure.state() + ": " + failure.getMessage();
    }

    /** @param unknown makes the failure for the name of a table that DuckDB does not have, and its offset */
    SqlFailure failure(SQLException cause, BiFunction<String, Integer, SqlFailure> unknown) {
        String text = String.valueOf(cause.getMessage());
        JsonNode error = details(text);
        String[] lines = error.path("exception_message").asText(text).strip().split("\n", 2);
        int offset = offsetOf(error.path("position").asLong(-1));

        Matcher raised = RAISED.matcher(lines[0]);
        if (raised.matches()) {
            for (SqlState named : SqlState.values()) {
                if (named.name().equals(raised.group(1))) {
                    return new SqlFailure(named, raised.group(2), null, offset);
                }
            }
        }
        SqlState state = state(
                error.path("exception_type").asText(text.split(" Error", 2)[0]), lines[0].toLowerCase(Locale.ROOT));
        return switch (state) {
            case UNKNOWN_TABLE -> unknown.apply(error.path("name").asText(), offset);
            case NOT_ALLOWED -> QueryGuard.refused("reading files", offset);
            case OUT_OF_MEMORY ->
                new SqlFailure(
                        state,
                        "queries have used up their memory: " + lines[0],
                        "Ask for less, or give Millrace a larger heap (-Xmx): queries get a quarter of that on top.");
            default -> new SqlFailure(state, lines[0], lines.length > 1 ? lines[1].strip() : null, offset);
        };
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
            case "Parser", "Syntax" -> SqlState.SYNTAX;
            case "Catalog" ->
                message.startsWith("table with name") ? SqlState.UNKNOWN_TABLE : SqlState.UNKNOWN_FUNCTION;
            case "Binder" ->
                message.startsWith("referenced column") || message.contains("column named")
                        ? SqlState.UNKNOWN_COLUMN
                        : SqlState.MALFORMED_QUERY;
            case "Conversion" -> SqlState.BAD_TEXT;
            case "Out of Range" -> SqlState.OUT_OF_RANGE;
            case "Out of Memory" -> SqlState.OUT_OF_MEMORY;
            case "Permission" -> SqlState.NOT_ALLOWED;
            case "Not implemented" -> SqlState.NOT_SUPPORTED;
            case "INTERNAL", "FATAL" -> SqlState.INTERNAL;
            default -> message.contains("by zero") ? SqlState.DIVISION_BY_ZERO : SqlState.DATA;
        };
    }
}
