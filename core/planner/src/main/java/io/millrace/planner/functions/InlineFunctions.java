package io.millrace.planner.functions;

import io.millrace.planner.postgres.catalog.InlineFunction;
import io.millrace.planner.postgres.lexer.Token;
import io.millrace.planner.text.SqlError;
import io.millrace.planner.text.SqlStatement;
import io.millrace.planner.text.StatementKind;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** The functions of {@code CREATE FUNCTION … RETURN}: those that Flink's dialect can call, and the errors of the others. */
public final class InlineFunctions {

    private final Map<String, InlineFunction> byName = new HashMap<>();

    /** For each function that only PostgreSQL's dialect can call, the error of a caller in Flink's. */
    private final Map<String, SqlError> unavailable = new HashMap<>();

    /** Whether a statement is a {@code CREATE FUNCTION} in SQL: one with parameters that is not in Python. */
    public static boolean isDefinition(SqlStatement statement) {
        List<Token> tokens = statement.tokens();
        return statement.kind() == StatementKind.CREATE_FUNCTION
                && !statement.isPythonFunction()
                && open(statement) < tokens.size()
                && tokens.get(open(statement)).is("(");
    }

    public static int parameterCount(SqlStatement definition) {
        List<Token> tokens = definition.tokens();
        int open = open(definition);
        return split(tokens.subList(open + 1, close(tokens, open)), true).size();
    }

    public static int open(SqlStatement definition) {
        return definition
                .definedPath()
                .map(path -> definition.tokens().indexOf(path.last()) + 1)
                .orElse(definition.tokens().size());
    }

    /** By their names in lower case. */
    public Map<String, InlineFunction> all() {
        return Map.copyOf(byName);
    }

    public void addUnavailable(SqlStatement definition, SqlError error) {
        String name = definition.definedName().orElseThrow().toLowerCase(Locale.ROOT);
        byName.remove(name);
        unavailable.put(name, error);
    }

    public Optional<InlineFunction> find(String name) {
        return Optional.ofNullable(byName.get(name.toLowerCase(Locale.ROOT)));
    }

    public boolean isEmpty() {
        return byName.isEmpty() && unavailable.isEmpty();
    }

    /** @throws SqlError if only PostgreSQL's dialect can call it */
    public Optional<InlineFunction> called(String name) {
        SqlError error = unavailable.get(name.toLowerCase(Locale.ROOT));
        if (error != null) {
            throw error;
        }
        return find(name);
    }

    /** Returns whether there was such a function. */
    public boolean drop(String name) {
        String key = name.toLowerCase(Locale.ROOT);
        return unavailable.remove(key) != null || byName.remove(key) != null;
    }

    /** It replaces one of its name. */
    public void add(InlineFunction function) {
        unavailable.remove(function.name().toLowerCase(Locale.ROOT));
        byName.put(function.name().toLowerCase(Locale.ROOT), function);
    }

    public static String text(SqlStatement statement, List<Token> tokens) {
        return statement
                .source()
                .text()
                .substring(tokens.get(0).start(), tokens.get(tokens.size() - 1).end());
    }

    /** The index of the parenthesis that closes one; the number of tokens if none does. */
    public static int close(List<Token> tokens, int open) {
        int depth = 0;
        for (int at = open; at < tokens.size(); at++) {
            depth += tokens.get(at).is("(") ? 1 : tokens.get(at).is(")") ? -1 : 0;
            if (depth == 0) {
                return at;
            }
        }
        return tokens.size();
    }

    /** At the commas outside of brackets, which in a type include the angle brackets. */
    public static List<List<Token>> split(List<Token> list, boolean hasTypes) {
        List<List<Token>> parts = new ArrayList<>();
        int depth = 0;
        int start = 0;
        for (int at = 0; at < list.size(); at++) {
            String symbol =
                    list.get(at).kind() == Token.Kind.SYMBOL ? list.get(at).text() : " ";
            depth += (hasTypes ? "([<" : "([").contains(symbol)
                    ? 1
                    : (hasTypes ? ")]>" : ")]").contains(symbol) ? -1 : 0;
            if (depth == 0 && symbol.equals(",")) {
                parts.add(list.subList(start, at));
                start = at + 1;
            }
        }
        if (!list.isEmpty()) {
            parts.add(list.subList(start, list.size()));
        }
        return parts;
    }
}
