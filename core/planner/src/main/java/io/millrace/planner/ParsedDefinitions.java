package io.millrace.planner;

import io.millrace.planner.postgres.syntax.Statement;
import io.millrace.planner.postgres.value.UserTypes;
import io.millrace.planner.text.Script;
import io.millrace.planner.text.SqlDialect;
import io.millrace.planner.text.SqlError;
import io.millrace.planner.text.SqlFile;
import io.millrace.planner.text.SqlStatement;
import io.millrace.planner.text.StatementKind;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The definitions that another process has published. One that this release cannot parse is missing. */
final class ParsedDefinitions implements ReadDefinitions {
    private final UserTypes types;
    private final Map<String, SqlStatement> views = new HashMap<>();
    private final Map<String, List<Statement.CreateFunction>> functions = new HashMap<>();
    private final Set<String> functionNames = new HashSet<>();

    ParsedDefinitions(PortableDefinitions texts) {
        this.types = TypeStatements.of(new TreeMap<>(texts.types())
                .values().stream()
                        .map(type -> type.stream()
                                .flatMap(text -> statement(text).stream())
                                .filter(TypeStatements::covers)
                                .toList())
                        .toList());
        texts.views()
                .forEach((name, text) -> statement(text)
                        .filter(view -> view.kind() == StatementKind.CREATE_VIEW)
                        .ifPresent(view -> views.put(name, view)));
        texts.functions().forEach((name, text) -> functions.put(name, PostgresFunctions.of(statements(text))));
        functions.values().removeIf(List::isEmpty);
        functionNames.addAll(texts.functions().keySet());
        functionNames.addAll(texts.otherFunctions());
    }

    private static Optional<SqlStatement> statement(String text) {
        return statements(text).stream().findFirst();
    }

    private static List<SqlStatement> statements(String text) {
        if (text.contains("${")) {
            return List.of(); // a reference could read a file or the environment
        }
        try {
            return Script.split(new SqlFile("definition", text), SqlDialect.POSTGRES.asVariables());
        } catch (SqlError e) {
            return List.of();
        }
    }

    private static <T> Optional<T> parsed(@Nullable SqlStatement statement, Class<T> kind) {
        try {
            return Optional.ofNullable(statement)
                    .map(PostgresStatements::parse)
                    .filter(kind::isInstance)
                    .map(kind::cast);
        } catch (SqlError e) {
            return Optional.empty();
        }
    }

    @Override
    public UserTypes types() {
        return types;
    }

    @Override
    public boolean hasFunction(String name) {
        return functionNames.contains(name.toLowerCase(Locale.ROOT));
    }

    @Override
    public boolean isPythonFunction(String name) {
        return false;
    }

    @Override
    public boolean isExpandableFunction(String name) {
        return !overloads(name).isEmpty()
                && overloads(name).stream()
                        .noneMatch(function -> function.query().isDefiner());
    }

    @Override
    public List<Statement.CreateFunction> overloads(String name) {
        return functions.getOrDefault(name.toLowerCase(Locale.ROOT), List.of());
    }

    @Override
    public Optional<Statement.CreateAs> view(String name) {
        return parsed(views.get(name), Statement.CreateAs.class);
    }
}
