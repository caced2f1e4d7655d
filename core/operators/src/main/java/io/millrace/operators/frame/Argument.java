package io.millrace.operators.frame;

import io.millrace.data.Column;
import io.millrace.data.ColumnBuilder;
import io.millrace.operators.RowTrees;
import io.millrace.plan.expression.Literal;
import io.millrace.state.IntStateColumn;
import io.millrace.state.LongStateColumn;
import io.millrace.state.StateColumn;
import java.util.Arrays;

/** An argument of a window function: a column of the stored rows, or a constant in slot 0 of a column of its own. */
record Argument(StateColumn column, boolean isConstant) {
    static Argument of(Literal constant) {
        ColumnBuilder value = ColumnBuilder.of(constant.type());
        value.appendInternal(constant.value());
        StateColumn column = StateColumn.of(constant.type());
        column.ensureCapacity(1);
        column.set(0, value.build(), 0);
        return new Argument(column, true);
    }

    int slot(int row) {
        return isConstant ? 0 : row;
    }

    boolean isNull(int row) {
        return column.isNull(slot(row));
    }

    /** The value of an integer that is not null. */
    long longValue(int row) {
        return column instanceof IntStateColumn ints ? ints.get(slot(row)) : ((LongStateColumn) column).get(slot(row));
    }

    /** The values of rows; NULL for {@link RowTrees#NONE}. */
    Column gather(int[] rows, int count) {
        return column.gatherOrNull(
                isConstant
                        ? Arrays.stream(rows, 0, count)
                                .map(row -> Math.min(row, 0))
                                .toArray()
                        : rows,
                count);
    }
}
