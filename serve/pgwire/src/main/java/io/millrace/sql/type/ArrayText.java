package io.millrace.sql.type;

import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Arrays of one dimension in PostgreSQL's text format: <code>{a,"b c",NULL}</code>. */
public final class ArrayText {
    private static final Pattern BARE = Pattern.compile("(?i)(?!null$)[^{},\"\\\\\\p{javaWhitespace}]+");

    private ArrayText() {}

    public static String write(List<@Nullable String> elements) {
        StringJoiner text = new StringJoiner(",", "{", "}");
        elements.forEach(element -> text.add(writeElement(element)));
        return text.toString();
    }

    public static String writeElement(@Nullable String element) {
        if (element == null) {
            return "NULL";
        }
        return BARE.matcher(element).matches()
                ? element
                : '"' + element.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
    }

    public static List<@Nullable String> read(String array) {
        String text = array.strip();
        if (!text.startsWith("{") || !text.endsWith("}")) {
            throw TextValues.invalid("array", array);
        }
        String inner = text.substring(1, text.length() - 1);
        List<@Nullable String> elements = new ArrayList<>();
        boolean isQuoted = false;
        int start = 0;
        for (int at = 0; at < inner.length(); at++) {
            char c = inner.charAt(at);
            isQuoted ^= c == '"';
            if (c == '\\') {
                at++;
            } else if (c == '{' && !isQuoted) {
                throw new SqlFailure(SqlState.NOT_SUPPORTED, "arrays have one dimension only");
            } else if (c == ',' && !isQuoted) {
                elements.add(element(inner.substring(start, at).strip()));
                start = at + 1;
            }
        }
        if (isQuoted) {
            throw TextValues.invalid("array", array);
        }
        if (!inner.isBlank()) {
            elements.add(element(inner.substring(start).strip()));
        }
        return elements;
    }

    private static @Nullable String element(String text) {
        return text.equalsIgnoreCase("null") ? null : text.replaceAll("(?s)\\\\(.)|\"", "$1");
    }
}
