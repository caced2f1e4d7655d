package io.millrace.planner.postgres;

import static io.millrace.optimizer.logical.Scalars.TRUE;

import io.millrace.optimizer.build.Relation;
import io.millrace.optimizer.logical.DependentJoinNode;
import io.millrace.optimizer.logical.LogicalNode;
import io.millrace.optimizer.logical.ValuesNode;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.spec.JoinType;
import io.millrace.plan.type.Type;
import io.millrace.planner.postgres.value.Value;
import java.util.List;
import org.apache.flink.table.runtime.functions.table.UnnestRowsFunctionBase;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.utils.LogicalTypeUtils;

/**
 * The rows of an array.
 *
 * @param fields the element, or the fields of a struct
 */
record Unnest(Relation relation, List<Field> fields) {
    static Unnest of(Binding binding, Value given, boolean hasOrdinality) {
        Rows input = new Rows(binding, ValuesNode.ONE_ROW);
        Expression array = input.resolve(given.expression());
        RowType type = LogicalTypeUtils.toRowType(UnnestRowsFunctionBase.getUnnestedType(array.type(), hasOrdinality));
        Relation rows =
                Relation.unnest(binding.context, input.node(), array, type, type.getFieldNames(), hasOrdinality);
        return new Unnest(rows, Field.of(rows.columns().subList(0, type.getFieldCount() - (hasOrdinality ? 1 : 0))));
    }

    Value element() {
        return fields.get(0).value();
    }

    /** The position of the element, if it has been asked for. */
    Value ordinality() {
        return Value.of(relation.columns().get(fields.size()).reference()).castTo(Type.INT8);
    }

    /** Each of some rows with each element of its array. */
    LogicalNode after(LogicalNode rows) {
        return new DependentJoinNode(JoinType.INNER, rows, relation.node(), TRUE);
    }
}
