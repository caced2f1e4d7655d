package io.millrace.operators.join;

import io.millrace.data.Batch;
import io.millrace.data.BytesColumn;
import io.millrace.data.Column;
import io.millrace.expression.Compiled;
import io.millrace.expression.CompiledCalc;
import io.millrace.expression.EvaluationContext;
import io.millrace.expression.ExpressionCompiler;
import io.millrace.operators.OperatorEvaluation;
import io.millrace.operators.Volatility;
import io.millrace.plan.changelog.ClockConditions;
import io.millrace.plan.expression.Call;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.InputColumns;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.flink.table.types.logical.LogicalTypeRoot;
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
    /** Raise it when a value gets another coordinate, so that indexes on disk are built again. */
    private static final int COORDINATES_VERSION = 1;

    private static final int MAX_DIMENSIONS = 6;
    private static final long MATCHES_ALL = Long.MAX_VALUE;
    private static final long MATCHES_NONE = Long.MIN_VALUE;
    private static final Set<String> INFALLIBLE = Set.of(
            "AND", "OR", "NOT", "=", "<>", "<", "<=", ">", ">=", "IS NULL", "IS NOT NULL", "IS TRUE", "IS NOT TRUE");

    private final List<Comparison> comparisons;
    private final List<Compiled<CompiledCalc>> operands;

    /** After a comparison with NULL, the rest of the condition is still evaluated. */
    private final boolean canRestFail;

    /** By input, the columns that the rest of the condition reads. */
    private final List<BitSet> restColumns;

    private final BitSet isOfAddresses = new BitSet();
    private final byte[] fingerprint;

    /**
     * @param operands by input, each over the columns of that input
     * @param matchesNull as in {@code (a >= b) IS NOT TRUE}
     */
    private record Comparison(List<Expression> operands, int greaterInput, boolean matchesNull) {
        boolean isOfAddresses() {
            return operands.stream().allMatch(OrderKeys::isAddress);
        }
    }

    private RangeCondition(
            List<Comparison> comparisons,
            List<Compiled<CompiledCalc>> operands,
            boolean canRestFail,
            List<BitSet> restColumns) {
        this.comparisons = comparisons;
        this.operands = operands;
        this.canRestFail = canRestFail;
        this.restColumns = restColumns;
        for (int i = 0; i < comparisons.size(); i++) {
            isOfAddresses.set(i, comparisons.get(i).isOfAddresses());
        }
        this.fingerprint = UUID.nameUUIDFromBytes(
                        (COORDINATES_VERSION + " " + comparisons + canRestFail).getBytes(StandardCharsets.UTF_8))
                .toString()
                .getBytes(StandardCharsets.UTF_8);
    }

    /** Null if no such comparison precedes the conjuncts that can fail. */
    static @Nullable RangeCondition of(
            @Nullable Expression condition, RowType left, RowType right, ExpressionCompiler compiler) {
        if (condition == null) {
            return null;
        }
        List<Comparison> found = new ArrayList<>();
        boolean canRestFail = false;
        BitSet rest = new BitSet();
        for (Expression conjunct : ClockConditions.conjuncts(condition)) {
            Comparison comparison = found.size() < MAX_DIMENSIONS ? comparison(conjunct, left.getFieldCount()) : null;
            if (comparison != null) {
                found.add(comparison);
            } else if (!ClockConditions.calls(conjunct)
                    .allMatch(call -> INFALLIBLE.stream().anyMatch(call::calls))) {
                canRestFail = true;
                break;
            } else {
                InputColumns.add(conjunct, rest);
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
        return new RangeCondition(found, operands, canRestFail, byInput(rest, left.getFieldCount()));
    }

    /** Divides columns of a joined row. */
    static List<BitSet> byInput(BitSet columns, int leftWidth) {
        return List.of(columns.get(0, leftWidth), columns.get(leftWidth, Math.max(leftWidth, columns.length())));
    }

    private static @Nullable Comparison comparison(Expression conjunct, int leftWidth) {
        if (conjunct instanceof Call test && (test.calls("IS TRUE") || test.calls("IS NOT TRUE"))) {
            Comparison tested = comparison(test.operands().get(0), leftWidth);
            return tested == null || test.calls("IS TRUE")
                    ? tested
                    : new Comparison(tested.operands, 1 - tested.greaterInput, !tested.matchesNull);
        }
        if (!(conjunct instanceof Call call
                && Stream.of("<", "<=", ">", ">=").anyMatch(call::calls)
                && Volatility.isImmutable(call))) {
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
                        greaterOperand == leftOperand ? 0 : 1,
                        false);
            }
        }
        return null;
    }

    private static BitSet columns(Expression value) {
        BitSet columns = new BitSet();
        InputColumns.add(value, columns);
        return columns;
    }

    int dimensions() {
        return comparisons.size();
    }

    /** Whether an input's columns only serve as bounds, so that {@link #between} applies to any change of them. */
    boolean hasOnlyBounds(int input) {
        return !canRestFail && restColumns.get(input).isEmpty();
    }

    /** Whether all comparisons are of text, of which a coordinate has only the beginning. */
    boolean isOfText() {
        return isOfAddresses.isEmpty()
                && comparisons.stream()
                        .allMatch(each -> each.operands.get(0).type().is(LogicalTypeRoot.VARCHAR));
    }

    /** Equal for conditions that give equal points. */
    byte[] fingerprint() {
        return fingerprint;
    }

    /**
     * Where the rows of the other side are that match either a row or the next one, but not both, and those for which the condition may fail.
     *
     * @param changed the columns in which the two rows differ
     * @return null unless they differ only in bounds that have a place in the order
     */
    @Nullable
    List<Box> between(int input, BitSet changed, long[] points, int row) {
        if (canRestFail || changed.intersects(restColumns.get(input))) {
            return null;
        }
        Box before = Box.matching(points, row, dimensions());
        Box after = Box.matching(points, row + 1, dimensions());
        List<Box> boxes = new ArrayList<>();
        for (int i = 0; i < dimensions(); i++) {
            long least = Math.min(before.minima()[i], after.minima()[i]);
            if (least == ~MATCHES_ALL) {
                return null;
            } else if (changed.intersects(columns(comparisons.get(i).operands.get(input)))) {
                long most = Math.max(before.minima()[i], after.minima()[i]);
                for (Box matches : List.of(before, after)) {
                    if (matches.minima()[i] == least) {
                        boxes.add(matches.with(i, least, most));
                    }
                    boxes.add(matches.with(i, MATCHES_ALL, MATCHES_ALL));
                }
            }
        }
        return boxes;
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
                    points[calc.inputRow(row) * dimensions() + i] = coordinate(i, input, values.column(i), row);
                }
            }
            return points;
        };
    }

    private long coordinate(int dimension, int input, Column values, int row) {
        Comparison comparison = comparisons.get(dimension);
        if (values.isNull(row)) {
            return canRestFail || comparison.matchesNull ? MATCHES_ALL : MATCHES_NONE;
        }
        long key = isOfAddresses.get(dimension)
                ? OrderKeys.ofAddress((BytesColumn) values, row)
                : OrderKeys.of(values, comparison.operands.get(input).type(), row);
        if (key == OrderKeys.UNORDERED) {
            return MATCHES_ALL;
        }
        return input == comparison.greaterInput ? key : ~key;
    }
}
