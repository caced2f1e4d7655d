package io.millrace.app.pipeline;

import io.millrace.planner.PlannedScript;
import io.millrace.planner.PlannedTable;
import io.millrace.planner.Script;
import io.millrace.planner.SqlStatement;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The statements of a script that declare the served tables it reads. They change with the writers of those tables. */
public final class InputDeclarations {
    private InputDeclarations() {}

    /** Whether two scripts differ at most in these declarations, and the file that holds their queries is unchanged. */
    static boolean areOnlyDifference(PlannedScript one, PlannedScript other) {
        return !one.files().isEmpty()
                && !other.files().isEmpty()
                && one.files().get(0).text().equals(other.files().get(0).text())
                && replaced(one, of(other)).equals(replaced(other, Map.of()));
    }

    /** The SQL of a script with the declarations of a newer one; null if they are the same. */
    public static @Nullable String updatedSql(PlannedScript script, PlannedScript newer) {
        List<String> updated = replaced(script, of(newer));
        return updated.equals(replaced(script, Map.of())) ? null : String.join(";\n", updated);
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
        statements(script).forEach(statement -> statement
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
