package io.millrace.rewrite.calcite;

import static io.millrace.rewrite.calcite.Trees.column;
import static io.millrace.rewrite.calcite.Trees.columns;
import static io.millrace.rewrite.calcite.Trees.concat;
import static io.millrace.rewrite.calcite.Trees.width;

import io.millrace.rewrite.UnsupportedSubqueryException;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.calcite.plan.RelOptUtil;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.CorrelationId;
import org.apache.calcite.rel.core.Filter;
import org.apache.calcite.rel.core.JoinRelType;
import org.apache.calcite.rel.core.Project;
import org.apache.calcite.rel.core.Sort;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexLiteral;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexShuttle;
import org.apache.calcite.rex.RexSubQuery;
import org.apache.calcite.rex.RexUtil;
import org.apache.calcite.sql.SqlAggFunction;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.fun.SqlQuantifyOperator;
import org.apache.calcite.sql.fun.SqlStdOperatorTable;

/** Replaces the subqueries of expressions by columns, which it joins to the input. Each input row stays exactly once. */
final class SubqueryValues extends RexShuttle {
    private final DependentJoins joins;
    private final Expressions rex;
    private final Map<RexSubQuery, RexNode> values = new HashMap<>();
    private RelNode rows;

    SubqueryValues(DependentJoins joins, RelNode input) {
        this.joins = joins;
        this.rex = joins.rex();
        this.rows = input;
    }

    /** The input, followed by the columns that the visited expressions need. */
    RelNode rows() {
        return rows;
    }

    @Override
    public RexNode visitSubQuery(RexSubQuery subquery) {
        RexNode value = values.get(subquery);
        if (value == null) {
            List<RexNode> operands =
                    apply(subquery.getOperands()).stream().map(this::asColumn).toList();
            value = rex.cast(value(subquery, operands), subquery.getType());
            values.put(subquery, value);
        }
        return value;
    }

    private RexNode value(RexSubQuery subquery, List<RexNode> operands) {
        RelNode query = subquery.rel;
        return switch (subquery.getKind()) {
            case SCALAR_QUERY ->
                joined(
                                joins,
                                hasAtMostOneRow(query)
                                        ? query
                                        : Trees.total(query, List.of(SqlStdOperatorTable.SINGLE_VALUE), columns(query)))
                        .get(0);
            case EXISTS -> exists(joins, query);
            case IN -> in(query, operands);
            case SOME -> some(query, operands, ((SqlQuantifyOperator) subquery.getOperator()).comparisonKind);
            default ->
                throw new UnsupportedSubqueryException(
                        "To build a collection, write (SELECT ARRAY_AGG(x ORDER BY x) FROM …).");
        };
    }

    private static boolean hasAtMostOneRow(RelNode query) {
        if (query instanceof Sort sort && sort.fetch != null && RexLiteral.intValue(sort.fetch) <= 1) {
            return true;
        }
        return (query instanceof Project || query instanceof Filter || query instanceof Sort)
                ? hasAtMostOneRow(query.getInput(0))
                : DependentJoins.hasOneRow(query);
    }

    private RexNode asColumn(RexNode value) {
        if (value instanceof RexInputRef) {
            return value;
        }
        rows = Trees.extend(rows, List.of(value));
        return column(rows, width(rows) - 1);
    }

    /** The columns of a query that has at most one row for each input row. */
    private List<RexNode> joined(DependentJoins by, RelNode query, RexNode... conditions) {
        int before = width(rows);
        rows = by.join(rows, query, JoinRelType.LEFT, List.of(conditions));
        return columns(rows, before, width(rows));
    }

    /** Unlike a count, this total does not change with each row. */
    private RexNode exists(DependentJoins by, RelNode query) {
        return rex.isNotNull(
                joined(by, Trees.total(query, List.of(SqlStdOperatorTable.MAX), List.of(rex.builder.makeLiteral(true))))
                        .get(0));
    }

    /** True if a row is equal; otherwise NULL if the comparison with a row is NULL. */
    private RexNode in(RelNode query, List<RexNode> operands) {
        RexNode equal =
                rex.and(rex.compare(SqlStdOperatorTable.EQUALS, operands, RexUtil.shift(columns(query), width(rows))));
        RexNode isFound =
                rex.isNotNull(joined(joins, Trees.distinct(query), equal).get(0));
        if (!equal.getType().isNullable()) {
            return isFound;
        } else if (operands.size() == 1) {
            RexNode hasNull = joined(
                            joins,
                            Trees.total(query, List.of(SqlStdOperatorTable.MAX), List.of(rex.isNull(column(query, 0)))))
                    .get(0);
            return orUnknown(
                    isFound,
                    rex.and(List.of(rex.isNotNull(hasNull), rex.or(List.of(hasNull, rex.isNull(operands.get(0)))))));
        }
        CorrelationId id = rows.getCluster().createCorrel();
        List<RexNode> outer = rex.replacingInputs(rex.correlated(rows, id)).apply(operands);
        List<RexNode> mayBeEqual = rex.compare(SqlStdOperatorTable.EQUALS, outer, columns(query)).stream()
                .map(each -> rex.call(SqlStdOperatorTable.IS_NOT_FALSE, each))
                .toList();
        return orUnknown(isFound, exists(joins.withVariable(id), Trees.filter(query, mayBeEqual)));
    }

    /** The least or the greatest value decides, unless there is none or a NULL might. */
    private RexNode some(RelNode query, List<RexNode> operands, SqlKind comparison) {
        if (operands.size() != 1) {
            throw new UnsupportedSubqueryException("ANY and ALL compare one column. Use IN or EXISTS for more.");
        }
        List<SqlAggFunction> extremes =
                switch (comparison) {
                    case LESS_THAN, LESS_THAN_OR_EQUAL -> List.of(SqlStdOperatorTable.MAX);
                    case GREATER_THAN, GREATER_THAN_OR_EQUAL -> List.of(SqlStdOperatorTable.MIN);
                    default -> List.of(SqlStdOperatorTable.MIN, SqlStdOperatorTable.MAX);
                };
        RexNode value = column(query, 0);
        List<RexNode> totals = joined(
                joins,
                Trees.total(
                        query,
                        concat(List.of(SqlStdOperatorTable.MAX), extremes),
                        concat(List.of(rex.isNull(value)), Collections.nCopies(extremes.size(), value))));
        RexNode hasNull = totals.get(0);
        RexNode holds = rex.or(totals.stream()
                .skip(1)
                .map(extreme ->
                        rex.call(RelOptUtil.op(comparison, SqlStdOperatorTable.NOT_EQUALS), operands.get(0), extreme))
                .toList());
        return rex.and(List.of(rex.isNotNull(hasNull), orUnknown(holds, hasNull)));
    }

    private RexNode orUnknown(RexNode holds, RexNode mayHold) {
        return rex.call(
                SqlStdOperatorTable.OR,
                holds,
                rex.call(SqlStdOperatorTable.AND, mayHold, rex.builder.makeNullLiteral(holds.getType())));
    }
}
