package io.millrace.operators.join;

import io.millrace.data.Batch;
import io.millrace.data.Column;
import io.millrace.expression.Compiled;
import io.millrace.expression.CompiledCalc;
import io.millrace.expression.EvaluationContext;
import io.millrace.expression.ExpressionCompiler;
import io.millrace.operators.OperatorEvaluation;
import io.millrace.operators.Volatility;
import io.millrace.plan.expression.Call;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.FieldAccess;
import io.millrace.plan.expression.FunctionIdentifier;
import io.millrace.plan.expression.InputColumns;
import io.millrace.plan.postgres.Kernel;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;

/**
 * The comparisons of a join's condition that have one input on each side, such as {@code a.x BETWEEN b.low AND b.high}. They map each row to a point with
 * one coordinate for each comparison. Two rows can only match if each coordinate of one is at least the complement ({@code ~}) of the other's.
 *
 * <p>Coordinates keep the order of values, but different values may share one. So the condition is still evaluated for the pairs that pass. A pair for
 * which it would fail always passes.
 */
final class RangeCondition {
    private static final int MAX_DIMENSIONS = 6;
    private static final long MATCHES_ALL = Long.MAX_VALUE;
    private static final long MATCHES_NONE = Long.MIN_VALUE;
    private static final Set<String> INFALLIBLE =
            Set.of("AND", "OR", "NOT", "=", "<>", "<", "<=", ">", ">=", "IS NULL", "IS NOT NULL");

    private final List<Comparison> comparisons;
    private final List<Compiled<CompiledCalc>> operands;

    /** After a comparison with NULL, the rest of the condition is still evaluated. */
    private final boolean canRestFail;

    /** @param operands by input, each over the columns of that input */
    private record Comparison(List<Expression> operands, int greaterInput) {}

    private RangeCondition(List<Comparison> comparisons, List<Compiled<CompiledCalc>> operands, boolean canRestFail) {
        this.comparisons = comparisons;
        this.operands = operands;
        this.canRestFail = canRestFail;
    }

    /** Null if no such comparison precedes the conjuncts that can fail. */
    static @Nullable RangeCondition of(
            @Nullable Expression condition, RowType left, RowType right, ExpressionCompiler compiler) {
        if (condition == null) {
            return null;
        }
        List<Comparison> found = new ArrayList<>();
        boolean canRestFail = false;
        for (Expression conjunct : conjuncts(condition).toList()) {
            Comparison comparison = found.size() < MAX_DIMENSIONS ? comparison(conjunct, left.getFieldCount()) : null;
            if (comparison != null) {
                found.add(comparison);
            } else if (!allCalls(conjunct, call -> INFALLIBLE.stream().anyMatch(call::calls))) {
                canRestFail = true;
                break;
            }
        }
        if (found.isEmpty()) {
            return null;
        }
        List<Compiled<CompiledCalc>> operands = IntStream.of(0, 1)
                .mapToObj(input -> compiler.compileCalc(
                        input == 0 ? left : right,
                        found.stream().map(each -> each.operands.get(input)).toList(),
                        null))
                .toList();
        return new RangeCondition(found, operands, canRestFail);
    }

    private static Stream<Expression> conjuncts(Expression condition) {
        return condition instanceof Call call && call.calls("AND")
                ? call.operands().stream().flatMap(RangeCondition::conjuncts)
                : Stream.of(condition);
    }

    private static @Nullable Comparison comparison(Expression conjunct, int leftWidth) {
        if (!(conjunct instanceof Call call
                && Stream.of("<", "<=", ">", ">=").anyMatch(call::calls)
                && allCalls(call, RangeCondition::isPure))) {
            return null;
        }
        int greaterOperand = call.calls("<") || call.calls("<=") ? 1 : 0;
        for (int leftOperand = 0; leftOperand < 2; leftOperand++) {
            Expression left = call.operands().get(leftOperand);
            Expression right = call.operands().get(1 - leftOperand);
            if (!columns(left).isEmpty()
                    && columns(left).length() <= leftWidth
                    && columns(right).nextSetBit(0) >= leftWidth
                    && OrderKeys.areComparable(left.type(), right.type())) {
                return new Comparison(
                        List.of(left, InputColumns.moved(right, column -> column - leftWidth)),
                        greaterOperand == leftOperand ? 0 : 1);
            }
        }
        return null;
    }

    private static boolean isPure(Call call) {
        return call.function() instanceof FunctionIdentifier.BuiltIn
                ? !Volatility.readsClockOrChance(call)
                : Kernel.of(call.function()).isPresent();
    }

    private static boolean allCalls(Expression value, Predicate<Call> test) {
        if (value instanceof Call call) {
            return test.test(call) && call.operands().stream().allMatch(operand -> allCalls(operand, test));
        }
        return !(value instanceof FieldAccess access) || allCalls(access.input(), test);
    }

    private static BitSet columns(Expression value) {
        BitSet columns = new BitSet();
        InputColumns.add(value, columns);
        return columns;
    }

    int dimensions() {
        return comparisons.size();
    }

    /** For one thread: gives the points of an input's rows, one after the other. */
    Function<Batch, long[]> newMapper(int input) {
        CompiledCalc calc = operands.get(input).newInstance();
        EvaluationContext silent = OperatorEvaluation.again();
        return rows -> {
            long[] points = new long[rows.size() * dimensions()];
            Arrays.fill(points, MATCHES_ALL);
            Batch values = calc.apply(rows, silent);
            for (int i = 0; values != null && i < dimensions(); i++) {
                for (int row = 0; row < values.size(); row++) {
                    points[calc.inputRow(row) * dimensions() + i] =
                            coordinate(comparisons.get(i), input, values.column(i), row);
                }
            }
            return points;
        };
    }

    private long coordinate(Comparison comparison, int input, Column values, int row) {
        if (values.isNull(row)) {
            return canRestFail ? MATCHES_ALL : MATCHES_NONE;
        }
        long key = OrderKeys.of(values, comparison.operands.get(input).type(), row);
        if (key == OrderKeys.UNORDERED) {
            return MATCHES_ALL;
        }
        return input == comparison.greaterInput ? key : ~key;
    }
}
