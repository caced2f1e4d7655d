package io.millrace.planner.postgres.value;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Pieces of Flink SQL. */
public final class FlinkText {
    private FlinkText() {}

    public static String quoted(String name) {
        return "`" + name.replace("`", "``") + "`";
    }

    public static String literal(String text) {
        return "'" + text.replace("'", "''") + "'";
    }

    public static String list(Stream<String> elements) {
        return elements.collect(Collectors.joining(", "));
    }

    public static String names(List<String> names) {
        return list(names.stream().map(FlinkText::quoted));
    }

    public static String path(List<String> names) {
        return names.stream().map(FlinkText::quoted).collect(Collectors.joining("."));
    }

    /** The names with a number after those that repeat an earlier one. */
    public static List<String> unique(List<String> names) {
        Set<String> taken = new HashSet<>();
        return names.stream().map(name -> unique(name, taken)).toList();
    }

    /** A name that is not taken yet, and is taken afterward. */
    public static String unique(String name, Set<String> taken) {
        String candidate = name;
        for (int n = 2; !taken.add(candidate); n++) {
            candidate = name + "_" + n;
        }
        return candidate;
    }
}
