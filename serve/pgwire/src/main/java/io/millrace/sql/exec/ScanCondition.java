package io.millrace.sql.exec;

import static io.millrace.optimizer.logical.Lists.map;
import static io.millrace.optimizer.logical.Lists.matching;
import static io.millrace.optimizer.logical.Scalars.children;
import static io.millrace.optimizer.logical.Scalars.operand;
import static io.millrace.optimizer.logical.Scalars.operator;
import static io.millrace.optimizer.logical.Scalars.readsOnly;

import io.millrace.optimizer.logical.Scalars;
import io.millrace.plan.expression.Expression;
import io.millrace.serve.store.Attribute;
import io.millrace.serve.store.Domain;
import io.millrace.serve.store.Restriction;
import io.millrace.serve.store.ValueType;
import io.millrace.sql.text.SqlFailure;
import java.time.DateTimeException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * What conditions say about the attributes of a scan. It may let more rows pass than they do, so they are still evaluated afterwards.
 *
 * @param restriction for the present values of parameters and of outer columns
 */
record ScanCondition(Function<Frame, Restriction> restriction, Reach reach) {
    static final ScanCondition ALL = new ScanCondition(frame -> Restriction.ALL, Reach.EVERYTHING);

    /** How many rows a part of a plan has to read, fewest first. It decides the order of a join. */
    enum Reach {
        ONE_ROW,
        INDEXED_VALUE,
        FIRST_IN_ORDER,
        INDEXED_RANGE,
        FILTERED,
        EVERYTHING;

        boolean isLessThan(Reach other) {
            return compareTo(other) < 0;
        }
    }

    /** @param outer the registers that have their values before the scan starts */
    static ScanCondition of(List<Expression> conditions, ScanColumns scan, Set<Integer> outer, TermCompiler terms) {
        Analysis analysis = new Analysis(scan, outer, terms);
        return analysis.ofAll(conditions);
    }

    private static ScanCondition allOf(List<ScanCondition> given) {
        List<ScanCondition> parts = matching(given, part -> !part.equals(ALL));
        if (parts.size() < 2) {
            return parts.isEmpty() ? ALL : parts.get(0);
        }
        return new ScanCondition(
                frame -> {
                    Restriction all = Restriction.ALL;
                    for (ScanCondition part : parts) {
                        all = all.and(part.restriction.apply(frame));
                    }
                    return all;
                },
                Collections.min(map(parts, ScanCondition::reach)));
    }

    private static ScanCondition anyOf(List<ScanCondition> parts) {
        return parts.contains(ALL)
                ? ALL
                : new ScanCondition(
                        frame -> Restriction.anyOf(map(parts, part -> part.restriction.apply(frame))),
                        Collections.max(map(parts, ScanCondition::reach)));
    }

    /** The cells that pass, given the other operand. */
    @FunctionalInterface
    private interface Matching {
        Domain cells(@Nullable Object other, ValueType type);
    }

    private record Analysis(ScanColumns scan, Set<Integer> outer, TermCompiler terms) {
        /** A conjunct such as {@code $1 > 0} does not narrow the scan, although an alternative such as {@code $1 IS NULL} does not widen it. */
        ScanCondition ofAll(List<Expression> parts) {
            return allOf(map(
                    parts,
                    part -> isKnown(part) ? new ScanCondition(of(part).restriction, Reach.EVERYTHING) : of(part)));
        }

