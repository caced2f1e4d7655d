package io.millrace.flinksql.calcite;

import io.millrace.optimizer.logical.PlanningException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.CorrelationId;
import org.apache.calcite.rel.core.Join;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.rel.type.RelDataTypeField;
import org.apache.calcite.rex.RexCorrelVariable;
import org.apache.calcite.rex.RexFieldAccess;
import org.apache.calcite.sql.type.SqlTypeUtil;
import org.jspecify.annotations.Nullable;

/**
 * A node whose subqueries are being visited, and the correlation variables by which they read its row.
 *
 * <p>Calcite declares the variables of WHERE, of a select list and of LATERAL at their node. It does not declare those in the arguments of
 * aggregates and in ON, and it loses the declaration when it merges two projections. These are found by the type of their row.
 */
final class Scope {
    private final @Nullable Scope parent;
    private final RelNode node;
    private final boolean declaresVariables;
    private final Set<CorrelationId> variables;

    /** @param declaresVariables whether it is certain to declare all of its variables */
    Scope(@Nullable Scope parent, RelNode node, boolean declaresVariables) {
        this.parent = parent;
        this.node = node;
        this.variables = new HashSet<>(node.getVariablesSet());
        this.declaresVariables = declaresVariables || !variables.isEmpty();
    }

    /** Assigns the variable of a column to the one scope that it belongs to. */
    static Scope resolve(RexFieldAccess column, @Nullable Scope innermost) {
        RexCorrelVariable variable = Expressions.variable(column);
        List<Scope> candidates = new ArrayList<>();
        for (Scope scope = innermost; scope != null; scope = scope.parent) {
            if (scope.variables.contains(variable.id)) {
                if (!scope.beginsWith(variable.getType(), column.getField().getIndex() + 1)) {
                    throw unresolved();
                }
                return scope;
            } else if (!scope.declaresVariables && scope.hasRowType(variable.getType())) {
                candidates.add(scope);
            }
        }
        if (candidates.size() > 1) {
            candidates.removeIf(scope ->
                    !scope.rowType().getFieldNames().equals(variable.getType().getFieldNames()));
        }
        if (candidates.size() != 1) {
            throw unresolved();
        }
        candidates.get(0).variables.add(variable.id);
        return candidates.get(0);
    }

    private static PlanningException unresolved() {
        return new PlanningException(
                PlanningException.Clause.SUBQUERY,
                "A subquery of this form is not supported here",
                "The planner cannot tell which outer query a column belongs to. Select the subquery in a derived table, and use that column.");
    }

    private RelDataType rowType() {
        return (node instanceof Join ? node : node.getInput(0)).getRowType();
    }

    private boolean hasRowType(RelDataType type) {
        return type.getFieldCount() == rowType().getFieldCount() && beginsWith(type, type.getFieldCount());
    }

    private boolean beginsWith(RelDataType type, int columns) {

        List<RelDataTypeField> own = rowType().getFieldList();
        return columns <= own.size()
                && IntStream.range(0, columns)
                        .allMatch(i -> isSameType(
                                own.get(i).getType(), type.getFieldList().get(i).getType()));
    }

    /** Whether the types differ at most in nullability, or in being a time attribute. */
    private boolean isSameType(RelDataType one, RelDataType other) {
        return SqlTypeUtil.isTimestamp(one)
                ? one.getSqlTypeName() == other.getSqlTypeName() && one.getPrecision() == other.getPrecision()
                : SqlTypeUtil.equalSansNullability(node.getCluster().getTypeFactory(), one, other);
    }
}
