package io.millrace.planner.postgres.value;

import io.millrace.plan.type.Kind;
import io.millrace.plan.type.Type;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * One form of a function.
 *
 * @param body gets arguments of the parameters' kinds
 */
public record Overload(String name, List<Type> parameters, BiFunction<Casts, List<Value>, Value> body) {
    private static final Pattern SIGNATURE =
            Pattern.compile("(\\S+?)\\((.*?)\\)(?: (\\S+)(?: = (\\w+)(?:\\((.*)\\))?)?)?");
    private static final Set<Kind> PREFERRED =
            Set.of(Kind.FLOAT8, Kind.TIMESTAMPTZ, Kind.TEXT, Kind.BOOL, Kind.INTERVAL);

    /** @param signature such as {@code round(numeric, int4)} */
    public static Overload of(String signature, BiFunction<Casts, List<Value>, Value> body) {
        Matcher parts = parts(signature);
        return new Overload(
                parts.group(1),
                parts.group(2).isEmpty()
                        ? List.of()
                        : Stream.of(parts.group(2).split(", "))
                                .map(Overload::type)
                                .toList(),
                body);
    }

    /**
     * A function that is one kernel: {@code lpad(text, int4) text = lpad($0, $1, ' ')}. Without an argument list the kernel gets the
     * arguments as they are, and without a name it has that of the function. {@code zone} is the session's time zone; {@code ?0} is
     * {@code $0} for {@link Value#checkedKernel}.
     */
    public static Overload ofKernel(String definition) {
        Matcher parts = parts(definition);
        Type result = type(parts.group(3));
        String kernel = parts.group(4) == null ? parts.group(1).replace("_", "") : parts.group(4);
        List<String> terms =
                parts.group(5) == null ? List.of() : List.of(parts.group(5).split(", "));
        int data = IntStream.range(0, terms.size())
                .filter(i -> terms.get(i).startsWith("?"))
                .findFirst()
                .orElse(-1);
        return of(definition, (casts, given) -> {
            Value[] arguments = (terms.isEmpty()
                            ? given.stream()
                            : terms.stream().map(term -> term(term, casts, given)))
                    .toArray(Value[]::new);
            return data < 0
                    ? casts.kernelRefusingNull(kernel, result, arguments)
                    : Value.checkedKernel(kernel, result, data, arguments);
        });
    }

    private static Matcher parts(String signature) {
        Matcher parts = SIGNATURE.matcher(signature);
        if (!parts.matches()) {
            throw new IllegalStateException("Not a signature: " + signature);
        }
        return parts;
    }

    private static Value term(String term, Casts casts, List<Value> arguments) {
        return switch (term.charAt(0)) {
            case '$', '?' -> arguments.get(term.charAt(1) - '0');
            case '\'' -> Literals.text(term.substring(1, term.length() - 1));
            case 'z' -> casts.zone();
            case 'n' -> Literals.of(null, Type.TEXT);
            case 't', 'f' -> Literals.bool(term.equals("true"));
            default -> Literals.integer(Long.parseLong(term));
        };
    }

    private static Type type(String name) {
        return name.endsWith("[]")
                ? type(name.substring(0, name.length() - 2)).array()
                : Type.of(Kind.valueOf(name.toUpperCase(Locale.ROOT)));
    }

    /** Chooses as PostgreSQL does: by the most exact matches, then the most preferred types. Of equal ones, the first wins. */
    public static Optional<Value> call(List<Overload> overloads, Casts casts, List<Value> arguments) {
        Overload best = null;
        for (Overload overload : overloads) {
            if (overload.score(arguments) > (best == null ? -1 : best.score(arguments))) {
                best = overload;
            }
        }
        return Optional.ofNullable(best)
                .map(chosen -> chosen.body.apply(
                        casts,
                        IntStream.range(0, arguments.size())
                                .mapToObj(i -> casts.to(arguments.get(i), chosen.parameters.get(i)))
                                .toList()));
    }

    /** Negative if it does not take the arguments. */
    private int score(List<Value> arguments) {
        return score(parameters, arguments);
    }

    /** How well some arguments fit some parameters; negative if they do not. */
    public static int score(List<Type> parameters, List<Value> arguments) {
        int score = arguments.size() == parameters.size() ? 0 : -1;
        for (int i = 0; score >= 0 && i < arguments.size(); i++) {
            Type given = arguments.get(i).type();
            Kind wanted = parameters.get(i).kind();
            int points = given.kind() == wanted
                    ? 1000
                    : given.kind() == Kind.UNKNOWN && wanted == Kind.TEXT ? 30 : PREFERRED.contains(wanted) ? 1 : 0;
            score = given.convertsTo(parameters.get(i)) ? score + points : -1;
        }
        return score;
    }

    @Override
    public String toString() {
        return name + "(" + FlinkText.list(parameters.stream().map(Type::toString)) + ")";
    }
}
