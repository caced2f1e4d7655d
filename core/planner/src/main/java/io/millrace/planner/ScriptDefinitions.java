package io.millrace.planner;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What scripts define that are not run: a table, view, function or model is created when a statement first names it. A session
 * that defines such a name itself means its own.
 */
final class ScriptDefinitions {
    /** By the last part of the name; of several definitions the first. */
    private final Map<String, SqlStatement> waiting = new LinkedHashMap<>();

    private final Map<String, SqlStatement> created = new HashMap<>();

    void add(List<Script> scripts) {
        for (Script script : scripts) {
            for (SqlStatement statement : script.statements()) {
                nameIn(statement).ifPresent(name -> waiting.putIfAbsent(name, statement));
            }
        }
    }

    private static Optional<String> nameIn(SqlStatement statement) {
        return word(statement).flatMap(statement::pathAfter).map(path -> path.last()
                .value());
    }

    /** The word for what a statement creates; empty if it creates nothing that is looked for by name. */
    private static Optional<String> word(SqlStatement statement) {
        return switch (statement.kind()) {
            case CREATE_TABLE, CREATE_TABLE_AS -> Optional.of("TABLE");
            case CREATE_VIEW -> Optional.of("VIEW");
            case CREATE_FUNCTION -> Optional.of("FUNCTION");
            case CREATE_MODEL -> Optional.of("MODEL");
            default -> Optional.empty();
        };
    }

    /** Creates what a statement needs, or makes way for what it creates. */
    void prepare(SqlStatement statement, PlanningEnvironment environment) {
        if (waiting.isEmpty() && created.isEmpty()) {
            return;
        }
        nameIn(statement).ifPresent(name -> forget(name, environment));
        if (statement.kind() == StatementKind.SHOW) {
            defineAll(environment);
        }
        for (SqlToken token : statement.tokens()) {
            if (token.isIdentifier()) {
                define(token.value(), environment);
            }
        }
        statement.members().forEach(member -> prepare(member, environment));
    }

    private void define(String name, PlanningEnvironment environment) {
        SqlStatement definition = waiting.remove(name);
        if (definition != null) {
            prepare(definition, environment);
            SqlStatement planned = environment.withFiles(definition);
            if (definition.kind() == StatementKind.CREATE_TABLE_AS) {
                environment.defineTable(planned);
            } else {
                environment.define(planned);
            }
            created.put(name, definition);
        }
    }

    /** Creates all that can be created. */
    void defineAll(PlanningEnvironment environment) {
        for (String name : new ArrayList<>(waiting.keySet())) {
            SqlStatement definition = waiting.get(name);
            try {
                define(name, environment);
            } catch (SqlError e) {
                // Whoever needs it gets the error then.
                waiting.put(name, definition);
            }
        }
    }

    private void forget(String name, PlanningEnvironment environment) {
        waiting.remove(name);
        SqlStatement definition = created.remove(name);
        if (definition != null) {
            String word = word(definition).orElseThrow();
            environment.flink().executeSql("DROP " + word + " IF EXISTS `" + name.replace("`", "``") + "`");
        }
    }
}
