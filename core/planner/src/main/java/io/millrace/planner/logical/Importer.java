package io.millrace.planner.logical;

import io.millrace.optimizer.build.Relation;
import io.millrace.optimizer.logical.LogicalNode;
import io.millrace.plan.expression.Expression;
import java.util.function.Predicate;
import org.apache.flink.table.catalog.ObjectIdentifier;
import org.apache.flink.table.expressions.ResolvedExpression;
import org.apache.flink.table.operations.ModifyOperation;
import org.apache.flink.table.operations.QueryOperation;

/** Converts what Flink's validator has resolved into parts of one logical plan.  */
public interface Importer {
    LogicalNode insert(ModifyOperation insert, Predicate<ObjectIdentifier> isMaintained);

    Relation query(QueryOperation query);

    /** The result refers to columns by position. */
    Expression expression(ResolvedExpression expression);
}
