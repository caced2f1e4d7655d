package io.millrace.rewrite.calcite;

import static io.millrace.rewrite.calcite.Trees.column;
import static io.millrace.rewrite.calcite.Trees.columns;
import static io.millrace.rewrite.calcite.Trees.concat;
import static io.millrace.rewrite.calcite.Trees.width;

import io.millrace.rewrite.UnsupportedSubqueryException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.calcite.plan.RelOptUtil;
import org.apache.calcite.rel.RelFieldCollation;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.Aggregate;
import org.apache.calcite.rel.core.AggregateCall;
import org.apache.calcite.rel.core.Correlate;
import org.apache.calcite.rel.core.Filter;
import org.apache.calcite.rel.core.Join;
import org.apache.calcite.rel.core.JoinRelType;
import org.apache.calcite.rel.core.Project;
import org.apache.calcite.rel.core.SetOp;
import org.apache.calcite.rel.core.Sort;
import org.apache.calcite.rel.core.TableFunctionScan;
import org.apache.calcite.rel.core.Uncollect;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexFieldCollation;
import org.apache.calcite.rex.RexLiteral;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexShuttle;
import org.apache.calcite.rex.RexUtil;
import org.apache.calcite.rex.RexWindow;
import org.apache.calcite.rex.RexWindowBounds;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.fun.SqlStdOperatorTable;
import org.apache.calcite.sql.type.SqlTypeUtil;
import org.apache.calcite.util.ImmutableBitSet;
import org.apache.flink.calcite.shaded.com.google.common.collect.ImmutableList;
import org.apache.flink.table.planner.calcite.FlinkTypeFactory;

/**
 * Rewrites a correlated subquery to compute its rows for all outer rows at once. The columns that it reads of the outer row are its <em>parameters</em>.
 * They become further columns of each node, and further keys of each aggregate, window and join.
 *
 * <p>Where a filter equates all parameters with values of the subquery, these stand for them. Elsewhere the rows are joined with the
 * {@linkplain Domains domain} of the parameters. A rewritten node may have any rows for combinations outside the domain; the last join drops them.
 */
final class Decorrelation {
    private static final Set<SqlKind> EQUALITIES = Set.of(SqlKind.EQUALS, SqlKind.IS_NOT_DISTINCT_FROM);

    private final Expressions rex;
    private final OuterRow outerRow;
    private final List<Integer> parameters;
    private final Supplier<RelNode> domain;

    /** @param parameters the columns of the outer row, ascending */
    Decorrelation(Expressions rex, OuterRow outerRow, List<Integer> parameters, Supplier<RelNode> domain) {
        this.rex = rex;
        this.outerRow = outerRow;
        this.parameters = parameters;
        this.domain = domain;
    }

    /** Joins each outer row with the rewritten rows for its parameters. */
    RelNode joinedTo(RelNode outer, RelNode rewritten, JoinRelType type, List<RexNode> conditions) {
        List<RexNode> values =
                parameters.stream().map(index -> column(outer, index)).toList();
        return Trees.join(
                outer,
                rewritten,
                type,
                concat(same(values, RexUtil.shift(parametersOf(rewritten), width(outer))), conditions));
    }

    /** The node's columns with their types, followed by the parameters, and without references to the outer row. */
    RelNode rewritten(RelNode node) {
        if (!outerRow.isReadBy(node)) {
            return Trees.join(node, domain.get(), JoinRelType.INNER, List.of());
        } else if (node instanceof Project project) {
            RelNode input = rewritten(project.getInput());
            List<RexNode> values = parametersOf(input);
            return Trees.project(
                    input, concat(partitionedBy(values).apply(binding(values).apply(project.getProjects())), values));
        } else if (node instanceof Filter filter) {
            return filter(filter.getInput(), RelOptUtil.conjunctions(filter.getCondition()));
        } else if (node instanceof Aggregate aggregate) {
            return aggregate(aggregate);
        } else if (node instanceof Sort sort) {
            return limit(sort);
        } else if (node instanceof Join join) {
            return join(join);
        } else if (node instanceof SetOp) {
            return Trees.mapInputs(node, this::rewritten);
        } else if (node instanceof Correlate correlate) {
            return function(node, rewritten(correlate.getLeft()), correlate.getRight(), correlate.getJoinType());
        } else if (node instanceof Uncollect
                || (node instanceof TableFunctionScan && node.getInputs().isEmpty())) {
            return function(node, domain.get(), node, JoinRelType.INNER);
        }
        throw new UnsupportedSubqueryException(
                "The input of a time window, of MATCH_RECOGNIZE or of a table function cannot use a column of an outer query. Compare with that column afterwards.");
    }

