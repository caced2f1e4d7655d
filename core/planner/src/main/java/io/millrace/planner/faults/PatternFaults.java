package io.millrace.planner.faults;

import static io.millrace.optimizer.logical.Lists.map;
import static io.millrace.optimizer.logical.Scalars.children;
import static io.millrace.optimizer.logical.Scalars.conjuncts;
import static io.millrace.optimizer.logical.Scalars.mapChildren;
import static io.millrace.optimizer.logical.Scalars.operand;
import static io.millrace.optimizer.logical.Scalars.operator;

import io.millrace.optimizer.logical.Scalars;
import io.millrace.plan.Match;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.InputReference;
import io.millrace.plan.expression.Literal;
import io.millrace.plan.expression.PatternReference;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.flink.table.types.logical.LogicalTypeFamily;

/** Flink's matcher differs from the standard where a row fits both a variable with a greedy quantifier and one that can follow it. */
final class PatternFaults {
    /** The signs of the difference for which a comparison holds. */
    private static final Map<String, Set<Integer>> SIGNS = Map.of(
            "=",
            Set.of(0),
            "<>",
            Set.of(-1, 1),
            "<",
            Set.of(-1),
            "<=",
            Set.of(-1, 0),
            ">",
            Set.of(1),
            ">=",
            Set.of(0, 1));

    private PatternFaults() {}

    private record Element(String variable, boolean isOptional, boolean isGreedy) {}

    /** True unless the definitions plainly contradict each other. */
    static boolean canBacktrack(Match match) {
        List<Element> elements = elements(match.pattern());
        for (int i = 0; i < elements.size(); i++) {
            for (int next = i + 1;
                    elements.get(i).isGreedy
                            && next < elements.size()
                            && (next == i + 1 || elements.get(next - 1).isOptional);
                    next++) {
                if (!areExclusive(match, elements.get(i).variable, elements.get(next).variable)) {
                    return true;
                }
            }
        }
        return false;
    }

    private static List<Element> elements(Expression pattern) {
        if (pattern instanceof Literal name) {
            return List.of(new Element(String.valueOf(name.value()), false, false));
        } else if (operator(pattern).equals("PATTERN_QUANTIFIER") && operand(pattern, 0) instanceof Literal) {
            List<String> parts = map(children(pattern), PatternFaults::text);
            return List.of(new Element(
                    parts.get(0),
                    parts.get(1).equals("0"),
                    !parts.get(1).equals(parts.get(2)) && !Boolean.parseBoolean(parts.get(3))));
        }
        return operator(pattern).equals("PATTERN_CONCAT")
                ? children(pattern).stream()
                        .flatMap(part -> elements(part).stream())
                        .toList()
                : List.of();
    }

    private static String text(Expression literal) {
        return literal instanceof Literal it ? String.valueOf(it.value()) : "";
    }

    private static boolean areExclusive(Match match, String greedy, String next) {
        List<Expression> own = tests(match, greedy);
        return tests(match, next).stream()
                .map(test -> lastAsFirst(test, greedy, own))
                .anyMatch(other -> own.stream().anyMatch(one -> contradict(one, other) || contradict(other, one)));
    }

    private static List<Expression> tests(Match match, String variable) {
        return conjuncts(beforeRow(match.definitions().getOrDefault(variable, Scalars.TRUE), variable));
    }

    /** A definition over the columns of the new row and the match without it, so that it means the same for each variable. */
    private static Expression beforeRow(Expression value, String variable) {
        if (Set.of("LAST", "PREV", "FIRST").contains(operator(value))
                && operand(value, 0) instanceof PatternReference column) {
            long offset = children(value).size() == 1 ? 0 : Long.parseLong(text(operand(value, 1)));
            boolean isOwn = column.alpha().equals(variable) || column.alpha().equals("*");
            boolean isFirst = operator(value).equals("FIRST");
            if (isOwn && !isFirst && offset == 0) {
                return new InputReference(column.index(), column.type().copy(true));
            }
            return navigation(isFirst ? "FIRST" : "LAST", column, isOwn && !isFirst ? offset - 1 : offset);
        } else if (operator(value).equals("PREV") && text(operand(value, 1)).equals("0")) {
            return beforeRow(operand(value, 0), variable);
        }
        // An aggregate over the variable's own rows includes the new one.
        return value instanceof PatternReference column && column.alpha().equals(variable)
                ? navigation("OWN", column, 0)
                : mapChildren(value, child -> beforeRow(child, variable));
    }

    private static Expression navigation(String kind, PatternReference column, long offset) {
        return Scalars.builtIn(
                kind,
                column.type().copy(true),
                new PatternReference(
                        column.alpha(), column.index(), column.type().copy(true)),
                Scalars.bigint(offset));
    }

    /** If each row of a variable has the value of its first one, so has its last one. */
    private static Expression lastAsFirst(Expression value, String variable, List<Expression> definition) {
        if (operator(value).equals("LAST")
                && operand(value, 0) instanceof PatternReference column
                && column.alpha().equals(variable)) {
            Expression first = navigation("FIRST", column, 0);
            List<Expression> both = List.of(first, new InputReference(column.index(), column.type()));
            return definition.stream()
                            .anyMatch(test ->
                                    operator(test).equals("=") && children(test).containsAll(both))
                    ? first
                    : value;
        }
        return mapChildren(value, child -> lastAsFirst(child, variable, definition));
    }

    private static boolean contradict(Expression one, Expression other) {
        if (operator(one).equals("OR")) {
            return children(one).stream()
                    .allMatch(choice -> conjuncts(choice).stream()
                            .anyMatch(test -> contradict(test, other) || contradict(other, test)));
        } else if (operator(one).equals("NOT")) {
            return operand(one, 0).equals(other);
        } else if (operator(one).equals("IS NULL")) {
            return (Scalars.isComparison(other) || operator(other).equals("IS NOT NULL"))
                    && children(other).contains(operand(one, 0));
        }
        return Scalars.isComparison(one)
                && Scalars.isComparison(other)
                && (areDisjoint(one, other) || areDisjoint(Scalars.mirrored(one), other));
    }

    private static boolean areDisjoint(Expression one, Expression other) {
        Set<Integer> signs = SIGNS.getOrDefault(operator(one), Set.of());
        Set<Integer> otherSigns = SIGNS.getOrDefault(operator(other), Set.of());
        Expression bound = operand(one, 1);
        Expression otherBound = operand(other, 1);
        if (!operand(one, 0).equals(operand(other, 0))) {
            return false;
        } else if (bound.equals(otherBound)) {
            return Collections.disjoint(signs, otherSigns);
        } else if (!(bound instanceof Literal it
                && it.value() != null
                && otherBound instanceof Literal its
                && its.value() != null)) {
            return false;
        }
        boolean areNumbers =
                bound.type().is(LogicalTypeFamily.NUMERIC) && otherBound.type().is(LogicalTypeFamily.NUMERIC);
        int order = Integer.signum(
                areNumbers
                        ? Double.compare(Double.parseDouble(text(bound)), Double.parseDouble(text(otherBound)))
                        : text(bound).compareTo(text(otherBound)));
        return order == 0
                ? Collections.disjoint(signs, otherSigns)
                : !signs.contains(-order) && !otherSigns.contains(order);
    }
}
