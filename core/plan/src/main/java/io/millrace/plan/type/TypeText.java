package io.millrace.plan.type;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.apache.flink.table.api.ValidationException;
import org.apache.flink.table.catalog.UnresolvedIdentifier;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.UnresolvedUserDefinedType;
import org.apache.flink.table.types.logical.utils.LogicalTypeParser;

/** Reads the texts by which stored tables and scripts declare the types of their columns. Thread-safe. */
public final class TypeText {
    /** What Flink prints and cannot parse: the mark of a time attribute, and the length of an empty literal. */
    private static final Pattern TIME_ATTRIBUTE = Pattern.compile(" \\*(ROW|PROC)TIME\\*");

    private static final Pattern EMPTY = Pattern.compile("\\b(?:VAR)?(CHAR|BINARY)\\(0\\)");

    private static final int MAX_CACHED = 4_096;
    private static final Map<String, LogicalType> CACHE = new ConcurrentHashMap<>();

    private TypeText() {}

    /**
     * The type with its constraints. One that cannot be read without a user's classes is unresolved, and so of {@link Kind#OTHER}.
     *
     * @param text as Flink prints it, such as {@code DECIMAL(10, 2) NOT NULL}
     */
    public static LogicalType parse(String text) {
        LogicalType type = CACHE.get(text);
        if (type == null) {
            if (CACHE.size() >= MAX_CACHED) {
                CACHE.clear();
            }
            type = read(text);
            CACHE.put(text, type);
        }
        return type;
    }

    private static LogicalType read(String text) {
        String plain = EMPTY.matcher(TIME_ATTRIBUTE.matcher(text).replaceAll(""))
                .replaceAll("VAR$1(" + Integer.MAX_VALUE + ")");
        try {
            return LogicalTypeParser.parse(plain, ClassLoader.getPlatformClassLoader());
        } catch (ValidationException e) {
            return new UnresolvedUserDefinedType(!text.endsWith(" NOT NULL"), UnresolvedIdentifier.of("unknown"));
        }
    }
}
