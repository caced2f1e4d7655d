package io.millrace.optimizer.pass;

import static io.millrace.optimizer.logical.Lists.append;
import static io.millrace.optimizer.logical.Lists.map;
import static io.millrace.optimizer.logical.Lists.matching;
import static io.millrace.optimizer.logical.Lists.zip;
import static io.millrace.optimizer.logical.Scalars.TRUE;
import static io.millrace.optimizer.logical.Scalars.and;
import static io.millrace.optimizer.logical.Scalars.builtIn;
import static io.millrace.optimizer.logical.Scalars.operand;
import static io.millrace.optimizer.logical.Scalars.operator;

import io.millrace.optimizer.logical.AggregateNode;
import io.millrace.optimizer.logical.Assignment;
import io.millrace.optimizer.logical.Column;
import io.millrace.optimizer.logical.DependentJoinNode;
import io.millrace.optimizer.logical.FilterNode;
import io.millrace.optimizer.logical.JoinNode;
import io.millrace.optimizer.logical.LogicalNode;
import io.millrace.optimizer.logical.PlanningContext;
import io.millrace.optimizer.logical.ProjectNode;
import io.millrace.optimizer.logical.Scalars;
import io.millrace.optimizer.logical.SharedNode;
import io.millrace.optimizer.logical.TableFunctionNode;
import io.millrace.optimizer.logical.TopNNode;
import io.millrace.optimizer.logical.ValuesNode;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.FieldAccess;
import io.millrace.plan.expression.InputReference;
import io.millrace.plan.spec.JoinType;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.flink.table.types.logical.LogicalType;

/**
 * Replaces every dependent join by ordinary joins, from the outside in. A subquery whose outer references are only in conditions that
 * {@link CorrelatedFilters} can lift becomes one join. Any other is computed for each distinct value of its outer references by {@link DomainPushdown}.
 */
public final class Decorrelation {
    private final PlanningContext context;

    private final boolean isRead;

    /** @param isRead whether the plan runs once. It then computes a subquery only for the rows that a filter or a limit has left */
    public Decorrelation(PlanningContext context, boolean isRead) {
        this.isRead = isRead;
        this.context = context;
    }

    public LogicalNode apply(LogicalNode node) {
        return node instanceof DependentJoinNode join
                ? join(join.type(), apply(join.left()), join.right(), join.condition())
                : node.mapInputs(this::apply);
    }

    /** @param left has neither dependent joins nor outer references */
    private LogicalNode join(JoinType type, LogicalNode left, LogicalNode right, Expression condition) {
        boolean hasRightColumns = type == JoinType.INNER || type == JoinType.LEFT;
        boolean isFunction = hasRightColumns && isFunctionCall(right);
        if (right.outerIds().isEmpty() && !isFunction) {
            return new JoinNode(type, left, apply(right), condition);
        }
        if (type == JoinType.LEFT && condition.equals(TRUE) && isExactlyOneRow(right)) {
            return join(JoinType.INNER, left, right, TRUE);
        }
        boolean prefersDomain = isRead && hasRightColumns && isRestricted(left);
        if (right instanceof FilterNode filter
                && (isFunction || !filter.input().outerIds().isEmpty())) {
            return join(type, left, filter.input(), and(filter.condition(), condition));
        } else if (right instanceof ProjectNode project) {
            if (type == JoinType.INNER) {
                boolean hasFrom = !project.input().equals(ValuesNode.ONE_ROW);
                return (hasFrom ? join(type, left, project.input(), TRUE) : left)
                        .extend(project.assignments())
                        .filter(condition);
            } else if (!hasRightColumns && !context.effects().isVolatile(project.inline(condition))) {
                return join(type, left, project.input(), project.inline(condition));
            } else if (type == JoinType.LEFT
                    && project.expressions().stream()
                            .allMatch(value -> keepsNull(value, project.input().ids()))) {
                return join(type, left, project.input(), project.inline(condition))
                        .extend(map(
                                project.assignments(),
                                each -> new Assignment(each.column().nullable(), nullable(each.value()))));
            }
        } else if (right instanceof TableFunctionNode call && isFunction) {
            return new TableFunctionNode(
                    type, left, call.target(), call.arguments(), call.results(), and(call.condition(), condition));
        } else if (right instanceof AggregateNode total
                && total.keys().isEmpty()
                && type == JoinType.INNER
                && EmptyGroups.areKnown(total)) {
            Assignment constant = context.assign("$all", TRUE);
            EmptyGroups empty = new EmptyGroups(context, total);
            AggregateNode groups = total.with(total.input(), List.of(), empty.calls());
            Optional<CorrelatedFilters.Lifted> lifted = prefersDomain
                    ? Optional.empty()
                    : new CorrelatedFilters(context, left.ids()).liftThroughGroups(groups);
            LogicalNode joined = lifted.isPresent()
                    ? new JoinNode(
                            JoinType.LEFT,
                            left,
                            apply(lifted.get().node()),
                            lifted.get().condition())
                    : overDomain(
                            JoinType.LEFT,
                            left,
                            groups.with(
                                    total.input().extend(List.of(constant)),
                                    List.of(constant.column()),
                                    groups.calls()),
                            TRUE);
            return empty.filled(joined).filter(condition);
        }
        return new CorrelatedFilters(context, left.ids())
                .lift(right)
                .filter(lifted -> !prefersDomain)
                .<LogicalNode>map(
                        lifted -> new JoinNode(type, left, apply(lifted.node()), and(lifted.condition(), condition)))
                .orElseGet(() -> overDomain(type, left, right, condition));
    }