    private RelNode filter(RelNode input, List<RexNode> conjuncts) {
        List<RexNode> equal = outerRow.isReadBy(input) ? List.of() : equalValues(conjuncts);
        if (equal.isEmpty()) {
            RelNode rows = rewritten(input);
            return Trees.filter(rows, binding(parametersOf(rows)).apply(conjuncts));
        }
        List<RexNode> conditions = new ArrayList<>();
        for (RexNode conjunct : conjuncts) {
            RexNode bound = conjunct.accept(binding(equal));
            List<RexNode> sides = bound.isA(EQUALITIES) ? ((RexCall) bound).getOperands() : List.of();
            RexNode value = sides.isEmpty() ? bound : rex.withoutNullabilityCast(sides.get(0));
            if (sides.isEmpty() || !value.equals(rex.withoutNullabilityCast(sides.get(1)))) {
                conditions.add(bound);
            } else if (bound.isA(SqlKind.EQUALS)
                    || sides.stream().anyMatch(side -> !side.getType().isNullable())) {
                conditions.add(0, rex.isNotNull(value));
            }
        }
        return Trees.extend(Trees.filter(input, conditions), equal);
    }

    /** For each parameter, a value of its type that a conjunct equates with it; empty unless all have one. */
    private List<RexNode> equalValues(List<RexNode> conjuncts) {
        Map<Integer, RexNode> values = new TreeMap<>();
        for (RexNode conjunct : conjuncts) {
            for (int side = 0; side < 2 && conjunct.isA(EQUALITIES); side++) {
                RexNode parameter = ((RexCall) conjunct).getOperands().get(side);
                RexNode value = ((RexCall) conjunct).getOperands().get(1 - side);
                if (outerRow.column(parameter) >= 0
                        && RexUtil.isReferenceOrAccess(value, true)
                        && !Expressions.readsOuterRow(List.of(value))
                        && rex.isSameType(value.getType(), parameter.getType())) {
                    values.putIfAbsent(outerRow.column(parameter), value);
                }
            }
        }
        return values.size() == parameters.size() ? List.copyOf(values.values()) : List.of();
    }

    private RelNode aggregate(Aggregate node) {
        if (Trees.isTotal(node)) {
            return total(node);
        }
        return node.getGroupSets().contains(ImmutableBitSet.of())
                ? rewritten(EmptyTotals.separated(node))
                : like(node, groups(node), width(node));
    }

    /** The rewritten aggregate, without the totals of no rows. */
    RelNode groups(Aggregate node) {
        RelNode input = rewritten(node.getInput());
        ImmutableBitSet keys = ImmutableBitSet.range(width(node.getInput()), width(input));
        RelNode groups = Trees.aggregate(
                input, node.getGroupSets().stream().map(set -> set.union(keys)).toList(), node.getAggCallList());
        int first = node.getGroupCount();
        return Trees.project(
                groups, concat(withoutParameters(groups, first), columns(groups, first, first + parameters.size())));
    }

