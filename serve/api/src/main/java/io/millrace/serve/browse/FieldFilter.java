package io.millrace.serve.browse;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.serve.log.ExactJson;
import io.millrace.serve.table.QueryException;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Conditions on the fields of events that are JSON: {@code amount > 100 and customer.city = 'New York'}. */
public final class FieldFilter {
    private static final Pattern CONDITION = Pattern.compile(
            "(?i)\\s*+([^\\s<>=!']++)\\s*+(<=|>=|!=|<>|=|<|>)\\s*+(?:'((?:[^']++|'')*+)'|([^\\s'\"=]++))(?:\\s++and\\s++(?=\\S)|\\s*+$)");
    private static final Pattern NUMBER = Pattern.compile("-?\\d{1,40}(\\.\\d{1,40})?");

    private final List<Condition> conditions = new ArrayList<>();

    private record Condition(String pointer, String comparison, String value, boolean isQuoted) {
        boolean holds(JsonNode event) {
            JsonNode field = event.at(pointer);
            boolean isNull = field.isNull() || field.isMissingNode();
            if (!isQuoted && value.equalsIgnoreCase("null")) {
                return isNull == comparison.equals("=");
            }
            String text = ExactJson.text(field);
            boolean wantsNumber = !isQuoted && NUMBER.matcher(value).matches();
            if (isNull
                    || (wantsNumber
                            && !field.isNumber()
                            && !NUMBER.matcher(text).matches())) {
                return !isNull && comparison.equals("<>");
            }
            int order = wantsNumber ? new BigDecimal(text).compareTo(new BigDecimal(value)) : text.compareTo(value);
            return comparison.contains(order < 0 ? "<" : order > 0 ? ">" : "=");
        }
    }

    /** @throws QueryException if the text is not such conditions; an empty one lets all pass */
    public FieldFilter(String text) {
        Matcher matcher = CONDITION.matcher(text);
        for (int at = 0; at < text.length() && !text.isBlank(); at = matcher.end()) {
            if (!matcher.region(at, text.length()).lookingAt()) {
                throw new QueryException(
                        "The filter cannot be parsed at: " + text.substring(at),
                        "Write it like this: amount > 100 and customer.city = 'New York'");
            }
            String quoted = matcher.group(3);
            String pointer =
                    "/" + matcher.group(1).replace("~", "~0").replace("/", "~1").replace('.', '/');
            conditions.add(new Condition(
                    pointer,
                    matcher.group(2).replace("!=", "<>"),
                    quoted == null ? matcher.group(4) : quoted.replace("''", "'"),
                    quoted != null));
        }
    }

    public boolean passes(@Nullable Shown value) {
        if (conditions.isEmpty()) {
            return true;
        }
        JsonNode event = ExactJson.tree(value == null ? null : value.text().getBytes(UTF_8));
        return event.isContainerNode() && conditions.stream().allMatch(condition -> condition.holds(event));
    }
}
