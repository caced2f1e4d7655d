package io.millrace.rewrite.calcite;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.calcite.plan.RelOptUtil;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.CorrelationId;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.rex.RexBuilder;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexCorrelVariable;
import org.apache.calcite.rex.RexFieldAccess;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexShuttle;
import org.apache.calcite.rex.RexSubQuery;
import org.apache.calcite.rex.RexUtil;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.SqlOperator;
import org.apache.calcite.sql.fun.SqlStdOperatorTable;
import org.apache.calcite.sql.type.SqlTypeUtil;
import org.apache.calcite.util.ImmutableBitSet;

/** Reads and builds Calcite's expressions. */
final class Expressions {
    final RexBuilder builder;

    /** @param node any node of the query */
    Expressions(RelNode node) {
        this.builder = node.getCluster().getRexBuilder();
    }

    RexNode call(SqlOperator operator, RexNode... operands) {
        return builder.makeCall(operator, operands);
    }

    RexNode and(List<RexNode> conditions) {
        return RexUtil.composeConjunction(builder, conditions);
    }

    RexNode or(List<RexNode> conditions) {
        return RexUtil.composeDisjunction(builder, conditions);
    }

    RexNode isNull(RexNode value) {
        return call(SqlStdOperatorTable.IS_NULL, value);
    }

    RexNode isNotNull(RexNode value) {
        return call(SqlStdOperatorTable.IS_NOT_NULL, value);
    }

    RexNode ifNull(RexNode value, RexNode otherwise) {
        return builder.makeCall(value.getType(), SqlStdOperatorTable.CASE, List.of(isNull(value), otherwise, value));
    }

    RexNode bigint(long value) {
        return builder.makeBigintLiteral(BigDecimal.valueOf(value));
    }

    RexNode cast(RexNode value, RelDataType type) {
        return value.getType().equals(type) ? value : builder.makeAbstractCast(type, value, false);
    }

    RexNode withoutNullabilityCast(RexNode value) {
        return RexUtil.removeNullabilityCast(builder.getTypeFactory(), value);
    }

    /** Compares two lists pair by pair. */
    List<RexNode> compare(SqlOperator operator, List<RexNode> left, List<RexNode> right) {
        return IntStream.range(0, left.size())
                .mapToObj(i -> call(operator, left.get(i), right.get(i)))
                .toList();
    }

    /** The columns of a node, as a subquery reads them through a variable. */
    List<RexNode> correlated(RelNode node, CorrelationId id) {
        RexNode row = builder.makeCorrel(node.getRowType(), id);
        return IntStream.range(0, Trees.width(node))
                .mapToObj(i -> builder.makeFieldAccess(row, i))
                .toList();
    }

    /** Replaces the references to input columns. */
    RexShuttle replacingInputs(List<RexNode> columns) {
        return new RexShuttle() {
            @Override
            public RexNode visitInputRef(RexInputRef reference) {
                return cast(columns.get(reference.getIndex()), reference.getType());
            }
        };
    }

    /** Whether the types differ at most in nullability, or in being a time attribute. */
    boolean isSameType(RelDataType one, RelDataType other) {
        return SqlTypeUtil.isTimestamp(one)
                ? one.getSqlTypeName() == other.getSqlTypeName() && one.getPrecision() == other.getPrecision()
                : SqlTypeUtil.equalSansNullability(builder.getTypeFactory(), one, other);
    }

    static ImmutableBitSet inputs(List<RexNode> expressions) {
        return RelOptUtil.InputFinder.bits(expressions, null);
    }

    /** Without those within them. */
    static List<RexSubQuery> subqueries(List<RexNode> expressions) {
        List<RexSubQuery> found = new ArrayList<>();
        new RexShuttle() {
            @Override
            public RexNode visitSubQuery(RexSubQuery subquery) {
                found.add(subquery);
                return super.visitSubQuery(subquery);
            }
        }.apply(expressions);
        return found;
    }

    static boolean hasSubquery(RexNode expression) {
        return !subqueries(List.of(expression)).isEmpty();
    }

    /** The references to columns of outer queries, without those in subqueries. */
    static List<RexFieldAccess> outerColumns(List<RexNode> expressions) {
        List<RexFieldAccess> found = new ArrayList<>();
        new RexShuttle() {
            @Override
            public RexNode visitFieldAccess(RexFieldAccess access) {
                if (isOuterColumn(access)) {
                    found.add(access);
                }
                return super.visitFieldAccess(access);
            }
        }.apply(expressions);
        return found;
    }

    static boolean readsOuterRow(List<RexNode> expressions) {
        return !outerColumns(expressions).isEmpty();
    }

    static boolean isOuterColumn(RexNode expression) {
        return expression instanceof RexFieldAccess access && access.getReferenceExpr() instanceof RexCorrelVariable;
    }

    static RexCorrelVariable variable(RexFieldAccess outerColumn) {
        return (RexCorrelVariable) outerColumn.getReferenceExpr();
    }

    /** The operand of a NOT, or else the condition itself. */
    static RexNode withoutNot(RexNode condition) {
        return condition.isA(SqlKind.NOT) ? ((RexCall) condition).getOperands().get(0) : condition;
    }

    /** Whether a conjunct is {@code [NOT] EXISTS} or {@code [NOT] IN}, which a semi or anti join computes. */
    static boolean isSemiJoin(RexNode conjunct) {
        return withoutNot(conjunct) instanceof RexSubQuery subquery
                && subquery.isA(Set.of(SqlKind.EXISTS, SqlKind.IN))
                && subqueries(subquery.getOperands()).isEmpty();
    }
}
