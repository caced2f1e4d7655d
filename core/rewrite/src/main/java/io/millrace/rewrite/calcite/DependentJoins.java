package io.millrace.rewrite.calcite;

import static io.millrace.rewrite.calcite.Trees.column;
import static io.millrace.rewrite.calcite.Trees.columns;
import static io.millrace.rewrite.calcite.Trees.concat;
import static io.millrace.rewrite.calcite.Trees.width;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.calcite.plan.RelOptUtil;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.Aggregate;
import org.apache.calcite.rel.core.CorrelationId;
import org.apache.calcite.rel.core.Filter;
import org.apache.calcite.rel.core.JoinRelType;
import org.apache.calcite.rel.core.Project;
import org.apache.calcite.rel.core.Values;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexShuttle;
import org.apache.calcite.rex.RexUtil;

/**
 * Joins rows with a query that reads their columns. What can be computed after the join, or as its condition, is moved there. {@link Decorrelation}
 * rewrites the rest.
 */
record DependentJoins(Expressions rex, OuterRow outerRow, Domains domains) {
    DependentJoins withVariable(CorrelationId id) {
        Set<CorrelationId> variables = new HashSet<>(outerRow.variables());
        variables.add(id);
        return new DependentJoins(rex, new OuterRow(variables), domains);
    }

    static boolean hasOneRow(RelNode query) {
        return query instanceof Project
                ? hasOneRow(query.getInput(0))
                : Trees.isTotal(query)
                        || (query instanceof Values values && values.getTuples().size() == 1);
    }

    /**
     * @param query has no subqueries
     * @param type INNER, LEFT, SEMI or ANTI
     * @param conditions over the columns of both
     */
    RelNode join(RelNode outer, RelNode query, JoinRelType type, List<RexNode> conditions) {
        if (!outerRow.isReadBy(query)) {
            return domains.noted(Trees.join(outer, query, type, conditions));
        } else if (type == JoinRelType.LEFT && conditions.isEmpty() && hasOneRow(query)) {
            return join(outer, query, JoinRelType.INNER, conditions);
        } else if (query instanceof Filter filter && !outerRow.isReadBy(filter.getInput())) {
            List<RexNode> conjuncts = RelOptUtil.conjunctions(filter.getCondition());
            RelNode rows = Trees.filter(
                    filter.getInput(),
                    conjuncts.stream().filter(each -> !outerRow.isReadBy(each)).toList());
            return join(
                    outer,
                    rows,
                    type,
                    concat(
                            afterJoin(
                                    outer,
                                    conjuncts.stream()
                                            .filter(outerRow::isReadBy)
                                            .toList()),
                            conditions));
        } else if (query instanceof Filter filter && type == JoinRelType.INNER) {
            return join(
                    outer, filter.getInput(), type, concat(afterJoin(outer, Trees.expressions(filter)), conditions));
        } else if (query instanceof Project project && canFollowJoin(project, type)) {
            return projected(outer, project, type, conditions);
        } else if (type == JoinRelType.INNER && Trees.isTotal(query) && EmptyTotals.areKnown((Aggregate) query)) {
            Decorrelation decorrelation = decorrelation(outer, query);
            RelNode joined =
                    decorrelation.joinedTo(outer, decorrelation.groups((Aggregate) query), JoinRelType.LEFT, List.of());
            List<RexNode> totals = EmptyTotals.filled((Aggregate) query, columns(joined, width(outer), width(joined)));
            return Trees.filter(Trees.project(domains.noted(joined), concat(columns(outer), totals)), conditions);
        } else if (type == JoinRelType.INNER && LateralFunctions.isFunction(query)) {
            return Trees.filter(
                    LateralFunctions.correlate(outer, query, type, row -> List.of(outerRow.replacing(rex, row::get))),
                    conditions);
        }
        Decorrelation decorrelation = decorrelation(outer, query);
        RelNode joined = domains.noted(decorrelation.joinedTo(outer, decorrelation.rewritten(query), type, conditions));
        return type.projectsRight() ? Trees.project(joined, columns(joined, 0, width(outer) + width(query))) : joined;
    }

    private Decorrelation decorrelation(RelNode outer, RelNode query) {
        List<Integer> parameters = outerRow.columnsIn(query).asList();
        return new Decorrelation(rex, outerRow, parameters, () -> domains.of(outer, parameters));
    }

    /** After a left join, anything but a column could have a value where there is no match. */
    private static boolean canFollowJoin(Project project, JoinRelType type) {
        return type == JoinRelType.LEFT
                ? project.getProjects().stream().allMatch(RexInputRef.class::isInstance)
                : !project.containsOver();
    }

    private RelNode projected(RelNode outer, Project project, JoinRelType type, List<RexNode> conditions) {
        List<RexNode> projection = concat(columns(outer), afterJoin(outer, project.getProjects()));
        if (type == JoinRelType.INNER && project.getInput() instanceof Values values && hasOneRow(values)) {
            RexShuttle constants = rex.replacingInputs(
                    concat(columns(outer), values.getTuples().get(0)));
            return Trees.filter(Trees.project(outer, constants.apply(projection)), conditions);
        }
        RelNode joined = join(
                outer, project.getInput(), type, rex.replacingInputs(projection).apply(conditions));
        if (type == JoinRelType.LEFT) {
            return Trees.project(
                    joined,
                    projection.stream()
                            .map(each -> column(joined, ((RexInputRef) each).getIndex()))
                            .toList());
        }
        return type.projectsRight()
                ? Trees.project(joined, rex.replacingInputs(columns(joined)).apply(projection))
                : joined;
    }

    /** Expressions of the query over the joined row. */
    private List<RexNode> afterJoin(RelNode outer, List<RexNode> expressions) {
        return outerRow.replacing(rex, index -> column(outer, index)).apply(RexUtil.shift(expressions, width(outer)));
    }
}
