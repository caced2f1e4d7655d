package io.millrace.planner.postgres.catalog;

import static io.millrace.optimizer.logical.Lists.map;
import static io.millrace.optimizer.logical.Lists.matching;
import static io.millrace.optimizer.logical.Lists.range;

import io.millrace.plan.type.Kind;
import io.millrace.plan.type.Type;
import io.millrace.planner.postgres.lexer.Refusal;
import io.millrace.planner.postgres.syntax.Statement;
import io.millrace.planner.postgres.syntax.TypeName;
import io.millrace.planner.postgres.value.Functions;
import io.millrace.planner.postgres.value.Invalid;
import io.millrace.planner.postgres.value.Overload;
import io.millrace.planner.postgres.value.Value;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * How the arguments of a call fit one function in SQL.
 *
 * @param parameters for each argument, the position of its parameter
 * @param score see {@link Overload#score}
 */
public record FunctionMatch(SqlFunction function, List<Integer> parameters, int score) {
    /** Less than an argument of the parameter's very type gets, and more than one that has to be converted. */
    private static final int POLYMORPHIC_SCORE = 500;

    private static final int ROW_SCORE = 1000;

    /**
     * @param name empty unless the call names its parameter
     * @param value for a row, one that is NULL only where the row is
     * @param fieldNames empty unless it is the row of a table
     */
    public record Argument(String name, Value value, List<String> fieldNames, List<Value> fields) {}

    /** What the names of types mean for a function. */
    public interface Types {
        Type of(TypeName name);

        /** Those of a table or a composite type; empty for any other type. */
        List<String> fieldNames(TypeName name);
    }

    /** Empty if the function does not take the arguments. */
    public static Optional<FunctionMatch> of(SqlFunction function, List<Argument> arguments, Types types) {
        Statement.CreateFunction definition = function.definition();
        int count = definition.types().size();
        boolean isVariadic = definition.query().isVariadic();
        List<Integer> parameters = new ArrayList<>();
        int score = 0;
        for (Argument argument : arguments) {
            int position = !argument.name.isEmpty()
                    ? definition.names().indexOf(argument.name)
                    : isVariadic ? Math.min(parameters.size(), count - 1) : parameters.size();
            boolean isElement = isVariadic && position == count - 1;
            if (position < 0 || position >= count || (parameters.contains(position) && !isElement)) {
                return Optional.empty();
            }
            int points = points(definition.types().get(position), isElement, argument, types);
            if (points < 0) {
                return Optional.empty();
            }
            parameters.add(position);
            score += points;
        }
        // A function of exactly these parameters comes before a variadic one.
        return parameters.containsAll(
                        range(count - definition.query().defaults().size()))
                ? Optional.of(new FunctionMatch(function, parameters, Math.max(0, score - (isVariadic ? 1 : 0))))
                : Optional.empty();
    }

    private static int points(TypeName declared, boolean isElement, Argument argument, Types types) {
        if (!argument.fieldNames.isEmpty()) {
            return types.fieldNames(declared).equals(argument.fieldNames) ? ROW_SCORE : -1;
        } else if (isPolymorphic(declared)) {
            return isElement
                            || !declared.name().endsWith("array")
                            || (argument.value.kind() == Kind.ARRAY)
                                    != declared.name().endsWith("nonarray")
                    ? POLYMORPHIC_SCORE
                    : -1;
        }
        Type type = types.of(declared);
        return Overload.score(List.of(isElement ? type.element() : type), List.of(argument.value));
    }

    public static boolean isPolymorphic(TypeName type) {
        return Set.of("anyelement", "anyarray", "anynonarray", "anycompatible", "anycompatiblearray")
                .contains(type.name());
    }

    /**
     * Chooses among the functions of a name as PostgreSQL does.
     *
     * @param callers the functions that the call is within
     * @return empty if the call means the built-in function of that name
     */
    public static Optional<FunctionMatch> best(
            String name,
            List<SqlFunction> functions,
            List<Argument> arguments,
            Function<SqlFunction, Types> types,
            List<SqlFunction> callers,
            boolean hasBuiltIn) {
        List<FunctionMatch> matches = new ArrayList<>();
        for (SqlFunction function : functions) {
            try {
                of(function, arguments, types.apply(function)).ifPresent(matches::add);
            } catch (Refusal e) { // a type that this dialect lacks, which no argument can have
                if (functions.size() == 1) {
                    throw new Invalid("Function '" + name + "' cannot be called: " + e.getMessage(), e.hint());
                }
            }
        }
        List<Value> values = map(arguments, Argument::value);
        int most = matches.stream().mapToInt(FunctionMatch::score).max().orElse(-1);
        List<FunctionMatch> best = matching(matches, match -> match.score == most);
        List<FunctionMatch> others = matching(best, match -> callers.stream().noneMatch(match::isOf));
        if (hasBuiltIn && (others.isEmpty() || Functions.score(name, values) > most)) {
            return Optional.empty();
        } else if (best.isEmpty()) {
            throw new Invalid(
                    String.valueOf(Functions.noSuchForm(name, values, List.of()).getMessage()),
                    "Cast the arguments for one of: " + forms(name, functions) + ".");
        } else if (others.isEmpty()) {
            throw new Invalid("Function '" + name + "' calls itself", "Write it with WITH RECURSIVE.");
        } else if (others.stream()
                        .map(match -> match.function.signature().toString().replace("varchar", "text"))
                        .distinct()
                        .count()
                > 1) {
            throw new Invalid(
                    "This call fits several functions named '" + name + "' equally well",
                    "Cast the arguments for one of: " + forms(name, map(others, FunctionMatch::function)) + ".");
        }
        boolean hasLength = values.stream()
                .anyMatch(value -> value.kind() == Kind.TEXT && !value.type().equals(Type.TEXT));
        return others.stream()
                .max(Comparator.comparing(match -> match.function.signature().contains("varchar[]") == hasLength));
    }

    private boolean isOf(SqlFunction other) {
        return function.definition().name().equals(other.definition().name())
                && function.signature().equals(other.signature());
    }

    private static String forms(String name, List<SqlFunction> functions) {
        return String.join(
                ", ",
                map(
                        functions,
                        function -> name + "("
                                + String.join(
                                        ", ",
                                        map(
                                                function.definition().types(),
                                                type -> type.name().equals("array")
                                                        ? type.parts().get(0).name() + "[]"
                                                        : type.name()))
                                + ")"));
    }
}
