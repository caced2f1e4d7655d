package io.millrace.planner.postgres;

import static io.millrace.optimizer.logical.Lists.map;
import static io.millrace.optimizer.logical.Lists.matching;
import static io.millrace.optimizer.logical.Lists.range;
import static io.millrace.optimizer.logical.Scalars.and;
import static io.millrace.optimizer.logical.Scalars.check;
import static io.millrace.optimizer.logical.Scalars.children;
import static io.millrace.optimizer.logical.Scalars.ifElse;
import static io.millrace.optimizer.logical.Scalars.mapChildren;
import static io.millrace.optimizer.logical.Scalars.nullOf;
import static io.millrace.optimizer.logical.Scalars.readsAny;

import io.millrace.optimizer.logical.DependentJoinNode;
import io.millrace.optimizer.logical.FilterNode;
import io.millrace.optimizer.logical.JoinNode;
import io.millrace.optimizer.logical.LogicalNode;
import io.millrace.optimizer.logical.Scalars;
import io.millrace.plan.changelog.Fallibility;
import io.millrace.plan.expression.Call;
import io.millrace.plan.expression.Expression;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** A subquery is joined to all outer rows. A guard keeps it from failing for those that {@code CASE} or a similar expression does not evaluate it for. */
@NullMarked
final class Guards {
    private Guards() {}

    /** The conditions under which an operator evaluates the operand that follows some others. */
    static List<Expression> ofOperand(String operator, List<Expression> earlier) {
        return switch (operator) {
            case "CASE" ->
                map(
                        matching(range(earlier.size()), i -> i % 2 == 0),
                        i -> check(i == earlier.size() - 1 ? "IS TRUE" : "IS NOT TRUE", earlier.get(i)));
            case "COALESCE" -> map(earlier, value -> check("IS NULL", value));
            case "AND" -> map(earlier, value -> check("IS NOT FALSE", value));
            case "OR" -> map(earlier, value -> check("IS NOT TRUE", value));
            default -> List.of();
        };
    }

    /** The expressions that can fail for some outer rows and not for others. */
    static List<Expression> fallibleParts(Rows.Subquery subquery) {
        List<Expression> parts = new ArrayList<>(subquery instanceof Rows.Any any ? List.of(any.test()) : List.of());
        addCorrelated(subquery.query(), subquery.query().outerIds(), parts);
        return matching(parts, Fallibility::canFail);
    }

    private static void addCorrelated(LogicalNode node, Set<Integer> outer, List<Expression> parts) {
        if (!Collections.disjoint(node.outerIds(), outer)) {
            node.expressions().forEach(each -> parts.addAll(Scalars.conjuncts(each)));
            node.inputs().forEach(input -> addCorrelated(input, outer, parts));
        }
    }

    /** @param guard a column of the outer row. Where it is false, the value of the subquery is arbitrary */
    static Rows.Subquery apply(Rows.Subquery subquery, Expression guard) {
        LogicalNode query = guarded(subquery.query(), subquery.query().outerIds(), guard);
        return subquery instanceof Rows.Scalar scalar
                ? new Rows.Scalar(query, scalar.value(), scalar.result())
                : new Rows.Any(query, guardedTest(((Rows.Any) subquery).test(), query.ids(), guard));
    }

    private static LogicalNode guarded(LogicalNode given, Set<Integer> outer, Expression guard) {
        if (Collections.disjoint(given.outerIds(), outer)) {
            return given;
        }
        LogicalNode node = given.mapInputs(input -> guarded(input, outer, guard));
        if (node.expressions().stream().noneMatch(Fallibility::canFail)) {
            return node;
        } else if (node instanceof FilterNode || node instanceof JoinNode || node instanceof DependentJoinNode) {
            return node.rewrite(condition -> and(guard, condition));
        }
        return node.mapInputs(input -> input.filter(guard));
    }

    /** Only the operands of the outer row change, so that an equality remains the key of a join. */
    private static Expression guardedTest(Expression test, Set<Integer> inner, Expression guard) {
        if (!Fallibility.canFail(test)) {
            return test;
        } else if (!readsAny(test, inner)) {
            return ifElse(guard, test, nullOf(test.type()));
        }
        Expression guarded = mapChildren(test, operand -> guardedTest(operand, inner, guard));
        return guarded instanceof Call call && Scalars.anyNullable(children(call))
                ? new Call(call.function(), call.operands(), call.type().copy(true))
                : guarded;
    }
}
