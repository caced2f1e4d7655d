package io.millrace.operators.over;

import io.millrace.data.Column;
import io.millrace.data.ColumnBuilder;
import io.millrace.data.NotNativeException;
import io.millrace.expression.ExpressionCompiler;
import io.millrace.operators.TimeColumns;
import io.millrace.operators.aggregate.AggregateCalls;
import io.millrace.operators.aggregate.GroupingKeys;
import io.millrace.plan.OverAggregate;
import io.millrace.plan.expression.InputReference;
import io.millrace.plan.expression.Literal;
import io.millrace.plan.spec.AggregateCall;
import io.millrace.plan.spec.Columns;
import io.millrace.plan.spec.ExtraAggregate;
import io.millrace.plan.spec.OverGroup;
import io.millrace.plan.spec.SortField;
import io.millrace.plan.spec.WindowBound;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.LogicalTypeFamily;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.utils.LogicalTypeChecks;

/**
 * A part of an over aggregate made ready. Immutable.
 *
 * @param rowTypes types of the input's columns
 * @param partition key columns
 * @param order sort keys; none where the frame is the whole partition
 * @param time what the only sort key is
 * @param isRows whether the frame counts rows; otherwise rows of the same sort key share their frame
 * @param preceding length of the frame: rows with the current one, or milliseconds before it; {@link #UNBOUNDED} from the start
 * @param calls with arguments among the columns of the input and, behind them, the constants
 */
record OverPlan(
        List<LogicalType> rowTypes,
        int[] partition,
        List<LogicalType> partitionTypes,
        List<SortField> order,
        Time time,
        boolean isRows,
        long preceding,
        AggregateCalls calls,
        List<Literal> constants,
        RowType outputType) {
    static final long UNBOUNDED = -1;

    /** Functions whose result depends on the order of the rows in their frame. */
    private static final String[] BY_ORDER = {"FIRST_VALUE", "LAST_VALUE", "LISTAGG", "ARRAY_AGG"};

    enum Time {
        EVENT,
        PROCESSING,
        /** Any column, so that new rows change the results of others. */
        NONE
    }

    /** @param part has one frame */
    static OverPlan of(OverPart part, ExpressionCompiler expressions) {
        OverAggregate node = part.node();
        RowType inputType = part.inputType();
        OverGroup group = node.groups().get(0);
        Time time = time(part, group);
        if (time == Time.EVENT) {
            TimeColumns.require(inputType, group.orderBy().get(0).index(), "event time of type");
        }
        boolean isWhole = group.lowerBound() instanceof WindowBound.UnboundedPreceding
                && group.upperBound() instanceof WindowBound.UnboundedFollowing;
        if (!isWhole && !(group.upperBound() instanceof WindowBound.CurrentRow)) {
            throw new NotNativeException("an OVER window that does not end with the current row");
        } else if (isWhole && group.aggregateCalls().stream().anyMatch(call -> call.isBuiltIn(BY_ORDER))) {
            throw new NotNativeException("a function that depends on the order of rows, over the whole partition");
        }
        long preceding = preceding(node, group);
        if (time == Time.NONE && preceding != UNBOUNDED) {
            throw new NotNativeException("an OVER window of bounded length in the order of a column without time");
        }
        List<LogicalType> callTypes = new ArrayList<>(inputType.getChildren());
        node.constants().forEach(constant -> callTypes.add(constant.type()));
        if (time == Time.NONE) {
            group.aggregateCalls().forEach(call -> checkSorted(call, callTypes));
        }
        boolean takesRowsBack = preceding != UNBOUNDED;
        AggregateCalls calls = AggregateCalls.of(
                group.aggregateCalls(),
                AggregateCalls.sameRetraction(group.aggregateCalls(), takesRowsBack),
                RowType.of(callTypes.toArray(LogicalType[]::new)),
                false,
                null,
                expressions);
        int[] partition = Columns.toArray(node.partition());
        return new OverPlan(
                inputType.getChildren(),
                partition,
                GroupingKeys.types(partition, inputType),
                isWhole ? List.of() : group.orderBy(),
                time,
                group.isRows() && !isWhole,
                preceding,
                calls,
                node.constants(),
                node.outputType());
    }

    /** {@link SortedOverOperator} copies an accumulator for each row, and does not convert the default of {@code LAG}. */
    private static void checkSorted(AggregateCall call, List<LogicalType> types) {
        List<LogicalType> arguments = call.arguments().stream().map(types::get).toList();
        boolean convertsDefault = call.isBuiltIn("LAG")
                && arguments.size() == 3
                && arguments.get(0).is(LogicalTypeFamily.NUMERIC)
                && arguments.get(2).is(LogicalTypeFamily.NUMERIC)
                && arguments.get(0).getTypeRoot() != arguments.get(2).getTypeRoot();
        if (convertsDefault || ExtraAggregate.of(call).isPresent()) {
            throw new NotNativeException(call + " in the order of a column");
        }
    }

    private static Time time(OverPart part, OverGroup group) {
        RowType inputType = part.inputType();
        if (part.isInputFinal() && group.followsTime(inputType)) {
            LogicalType type = inputType.getTypeAt(group.orderBy().get(0).index());
            return LogicalTypeChecks.isRowtimeAttribute(type) ? Time.EVENT : Time.PROCESSING;
        } else if (group.orderBy().stream()
                .anyMatch(field -> LogicalTypeChecks.isProctimeAttribute(inputType.getTypeAt(field.index())))) {
            throw new NotNativeException("an OVER window in another order of processing time than its own");
        }
        return Time.NONE;
    }

    /** The column of the time that rows are in the order of. */
    int timeColumn() {
        return order.get(0).index();
    }

    /** Frames begin at the first row, or at a constant distance before the current one. */
    private static long preceding(OverAggregate node, OverGroup group) {
        if (group.lowerBound() instanceof WindowBound.UnboundedPreceding) {
            return UNBOUNDED;
        }
        if (group.lowerBound() instanceof WindowBound.Bounded bound
                && bound.isPreceding()
                && bound.offset() instanceof InputReference reference) {
            Literal literal = node.constants().get(reference.index() - node.originalInputFields());
            if (literal.value() instanceof Integer || literal.value() instanceof Long) {
                return ((Number) literal.value()).longValue() + (group.isRows() ? 1 : 0);
            }
        }
        throw new NotNativeException("an OVER window from " + group.lowerBound());
    }

    Column[] withConstants(Column[] columns, int size) {
        if (constants.isEmpty()) {
            return columns;
        }
        Column[] all = Arrays.copyOf(columns, columns.length + constants.size());
        for (int i = 0; i < constants.size(); i++) {
            ColumnBuilder builder = ColumnBuilder.of(constants.get(i).type());
            for (int row = 0; row < size; row++) {
                builder.appendInternal(constants.get(i).value());
            }
            all[columns.length + i] = builder.build();
        }
        return all;
    }

    /** What is kept, for people. */
    String describe() {
        String rows = switch (time) {
            case EVENT -> preceding == UNBOUNDED ? "rows ahead of the watermark" : "rows of the frame and ahead";
            case PROCESSING -> preceding == UNBOUNDED ? "no rows" : "rows of the frame";
            case NONE -> "all rows in order";
        };
        return "by partition: " + rows + ", " + calls;
    }
}
