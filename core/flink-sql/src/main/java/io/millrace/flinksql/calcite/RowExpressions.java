package io.millrace.flinksql.calcite;

import static io.millrace.optimizer.logical.Lists.distinct;
import static io.millrace.optimizer.logical.Lists.map;
import static io.millrace.optimizer.logical.Lists.matching;
import static io.millrace.optimizer.logical.Lists.zip;
import static io.millrace.optimizer.logical.Scalars.TRUE;
import static io.millrace.optimizer.logical.Scalars.and;
import static io.millrace.optimizer.logical.Scalars.anyNullable;
import static io.millrace.optimizer.logical.Scalars.cast;
import static io.millrace.optimizer.logical.Scalars.predicate;
import static java.util.Objects.requireNonNull;

import io.millrace.optimizer.build.Relation;
import io.millrace.optimizer.build.Subqueries;
import io.millrace.optimizer.logical.Aggregation;
import io.millrace.optimizer.logical.Assignment;
import io.millrace.optimizer.logical.Column;
import io.millrace.optimizer.logical.LogicalNode;
import io.millrace.optimizer.logical.PlanningContext;
import io.millrace.optimizer.logical.PlanningException;
import io.millrace.optimizer.logical.SortKey;
import io.millrace.optimizer.logical.WindowNode;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.Literal;
import io.millrace.plan.spec.WindowBound;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.apache.calcite.plan.RelOptUtil;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexCorrelVariable;
import org.apache.calcite.rex.RexFieldAccess;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexOver;
import org.apache.calcite.rex.RexSubQuery;
import org.apache.calcite.rex.RexWindow;
import org.apache.calcite.rex.RexWindowBound;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.fun.SqlQuantifyOperator;
import org.apache.flink.table.data.DecimalData;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.LogicalTypeFamily;
import org.apache.flink.table.types.logical.utils.LogicalTypeChecks;
import org.jspecify.annotations.Nullable;

/** Converts the expressions of one node. Their subqueries and windows become nodes over its input. */
final class RowExpressions {
    private final TreeImport trees;
    private final PlanningContext context;
    private final List<Column> fields;
    private final Scope scope;
    private final @Nullable Scope outer;
    private final Subqueries subqueries;
    private final Map<RexNode, Expression> known = new HashMap<>();
    private final Map<RexWindow, List<Aggregation>> windows = new LinkedHashMap<>();

    /** @param declaresVariables see {@link Scope} */
    RowExpressions(TreeImport trees, RelNode owner, Relation input, @Nullable Scope outer, boolean declaresVariables) {
        this.trees = trees;
        this.context = trees.context;
        this.fields = input.columns();
        this.outer = outer;
        this.scope = trees.scope(outer, owner, declaresVariables, fields);
        this.subqueries = new Subqueries(context, input.node());
    }

    /** The input, with the columns that the converted expressions read. */
    LogicalNode rows() {
        List<Assignment> keys = new ArrayList<>();
        Function<RexNode, Column> column = key -> context.columnFor(convert(key), fields, keys);
        List<UnaryOperator<LogicalNode>> steps = map(List.copyOf(windows.entrySet()), each -> {
            RexWindow window = each.getKey();
            List<Column> partition = distinct(map(window.partitionKeys, column));
            List<SortKey> order = map(
                    window.orderKeys,
                    key -> TreeImport.sortKey(column.apply(key.left), key.getDirection(), key.getNullDirection()));
            WindowNode.Frame frame =
                    new WindowNode.Frame(window.isRows(), bound(window.getLowerBound()), bound(window.getUpperBound()));
            return input -> new WindowNode(input, partition, order, frame, each.getValue());
        });
        LogicalNode rows = subqueries.rows().extend(keys);
        for (UnaryOperator<LogicalNode> step : steps) {
            rows = step.apply(rows);
        }
        return rows;
    }

    Expression convert(RexNode node) {
        if (node instanceof RexInputRef field) {
            return fields.get(field.getIndex()).reference();
        } else if (node instanceof RexFieldAccess access && access.getReferenceExpr() instanceof RexCorrelVariable) {
            return trees.outerColumn(access, outer).reference();
        } else if (node instanceof RexSubQuery || node instanceof RexOver) {
            Expression value = known.get(node);
            if (value == null) {
                value = node instanceof RexSubQuery subquery
                        ? subquery(subquery)
                        : trees.at(((RexOver) node).getWindow(), () -> windowFunction((RexOver) node));
                known.put(node, value);
            }
            return value;
        } else if (node instanceof RexCall call && call.getOperator().isGroupAuxiliary()) {
            return trees.timeWindows.bound(call, convert(call.getOperands().get(0)));
        }
        return trees.scalars.convert(node, this::convert);
    }

