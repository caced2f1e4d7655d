package io.millrace.rewrite.calcite;

import java.util.List;
import java.util.Set;
import java.util.function.IntFunction;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.CorrelationId;
import org.apache.calcite.rex.RexCorrelVariable;
import org.apache.calcite.rex.RexFieldAccess;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexShuttle;
import org.apache.calcite.util.ImmutableBitSet;

/**
 * The row of an outer query, as its subqueries read it.
 *
 * @param variables the correlation variables that stand for it. The columns of each are the first ones of the outer node
 */
record OuterRow(Set<CorrelationId> variables) {
    /** Which of its columns an expression is; -1 if none. */
    int column(RexNode expression) {
        return expression instanceof RexFieldAccess access
                        && access.getReferenceExpr() instanceof RexCorrelVariable variable
                        && variables.contains(variable.id)
                ? access.getField().getIndex()
                : -1;
    }

    ImmutableBitSet columnsIn(List<RexNode> expressions) {
        return ImmutableBitSet.of(Expressions.outerColumns(expressions).stream()
                .map(this::column)
                .filter(column -> column >= 0)
                .toList());
    }

    ImmutableBitSet columnsIn(RelNode tree) {
        return Trees.children(tree).stream()
                .map(this::columnsIn)
                .reduce(columnsIn(Trees.expressions(tree)), (some, others) -> some.union(others));
    }

    boolean isReadBy(RexNode expression) {
        return !columnsIn(List.of(expression)).isEmpty();
    }

    boolean isReadBy(RelNode tree) {
        return Trees.any(tree, node -> Trees.expressions(node).stream().anyMatch(this::isReadBy));
    }

    /** @param values gives the expression for a column */
    RexShuttle replacing(Expressions rex, IntFunction<RexNode> values) {
        return new RexShuttle() {
            @Override
            public RexNode visitFieldAccess(RexFieldAccess access) {
                return column(access) < 0
                        ? super.visitFieldAccess(access)
                        : rex.cast(values.apply(column(access)), access.getType());
            }
        };
    }
}
