package io.millrace.optimizer.pass;

import static io.millrace.optimizer.logical.Lists.concat;
import static io.millrace.optimizer.logical.Lists.map;
import static io.millrace.optimizer.logical.Lists.zip;
import static io.millrace.optimizer.logical.Scalars.TRUE;
import static io.millrace.optimizer.logical.Scalars.and;
import static io.millrace.optimizer.logical.Scalars.builtIn;
import static io.millrace.optimizer.logical.Scalars.substitute;

import io.millrace.optimizer.logical.AggregateNode;
import io.millrace.optimizer.logical.Aggregation;
import io.millrace.optimizer.logical.Assignment;
import io.millrace.optimizer.logical.Column;
import io.millrace.optimizer.logical.DependentJoinNode;
import io.millrace.optimizer.logical.ExpandNode;
import io.millrace.optimizer.logical.FilterNode;
import io.millrace.optimizer.logical.JoinNode;
import io.millrace.optimizer.logical.LogicalNode;
import io.millrace.optimizer.logical.LookupJoinNode;
import io.millrace.optimizer.logical.PlanningContext;
import io.millrace.optimizer.logical.PlanningException;
import io.millrace.optimizer.logical.ProjectNode;
import io.millrace.optimizer.logical.RecursionNode;
import io.millrace.optimizer.logical.Scalars;
import io.millrace.optimizer.logical.SetOperationNode;
import io.millrace.optimizer.logical.SharedNode;
import io.millrace.optimizer.logical.SortNode;
import io.millrace.optimizer.logical.TableFunctionNode;
import io.millrace.optimizer.logical.TopNNode;
import io.millrace.optimizer.logical.ValuesNode;
import io.millrace.optimizer.logical.WindowNode;
import io.millrace.optimizer.logical.WorkingTableNode;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.spec.JoinType;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;

/**
 * Computes a subquery for all values of its outer references at once. These values, the domain, are joined with the parts that read no outer
 * column, and become further keys of every node above them. See Neumann and Kemper, <i>Unnesting Arbitrary Queries</i>, BTW 2015.
 */
final class DomainPushdown {
    /** @param parameters the node's copy of each outer column */
    record Bound(LogicalNode node, List<Column> parameters) {
        Bound with(LogicalNode other) {
            return new Bound(other, parameters);
        }
    }

    private final PlanningContext context;
    private final SharedNode.Definition domain;
    private final List<Column> outer;
    private final boolean isRead;
    /** The recursions that carry the domain through their iterations. Only a read can have one. */
    private final Set<String> recursions = new HashSet<>();

    /** @param domain has the distinct values of the outer columns */
    DomainPushdown(PlanningContext context, SharedNode.Definition domain, List<Column> outer, boolean isRead) {
        this.isRead = isRead;
        this.context = context;
        this.domain = domain;
        this.outer = outer;
    }

    Bound push(LogicalNode node) {
        if (!isCorrelated(node)) {
            Bound values = domain();
            return node.equals(ValuesNode.ONE_ROW)
                    ? values
                    : values.with(new JoinNode(JoinType.INNER, values.node, node, TRUE));
        } else if (node instanceof JoinNode join) {
            return join(join);
        } else if (node instanceof RecursionNode recursion && isRead) {
            return recursion(recursion);
        } else if (node instanceof WorkingTableNode working) {
            List<Column> parameters = context.copies(outer);
            return new Bound(new WorkingTableNode(working.name(), concat(working.columns(), parameters)), parameters);
        } else if (node instanceof SetOperationNode union) {
            List<Bound> inputs = map(union.inputs(), this::push);
            List<Column> parameters = context.copies(outer);
            return new Bound(
                    SetOperationNode.unionAll(
                            map(inputs, Bound::node),
                            zip(union.arguments(), inputs, (columns, input) -> concat(columns, input.parameters)),
                            concat(union.columns(), parameters)),
                    parameters);
        }
        Bound input = push(node.inputs().get(0));
        UnaryOperator<Expression> binding = binding(input);
        LogicalNode local = node.rewrite(binding);
        if (local instanceof ProjectNode project) {
            return input.with(project.over(input.node, Column.ids(input.parameters)));
        } else if (local instanceof AggregateNode aggregate) {
            return aggregate.keys().isEmpty()
                    ? total(aggregate, input)
                    : input.with(
                            aggregate.with(input.node, concat(aggregate.keys(), input.parameters), aggregate.calls()));
        } else if (local instanceof WindowNode window) {
            return input.with(window.per(input.parameters, input.node));
        } else if (local instanceof TopNNode top) {
            return input.with(top.per(input.parameters, input.node));
        } else if (local instanceof SortNode) {
            return input;
        } else if (local instanceof FilterNode || local instanceof ExpandNode || local instanceof TableFunctionNode) {
            return input.with(local.withInputs(List.of(input.node)));
        } else if (local instanceof DependentJoinNode || local instanceof LookupJoinNode) {
            return input.with(local.withInputs(
                    List.of(input.node, local.inputs().get(1).bottomUp(each -> each.rewrite(binding)))));
        }
        throw new PlanningException(
                        PlanningException.Clause.SUBQUERY,
                        "The input of a recursion, a time window, a pattern or a temporal join cannot refer to an outer query",
                        "Compute it for all rows in a view, and compare with the outer column afterwards.")
                .in(local, context);
    }