    /** Applies a condition. The conjuncts without subqueries come first, so that fewer rows reach the others. */
    void filter(RexNode condition) {
        List<RexNode> parts = RelOptUtil.conjunctions(condition);
        subqueries.filter(and(map(matching(parts, part -> !Expressions.hasSubquery(part)), this::convert)));
        for (RexNode part : matching(parts, Expressions::hasSubquery)) {
            if (Expressions.withoutNot(part) instanceof RexSubQuery subquery && isQuantified(subquery)) {
                Relation query = trees.visit(subquery.rel, scope);
                Expression test = test(subquery, query);
                if (part.isA(SqlKind.NOT)) {
                    subqueries.requireNone(query.node(), test);
                } else {
                    subqueries.requireAny(query.node(), test);
                }
            } else {
                subqueries.filter(convert(part));
            }
        }
    }

    /** Calcite writes {@code ALL} as {@code NOT SOME}. */
    private static boolean isQuantified(RexSubQuery subquery) {
        return subquery.isA(List.of(SqlKind.EXISTS, SqlKind.IN, SqlKind.SOME));
    }

    private Expression subquery(RexSubQuery subquery) {
        Relation query = trees.visit(subquery.rel, scope);
        if (subquery.isA(SqlKind.SCALAR_QUERY)) {
            return subqueries.scalar(query.node(), query.columns().get(0));
        } else if (isQuantified(subquery)) {
            return subqueries.any(query.node(), test(subquery, query));
        }
        throw subquery.isA(SqlKind.UNIQUE)
                ? new PlanningException(
                        PlanningException.Clause.SUBQUERY,
                        "UNIQUE is not supported",
                        "Compare COUNT(*) with COUNT(DISTINCT …).")
                : TreeImport.collectedQuery();
    }

    private Expression test(RexSubQuery subquery, Relation query) {
        String comparison = subquery.getOperator() instanceof SqlQuantifyOperator some
                ? RelOptUtil.op(some.comparisonKind, some).getName()
                : "=";
        return and(zip(
                map(subquery.getOperands(), this::convert),
                query.columns(),
                (operand, column) -> predicate(
                        comparison,
                        context.effects().isVolatile(operand) ? subqueries.evaluateOnce(operand) : operand,
                        column.reference())));
    }

    private Expression windowFunction(RexOver call) {
        List<Expression> arguments = new ArrayList<>(map(call.getOperands(), this::convert));
        LogicalType type = trees.scalars.type(call.getType());
        if (call.isA(List.of(SqlKind.LAG, SqlKind.LEAD)) && arguments.size() > 2) {
            LogicalType fallback = arguments.get(2).type();
            if (type.is(LogicalTypeFamily.EXACT_NUMERIC)
                    && fallback.is(LogicalTypeFamily.NUMERIC)
                    && (fallback.is(LogicalTypeFamily.APPROXIMATE_NUMERIC)
                            || decimalPlaces(arguments.get(2)) > LogicalTypeChecks.getScale(type))) {
                throw new PlanningException(
                        PlanningException.Clause.NEIGHBOR,
                        "The default of LAG or LEAD has more decimal places than its value",
                        "CAST the value to a type that holds both.");
            }
            arguments.set(2, cast(arguments.get(2), type));
        }
        boolean getsNulls = anyNullable(arguments) && !call.isA(List.of(SqlKind.COUNT, SqlKind.SUM0));
        Column result = context.column(
                call.getOperator().getName().toLowerCase(Locale.ROOT), getsNulls ? type.copy(true) : type);
        windows.computeIfAbsent(call.getWindow(), window -> new ArrayList<>())
                .add(new Aggregation(
                        result,
                        trees.scalars.function(call.getOperator()),
                        arguments,
                        TRUE,
                        call.isDistinct(),
                        call.ignoreNulls()));
        return result.reference();
    }

    private static int decimalPlaces(Expression number) {
        return number instanceof Literal literal && literal.value() instanceof DecimalData decimal
                ? decimal.toBigDecimal().stripTrailingZeros().scale()
                : LogicalTypeChecks.getScale(number.type());
    }

    private WindowBound bound(RexWindowBound bound) {
        if (bound.isCurrentRow()) {
            return new WindowBound.CurrentRow();
        } else if (bound.isUnbounded()) {
            return bound.isPreceding() ? new WindowBound.UnboundedPreceding() : new WindowBound.UnboundedFollowing();
        }
        return new WindowBound.Bounded(bound.isPreceding(), convert(requireNonNull(bound.getOffset())));
    }
}
