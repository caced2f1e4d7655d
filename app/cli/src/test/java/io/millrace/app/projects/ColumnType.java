package io.millrace.app.projects;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.serve.log.ExactJson;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.format.DateTimeParseException;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A type of a database, with values of it. Values are compared as canonical text, which is derived from the database's own text on one
 * side and from a served table's JSON on the other, without any code of the connectors.
 *
 * @param declared the type in Millrace
 * @param read the expression that gives a value as text, with {@code %s} for the column
 * @param edges literals of values that are likely to go wrong
 * @param any gives literals of other values
 */
record ColumnType(String sql, String declared, String read, List<String> edges, Function<Random, String> any) {
    private static final int LONGEST_TEXT = 120;

    /** @param literal of the key with a number; different numbers give different keys */
    record Key(ColumnType type, IntFunction<String> literal) {}

    /** @param edges literals, separated by {@code " | "} */
    static ColumnType of(String sql, String declared, String read, String edges) {
        List<String> literals = List.of(edges.split(" \\| "));
        return new ColumnType(sql, declared, read, literals, random -> literals.get(random.nextInt(literals.size())));
    }

    ColumnType or(Function<Random, String> others) {
        return new ColumnType(
                sql, declared, read, edges, random -> (random.nextInt(3) == 0 ? any : others).apply(random));
    }

    ColumnType readAs(String expression) {
        return new ColumnType(sql, declared, expression, edges, any);
    }

    Key key(IntFunction<String> literal) {
        return new Key(this, literal);
    }

    String ofDatabase(@Nullable String text) {
        return text != null && declared.startsWith("ARRAY")
                ? ofJson(ExactJson.tree(text.getBytes(StandardCharsets.UTF_8)))
                : canonical(declared, text);
    }

    String ofJson(JsonNode value) {
        return canonical(declared, value);
    }

    private static String canonical(String type, JsonNode value) {
        if (value.isArray() && type.startsWith("ARRAY")) {
            String element = type.substring("ARRAY<".length(), type.length() - 1);
            return abridged(value.valueStream()
                    .map(each -> canonical(element, each))
                    .collect(Collectors.joining(", ", "[", "]")));
        }
        return canonical(type, value.isNull() || value.isMissingNode() ? null : ExactJson.text(value));
    }

    private static String canonical(String type, @Nullable String text) {
        if (text == null) {
            return "NULL";
        }
        return switch (type.replaceFirst("\\(.*", "")) {
            case "BOOLEAN" -> Boolean.toString(!List.of("0", "f", "false").contains(text));
            case "TINYINT", "SMALLINT", "INT", "BIGINT", "DECIMAL" ->
                new BigDecimal(text).stripTrailingZeros().toPlainString();
            case "FLOAT" -> Float.toString(Float.parseFloat(text));
            case "DOUBLE" -> Double.toString(Double.parseDouble(text));
            case "BYTES" ->
                abridged(
                        text.startsWith("\\x")
                                ? "x" + HexFormat.of().formatHex(HexFormat.of().parseHex(text, 2, text.length()))
                                : "x"
                                        + HexFormat.of()
                                                .formatHex(Base64.getDecoder().decode(text)));
            case "TIME" -> LocalTime.parse(text).toString();
            case "DATE" -> timestamp(text).replaceFirst("T.*", "");
            case "TIMESTAMP", "TIMESTAMP_LTZ" -> timestamp(text);
            default -> abridged("'" + text + "'");
        };
    }

    /** With what docs/reference/connectors/cdc.md says about dates that do not exist. Instants are read in UTC. */
    private static String timestamp(String text) {
        if (text.endsWith("infinity")) {
            return text;
        }
        String local = text.replace(' ', 'T').replaceFirst("(Z|\\+00(:00)?)$", "");
        try {
            return (local.contains("T")
                            ? LocalDateTime.parse(local)
                            : LocalDate.parse(local).atStartOfDay())
                    .toString();
        } catch (DateTimeParseException e) {
            return text.matches("\\d{4}-\\d\\d-\\d\\d( [\\d:.]+)?") ? "NULL" : text;
        }
    }

    private static String abridged(String text) {
        return text.length() <= LONGEST_TEXT
                ? text
                : text.substring(0, LONGEST_TEXT / 2) + "... (" + text.length() + " characters, "
                        + UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8)) + ")";
    }
}
