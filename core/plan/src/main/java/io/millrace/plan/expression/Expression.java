package io.millrace.plan.expression;

import java.util.List;
import java.util.function.UnaryOperator;
import org.apache.flink.table.types.logical.LogicalType;

/**
 * A scalar expression over the columns of a node's input. Follows the forms that Flink's plan JSON gives a Calcite row
 * expression (FLIP-190).
 */
public sealed interface Expression
        permits InputReference,
                Literal,
                Symbol,
                SearchRanges,
                Call,
                FieldAccess,
                CorrelationVariable,
                PatternReference,
                TableArgument {

    /** Type of the value this expression computes, with its nullability. */
    LogicalType type();

    /** The operands of a call, or the row of a field; none for anything else. */
    default List<Expression> children() {
        if (this instanceof Call call) {
            return call.operands();
        }
        return this instanceof FieldAccess access ? List.of(access.input()) : List.of();
    }

    /** The same call or field over other {@linkplain #children children}. */
    default Expression mapChildren(UnaryOperator<Expression> change) {
        if (this instanceof Call call) {
            return new Call(
                    call.function(), call.operands().stream().map(change).toList(), call.type());
        }
        return this instanceof FieldAccess access
                ? new FieldAccess(change.apply(access.input()), access.index(), access.name(), access.type())
                : this;
    }
}
