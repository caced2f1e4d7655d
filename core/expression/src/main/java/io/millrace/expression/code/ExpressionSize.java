package io.millrace.expression.code;

import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.SearchRanges;

/** How much code an expression becomes, in nodes. */
public final class ExpressionSize {
    private ExpressionSize() {}

    public static int of(Expression expression) {
        if (expression instanceof SearchRanges search) {
            return search.ranges().size();
        }
        int size = 1;
        for (Expression child : expression.children()) {
            size += of(child);
        }
        return size;
    }
}
