package io.millrace.engine.graph;

import static io.millrace.plan.expression.Comparisons.MIRRORED;
import static java.util.Objects.requireNonNull;

import io.millrace.plan.changelog.ClockConditions;
import io.millrace.plan.expression.Call;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.FunctionIdentifier;
import io.millrace.plan.expression.Literal;
import io.millrace.plan.expression.SearchRanges;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.flink.table.types.logical.BooleanType;
import org.apache.flink.table.types.logical.DecimalType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.LogicalTypeFamily;
import org.apache.flink.table.types.logical.utils.LogicalTypeChecks;
import org.apache.flink.table.types.logical.utils.LogicalTypeUtils;

/**
 * Writes a call so that the forms in which optimizers differ have one text: ranges and comparisons, the order of tests that cannot fail, and
 * casts that change only nullability or a time attribute.
 */
final class CanonicalCalls {
    private static final LogicalType BOOLEAN = new BooleanType();

    private static final Set<String> TESTS = Set.of("AND", "OR", "NOT", "IS NULL", "IS NOT NULL", "IS TRUE", "SEARCH");

    private final CanonicalText text;

    CanonicalCalls(CanonicalText text) {
        this.text = text;
    }

    static Expression withoutIdleCasts(Expression value) {
        if (value instanceof Call call
                && (call.calls("CAST") || call.calls("REINTERPRET"))
                && call.operands().size() == 1) {
            Expression operand = call.operands().get(0);
            boolean mayTrim = call.type().isAnyOf(LogicalTypeFamily.CHARACTER_STRING, LogicalTypeFamily.BINARY_STRING)
                    && LogicalTypeChecks.getLength(call.type()) < Integer.MAX_VALUE;
            return !mayTrim
                            && call.type().getChildren().isEmpty()
                            && operand.type().copy(true).equals(call.type().copy(true))
                    ? withoutIdleCasts(operand)
                    : value;
        }
        return value;
    }

    /** Also without the casts that keep the value and the scale of every exact number. */
    static Expression withoutWidening(Expression given) {
        Expression value = withoutIdleCasts(given);
        if (value instanceof Call call && call.calls("CAST")) {
            LogicalType from = call.operands().get(0).type();
            LogicalType to = call.type();
            if (from.is(LogicalTypeFamily.EXACT_NUMERIC)
                    && to.is(LogicalTypeFamily.EXACT_NUMERIC)
                    && LogicalTypeChecks.getScale(from) == LogicalTypeChecks.getScale(to)
                    && LogicalTypeChecks.getPrecision(from)
                            <= LogicalTypeChecks.getPrecision(to) - (to instanceof DecimalType ? 0 : 1)) {
                return withoutWidening(call.operands().get(0));
            }
        }
        return value;
    }

    String of(Call given) {
        Expression simple = expanded(withoutIdleCasts(given));
        if (!(simple instanceof Call call)) {
            return text.of(simple);
        }
        String name = name(call);
        if (name.equals("AND") || name.equals("OR")) {
            return connected(name, parts(name, call));
        }
        List<Expression> operands = call.operands();
        if (MIRRORED.containsKey(name)) {
            String left = compared(operands.get(0), operands.get(1));
            String right = compared(operands.get(1), operands.get(0));
            return left.compareTo(right) <= 0 ? name + List.of(left, right) : MIRRORED.get(name) + List.of(right, left);
        }
        List<String> written = IntStream.range(0, operands.size())
                .mapToObj(i -> name.equals("CASE") && i % 2 == 0 && i < operands.size() - 1
                        ? condition(operands.get(i))
                        : text.of(operands.get(i)))
                .toList();
        return text.of(List.of(
                        call.function(),
                        LogicalTypeUtils.removeTimeAttributes(call.type()).copy(true)))
                + written;
    }

    /** For a place where NULL counts as false. */
    String condition(Expression test) {
        return connected("AND", conjuncts(test));
    }

    static List<Expression> conjuncts(Expression test) {
        return parts("AND", test).stream()
                .flatMap(part -> part instanceof Call call && call.calls("IS TRUE")
                        ? conjuncts(call.operands().get(0)).stream()
                        : Stream.of(part))
                .toList();
    }