        ScanCondition of(Expression condition) {
            if (isKnown(condition)) {
                return given(
                        condition,
                        Reach.ONE_ROW,
                        value -> Boolean.TRUE.equals(value) ? Restriction.ALL : Restriction.NONE);
            }
            String name = operator(condition);
            return switch (name) {
                case "AND" -> ofAll(children(condition));
                case "OR" -> anyOf(map(children(condition), this::of));
                case "IS TRUE" -> of(operand(condition, 0));
                case "NOT", "IS FALSE" -> compared("=", operand(condition, 0), Scalars.FALSE);
                case "IS NULL" ->
                    restrict(operand(condition, 0), Scalars.TRUE, false, (other, type) -> Domain.only(type, null));
                case "IS NOT NULL" ->
                    restrict(operand(condition, 0), Scalars.TRUE, false, (other, type) -> Domain.notNull(type));
                case "=", "<", "<=", ">", ">=" -> {
                    Expression turned = isKnown(operand(condition, 0)) ? Scalars.mirrored(condition) : condition;
                    yield compared(operator(turned), operand(turned, 0), operand(turned, 1));
                }
                case "IS NOT DISTINCT FROM" -> {
                    int side = isKnown(operand(condition, 0)) ? 1 : 0;
                    yield restrict(
                            operand(condition, side),
                            operand(condition, 1 - side),
                            true,
                            (other, type) ->
                                    other == null ? Domain.only(type, null) : StoredValues.compared("=", other, type));
                }
                default -> ofCall(condition);
            };
        }

        private ScanCondition ofCall(Expression call) {
            String kernel = TermCompiler.kernelOf(call);
            if (TermCompiler.isEqualToAny(call)) {
                return restrict(operand(call, 0), operand(call, 3), true, Analysis::elements);
            } else if (kernel.equals("startsWith")) {
                return prefixed(call, "");
            } else if (operator(call).equals("LIKE")) {
                return prefixed(call, "%_");
            } else if (kernel.equals("like") && TermCompiler.constant(operand(call, 2)) instanceof String escape) {
                return prefixed(call, "%_" + escape);
            }
            return compared("=", call, Scalars.TRUE);
        }

        private static Domain elements(@Nullable Object array, ValueType type) {
            List<Domain> each = new ArrayList<>();
            for (Object element : array == null ? List.of() : (List<?>) array) {
                each.add(StoredValues.compared("=", element, type));
            }
            return Domain.union(type, each);
        }

        /** @param special the characters that end the fixed start of the pattern */
        private ScanCondition prefixed(Expression call, String special) {
            return restrict(
                    operand(call, 0),
                    operand(call, 1),
                    false,
                    (other, type) -> other instanceof String pattern
                            ? StoredValues.startingWith(
                                    pattern.substring(0, (int) pattern.chars()
                                            .takeWhile(next -> special.indexOf(next) < 0)
                                            .count()),
                                    type)
                            : Domain.none(type));
        }

        private ScanCondition compared(String symbol, Expression value, Expression other) {
            return restrict(
                    value, other, symbol.equals("="), (given, type) -> StoredValues.compared(symbol, given, type));
        }

        private ScanCondition restrict(Expression value, Expression other, boolean isEquality, Matching matching) {
            Attribute attribute = isKnown(other) ? scan.attribute(value) : null;
            if (attribute == null) {
                return ALL;
            }
            boolean isKey = attribute.column() >= 0
                    && scan.table()
                            .primaryKey()
                            .equals(List.of(scan.table()
                                    .storedColumns()
                                    .get(attribute.column())
                                    .name()));
            Reach reach = !scan.isIndexed(attribute)
                    ? Reach.FILTERED
                    : !isEquality ? Reach.INDEXED_RANGE : isKey ? Reach.ONE_ROW : Reach.INDEXED_VALUE;
            return given(other, reach, known -> Restriction.of(attribute, matching.cells(known, attribute.type())));
        }

        private boolean isKnown(Expression value) {
            return readsOnly(value, outer) && !TermCompiler.isVolatile(value);
        }

        private ScanCondition given(
                Expression known, Reach reach, Function<@Nullable Object, Restriction> restriction) {
            Term term;
            try {
                term = terms.compile(known);
            } catch (NotDirectException e) {
                return ALL;
            }
            return new ScanCondition(
                    frame -> {
                        try {
                            return restriction.apply(term.of(frame));
                        } catch (SqlFailure
                                | NotDirectException
                                | ArithmeticException
                                | IllegalArgumentException
                                | DateTimeException e) {
                            return Restriction.ALL; // it fails again if a row gets as far as this condition
                        }
                    },
                    reach);
        }
    }
}
