package io.millrace.app.pipeline;

import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.result.PlannedTable;
import io.millrace.planner.text.Script;
import io.millrace.planner.text.SqlDialect;
import io.millrace.planner.text.SqlStatement;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The statements of a script that declare the served tables it reads. They change with the writers of those tables. */
public final class InputDeclarations {
    /** Quoted text, or an operator, number or prefixed string of Flink's dialect that the stored SQL has as several tokens. */
    private static final Pattern SPLIT = Pattern.compile(
            "('[^']*+'|`[^`]*+`)|< >|[<>!] =|= >|\\| \\|"
                    + "|(?<![\\w$])(?:\\d+ \\.(?: \\d+)?|\\. \\d+|\\d+)(?:[eE] [+-] \\d+)?|(?<![\\w$])(?:[xXnN]|[uU] &|_UTF\\w+) (?=')");

    private InputDeclarations() {}

    /** The same text for scripts that differ at most in these declarations. */
    static String sqlWithoutThem(PlannedScript script) {
        return String.join(
                ";\n", replaced(script, inputs(script).stream().collect(Collectors.toMap(name -> name, name -> name))));
    }

    /** The SQL of a script with the declarations of another one. It is made from tokens. */
    public static String sqlWithThoseOf(PlannedScript script, PlannedScript other) {
        return replaced(script, of(other)).stream()
                .map(words -> words.startsWith(SqlDialect.MARK) ? words : rejoined(words))
                .collect(Collectors.joining(";\n"));
    }

    private static String rejoined(String words) {
        return SPLIT.matcher(words)
                .replaceAll(match -> Matcher.quoteReplacement(
                        match.group(1) != null ? match.group() : match.group().replace(" ", "")));
    }

    private static List<String> replaced(PlannedScript script, Map<String, String> declarations) {
        Set<String> inputs = inputs(script);
        return statements(script).stream()
                .map(statement -> statement
                        .definedName()
                        .filter(inputs::contains)
                        .map(declarations::get)
                        .orElseGet(statement::words))
                .toList();
    }

    /** By table. */
    private static Map<String, String> of(PlannedScript script) {
        Set<String> inputs = inputs(script);
        Map<String, String> declarations = new HashMap<>();
        statements(script)
                .forEach(statement -> statement
                        .definedName()
                        .filter(inputs::contains)
                        .ifPresent(name -> declarations.put(name, statement.words())));
        return declarations;
    }

    private static Set<String> inputs(PlannedScript script) {
        return script.sources().stream()
                .filter(table -> table.isServed() && !table.isSink())
                .map(PlannedTable::name)
                .collect(Collectors.toSet());
    }

    private static List<SqlStatement> statements(PlannedScript script) {
        return Script.of("a stored version", script.sql()).statements();
    }
}
