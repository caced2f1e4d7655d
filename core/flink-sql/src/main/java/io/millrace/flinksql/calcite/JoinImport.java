package io.millrace.flinksql.calcite;

import static io.millrace.optimizer.logical.Lists.concat;
import static io.millrace.optimizer.logical.Lists.map;
import static io.millrace.optimizer.logical.Lists.matching;
import static io.millrace.optimizer.logical.Scalars.TRUE;

import io.millrace.optimizer.build.JoinCondition;
import io.millrace.optimizer.build.LookupTable;
import io.millrace.optimizer.build.Relation;
import io.millrace.optimizer.logical.Column;
import io.millrace.optimizer.logical.DependentJoinNode;
import io.millrace.optimizer.logical.FilterNode;
import io.millrace.optimizer.logical.JoinNode;
import io.millrace.optimizer.logical.LogicalNode;
import io.millrace.optimizer.logical.LookupJoinNode;
import io.millrace.optimizer.logical.PlanningException;
import io.millrace.optimizer.logical.SortKey;
import io.millrace.optimizer.logical.TemporalJoinNode;
import io.millrace.optimizer.logical.TopNNode;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.spec.JoinType;
import io.millrace.plan.spec.RetryOptions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.Correlate;
import org.apache.calcite.rel.core.Filter;
import org.apache.calcite.rel.core.Join;
import org.apache.calcite.rel.core.JoinRelType;
import org.apache.calcite.rel.core.Project;
import org.apache.calcite.rel.core.TableFunctionScan;
import org.apache.calcite.rel.core.TableScan;
import org.apache.calcite.rel.core.Uncollect;
import org.apache.calcite.rel.hint.RelHint;
import org.apache.calcite.rel.logical.LogicalSnapshot;
import org.apache.calcite.rel.type.RelDataTypeField;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexCorrelVariable;
import org.apache.calcite.rex.RexFieldAccess;
import org.apache.calcite.rex.RexNode;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.table.api.config.LookupJoinHintOptions;
import org.apache.flink.table.connector.source.LookupTableSource;
import org.apache.flink.table.expressions.FieldReferenceExpression;
import org.apache.flink.table.functions.TemporalTableFunctionImpl;
import org.apache.flink.table.planner.calcite.FlinkTypeFactory;
import org.apache.flink.table.planner.hint.JoinStrategy;
import org.apache.flink.table.planner.hint.StateTtlHint;
import org.apache.flink.table.planner.plan.schema.TableSourceTable;
import org.apache.flink.table.planner.plan.utils.LookupJoinUtil;
import org.apache.flink.table.planner.utils.ShortcutUtils;
import org.jspecify.annotations.Nullable;

/** Converts joins, including lateral, temporal and lookup joins. */
final class JoinImport {
    private final TreeImport trees;
    private final @Nullable Scope outer;

    JoinImport(TreeImport trees, @Nullable Scope outer) {
        this.trees = trees;
        this.outer = outer;
    }

    static RelNode belowProjections(RelNode node) {
        return node instanceof Project project ? belowProjections(project.getInput()) : node;
    }

    Relation join(Join node) {
        JoinType type = JoinType.valueOf(node.getJoinType().name());
        Relation left = trees.visit(node.getLeft(), outer);
        Relation right = trees.visit(node.getRight(), outer);
        List<Column> both = concat(left.columns(), right.columns());
        Function<LogicalNode, RowExpressions> over =
                rows -> new RowExpressions(trees, node, new Relation(rows, both), outer, false);
        Map<Integer, Long> ttlMillis = StateTtlHint.getStateTtlFromHintOnBiRel(node.getHints());
        LogicalNode joined;
        if (!Expressions.hasSubquery(node.getCondition())) {
            Expression condition = over.apply(left.node()).convert(node.getCondition());
            RelNode source = belowProjections(node.getRight());
            boolean isCall = (type == JoinType.INNER || type == JoinType.LEFT)
                    && (source instanceof Uncollect
                            || (source instanceof TableFunctionScan
                                    && source.getInputs().isEmpty()));
            joined = isCall
                    ? new DependentJoinNode(type, left.node(), right.node(), condition)
                    : new JoinNode(type, left.node(), right.node(), condition, ttlMillis);
        } else {
            joined = new On(node.getCondition(), over)
                    .addTo(new JoinNode(type, left.node(), right.node(), TRUE, ttlMillis));
        }
        return new Relation(joined, JoinNode.joined(type, left.columns(), right.columns()));
    }

