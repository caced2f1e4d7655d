package io.millrace.connect;

import java.util.List;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.LogicalTypeFamily;
import org.apache.flink.table.types.logical.LogicalTypeRoot;
import org.jspecify.annotations.Nullable;

/**
 * How the parts of a key become one text. Different keys give the same text only if they have characters of a separator.
 *
 * @param separators what stands between the parts
 * @param escapes whether those characters, and the backslash, get a backslash before them
 */
public record JoinedKeys(List<String> separators, boolean escapes) {
    /** @param option the one that asks for the escaped form */
    public static JoinedKeys read(TableOptions options, ConfigOption<Boolean> option, List<String> separators) {
        boolean escapes = options.get(option);
        if (escapes && separators.stream().anyMatch(text -> text.isEmpty() || text.contains("\\"))) {
            throw options.wrong(
                    "'" + option.key() + "' needs a separator without a backslash between the parts of a key",
                    "Use one such as ':'.");
        }
        return new JoinedKeys(separators, escapes);
    }

    public String join(List<String> parts) {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < parts.size(); i++) {
            text.append(i == 0 ? "" : separators.get(i - 1));
            if (escapes) {
                parts.get(i)
                        .codePoints()
                        .forEach(each -> text.append(each == '\\' || isOfSeparator(each) ? "\\" : "")
                                .appendCodePoint(each));
            } else {
                text.append(parts.get(i));
            }
        }
        return text.toString();
    }

    /** Whether keys of these types can collide at all. Beside a single text, a separator that no number has can always be found. */
    public boolean mayCollide(List<LogicalType> types) {
        long texts = types.stream()
                .filter(type -> !type.is(LogicalTypeFamily.NUMERIC)
                        && !type.isAnyOf(LogicalTypeRoot.BOOLEAN, LogicalTypeRoot.DATE))
                .count();
        return !escapes && (texts > 1 || separators.stream().anyMatch(text -> text.matches("[\\p{Alnum}.+-]*")));
    }

    /** What tells a key from the others with its text: the lengths of its parts. Null if there can be no other. */
    public @Nullable String distinction(List<String> parts) {
        return separators.contains("")
                        || parts.stream().flatMapToInt(String::codePoints).anyMatch(this::isOfSeparator)
                ? parts.stream().map(String::length).toList().toString()
                : null;
    }

    private boolean isOfSeparator(int codePoint) {
        for (String separator : separators) {
            if (separator.indexOf(codePoint) >= 0) {
                return true;
            }
        }
        return false;
    }
}
