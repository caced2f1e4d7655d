package io.millrace.optimizer.clock;

import static io.millrace.optimizer.logical.Lists.append;
import static io.millrace.optimizer.logical.Scalars.check;
import static io.millrace.optimizer.logical.Scalars.children;
import static io.millrace.optimizer.logical.Scalars.mapChildren;
import static io.millrace.optimizer.logical.Scalars.operand;
import static io.millrace.optimizer.logical.Scalars.operator;
import static io.millrace.optimizer.logical.Scalars.predicate;
import static io.millrace.plan.changelog.ClockConditions.isMonotonic;
import static io.millrace.plan.changelog.ClockConditions.kernelName;
import static io.millrace.plan.changelog.ClockConditions.readsClock;

import io.millrace.optimizer.logical.Effects;
import io.millrace.optimizer.logical.Lists;
import io.millrace.optimizer.logical.Scalars;
import io.millrace.plan.changelog.ClockConditions;
import io.millrace.plan.expression.Call;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.InputReference;
import io.millrace.plan.expression.Literal;
import io.millrace.plan.expression.SearchRanges;
import io.millrace.plan.expression.Symbol;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.flink.table.types.logical.BigIntType;
import org.apache.flink.table.types.logical.DateType;
import org.apache.flink.table.types.logical.IntType;
import org.apache.flink.table.types.logical.TimeType;

/**
 * Finds the <em>steps</em> of an expression: values such that the expression keeps its own while all of them do. Each only rises or only falls as the
 * clock advances, so a search finds its next change, and it changes at most once a minute. The step of {@code ends < now()} is that comparison, and
 * the step of {@code age(born)} is the date. A step may be monotonic only until another one changes.
 */
public final class ClockSteps {
    /** Each choice between a column and the clock doubles the cases to look at. */
    private static final int MAX_CASES = 256;

    private static final Set<String> EQUALITIES = Set.of("=", "<>", "IS DISTINCT FROM", "IS NOT DISTINCT FROM");
    private static final Set<String> CHOICES = Set.of("CASE", "COALESCE", "GREATEST", "LEAST");

    /** Stands for a value that does not change for now. */
    private static final Expression STEADY = new InputReference(0, new BigIntType());

    private final Map<Expression, Optional<List<Expression>>> known = new HashMap<>();
    private int cases;

    private ClockSteps() {}

    /** Empty if the value changes continuously, or in a way that is not understood. An empty list if it never changes. */
    public static Optional<List<Expression>> of(Expression value) {
        return new ClockSteps().steps(value).map(Lists::distinct);
    }

    /** Whether it reads the clock, and has steps. */
    public static boolean changesRarely(Expression value) {
        return readsClock(value) && of(value).isPresent();
    }

    private Optional<List<Expression>> steps(Expression value) {
        if (!readsClock(value)) {
            return Optional.of(List.of());
        }
        Optional<List<Expression>> steps = known.get(value);
        if (steps == null) {
            steps = value instanceof Call call ? find(call) : ofAll(children(value));
            known.put(value, steps);
        }
        return steps;
    }

    private Optional<List<Expression>> ofAll(List<Expression> values) {
        List<Expression> all = new ArrayList<>();
        for (Expression value : values) {
            Optional<List<Expression>> own = steps(value);
            if (own.isEmpty()) {
                return own;
            }
            all.addAll(own.get());
        }
        return Optional.of(all);
    }

    /** The largest step is best, because it changes least often. */
    private Optional<List<Expression>> find(Call call) {
        if (isMonotonic(call) && ClockUnits.isCoarse(call)) {
            return Optional.of(List.of(call));
        } else if (ClockConditions.isClock(call)) {
            return Optional.empty();
        } else if (ClockUnits.cancelsClock(call)) {
            return Optional.of(List.of());
        }
        return ClockUnits.truncationOf(call)
                .flatMap(this::steps)
                .or(() -> bounds(call).filter(bounds -> bounds.stream().allMatch(ClockConditions::isMonotonic)))
                .or(() -> ofAll(call.operands()))
                .or(() -> bounds(call).flatMap(this::ofAll))
                .or(() -> ofSeries(call))
                .or(() -> betweenOtherSteps(call))
                .or(() -> ofCases(call));
    }

