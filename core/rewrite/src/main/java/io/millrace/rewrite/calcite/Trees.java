package io.millrace.rewrite.calcite;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.calcite.rel.RelCollations;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.Aggregate;
import org.apache.calcite.rel.core.AggregateCall;
import org.apache.calcite.rel.core.CorrelationId;
import org.apache.calcite.rel.core.Filter;
import org.apache.calcite.rel.core.Join;
import org.apache.calcite.rel.core.JoinRelType;
import org.apache.calcite.rel.core.Match;
import org.apache.calcite.rel.core.Project;
import org.apache.calcite.rel.core.Snapshot;
import org.apache.calcite.rel.core.TableFunctionScan;
import org.apache.calcite.rel.logical.LogicalAggregate;
import org.apache.calcite.rel.logical.LogicalFilter;
import org.apache.calcite.rel.logical.LogicalJoin;
import org.apache.calcite.rel.logical.LogicalProject;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexSubQuery;
import org.apache.calcite.sql.SqlAggFunction;
import org.apache.calcite.util.ImmutableBitSet;

/** Reads and builds logical nodes. Unlike Calcite's {@code RelBuilder}, it simplifies and merges nothing. */
final class Trees {
    private Trees() {}

    static int width(RelNode node) {
        return node.getRowType().getFieldCount();
    }

    static RexNode column(RelNode node, int index) {
        return RexInputRef.of(index, node.getRowType());
    }

    static List<RexNode> columns(RelNode node) {
        return columns(node, 0, width(node));
    }

    /** @param to exclusive */
    static List<RexNode> columns(RelNode node, int from, int to) {
        return IntStream.range(from, to).mapToObj(index -> column(node, index)).toList();
    }

    static <T> List<T> concat(List<? extends T> first, List<? extends T> second) {
        return Stream.<T>concat(first.stream(), second.stream()).toList();
    }

    static RelNode mapInputs(RelNode node, UnaryOperator<RelNode> change) {
        List<RelNode> inputs = node.getInputs().stream().map(change).toList();
        return inputs.equals(node.getInputs()) ? node : node.copy(node.getTraitSet(), inputs);
    }

    /** Changes each node after its inputs. It does not enter the subqueries of expressions. */
    static RelNode bottomUp(RelNode node, UnaryOperator<RelNode> change) {
        return change.apply(mapInputs(node, input -> bottomUp(input, change)));
    }

    /** Whether a node of the tree, or of one of its subqueries, passes the test. */
    static boolean any(RelNode node, Predicate<RelNode> test) {
        return test.test(node) || children(node).stream().anyMatch(child -> any(child, test));
    }

    /** Its inputs and its subqueries. */
    static List<RelNode> children(RelNode node) {
        return concat(
                node.getInputs(),
                subqueries(node).stream().map(subquery -> subquery.rel).toList());
    }

    static List<RexSubQuery> subqueries(RelNode node) {
        return Expressions.subqueries(expressions(node));
    }

    /** Those of the node itself. */
    static List<RexNode> expressions(RelNode node) {
        if (node instanceof Project project) {
            return project.getProjects();
        } else if (node instanceof Filter filter) {
            return List.of(filter.getCondition());
        } else if (node instanceof Join join) {
            return List.of(join.getCondition());
        } else if (node instanceof Snapshot snapshot) {
            return List.of(snapshot.getPeriod());
        } else if (node instanceof Match match) {
            return concat(
                    match.getMeasures().values().asList(),
                    match.getPatternDefinitions().values().asList());
        }
        return node instanceof TableFunctionScan scan ? List.of(scan.getCall()) : List.of();
    }

    /** The correlation variables that a tree reads and does not declare. */
    static Set<CorrelationId> freeVariables(RelNode node) {
        Set<CorrelationId> free = new HashSet<>();
        Expressions.outerColumns(expressions(node)).forEach(column -> free.add(Expressions.variable(column).id));
        children(node).forEach(child -> free.addAll(freeVariables(child)));
        free.removeAll(node.getVariablesSet());
        return free;
    }