    private String connected(String name, List<Expression> parts) {
        Stream<String> written = parts.stream().map(text::of);
        return parts.size() == 1
                ? written.findFirst().orElseThrow()
                : name + (parts.stream().allMatch(CanonicalCalls::cannotFail) ? written.sorted() : written).toList();
    }

    private static List<Expression> parts(String name, Expression given) {
        Expression test = expanded(given);
        return test instanceof Call call && call.calls(name)
                ? call.operands().stream()
                        .flatMap(operand -> parts(name, operand).stream())
                        .toList()
                : List.of(test);
    }

    private static boolean cannotFail(Expression value) {
        return ClockConditions.calls(value)
                .allMatch(call -> TESTS.contains(name(call)) || MIRRORED.containsKey(name(call)));
    }

    /** Among exact numbers, and among strings, the type of a literal makes no difference. */
    private String compared(Expression value, Expression other) {
        for (LogicalTypeFamily family : List.of(LogicalTypeFamily.EXACT_NUMERIC, LogicalTypeFamily.CHARACTER_STRING)) {
            Object constant = value instanceof Literal literal
                            && value.type().is(family)
                            && other.type().is(family)
                    ? literal.value()
                    : null;
            if (constant != null) {
                return family
                        + text.of(
                                family == LogicalTypeFamily.EXACT_NUMERIC
                                        ? new BigDecimal(constant.toString()).stripTrailingZeros()
                                        : constant);
            }
        }
        return text.of(value);
    }

    /** A search in ranges as comparisons. */
    private static Expression expanded(Expression test) {
        boolean isNegated = name(test).equals("NOT");
        if (!((isNegated ? ((Call) test).operands().get(0) : test) instanceof Call search
                && search.calls("SEARCH")
                && search.operands().get(1) instanceof SearchRanges set
                && set.nullAs() == SearchRanges.NullAs.UNKNOWN)) {
            return test;
        }
        Expression needle = search.operands().get(0);
        List<SearchRanges.Range> ranges = set.ranges();
        if (ranges.isEmpty() || ranges.contains(new SearchRanges.Range(null, null))) {
            return test;
        } else if (isNegated) {
            return ranges.stream().allMatch(SearchRanges.Range::isPoint) ? unequalToLowerBounds(needle, ranges) : test;
        }
        return excludesPoints(ranges)
                ? unequalToLowerBounds(needle, ranges.subList(1, ranges.size()))
                : connect(
                        "OR",
                        ranges.stream().map(range -> within(needle, range)).toList());
    }

    private static boolean excludesPoints(List<SearchRanges.Range> ranges) {
        return ranges.get(0).lower() == null
                && ranges.get(ranges.size() - 1).upper() == null
                && IntStream.range(1, ranges.size()).allMatch(i -> {
                    SearchRanges.Bound lower = ranges.get(i).lower();
                    return lower != null
                            && !lower.isClosed()
                            && lower.equals(ranges.get(i - 1).upper());
                });
    }

    private static Expression unequalToLowerBounds(Expression needle, List<SearchRanges.Range> ranges) {
        return connect(
                "AND",
                ranges.stream()
                        .map(range -> connect(
                                "<>",
                                List.of(needle, requireNonNull(range.lower()).value())))
                        .toList());
    }

    private static Expression within(Expression needle, SearchRanges.Range range) {
        List<Expression> bounds = new ArrayList<>();
        SearchRanges.Bound lower = range.lower();
        SearchRanges.Bound upper = range.upper();
        if (lower != null) {
            bounds.add(connect(range.isPoint() ? "=" : lower.isClosed() ? ">=" : ">", List.of(needle, lower.value())));
        }
        if (upper != null && !range.isPoint()) {
            bounds.add(connect(upper.isClosed() ? "<=" : "<", List.of(needle, upper.value())));
        }
        return connect("AND", bounds);
    }

    private static Expression connect(String name, List<Expression> operands) {
        return operands.size() == 1
                ? operands.get(0)
                : new Call(FunctionIdentifier.BuiltIn.of(name), operands, BOOLEAN);
    }

    private static String name(Expression value) {
        return value instanceof Call call && call.function() instanceof FunctionIdentifier.BuiltIn function
                ? function.name()
                : "";
    }
}
