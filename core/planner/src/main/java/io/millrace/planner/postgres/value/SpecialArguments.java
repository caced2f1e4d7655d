package io.millrace.planner.postgres.value;

import io.millrace.planner.postgres.syntax.Expr;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Rewrites the arguments that are not values by themselves as plain ones. */
public final class SpecialArguments {
    private static final List<String> INTERVAL_PARTS =
            List.of("years", "months", "weeks", "days", "hours", "mins", "secs");

    private static final String ELEMENT = "\\s*(\"(?:[^\"\\\\]|\\\\.)*+\"|[^\"{},]++)\\s*";
    private static final Pattern PAIR = Pattern.compile("\\s*\\{" + ELEMENT + "," + ELEMENT + "}\\s*(,|}\\s*$)");

    private SpecialArguments() {}

    public static List<Expr> of(Expr.Call call) {
        List<Expr> arguments = new ArrayList<>(call.arguments());
        if (call.name().equals("make_interval")) {
            return intervalParts(call);
        } else if (call.name().equals("age") && arguments.size() == 1) {
            arguments.add(0, new Expr.Call(call.at(), "current_date", List.of(), Expr.Modifiers.NONE));
        } else if (call.name().equals("xpath") && arguments.size() == 3) {
            arguments.set(2, namespaces(arguments.get(2)));
        } else if (call.name().equals("dateadd")
                && !arguments.isEmpty()
                && arguments.get(0) instanceof Expr.Name unit) {
            arguments.set(0, new Expr.Literal(unit.at(), String.join(".", unit.parts()), true));
        }
        return arguments;
    }

    /** The name before {@code =>}; empty for any other argument. */
    public static String parameterOf(Expr argument) {
        return argument instanceof Expr.Operator pair
                        && pair.symbol().equals("=>")
                        && pair.children().get(0) instanceof Expr.Name name
                ? String.join(".", name.parts())
                : "";
    }

    /** They can be named and left out. */
    private static List<Expr> intervalParts(Expr.Call call) {
        List<Expr> arguments = call.arguments();
        List<Expr> parts = new ArrayList<>(Collections.nCopies(
                Math.max(arguments.size(), INTERVAL_PARTS.size()), new Expr.Literal(call.at(), "0", false)));
        for (int i = 0; i < arguments.size(); i++) {
            Expr argument = arguments.get(i);
            int named = INTERVAL_PARTS.indexOf(parameterOf(argument));
            parts.set(
                    named < 0 ? i : named,
                    named < 0 ? argument : argument.children().get(1));
        }
        return parts;
    }

    /** An array of pairs as one of a single dimension. */
    private static Expr namespaces(Expr given) {
        if (given instanceof Expr.Cast cast && cast.type().name().equals("array")) { // as pg_get_viewdef prints it
            return new Expr.Cast(cast.at(), namespaces(cast.children().get(0)), cast.type());
        } else if (isArray(given)
                && given.children().stream()
                        .allMatch(pair -> isArray(pair) && pair.children().size() == 2)) {
            return new Expr.Operator(
                    given.at(),
                    "array",
                    given.children().stream()
                            .flatMap(pair -> pair.children().stream())
                            .toList());
        } else if (given instanceof Expr.Literal literal
                && literal.text().strip().startsWith("{")) {
            String text = literal.text().strip();
            List<String> elements = new ArrayList<>();
            Matcher pair = PAIR.matcher(text);
            for (int at = 1; pair.region(at, text.length()).lookingAt(); at = pair.end()) {
                elements.addAll(List.of(pair.group(1), pair.group(2)));
                if (!pair.group(3).equals(",")) {
                    return new Expr.Literal(given.at(), "{" + String.join(",", elements) + "}", true);
                }
            }
        }
        throw given.at()
                .error(
                        "The namespaces must be written out as pairs of a prefix and a URI",
                        "For example: ARRAY[ARRAY['a', 'http://example.com/a']].");
    }

    private static boolean isArray(Expr expr) {
        return expr instanceof Expr.Operator array && array.symbol().equals("array");
    }
}