    private boolean isCorrelated(LogicalNode tree) {
        return !Collections.disjoint(tree.outerIds(), Column.ids(outer))
                || (!recursions.isEmpty() && readsRecursion(tree));
    }

    private boolean readsRecursion(LogicalNode tree) {
        return tree instanceof WorkingTableNode working
                ? recursions.contains(working.name())
                : tree.inputs().stream().anyMatch(this::readsRecursion);
    }

    private Bound recursion(RecursionNode recursion) {
        recursions.add(recursion.name());
        Bound input = push(recursion.input());
        recursions.remove(recursion.name());
        List<Column> parameters = context.copies(outer);
        return new Bound(
                new RecursionNode(
                        input.node,
                        recursion.name(),
                        recursion.keepsDuplicates(),
                        concat(recursion.operands(), input.parameters),
                        concat(recursion.columns(), parameters)),
                parameters);
    }

    private Bound domain() {
        List<Column> parameters = context.copies(outer);
        return new Bound(new SharedNode(domain, parameters, outer), parameters);
    }

    private UnaryOperator<Expression> binding(Bound input) {
        Map<Integer, Expression> values = Assignment.byId(
                zip(outer, input.parameters, (column, copy) -> new Assignment(column, copy.reference())));
        return expression -> substitute(expression, values);
    }

    private static Expression sameParameters(Bound left, Bound right) {
        return and(zip(left.parameters, right.parameters, Scalars::notDistinct));
    }

    private Bound join(JoinNode join) {
        JoinType type = join.type();
        if (type != JoinType.RIGHT && type != JoinType.FULL && !isCorrelated(join.right())) {
            Bound left = push(join.left());
            return left.with(join.with(left.node, join.right(), binding(left).apply(join.condition())));
        }
        Bound right = push(join.right());
        Expression condition = binding(right).apply(join.condition());
        if ((type == JoinType.INNER || type == JoinType.RIGHT) && !isCorrelated(join.left())) {
            return right.with(join.with(join.left(), right.node, condition));
        }
        Bound left = push(join.left());
        LogicalNode joined = join.with(left.node, right.node, and(sameParameters(left, right), condition));
        if (type != JoinType.FULL) {
            return (type == JoinType.RIGHT ? right : left).with(joined);
        }
        List<Assignment> merged = zip(
                left.parameters,
                right.parameters,
                (one, other) -> context.assign(
                        one.name(),
                        builtIn(
                                "COALESCE",
                                one.type(),
                                one.nullable().reference(),
                                other.nullable().reference())));
        return new Bound(joined.extend(merged), map(merged, Assignment::column));
    }

    /** An aggregate without keys has a row for each value of the domain, also for one without input. */
    private Bound total(AggregateNode total, Bound input) {
        Bound all = domain();
        if (EmptyGroups.areKnown(total)) {
            EmptyGroups empty = new EmptyGroups(context, total);
            return all.with(empty.filled(new JoinNode(
                    JoinType.LEFT,
                    all.node,
                    total.with(input.node, input.parameters, empty.calls()),
                    sameParameters(all, input))));
        }
        // Each call gets a column as its filter, which is NULL in a padded row.
        List<Assignment> operands = new ArrayList<>();
        List<Aggregation> calls = map(
                total.calls(),
                call -> call.rewrite(value ->
                        context.columnFor(value, List.of(), operands).nullable().reference()));
        return all.with(total.with(
                new JoinNode(JoinType.LEFT, all.node, input.node.extend(operands), sameParameters(all, input)),
                all.parameters,
                calls));
    }
}
