package io.millrace.flinksql.calcite;

import java.util.ArrayList;
import java.util.List;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexCorrelVariable;
import org.apache.calcite.rex.RexFieldAccess;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexShuttle;
import org.apache.calcite.rex.RexSubQuery;
import org.apache.calcite.sql.SqlKind;

/** Inspects Calcite's expressions. */
final class Expressions {
    private Expressions() {}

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

    static RexCorrelVariable variable(RexFieldAccess outerColumn) {
        return (RexCorrelVariable) outerColumn.getReferenceExpr();
    }

    /** The operand of a NOT, or else the condition itself. */
    static RexNode withoutNot(RexNode condition) {
        return condition.isA(SqlKind.NOT) ? ((RexCall) condition).getOperands().get(0) : condition;
    }
}
