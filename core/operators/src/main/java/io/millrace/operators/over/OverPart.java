package io.millrace.operators.over;

import io.millrace.plan.OverAggregate;
import io.millrace.plan.expression.FunctionIdentifier;
import io.millrace.plan.expression.InputReference;
import io.millrace.plan.spec.AggregateCall;
import io.millrace.plan.spec.OverGroup;
import io.millrace.plan.spec.SortField;
import io.millrace.plan.spec.WindowBound;
import java.util.ArrayList;
import java.util.List;
import org.apache.flink.table.types.logical.RowType;

/**
 * Some calls of an over aggregate that see the same frame, as a node with one frame. The parts of a node follow each other, and
 * each appends its columns to those of the one before.
 *
 * <p>Functions that say where a row stands see the rows one by one, whatever the frame of others: rows of the same sort key
 * share a sum, but each has a row before it. {@code RANK} and {@code DENSE_RANK} get the sort key as arguments, and {@code
 * LEAD} is {@code LAG} in the other direction.
 *
 * @param isInputFinal whether the parts before put out each row once, when time has come to it
 */
record OverPart(OverAggregate node, RowType inputType, boolean isInputFinal) {
    private static final String[] RANKS = {"RANK", "DENSE_RANK"};
    private static final String[] BY_ROW = {"ROW_NUMBER", "LAG"};

    /** The parts of a node, in order. */
    static List<OverPart> of(OverAggregate node, RowType inputType) {
        List<OverPart> parts = new ArrayList<>();
        int columns = inputType.getFieldCount();
        boolean isFinal = true;
        for (OverGroup group : node.groups()) {
            int from = 0;
            while (from < group.aggregateCalls().size()) {
                int to = endOfPart(group, from);
                RowType input = firstColumns(node, inputType, columns);
                List<AggregateCall> calls = group.aggregateCalls().subList(from, to);
                columns += to - from;
                OverAggregate part = part(node, group, calls, input, firstColumns(node, inputType, columns));
                parts.add(new OverPart(part, input, isFinal));
                isFinal &= part.groups().get(0).followsTime(input);
                from = to;
            }
        }
        return parts;
    }

    private static RowType firstColumns(OverAggregate node, RowType inputType, int count) {
        return count == inputType.getFieldCount()
                ? inputType
                : new RowType(node.outputType().getFields().subList(0, count));
    }

    private static int endOfPart(OverGroup group, int from) {
        List<AggregateCall> calls = group.aggregateCalls();
        int to = from + 1;
        while (to < calls.size() && frame(group, calls.get(to)) == frame(group, calls.get(from))) {
            to++;
        }
        return to;
    }

    private enum Frame {
        /** That of the group. */
        OWN,
        /** Row by row from the first one on. */
        ROWS,
        /** Row by row from the last one back. */
        ROWS_REVERSED
    }

    private static Frame frame(OverGroup group, AggregateCall call) {
        if (call.isBuiltIn("LEAD")) {
            return Frame.ROWS_REVERSED;
        }
        boolean isFromFirstRow = group.lowerBound() instanceof WindowBound.UnboundedPreceding
                && group.upperBound() instanceof WindowBound.CurrentRow;
        boolean fits = isFromFirstRow && (group.isRows() || !call.isBuiltIn(BY_ROW));
        return fits || !(call.isBuiltIn(BY_ROW) || call.isBuiltIn(RANKS)) ? Frame.OWN : Frame.ROWS;
    }

    private static OverAggregate part(
            OverAggregate node, OverGroup group, List<AggregateCall> calls, RowType inputType, RowType outputType) {
        int shift = inputType.getFieldCount() - node.originalInputFields();
        Frame frame = frame(group, calls.get(0));
        List<SortField> order = frame == Frame.ROWS_REVERSED ? reversed(group.orderBy()) : group.orderBy();
        List<AggregateCall> shifted = calls.stream()
                .map(call -> withOwnArguments(call, order, node.originalInputFields(), shift))
                .toList();
        OverGroup part = frame == Frame.OWN
                ? new OverGroup(
                        order,
                        group.isRows(),
                        shifted(group.lowerBound(), shift),
                        shifted(group.upperBound(), shift),
                        shifted)
                : new OverGroup(
                        order, true, new WindowBound.UnboundedPreceding(), new WindowBound.CurrentRow(), shifted);
        return new OverAggregate(
                node.header().as(node.id(), outputType, node.inputs()),
                node.partition(),
                List.of(part),
                node.constants(),
                inputType.getFieldCount(),
                node.unboundedOverVersion());
    }

    private static List<SortField> reversed(List<SortField> order) {
        return order.stream()
                .map(field -> new SortField(field.index(), !field.isAscending(), !field.nullIsLast()))
                .toList();
    }

    /** Constants stand behind the columns of the input, of which there are more now. */
    private static AggregateCall withOwnArguments(
            AggregateCall call, List<SortField> order, int originalColumns, int shift) {
        if (call.isBuiltIn(RANKS)) {
            return call.withArguments(order.stream().map(SortField::index).toList());
        }
        List<Integer> arguments = call.arguments().stream()
                .map(column -> column < originalColumns ? column : column + shift)
                .toList();
        return call.isBuiltIn("LEAD")
                ? new AggregateCall(
                        call.name(),
                        FunctionIdentifier.BuiltIn.of("LAG"),
                        arguments,
                        call.filterArgument(),
                        call.distinct(),
                        call.approximate(),
                        call.ignoreNulls(),
                        call.type())
                : call.withArguments(arguments);
    }

    private static WindowBound shifted(WindowBound bound, int shift) {
        return bound instanceof WindowBound.Bounded bounded && bounded.offset() instanceof InputReference reference
                ? new WindowBound.Bounded(
                        bounded.isPreceding(), new InputReference(reference.index() + shift, reference.type()))
                : bound;
    }
}