    private RelNode total(Aggregate node) {
        int count = parameters.size();
        if (EmptyTotals.areKnown(node)) {
            RelNode padded = padded(groups(node));
            return Trees.project(
                    padded,
                    concat(EmptyTotals.filled(node, columns(padded, count, width(padded))), columns(padded, 0, count)));
        }
        // Each combination gets a row, and the functions skip those that only pad.
        List<RexNode> filters = node.getAggCallList().stream()
                .map(call -> call.hasFilter() ? column(node.getInput(), call.filterArg) : rex.builder.makeLiteral(true))
                .toList();
        RelNode padded = padded(rewritten(Trees.extend(node.getInput(), filters)));
        List<RexNode> arguments =
                new ArrayList<>(Trees.typedLike(node.getInput(), columns(padded, count, width(padded))));
        List<AggregateCall> calls = new ArrayList<>();
        for (AggregateCall call : node.getAggCallList()) {
            calls.add(call.withFilter(arguments.size()));
            arguments.add(rex.call(SqlStdOperatorTable.IS_TRUE, column(padded, count + arguments.size())));
        }
        RelNode input = Trees.project(padded, concat(arguments, columns(padded, 0, count)));
        return like(
                node, Trees.aggregate(input, List.of(ImmutableBitSet.range(arguments.size(), width(input))), calls), 0);
    }

    /** Each combination of the domain, followed by its rows or by NULLs. */
    private RelNode padded(RelNode rewritten) {
        RelNode all = domain.get();
        return Trees.join(
                all,
                rewritten,
                JoinRelType.LEFT,
                same(columns(all), RexUtil.shift(parametersOf(rewritten), width(all))));
    }

    /** A top-N for each combination. The other columns break ties, so that the result does not depend on the order of arrival. */
    private RelNode limit(Sort node) {
        RelNode input = rewritten(node.getInput());
        long offset = node.offset == null ? 0 : RexLiteral.intValue(node.offset);
        if (offset == 0 && node.fetch == null) {
            return input;
        }
        RexNode rowNumber = rex.builder.makeOver(
                rex.bigint(0).getType(),
                SqlStdOperatorTable.ROW_NUMBER,
                List.of(),
                parametersOf(input),
                order(node, input),
                RexWindowBounds.UNBOUNDED_PRECEDING,
                RexWindowBounds.CURRENT_ROW,
                true,
                true,
                false,
                false,
                false);
        RelNode ranked = Trees.extend(input, List.of(rowNumber));
        RexNode number = column(ranked, width(input));
        List<RexNode> bounds = new ArrayList<>();
        if (offset > 0) {
            bounds.add(rex.call(SqlStdOperatorTable.GREATER_THAN, number, rex.bigint(offset)));
        }
        if (node.fetch != null) {
            long fetch = RexLiteral.intValue(node.fetch);
            bounds.add(
                    fetch == 0
                            ? rex.builder.makeLiteral(false)
                            : rex.call(SqlStdOperatorTable.LESS_THAN_OR_EQUAL, number, rex.bigint(offset + fetch)));
        }
        return Trees.project(Trees.filter(ranked, bounds), columns(input));
    }

    private static ImmutableList<RexFieldCollation> order(Sort node, RelNode input) {
        ImmutableList.Builder<RexFieldCollation> order = ImmutableList.builder();
        for (RelFieldCollation key : node.getCollation().getFieldCollations()) {
            SqlKind nulls = key.nullDirection == RelFieldCollation.NullDirection.FIRST
                    ? SqlKind.NULLS_FIRST
                    : SqlKind.NULLS_LAST;
            order.add(new RexFieldCollation(
                    column(input, key.getFieldIndex()),
                    key.getDirection().isDescending() ? Set.of(SqlKind.DESCENDING, nulls) : Set.of(nulls)));
        }
        // A rank needs a key that is not constant. Without ORDER BY, the first parameter is one.
        int end = width(node) + (node.getCollation().getKeys().isEmpty() ? 1 : 0);
        for (int i = 0; i < end; i++) {
            if (!node.getCollation().getKeys().contains(i)
                    && isSortable(column(input, i).getType())) {
                order.add(new RexFieldCollation(column(input, i), Set.of(SqlKind.NULLS_LAST)));
            }
        }
        return order.build();
    }

    private static boolean isSortable(RelDataType type) {
        return (SqlTypeUtil.isAtomic(type) || SqlTypeUtil.isInterval(type))
                && !FlinkTypeFactory.isProctimeIndicatorType(type);
    }

