package io.millrace.sql.duck;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import io.millrace.sql.text.Statements;
import io.millrace.sql.text.Token;
import io.millrace.sql.text.Tokens;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The SQL that prepares DuckDB, and what its macros cost: a macro repeats its arguments, so nested calls grow exponentially. */
final class Scripts {
    static final String ALL = Stream.of(
                    "catalog.sql",
                    "policies.sql",
                    "privileges.sql",
                    "functions.sql",
                    "information.sql",
                    "limits.sql",
                    "expressions.sql",
                    "session.sql")
            .map(Scripts::resource)
            .collect(Collectors.joining());

    /** How many expressions the macros of a query may add to it. DuckDB neither counts their memory nor can be interrupted there. */
    private static final double MAX_ADDED_EXPRESSIONS = 100_000;

    private static final String CATALOG_FUNCTIONS = resource("functions.sql");
    private static final int TOKENS_PER_EXPRESSION = 3;
    private static final Macro BUILT_IN = new Macro(List.of(), 0);
    private static final Map<String, Macro> MACROS = new HashMap<>();

    /**
     * @param copies how often it repeats each argument
     * @param size about how many expressions its largest body has
     */
    private record Macro(List<Integer> copies, int size) {
        int copiesOf(int argument) {
            return argument < copies.size() ? Math.max(1, copies.get(argument)) : 1;
        }

        int mostCopies() {
            return copies.stream().reduce(1, Math::max);
        }
    }

    static {
        for (List<Token> statement : Statements.of(ALL)) {
            Tokens tokens = new Tokens(statement);
            if (tokens.take("create", "macro")) {
                String name = tokens.name();
                MACROS.put(name, tokens.isAtBracket() ? measure(tokens) : BUILT_IN);
            }
        }
    }

    private Scripts() {}

    static String resource(String name) {
        try (InputStream in = Scripts.class.getResourceAsStream(name)) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static boolean hasView(String name) {
        return ALL.contains("CREATE VIEW " + name + " ");
    }

    static boolean isCatalogFunction(String name) {
        return !SessionValues.isKnown(name)
                && (CATALOG_FUNCTIONS.contains("CREATE MACRO " + name + "(")
                        || CATALOG_FUNCTIONS.contains("CREATE MACRO " + name + "\n"));
    }

    static boolean hasMacro(String name) {
        return MACROS.containsKey(name);
    }

    private static Macro measure(Tokens overloads) {
        List<Integer> most = new ArrayList<>();
        int size = 0;
        do {
            Tokens parameters = new Tokens(overloads.inBrackets());
            List<Token> body = overloads.until(Set.of(","));
            int nested = body.stream()
                    .mapToInt(
                            token -> MACROS.getOrDefault(token.text(), BUILT_IN).size())
                    .sum();
            size = Math.max(size, body.size() / TOKENS_PER_EXPRESSION + nested);
            for (int i = 0; !parameters.isAtEnd(); i++) {
                int copies = copies(parameters.until(Set.of(",")).get(0).text(), body);
                if (i < most.size()) {
                    most.set(i, Math.max(most.get(i), copies));
                } else {
                    most.add(copies);
                }
                parameters.take(",");
            }
        } while (overloads.take(","));
        return new Macro(most, size);
    }

    private static int copies(String parameter, List<Token> body) {
        int count = 0;
        for (Tokens tokens = new Tokens(body); !tokens.isAtEnd(); ) {
            if (tokens.isAtBracket()) {
                boolean isBuiltIn = tokens.peek(-2).is(".") && tokens.peek(-3).is("main");
                Macro called = isBuiltIn
                        ? BUILT_IN
                        : MACROS.getOrDefault(tokens.peek(-1).text(), BUILT_IN);
                Tokens arguments = new Tokens(tokens.inBrackets());
                for (int i = 0; !arguments.isAtEnd(); i++) {
                    count += called.copiesOf(i) * copies(parameter, arguments.until(Set.of(",")));
                    arguments.take(",");
                }
            } else if (tokens.next().is(parameter)) {
                count++;
            }
        }
        return count;
    }

    /** @param query the root node of the tree from {@code json_serialize_sql} */
    static void requireSmallExpansion(JsonNode query) {
        if (added(query, 1) > MAX_ADDED_EXPRESSIONS) {
            throw new SqlFailure(
                    SqlState.LIMIT_EXCEEDED,
                    "the query has too many function calls and casts to text, or they are nested too deeply",
                    "Compute the inner ones in a subquery in FROM, or split the query.");
        }
    }

    private static double added(JsonNode node, double copies) {
        Macro macro = MACROS.getOrDefault(node.path("function_name").asText().toLowerCase(Locale.ROOT), BUILT_IN);
        double count = node.has("class") ? copies * (1 + macro.size()) - 1 : 0;
        if (macro.size() == 0) {
            for (JsonNode child : node) {
                count += added(child, copies);
            }
            return count;
        }
        JsonNode arguments = node.path("arguments");
        for (int i = 0; i < arguments.size(); i++) {
            // The position is another one for a named argument, and in column.function(…).
            boolean isInPlace = !node.has("schema") && !arguments.get(i).has("name");
            count += added(arguments.get(i), copies * (isInPlace ? macro.copiesOf(i) : macro.mostCopies()));
        }
        return count;
    }
}