    private record On(RexNode condition, Function<LogicalNode, RowExpressions> over) implements JoinCondition {
        @Override
        public FilterNode computedOver(LogicalNode rows) {
            RowExpressions expressions = over.apply(rows);
            Expression test = expressions.convert(condition);
            return new FilterNode(expressions.rows(), test);
        }

        @Override
        public LogicalNode appliedTo(LogicalNode rows) {
            RowExpressions expressions = over.apply(rows);
            expressions.filter(condition);
            return expressions.rows();
        }
    }

    Relation lateral(Correlate node) {
        Optional<Relation> recursion = trees.functions.recursion(node, outer);
        if (recursion.isPresent()) {
            return recursion.get();
        }
        JoinType type = JoinType.valueOf(node.getJoinType().name());
        Relation left = trees.visit(node.getLeft(), outer);
        Scope scope = trees.scope(outer, node, true, left.columns());
        RelNode table = node.getRight() instanceof Filter filter ? filter.getInput() : node.getRight();
        if (table instanceof LogicalSnapshot snapshot) {
            return temporal(node, snapshot, left, scope);
        }
        Relation right = trees.visit(node.getRight(), scope);
        return new Relation(
                new DependentJoinNode(type, left.node(), right.node(), TRUE),
                JoinNode.joined(type, left.columns(), right.columns()));
    }

    static PlanningException noTimeOfLeftRow() {
        return new PlanningException(
                PlanningException.Clause.TEMPORAL_JOIN,
                "FOR SYSTEM_TIME AS OF needs a time attribute of the left table of a join",
                "Name a column with a WATERMARK, or one that is defined AS PROCTIME().");
    }

    private Relation temporal(Correlate node, LogicalSnapshot snapshot, Relation left, Scope scope) {
        if (!(snapshot.getPeriod() instanceof RexFieldAccess time
                && time.getReferenceExpr() instanceof RexCorrelVariable
                && FlinkTypeFactory.isTimeIndicatorType(time.getType()))) {
            throw noTimeOfLeftRow();
        }
        JoinType type = JoinType.valueOf(node.getJoinType().name());
        boolean isProctime = FlinkTypeFactory.isProctimeIndicatorType(time.getType());
        TableSourceTable lookedUp = isProctime
                        && belowProjections(snapshot.getInput()) instanceof TableScan scan
                        && TableImport.table(scan).tableSource() instanceof LookupTableSource
                ? TableImport.table(scan)
                : null;
        Relation right =
                lookedUp == null ? trees.visit(snapshot.getInput(), outer) : trees.tables.stored(snapshot.getInput());
        Expression condition = TRUE;
        if (node.getRight() instanceof Filter filter) {
            if (Expressions.hasSubquery(filter.getCondition())) {
                throw new PlanningException(
                        PlanningException.Clause.TEMPORAL_JOIN,
                        "The ON of a join with FOR SYSTEM_TIME AS OF cannot have a subquery",
                        "Move it to WHERE.");
            }
            condition = new RowExpressions(trees, filter, right, scope, true).convert(filter.getCondition());
        }
        RelHint hint = node.getHints().stream()
                .filter(each -> JoinStrategy.isLookupHint(each.hintName))
                .findFirst()
                .orElse(null);
        LookupTable table = null;
        if (lookedUp != null) {
            table = new LookupTable(right.node(), lookups(lookedUp, hint));
        } else if (isProctime && belowProjections(snapshot.getInput()) instanceof BoundLeaf) {
            table = trees.plan.tables().asLookups(right.node()).orElse(null);
        }
        LogicalNode joined = table != null
                ? new LookupJoinNode(type, left.node(), table.rows(), condition, table.lookups(), retries(hint))
                : new TemporalJoinNode(
                        type,
                        left.node(),
                        right.node(),
                        condition,
                        isProctime ? List.of() : List.of(trees.outerColumn(time, scope), versionTime(snapshot, right)));
        return new Relation(joined, JoinNode.joined(type, left.columns(), right.columns()));
    }