    private static boolean isRestricted(LogicalNode node) {
        return node instanceof FilterNode
                || node instanceof TopNNode
                || node instanceof SharedNode
                || node.inputs().stream().anyMatch(Decorrelation::isRestricted);
    }

    private static boolean isFunctionCall(LogicalNode node) {
        return (node instanceof FilterNode || node instanceof ProjectNode)
                ? isFunctionCall(node.inputs().get(0))
                : node instanceof TableFunctionNode call
                        && call.type() == JoinType.INNER
                        && call.input().equals(ValuesNode.ONE_ROW);
    }

    private static boolean isExactlyOneRow(LogicalNode node) {
        return node instanceof ProjectNode project
                ? isExactlyOneRow(project.input())
                : node.equals(ValuesNode.ONE_ROW)
                        || (node instanceof AggregateNode total && total.keys().isEmpty());
    }

    /** Whether a value is NULL for a padded row, so that it can be computed after an outer join. */
    private static boolean keepsNull(Expression value, Set<Integer> padded) {
        return value instanceof InputReference reference
                ? padded.contains(reference.index())
                : (value instanceof FieldAccess || operator(value).equals("CAST"))
                        && keepsNull(operand(value, 0), padded);
    }

    private static Expression nullable(Expression value) {
        LogicalType type = value.type().copy(true);
        if (value instanceof FieldAccess access) {
            return new FieldAccess(nullable(access.input()), access.index(), access.name(), type);
        }
        return value instanceof InputReference reference
                ? new InputReference(reference.index(), type)
                : builtIn("CAST", type, nullable(operand(value, 0)));
    }

    private LogicalNode overDomain(JoinType type, LogicalNode left, LogicalNode right, Expression condition) {
        Set<Integer> outer = right.outerIds();
        List<Column> parameters = matching(left.columns(), column -> outer.contains(column.id()));
        List<SharedNode> provider = new ArrayList<>();
        LogicalNode rows = share(left, outer, provider);
        SharedNode.Definition domain =
                new SharedNode.Definition(new AggregateNode(provider.get(0), parameters, List.of()));
        DomainPushdown.Bound bound = new DomainPushdown(context, domain, parameters, isRead).push(right);
        return new JoinNode(
                type,
                rows,
                apply(bound.node()),
                and(append(zip(parameters, bound.parameters(), Scalars::notDistinct), condition)));
    }

    /** Makes a shared result of the lowest node that has the same values in some columns, and adds it to a list. */
    private static LogicalNode share(LogicalNode node, Set<Integer> ids, List<SharedNode> provider) {
        boolean keepsAllRows =
                node instanceof ProjectNode || (node instanceof JoinNode join && join.type() == JoinType.LEFT);
        if (keepsAllRows && node.inputs().get(0).ids().containsAll(ids)) {
            List<LogicalNode> inputs = new ArrayList<>(node.inputs());
            inputs.set(0, share(inputs.get(0), ids, provider));
            return node.withInputs(inputs);
        }
        provider.add(
                node instanceof SharedNode shared
                        ? shared
                        : new SharedNode(new SharedNode.Definition(node), node.columns(), node.columns()));
        return provider.get(0);
    }
}
