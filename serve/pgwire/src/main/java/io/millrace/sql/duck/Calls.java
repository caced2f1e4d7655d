package io.millrace.sql.duck;

import io.millrace.sql.text.Token;
import io.millrace.sql.text.Tokens;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Rewrites one call of a function that has another name, syntax or meaning in DuckDB. Most go to {@code expressions.sql}. */
final class Calls {
    /** The prefix of a macro that takes the place of a function of DuckDB. */
    static final String REPLACING = "postgres_";

    private static final Map<String, String> NAMES = Map.of(
            "json_build_object", "json_object",
            "json_build_array", "json_array",
            "json_object_agg", "json_group_object",
            "to_jsonb", "to_json",
            "btrim", "trim",
            "every", "bool_and");

    private static final Set<String> RETURNING_ROWS =
            Set.of("unnest", "generate_subscripts", "regexp_split_to_table", "_pg_expandarray");

    private final Token function;
    private final String name;
    private final List<Token> inside;
    private final List<Token> suffix;
    private final UnaryOperator<List<Token>> dialect;

    /**
     * @param inside what is between the call's parentheses
     * @param suffix its WITHIN GROUP, FILTER and OVER
     * @param dialect rewrites an expression
     */
    Calls(Token function, List<Token> inside, List<Token> suffix, UnaryOperator<List<Token>> dialect) {
        this.function = function;
        this.name = function.text().toLowerCase(Locale.ROOT).replaceFirst("^jsonb_", "json_");
        this.inside = inside;
        this.suffix = suffix;
        this.dialect = dialect;
    }

    /** A function that returns rows cannot stand in the CASE of a macro. */
    private static boolean allowsMacros(List<Token> expression) {
        return expression.stream()
                .noneMatch(token -> token.kind() != Token.Kind.STRING
                        && RETURNING_ROWS.contains(token.text().replace("(", "")));
    }

    /** The same for a macro that asks for the type of the expression, which is unknown while it has a parameter. */
    static boolean allowsMacrosByType(List<Token> expression) {
        return allowsMacros(expression) && expression.stream().noneMatch(token -> token.kind() == Token.Kind.PARAMETER);
    }

    List<Token> rewritten() {
        List<List<Token>> arguments = split(inside, Set.of(","));
        if (arguments.stream().anyMatch(List::isEmpty)) {
            return plain();
        }
        List<Token> special = switch (name) {
            case "format" -> format(arguments);
            case "concat", "concat_ws" -> call(name, joined(arguments, this::output));
            case "substring", "substr" -> substring();

            case "json_agg" -> Dialect.between(function, "to_json(", call("list", dialect.apply(inside)), ")");
            case "cardinality" -> Dialect.between(function, "CAST(", plain(), "AS INTEGER)");
            // The catalog counts in bigints, whose sum is numeric, so that dividing it gives a fraction.
            case "sum" -> Dialect.between(function, "(", plain(), "* 1::DECIMAL(1,0))");
            default -> null;
        };
        return special == null ? plain() : special;
    }

    private List<Token> plain() {
        List<Token> arguments = dialect.apply(inside);
        if (Scripts.hasMacro(REPLACING + name) && allowsMacros(arguments)) {
            return call(REPLACING + name, arguments);
        }
        boolean isRenamed = NAMES.containsKey(name) || (name.startsWith("json_") && !function.is(name));
        return call(isRenamed ? NAMES.getOrDefault(name, name) : function.sql(), arguments);
    }

    private List<Token> call(String target, List<Token> arguments) {
        List<Token> call = Dialect.between(function, target + "(", arguments, ")");
        call.addAll(dialect.apply(suffix));
        return call;
    }

    private static List<List<Token>> split(List<Token> list, Set<String> separators) {
        List<List<Token>> parts = new ArrayList<>();
        Tokens tokens = new Tokens(list);
        parts.add(tokens.until(separators));
        while (!tokens.isAtEnd()) {
            tokens.next();
            parts.add(tokens.until(separators));
        }
        return parts;
    }

    private List<Token> joined(List<List<Token>> arguments, UnaryOperator<List<Token>> each) {
        List<Token> all = new ArrayList<>();
        for (List<Token> argument : arguments) {
            if (!all.isEmpty()) {
                all.add(function.as(","));
            }
            all.addAll(each.apply(dialect.apply(argument)));
        }
        return all;
    }

    private List<Token> format(List<List<Token>> arguments) {
        List<List<Token>> values = arguments.subList(1, arguments.size());
        List<Token> all = new ArrayList<>(dialect.apply(arguments.get(0)));
        if (values.size() == 1 && values.get(0).get(0).is("variadic")) {
            all.add(function.as(","));
            all.addAll(dialect.apply(values.get(0).subList(1, values.get(0).size())));
        } else {
            all.addAll(Dialect.between(function, ", [", joined(values, this::output), "]"));
        }
        return call("format_template", all);
    }

    private List<Token> output(List<Token> value) {
        return Casts.needsTextForm(value)
                ? Dialect.between(function, "as_output(", value, ")")
                : Dialect.between(function, "CAST(", value, "AS VARCHAR)");
    }

    private @Nullable List<Token> substring() {
        List<List<Token>> parts = new ArrayList<>(split(inside, Set.of(",", "from", "for")));
        if (parts.size() < 2 || parts.size() > 3 || parts.stream().anyMatch(List::isEmpty)) {
            return null;
        }
        if (inside.get(parts.get(0).size()).is("for")) {
            parts.add(1, parts.size() == 3 ? parts.remove(2) : List.of(function.as("1")));
        }
        boolean isPattern = name.equals("substring") && parts.size() == 2 && Dialect.constantText(parts.get(1)) != null;
        List<Token> arguments = joined(parts, UnaryOperator.identity());
        return call(
                isPattern ? "matching_substring" : allowsMacros(arguments) ? REPLACING + "substr" : "substr",
                arguments);
    }
}
