package io.millrace.upgrade;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.base.EarlierConditions;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Prints as SQL the conditions that earlier releases stored as lists of comparisons. */
public final class ListedConditions implements EarlierConditions {
    private static final Map<String, String> SYMBOLS =
            Map.of("EQ", "=", "NE", "<>", "LT", "<", "LTE", "<=", "GT", ">", "GTE", ">=");

    @Override
    public String toSql(JsonNode alternatives) {
        return alternatives.isEmpty()
                ? "false"
                : join(
                        alternatives,
                        " OR ",
                        all -> all.isEmpty() ? "true" : join(all, " AND ", ListedConditions::comparison));
    }

    private static String comparison(JsonNode stored) {
        String left = operand(stored.path("left"));
        JsonNode right = stored.path("right");
        String operator = stored.path("operator").asText();
        if (SYMBOLS.containsKey(operator)) {
            return left + " " + SYMBOLS.get(operator) + " " + operand(right);
        }
        return switch (operator) {
            case "NULL" -> left + (right.path("parts").path(0).asBoolean() ? " IS NULL" : " IS NOT NULL");
            case "IN" -> claim(right) + " ? " + left;
            default -> throw new IllegalArgumentException("unknown operator " + operator);
        };
    }

    private static String operand(JsonNode stored) {
        JsonNode first = stored.path("parts").path(0);
        String value = switch (stored.path("kind").asText()) {
            case "COLUMN" -> quoted("\"", first);
            case "CONSTANT" -> quoted("'", first) + "::text";
            case "USER" -> "current_user";
            case "CLAIM" -> "(" + claim(stored) + " #>> '{}')";
            default -> throw new IllegalArgumentException("unknown operand " + stored);
        };
        return value + join(stored.path("casts"), "", ListedConditions::cast);
    }

    private static String cast(JsonNode stored) {
        String modifiers = join(stored.path("modifiers"), ", ", JsonNode::asText);
        return "::" + quoted("\"", stored.path("type")) + (modifiers.isEmpty() ? "" : "(" + modifiers + ")");
    }

    private static String claim(JsonNode operand) {
        return "auth.jwt()" + join(operand.path("parts"), "", field -> " -> " + quoted("'", field));
    }

    private static String quoted(String quote, JsonNode text) {
        return quote + text.asText().replace(quote, quote + quote) + quote;
    }

    private static String join(JsonNode array, String separator, Function<JsonNode, String> print) {
        return array.valueStream().map(print).collect(Collectors.joining(separator));
    }
}
