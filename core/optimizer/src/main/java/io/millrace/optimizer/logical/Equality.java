package io.millrace.optimizer.logical;

import static io.millrace.optimizer.logical.Lists.matching;
import static io.millrace.optimizer.logical.Scalars.cast;
import static io.millrace.optimizer.logical.Scalars.check;
import static io.millrace.optimizer.logical.Scalars.conjuncts;
import static io.millrace.optimizer.logical.Scalars.isSameType;
import static io.millrace.optimizer.logical.Scalars.operand;
import static io.millrace.optimizer.logical.Scalars.operator;
import static io.millrace.optimizer.logical.Scalars.predicate;
import static io.millrace.optimizer.logical.Scalars.readsAny;
import static io.millrace.optimizer.logical.Scalars.readsOnly;
import static io.millrace.optimizer.logical.Scalars.references;

import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.InputReference;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.flink.table.types.logical.LogicalTypeFamily;
import org.apache.flink.table.types.logical.utils.LogicalTypeMerging;

/**
 * A conjunct that compares an expression over one set of columns with an expression over another.
 *
 * @param matchesNulls whether NULL equals NULL
 */
public record Equality(Expression left, Expression right, boolean matchesNulls, Expression conjunct) {
    /** The equalities among the conjuncts of a condition. */
    public static List<Equality> between(Set<Integer> leftIds, Set<Integer> rightIds, Expression condition) {
        return matching(
                of(leftIds, rightIds, condition),
                each -> !references(each.right).isEmpty());
    }

    /** The same, and also those whose right side reads no column. */
    public static List<Equality> of(Set<Integer> leftIds, Set<Integer> rightIds, Expression condition) {
        List<Equality> found = new ArrayList<>();
        for (Expression conjunct : conjuncts(condition)) {
            boolean matchesNulls = operator(conjunct).equals("IS NOT DISTINCT FROM");
            for (int side = 0; side < 2 && (matchesNulls || operator(conjunct).equals("=")); side++) {
                Expression left = operand(conjunct, side);
                Expression right = operand(conjunct, 1 - side);
                if (readsAny(left, leftIds) && readsOnly(left, leftIds) && readsOnly(right, rightIds)) {
                    found.add(new Equality(left, right, matchesNulls, conjunct));
                }
            }
        }
        return found;
    }

    /** Those that a hash join can use as they are. */
    public static List<Equality> joinKeys(Set<Integer> leftIds, Set<Integer> rightIds, Expression condition) {
        return matching(
                between(leftIds, rightIds, condition),
                each -> each.left instanceof InputReference
                        && each.right instanceof InputReference
                        && each.hasOneType());
    }

    /** Whether equal values of both sides have the same representation. */
    public boolean hasOneType() {
        return isSameType(left.type(), right.type())
                || areBoth(LogicalTypeFamily.CHARACTER_STRING)
                || areBoth(LogicalTypeFamily.BINARY_STRING);
    }

    public boolean areBoth(LogicalTypeFamily family) {
        return left.type().is(family) && right.type().is(family);
    }

    /** With both sides cast to one type; empty if no cast is known to keep the result. */
    public Optional<Equality> coerced() {
        if (hasOneType()) {
            return Optional.of(this);
        }
        if (!areBoth(LogicalTypeFamily.NUMERIC)
                && left.type().getTypeRoot() != right.type().getTypeRoot()) {
            return Optional.empty();
        }
        return LogicalTypeMerging.findCommonType(List.of(left.type(), right.type()))
                .map(type -> with(cast(left, type), cast(right, type)));
    }

    public Equality with(Expression newLeft, Expression newRight) {
        return new Equality(
                newLeft,
                newRight,
                matchesNulls,
                matchesNulls ? check("IS NOT DISTINCT FROM", newLeft, newRight) : predicate("=", newLeft, newRight));
    }

    public int leftId() {
        return ((InputReference) left).index();
    }

    public int rightId() {
        return ((InputReference) right).index();
    }
}