    static boolean isCorrelated(RelNode node) {
        return !freeVariables(node).isEmpty();
    }

    /** Whether it is an aggregate without keys, which has one row also over no rows. */
    static boolean isTotal(RelNode node) {
        return node instanceof Aggregate aggregate && aggregate.getGroupCount() == 0;
    }

    static RelNode project(RelNode input, List<RexNode> expressions) {
        List<String> names = new ArrayList<>();
        for (RexNode expression : expressions) {
            names.add(
                    expression instanceof RexInputRef reference
                            ? input.getRowType().getFieldNames().get(reference.getIndex())
                            : "$f" + names.size());
        }
        return expressions.equals(columns(input))
                ? input
                : LogicalProject.create(input, List.of(), expressions, names, Set.of());
    }

    /** The input with further columns. */
    static RelNode extend(RelNode input, List<RexNode> expressions) {
        return project(input, concat(columns(input), expressions));
    }

    /** A projection with the names and types of the node that it replaces. */
    static RelNode projectLike(RelNode replaced, RelNode input, List<RexNode> expressions) {
        return LogicalProject.create(
                input, List.of(), typedLike(replaced, expressions), replaced.getRowType(), Set.of());
    }

    /** The same of the input's first columns. */
    static RelNode projectLike(RelNode replaced, RelNode input) {
        return input.getRowType().equals(replaced.getRowType())
                ? input
                : projectLike(replaced, input, columns(input, 0, width(replaced)));
    }

    /** One expression for each column of a node, cast to its type. */
    static List<RexNode> typedLike(RelNode node, List<RexNode> expressions) {
        Expressions rex = new Expressions(node);
        return IntStream.range(0, width(node))
                .mapToObj(i -> rex.cast(expressions.get(i), column(node, i).getType()))
                .toList();
    }

    static RelNode filter(RelNode input, List<RexNode> conditions) {
        RexNode condition = new Expressions(input).and(conditions);
        return condition.isAlwaysTrue() ? input : LogicalFilter.create(input, condition);
    }

    static RelNode join(RelNode left, RelNode right, JoinRelType type, List<RexNode> conditions) {
        return LogicalJoin.create(left, right, List.of(), new Expressions(left).and(conditions), Set.of(), type);
    }

    static RelNode distinct(RelNode input) {
        return aggregate(input, List.of(ImmutableBitSet.range(width(input))), List.of());
    }

    /** The types of the calls are derived again, since they depend on the keys and the input. */
    static RelNode aggregate(RelNode input, List<ImmutableBitSet> sets, List<AggregateCall> calls) {
        ImmutableBitSet keys = ImmutableBitSet.union(sets);
        List<AggregateCall> typed = calls.stream()
                .map(call -> AggregateCall.create(
                        call.getAggregation(),
                        call.isDistinct(),
                        call.isApproximate(),
                        call.ignoreNulls(),
                        call.rexList,
                        call.getArgList(),
                        call.filterArg,
                        call.distinctKeys,
                        call.collation,
                        keys.cardinality(),
                        input,
                        null,
                        call.name))
                .toList();
        return LogicalAggregate.create(input, List.of(), keys, ImmutableBitSet.ORDERING.sortedCopy(sets), typed);
    }

    /** One row with a function of each argument. */
    static RelNode total(RelNode input, List<SqlAggFunction> functions, List<RexNode> arguments) {
        RelNode values = project(input, arguments);
        List<AggregateCall> calls = IntStream.range(0, functions.size())
                .mapToObj(i -> AggregateCall.create(
                        functions.get(i),
                        false,
                        false,
                        false,
                        List.of(),
                        List.of(i),
                        -1,
                        null,
                        RelCollations.EMPTY,
                        0,
                        values,
                        null,
                        null))
                .toList();
        return aggregate(values, List.of(ImmutableBitSet.of()), calls);
    }
}
