package io.millrace.plan.expression;

import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import org.apache.flink.table.types.logical.RowType;

/** The input columns that expressions refer to. */
public final class InputColumns {
    private InputColumns() {}

    /** Adds the input columns that an expression refers to; all of them if it holds something this does not know. */
    public static void add(Expression expression, BitSet columns) {
        if (expression instanceof InputReference reference) {
            columns.set(reference.index());
        } else if (expression instanceof Call call) {
            call.operands().forEach(operand -> add(operand, columns));
        } else if (expression instanceof FieldAccess access) {
            add(access.input(), columns);
        } else if (!(expression instanceof Literal) && !isConstant(expression)) {
            columns.set(0, Short.MAX_VALUE);
        }
    }

    /** The expression over an input whose columns have moved. */
    public static Expression moved(Expression expression, IntUnaryOperator newPosition) {
        return expression instanceof InputReference reference
                ? new InputReference(newPosition.applyAsInt(reference.index()), reference.type())
                : expression.mapChildren(child -> moved(child, newPosition));
    }

    /** The expression with each column replaced by its value. */
    public static Expression replaced(Expression expression, List<Expression> values) {
        return expression instanceof InputReference reference
                ? values.get(reference.index())
                : expression.mapChildren(child -> replaced(child, values));
    }

    /** The columns that any of some expressions refers to. */
    public static BitSet of(Collection<Expression> expressions) {
        BitSet columns = new BitSet();
        expressions.forEach(expression -> add(expression, columns));
        return columns;
    }

    /** A reference to each column of a type. */
    public static List<Expression> all(RowType type) {
        return IntStream.range(0, type.getFieldCount())
                .<Expression>mapToObj(column -> new InputReference(column, type.getTypeAt(column)))
                .toList();
    }

    private static boolean isConstant(Expression expression) {
        return expression instanceof SearchRanges || expression instanceof Symbol;
    }

    /** Whether a value reads some columns, and only those from the start to the end. */
    public static boolean areWithin(Expression value, int start, int end) {
        BitSet read = of(List.of(value));
        return read.nextSetBit(0) >= start && read.length() <= end;
    }
}
