package io.millrace.planner.logical;

import io.millrace.optimizer.logical.Effects;
import io.millrace.plan.expression.Expression;
import java.util.List;
import java.util.function.Supplier;
import org.apache.flink.table.api.DataTypes;
import org.apache.flink.table.expressions.ExpressionVisitor;
import org.apache.flink.table.expressions.ResolvedExpression;
import org.apache.flink.table.expressions.SqlFactory;
import org.apache.flink.table.types.DataType;

/**
 * An expression in a table's definition that was resolved without Flink's planner.
 *
 * @param value refers to the columns by position
 * @param effects those of the functions that it calls
 * @param parsed resolves the text, for a query in Flink's dialect that reads the table
 */
public record BoundExpression(Expression value, Effects effects, String sql, Supplier<ResolvedExpression> parsed)
        implements ResolvedExpression {
    @Override
    public <R> R accept(ExpressionVisitor<R> visitor) {
        return parsed.get().accept(visitor);
    }

    @Override
    public DataType getOutputDataType() {
        return DataTypes.of(value.type());
    }

    @Override
    public String asSerializableString(SqlFactory factory) {
        return sql;
    }

    @Override
    public String asSummaryString() {
        return sql;
    }

    @Override
    public List<ResolvedExpression> getResolvedChildren() {
        return List.of();
    }

    @Override
    public List<org.apache.flink.table.expressions.Expression> getChildren() {
        return List.of();
    }
}
