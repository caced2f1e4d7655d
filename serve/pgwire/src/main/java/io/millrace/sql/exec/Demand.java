package io.millrace.sql.exec;

import static io.millrace.optimizer.logical.Lists.concat;
import static io.millrace.optimizer.logical.Lists.map;
import static io.millrace.optimizer.logical.Lists.matching;
import static io.millrace.optimizer.logical.Scalars.conjuncts;
import static io.millrace.optimizer.logical.Scalars.readsOnly;
import static io.millrace.optimizer.logical.Scalars.substitute;

import io.millrace.optimizer.logical.Equality;
import io.millrace.optimizer.logical.Scalars;
import io.millrace.plan.changelog.Fallibility;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.InputReference;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * What the readers of a node are going to do with its rows, so that its scans can skip some. References are registers.
 *
 * @param conditions a row that fails one may be left out
 * @param outer the registers that have their values before the node starts
 * @param top null if all rows are read
 */
record Demand(
        List<Expression> conditions,
        Set<Integer> outer,
        @Nullable Top top) {
    static final Demand ALL = new Demand(List.of(), Set.of(), null);

    /** Keeps conditions from doubling below each projection. */
    private static final int MAX_SIZE = 200_000;

    /**
     * Only the first rows in an order are wanted.
     *
     * @param sortedRegister where the scan says by how many terms the rows from now on come sorted
     */
    record Top(List<OrderTerm> order, long limit, int sortedRegister) {}

    Demand and(Expression condition) {
        return new Demand(concat(conjuncts(condition), conditions), outer, top);
    }

    Demand wanting(@Nullable Top first) {
        return new Demand(conditions, outer, first);
    }

    /** Below a node that computes these registers. */
    Demand inlining(Map<Integer, Expression> values) {
        UnaryOperator<Expression> inline = value -> {
            Expression whole = substitute(value, values);
            return Scalars.sizeOf(whole) > MAX_SIZE ? value : whole;
        };
        return new Demand(
                map(conditions, inline),
                outer,
                top == null
                        ? null
                        : new Top(map(top.order, term -> term.rewrite(inline)), top.limit, top.sortedRegister));
    }

    /** Below a node that needs whole groups. */
    Demand ofGroups(int[] keys) {
        Set<Integer> allowed = with(keys);
        return new Demand(matching(conditions, condition -> readsOnly(condition, allowed)), outer, null);
    }

    /** For the inner side of a join. */
    Demand within(int[] outerColumns, boolean keepsConditions) {
        return new Demand(keepsConditions ? conditions : List.of(), with(outerColumns), null);
    }

    private Set<Integer> with(int[] registers) {
        Set<Integer> all = new HashSet<>(outer);
        IntStream.of(registers).forEach(all::add);
        return all;
    }

    /** A condition that only one value of a register passes. */
    Optional<Expression> fixing(int register) {
        return conditions.stream()
                .flatMap(condition -> Equality.of(Set.of(register), outer, condition).stream())
                .filter(each -> ScanColumns.withoutCasts(each.left()) instanceof InputReference
                        && !Fallibility.canFail(each.conjunct()))
                .map(Equality::conjunct)
                .findFirst();
    }
}
