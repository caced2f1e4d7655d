package io.millrace.rewrite.calcite;

import io.millrace.plan.PlanCorrection;
import io.millrace.rewrite.AppliedCorrections;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.Aggregate;
import org.apache.calcite.rel.core.AggregateCall;
import org.apache.calcite.rel.core.Project;
import org.apache.calcite.rel.logical.LogicalAggregate;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexFieldAccess;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexUtil;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.fun.SqlStdOperatorTable;
import org.apache.calcite.sql.type.SqlTypeName;
import org.apache.calcite.sql.type.SqlTypeUtil;
import org.apache.flink.table.api.TableConfig;

/** Computes an argument of an aggregate only for the rows that its FILTER accepts. Calcite computes it for all rows, also for those where it fails. */
final class AggregateFilters {
    private static final Set<SqlKind> NEVER_FAIL = Set.of(
            SqlKind.AND,
            SqlKind.OR,
            SqlKind.NOT,
            SqlKind.CASE,
            SqlKind.COALESCE,
            SqlKind.SEARCH,
            SqlKind.IS_NULL,
            SqlKind.IS_NOT_NULL,
            SqlKind.IS_TRUE,
            SqlKind.IS_NOT_TRUE,
            SqlKind.IS_FALSE,
            SqlKind.IS_NOT_FALSE,
            SqlKind.ROW);

    private static final Set<SqlKind> ONLY_OVERFLOW =
            Set.of(SqlKind.PLUS, SqlKind.MINUS, SqlKind.TIMES, SqlKind.MINUS_PREFIX);

    private AggregateFilters() {}

    static RelNode guarded(RelNode node, TableConfig config) {
        if (!(node instanceof LogicalAggregate aggregate && aggregate.getInput() instanceof Project input)) {
            return node;
        }
        Expressions rex = new Expressions(node);
        List<RexNode> values = new ArrayList<>(input.getProjects());
        for (int i = 0; i < values.size(); i++) {
            RexNode value = values.get(i);
            List<RexNode> filters = filtersOf(aggregate, i, input.getProjects());
            if (!filters.isEmpty() && mayFail(value, Set.of())) {
                values.set(
                        i,
                        rex.builder.makeCall(
                                value.getType(),
                                SqlStdOperatorTable.CASE,
                                List.of(rex.or(filters), value, unused(rex, value.getType()))));
                // In other cases an earlier plan is right until a row fails, and then it reports that row itself.
                if (mayFail(value, ONLY_OVERFLOW)
                        && Expressions.inputs(filters).intersects(Expressions.inputs(List.of(value)))) {
                    AppliedCorrections.add(config, PlanCorrection.AGGREGATE_FILTER);
                }
            }
        }
        return values.equals(input.getProjects())
                ? node
                : node.copy(
                        node.getTraitSet(),
                        List.of(input.copy(input.getTraitSet(), input.getInput(), values, input.getRowType())));
    }

    /** The filters of the calls that read a column; empty if it is needed for all rows. */
    private static List<RexNode> filtersOf(Aggregate aggregate, int column, List<RexNode> values) {
        List<RexNode> filters = new ArrayList<>();
        for (AggregateCall call : aggregate.getAggCallList()) {
            boolean reads = call.getArgList().contains(column)
                    || call.collation.getKeys().contains(column);
            if (call.filterArg == column
                    || (reads && !(call.hasFilter() && RexUtil.isDeterministic(values.get(call.filterArg))))) {
                return List.of();
            } else if (reads) {
                filters.add(values.get(call.filterArg));
            }
        }
        return aggregate.getGroupSet().get(column) ? List.of() : filters;
    }

    private static boolean mayFail(RexNode value, Set<SqlKind> ignored) {
        if (value instanceof RexFieldAccess access) {
            return mayFail(access.getReferenceExpr(), ignored);
        }
        return value instanceof RexCall call
                && (!(call.isA(NEVER_FAIL)
                                || call.isA(SqlKind.BINARY_COMPARISON)
                                || call.isA(ignored)
                                || isWidening(call))
                        || call.getOperands().stream().anyMatch(operand -> mayFail(operand, ignored)));
    }

    private static boolean isWidening(RexCall call) {
        if (!call.isA(SqlKind.CAST)) {
            return false;
        }
        RelDataType from = call.getOperands().get(0).getType();
        RelDataType to = call.getType();
        if (SqlTypeUtil.isExactNumeric(from) && SqlTypeUtil.isDecimal(to)) {
            return to.getScale() >= from.getScale()
                    && to.getPrecision() - to.getScale() >= from.getPrecision() - from.getScale();
        }
        return RexUtil.isLosslessCast(call)
                || SqlTypeUtil.isCharacter(to)
                || (SqlTypeUtil.isNumeric(from) && to.getSqlTypeName() == SqlTypeName.DOUBLE);
    }

    /** A value for the rows that no function reads. It has the argument's type, on which the type of the result may depend. */
    private static RexNode unused(Expressions rex, RelDataType type) {
        return !type.isNullable() && SqlTypeUtil.isAtomic(type)
                ? rex.builder.makeZeroLiteral(type)
                : rex.cast(rex.builder.makeNullLiteral(type), type);
    }
}