    /** An equality changes only when one of two comparisons does. */
    private static Optional<List<Expression>> bounds(Call call) {
        if (EQUALITIES.contains(operator(call))) {
            return Optional.of(bounds(operand(call, 0), operand(call, 1)));
        } else if (call.calls("SEARCH") && operand(call, 1) instanceof SearchRanges search) {
            return Optional.of(search.ranges().stream()
                    .flatMap(range -> Stream.of(range.lower(), range.upper()))
                    .filter(Objects::nonNull)
                    .flatMap(bound -> bounds(operand(call, 0), bound.value()).stream())
                    .toList());
        }
        return Optional.empty();
    }

    private static List<Expression> bounds(Expression left, Expression right) {
        return List.of(predicate(">=", left, right), predicate("<=", left, right));
    }

    /** A series that ends with the clock changes when it gets another element. */
    private Optional<List<Expression>> ofSeries(Call series) {
        if (!kernelName(series).equals("timestampSeries")
                || !ClockUnits.isLongInterval(operand(series, 2))
                || !isMonotonic(operand(series, 1))) {
            return Optional.empty();
        }
        return steps(operand(series, 0))
                .map(ofStart -> append(ofStart, ClockUnits.kernel("cardinality", new IntType(), series)));
    }

    /** Such as the time since midnight, which rises until the date changes. */
    private Optional<List<Expression>> betweenOtherSteps(Call call) {
        if (Effects.callsUserCode(call)) {
            return Optional.empty();
        } else if (call.calls("IS NULL") || call.calls("IS NOT NULL")) {
            return isMonotonic(operand(call, 0)) ? Optional.of(List.of()) : Optional.empty();
        }
        List<Expression> others = new ArrayList<>();
        Expression rest = mapChildren(call, operand -> withoutSteps(operand, others));
        return isMonotonic(rest) && ClockUnits.isCoarse((Call) rest)
                ? Optional.of(append(others, call))
                : Optional.empty();
    }

    /** The result only serves to find a direction. */
    private Expression withoutSteps(Expression value, List<Expression> removed) {
        Optional<List<Expression>> own = steps(value);
        if (own.isPresent()) {
            removed.addAll(own.get());
            return value instanceof Symbol || (value instanceof Literal && !(value.type() instanceof TimeType))
                    ? value
                    : STEADY;
        } else if (Set.of("timestampTime", "exactTime", "timeOnFirstDay").contains(kernelName(value))
                && isMonotonic(operand(value, 0))) {
            removed.add(ClockUnits.kernel("timestampDate", new DateType(), operand(value, 0)));
            return operand(value, 0);
        } else if (kernelName(value).equals("dateAndTime") && operand(value, 0) instanceof Literal) {
            return withoutSteps(operand(value, 1), removed);
        }
        return mapChildren(value, operand -> withoutSteps(operand, removed));
    }

    /** As in {@code coalesce(ends, now()) >= now()}: the steps of each alternative, and of what chooses among them. */
    private Optional<List<Expression>> ofCases(Call call) {
        Call choice = call.operands().stream()
                .flatMap(ClockConditions::calls)
                .filter(each -> CHOICES.contains(operator(each)) && steps(each).isEmpty())
                .findFirst()
                .orElse(null);
        if (choice == null || ++cases > MAX_CASES) {
            return Optional.empty();
        }
        List<Expression> operands = choice.operands();
        List<Expression> parts = new ArrayList<>();
        for (int i = 0; i < operands.size(); i++) {
            Expression operand = operands.get(i);
            boolean isLast = i == operands.size() - 1;
            if (choice.calls("CASE") && i % 2 == 0 && !isLast) {
                parts.add(operand);
                continue;
            } else if (choice.calls("COALESCE")) {
                parts.add(check("IS NULL", operand));
            } else if (!choice.calls("CASE")) {
                operands.subList(0, i).forEach(other -> parts.add(predicate(">=", operand, other)));
            }
            parts.add(replaced(call, choice, operand));
        }
        return ofAll(parts);
    }

    /** An alternative can be NULL for the rows that do not choose it. */
    private static Expression replaced(Expression value, Call choice, Expression alternative) {
        if (value.equals(choice)) {
            return alternative;
        }
        Expression changed = mapChildren(value, operand -> replaced(operand, choice, alternative));
        return changed.equals(value)
                ? value
                : Scalars.withType(changed, changed.type().copy(true));
    }
}
