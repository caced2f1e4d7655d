package io.millrace.plan.postgres;

import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The text of an array of one dimension, such as <code>{1,NULL,"a b"}</code>. */
public final class ArrayText {
    private static final Pattern ELEMENT = Pattern.compile(
            "\\s*+(?:\"((?:[^\"\\\\]++|\\\\.)*+)\"\\s*+|((?:[^\"\\\\{},]++|\\\\.)++))(,|}$)", Pattern.DOTALL);
    private static final Pattern NEEDS_QUOTES = Pattern.compile("[\\s\"\\\\{},]|\\A(?i:null|)\\z");

    private ArrayText() {}

    /** @throws IllegalArgumentException if it is malformed */
    public static List<@Nullable Object> parse(String text, Function<String, Object> parser) {
        String array = text.strip();
        List<@Nullable Object> elements = new ArrayList<>();
        if (array.matches("\\{\\s*}")) {
            return elements;
        }
        Matcher element = ELEMENT.matcher(array);
        int at = 1;
        do {
            if (!array.startsWith("{") || !element.region(at, array.length()).lookingAt()) {
                throw ConversionKernels.invalid("array", text);
            }
            String written = element.group(1) != null
                    ? element.group(1)
                    : element.group(2).stripTrailing();
            boolean isNull = element.group(1) == null && written.equalsIgnoreCase("null");
            elements.add(isNull ? null : parser.apply(written.replaceAll("(?s)\\\\(.)", "$1")));
            at = element.end();
        } while (element.group(3).equals(","));
        return elements;
    }

    public static String print(List<?> elements, Function<Object, String> printer) {
        StringJoiner text = new StringJoiner(",", "{", "}");
        for (Object element : elements) {
            String written = element == null ? "NULL" : printer.apply(element);
            boolean isQuoted = element != null && NEEDS_QUOTES.matcher(written).find();
            text.add(isQuoted ? '"' + written.replace("\\", "\\\\").replace("\"", "\\\"") + '"' : written);
        }
        return text.toString();
    }
}
