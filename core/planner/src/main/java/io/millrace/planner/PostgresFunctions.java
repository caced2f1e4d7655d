package io.millrace.planner;

import static io.millrace.optimizer.logical.Lists.append;
import static io.millrace.optimizer.logical.Lists.matching;

import io.millrace.planner.postgres.catalog.SqlFunction;
import io.millrace.planner.postgres.syntax.Statement;
import io.millrace.planner.text.FunctionBodies;
import io.millrace.planner.text.SqlStatement;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** The functions in SQL that statements in PostgreSQL's dialect have defined. Those of one name differ in their parameters. Immutable. */
record PostgresFunctions(Map<String, List<SqlFunction>> byName) {
    static final PostgresFunctions NONE = new PostgresFunctions(Map.of());

    List<SqlFunction> named(String name) {
        return byName.getOrDefault(name.toLowerCase(Locale.ROOT), List.of());
    }

    boolean has(Statement.CreateFunction definition) {
        return named(definition.name()).stream()
                .anyMatch(other ->
                        other.signature().equals(SqlFunction.of(definition).signature()));
    }

    /** It replaces one with the same parameters. */
    PostgresFunctions with(Statement.CreateFunction definition) {
        SqlFunction added = SqlFunction.of(definition);
        Map<String, List<SqlFunction>> all = new HashMap<>(byName);
        all.put(
                definition.name().toLowerCase(Locale.ROOT),
                append(
                        matching(
                                named(definition.name()),
                                other -> !other.signature().equals(added.signature())),
                        added));
        return new PostgresFunctions(all);
    }

    PostgresFunctions without(String name) {
        Map<String, List<SqlFunction>> rest = new HashMap<>(byName);
        rest.remove(name.toLowerCase(Locale.ROOT));
        return new PostgresFunctions(rest);
    }

    /** What the statements of one definition leave defined. A statement that cannot be parsed is reported by the planner. */
    static List<Statement.CreateFunction> of(List<SqlStatement> statements) {
        PostgresFunctions all = NONE;
        for (SqlStatement statement : statements) {
            all = FunctionBodies.parse(statement).map(all::with).orElse(all);
        }
        return all.byName.values().stream()
                .flatMap(List::stream)
                .map(SqlFunction::definition)
                .toList();
    }
}
