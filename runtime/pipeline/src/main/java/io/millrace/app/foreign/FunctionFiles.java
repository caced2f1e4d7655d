package io.millrace.app.foreign;

import io.millrace.base.SearchPath;
import io.millrace.connect.feed.ForeignSchema.Routine;
import io.millrace.connect.feed.ForeignSchema.View;
import io.millrace.planner.catalog.ProjectCatalog;
import io.millrace.planner.postgres.lexer.Lexer;
import io.millrace.planner.postgres.lexer.Refusal;
import io.millrace.planner.postgres.syntax.Clause;
import io.millrace.planner.postgres.syntax.StatementParser;
import io.millrace.planner.text.StatementNames;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Writes the functions that imported views call. The overloads of a name share a file. */
final class FunctionFiles {
    private final ForeignServer server;
    private final DatabaseDefinitions database;
    private final NewFiles files;

    /** The names of the functions in the project's Python files, which have no schemas. */
    private final Set<String> inPython;

    /** By name, the paths of those that are imported again. */
    private final Map<String, String> replaced;

    private final Map<String, String> paths = new TreeMap<>();

    FunctionFiles(
            ForeignServer server,
            DatabaseDefinitions database,
            ProjectCatalog catalog,
            Map<String, String> replaced,
            NewFiles files) {
        this.server = server;
        this.database = database;
        this.files = files;
        this.replaced = replaced;
        this.inPython = catalog.definitions().functions().stream()
                .map(function -> function.place().name())
                .filter(name -> !server.taken().contains(name))
                .map(StatementNames.Name::text)
                .collect(Collectors.toSet());
    }

    private boolean isInPython(Routine function) {
        return inPython.contains(function.name().toLowerCase(Locale.ROOT));
    }

    private boolean isInProject(Routine function) {
        return !replaced.containsKey(DatabaseDefinitions.nameOf(function))
                && (server.defines(StatementNames.Kind.FUNCTION, function.schema(), function.name())
                        || (function.schema().equals(SearchPath.PUBLIC) && isInPython(function)));
    }

    /** What a view calls that the project lacks, or has in an outdated form. */
    List<Routine> neededBy(View view) {
        return database.calledBy(view, function -> !isInProject(function) || !replaced.isEmpty()).stream()
                .filter(function -> !isInProject(function))
                .toList();
    }

    /** Why it cannot be imported, after its name; null if it can. */
    @Nullable
    String obstacle(Routine function) {
        if (!function.isSql()) {
            return isInPython(function) && !function.schema().equals(SearchPath.PUBLIC)
                    ? null
                    : "is " + function.language();
        }
        try {
            var unused = StatementParser.parse(Lexer.statement(statement(function), 0));
            return null;
        } catch (Refusal e) {
            return "cannot be read (" + e.getMessage() + ")";
        }
    }

    /** A function in Python gets the schema, the defaults and the types of the one that it replaces. */
    private static String statement(Routine function) {
        String arguments = IntStream.rangeClosed(1, function.parameterTypes().size())
                .mapToObj(i -> "$" + i)
                .collect(Collectors.joining(", "));
        String body = function.isSql()
                ? function.body().strip()
                : "SELECT " + (function.returnsRows() ? "* FROM " : "") + "public." + Clause.quoted(function.name())
                        + "(" + arguments + ")";
        return function.statementWith(body);
    }

    /** Returns the path of its file. */
    String add(Routine function) {
        return paths.computeIfAbsent(DatabaseDefinitions.nameOf(function), name -> {
            String text = (function.schema().equals(SearchPath.PUBLIC)
                            ? ""
                            : "CREATE SCHEMA IF NOT EXISTS " + Clause.quoted(function.schema()) + ";\n")
                    + database.overloads(name).stream()
                            .filter(each -> obstacle(each) == null)
                            .map(each -> "\n" + statement(each) + ";\n")
                            .collect(Collectors.joining());
            String path = replaced.get(name);
            return path == null ? files.add("functions", name, text) : files.put(path, text);
        });
    }

    /** By name. */
    Map<String, String> paths() {
        return paths;
    }

    static String describe(Routine function) {
        return DatabaseDefinitions.nameOf(function) + "(" + String.join(", ", function.parameterTypes()) + ")";
    }
}