    /** A temporal table function stands for the latest row of each key of its table, and {@code WHERE} has the condition of the join. */
    Optional<Relation> temporalFunction(Filter where) {
        if (!(where.getInput() instanceof Correlate join
                && join.getJoinType() == JoinRelType.INNER
                && join.getRight() instanceof TableFunctionScan scan
                && ShortcutUtils.unwrapFunctionDefinition(scan.getCall()) instanceof TemporalTableFunctionImpl function
                && ((RexCall) scan.getCall()).getOperands().get(0) instanceof RexFieldAccess time
                && !Expressions.hasSubquery(where.getCondition()))) {
            return Optional.empty();
        }
        Relation left = trees.visit(join.getLeft(), outer);
        Relation history = trees.visit(
                trees.planner
                        .createRelBuilder()
                        .queryOperation(function.getUnderlyingHistoryTable())
                        .build(),
                null);
        Column key = history.columns().get(((FieldReferenceExpression) function.getPrimaryKey()).getFieldIndex());
        Column version =
                history.columns().get(((FieldReferenceExpression) function.getTimeAttribute()).getFieldIndex());
        Relation both = new Relation(left.node(), concat(left.columns(), history.columns()));
        return Optional.of(both.with(new TemporalJoinNode(
                JoinType.INNER,
                left.node(),
                new TopNNode(history.node(), List.of(key), List.of(new SortKey(version, false, true)), 1, 1, null),
                new RowExpressions(trees, where, both, outer, true).convert(where.getCondition()),
                FlinkTypeFactory.isProctimeIndicatorType(time.getType())
                        ? List.of()
                        : List.of(left.columns().get(time.getField().getIndex()), version))));
    }

    private static Column versionTime(LogicalSnapshot snapshot, Relation table) {
        List<RelDataTypeField> times = matching(
                snapshot.getRowType().getFieldList(),
                field -> FlinkTypeFactory.isRowtimeIndicatorType(field.getType())
                        && field.getType().getSqlTypeName()
                                == snapshot.getPeriod().getType().getSqlTypeName());
        if (times.size() != 1) {
            throw new PlanningException(
                    PlanningException.Clause.TEMPORAL_JOIN,
                    "A temporal join needs one event time in the versioned table, of the same type as that of the left table",
                    "Declare a WATERMARK and a PRIMARY KEY for that table.");
        }
        return table.columns().get(times.get(0).getIndex());
    }

    private LookupJoinNode.Lookups lookups(TableSourceTable table, @Nullable RelHint hint) {
        return (keys, changes) -> LookupJoinUtil.isAsyncLookup(
                        table, map(keys, table.getRowType().getFieldNames()::indexOf), hint, false, false)
                ? FunctionImport.async(
                        LookupJoinUtil.getMergedAsyncOptions(hint, trees.planner.getTableConfig(), changes))
                : null;
    }

    private static @Nullable RetryOptions retries(@Nullable RelHint hint) {
        Configuration options = Configuration.fromMap(hint == null ? Map.of() : hint.kvOptions);
        return options.getOptional(LookupJoinHintOptions.FIXED_DELAY)
                .map(delay -> new RetryOptions(
                        options.get(LookupJoinHintOptions.RETRY_PREDICATE),
                        options.get(LookupJoinHintOptions.RETRY_STRATEGY).name(),
                        delay.toMillis(),
                        options.get(LookupJoinHintOptions.MAX_ATTEMPTS)))
                .orElse(null);
    }
}
