package io.millrace.sql.exec;

import io.millrace.optimizer.logical.SortKey;
import io.millrace.plan.expression.Expression;
import java.util.function.UnaryOperator;

/** A sort key as an expression, so that it can move below projections. */
record OrderTerm(Expression value, boolean isAscending, boolean nullIsLast) {
    static OrderTerm of(SortKey key) {
        return new OrderTerm(key.column().reference(), key.isAscending(), key.nullIsLast());
    }

    OrderTerm rewrite(UnaryOperator<Expression> change) {
        return new OrderTerm(change.apply(value), isAscending, nullIsLast);
    }
}
