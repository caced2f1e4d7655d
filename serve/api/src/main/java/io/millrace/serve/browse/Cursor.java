package io.millrace.serve.browse;

import io.millrace.serve.table.QueryException;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A place in a topic as clients hand it back: an offset for each partition, {@code 0:120,1:98}. */
public final class Cursor {
    private static final Pattern PART = Pattern.compile("(\\d{1,9}):(\\d{1,18})");

    private Cursor() {}

    /** Empty for no text. */
    public static Map<Integer, Long> parse(@Nullable String text) {
        Map<Integer, Long> offsets = new TreeMap<>();
        for (String part : text == null || text.isEmpty() ? new String[0] : text.split(",", -1)) {
            Matcher matcher = PART.matcher(part);
            if (!matcher.matches()) {
                throw new QueryException(
                        "'" + part + "' is not a valid position in a topic.",
                        "Write PARTITION:OFFSET, such as 0:120,1:98.");
            }
            offsets.put(Integer.valueOf(matcher.group(1)), Long.valueOf(matcher.group(2)));
        }
        return offsets;
    }

    static String text(Map<Integer, Long> offsets) {
        return offsets.entrySet().stream()
                .map(entry -> entry.getKey() + ":" + entry.getValue())
                .collect(Collectors.joining(","));
    }
}