    /** A side gets the parameters if it reads them, or if its rows are kept without a match. */
    private RelNode join(Join node) {
        JoinRelType type = node.getJoinType();
        RelNode left = node.getLeft();
        RelNode right = node.getRight();
        if (type == JoinRelType.INNER && outerRow.isReadBy(node.getCondition())) {
            Map<Boolean, List<RexNode>> reading = RelOptUtil.conjunctions(node.getCondition()).stream()
                    .collect(Collectors.partitioningBy(outerRow::isReadBy));
            return filter(
                    Trees.join(left, right, type, reading.getOrDefault(false, List.of())),
                    reading.getOrDefault(true, List.of()));
        }
        boolean inRight = type.generatesNullsOnLeft() || outerRow.isReadBy(right);
        boolean inLeft = outerRow.isReadBy(left) || !(type == JoinRelType.INNER || type == JoinRelType.RIGHT);
        RelNode newLeft = inLeft ? rewritten(left) : left;
        RelNode newRight = inRight ? rewritten(right) : right;
        int split = width(newLeft);
        List<RexNode> ofLeft = inLeft ? parametersOf(newLeft) : List.of();
        List<RexNode> ofRight = inRight ? RexUtil.shift(parametersOf(newRight), split) : List.of();
        RexNode condition = RexUtil.shift(node.getCondition(), width(left), split - width(left))
                .accept(binding(inLeft ? ofLeft : ofRight));
        RelNode joined = Trees.join(
                newLeft,
                newRight,
                type,
                concat(List.of(condition), inLeft && inRight ? same(ofLeft, ofRight) : List.of()));
        List<RexNode> values = new ArrayList<>(
                inLeft && type != JoinRelType.RIGHT ? columns(joined, width(left), split) : parametersOf(joined));
        for (int i = 0; type == JoinRelType.FULL && i < values.size(); i++) {
            values.set(i, rex.ifNull(values.get(i), parametersOf(joined).get(i)));
        }
        List<RexNode> own =
                concat(columns(joined, 0, width(left)), columns(joined, split, split + width(node) - width(left)));
        return Trees.project(joined, concat(own, values));
    }

    /** @param left has the parameters, and before them the columns that the variable of {@code node} stands for */
    private RelNode function(RelNode node, RelNode left, RelNode function, JoinRelType type) {
        int first = width(left) - parameters.size();
        RelNode joined = LateralFunctions.correlate(
                left,
                function,
                type,
                row -> List.of(
                        binding(row.subList(first, row.size())),
                        new OuterRow(node.getVariablesSet()).replacing(rex, row::get)));
        return like(node, joined, first);
    }

    /** Gives rows the form of a rewritten node. Their parameters begin at the column {@code first}. */
    private RelNode like(RelNode node, RelNode rows, int first) {
        return Trees.project(
                rows,
                concat(
                        Trees.typedLike(node, withoutParameters(rows, first)),
                        columns(rows, first, first + parameters.size())));
    }

    private List<RexNode> withoutParameters(RelNode rows, int first) {
        return concat(columns(rows, 0, first), columns(rows, first + parameters.size(), width(rows)));
    }

    private List<RexNode> parametersOf(RelNode rewritten) {
        return columns(rewritten, width(rewritten) - parameters.size(), width(rewritten));
    }

    /** NULL is a value of a parameter like any other. */
    private List<RexNode> same(List<RexNode> left, List<RexNode> right) {
        return rex.compare(SqlStdOperatorTable.IS_NOT_DISTINCT_FROM, left, right);
    }

    private RexShuttle binding(List<RexNode> values) {
        return outerRow.replacing(rex, index -> values.get(parameters.indexOf(index)));
    }

    private RexShuttle partitionedBy(List<RexNode> values) {
        return new RexShuttle() {
            @Override
            public RexWindow visitWindow(RexWindow window) {
                return rex.builder.makeWindow(
                        concat(window.partitionKeys, values).stream().distinct().toList(),
                        window.orderKeys,
                        window.getLowerBound(),
                        window.getUpperBound(),
                        window.isRows());
            }
        };
    }
}
