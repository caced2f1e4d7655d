package io.millrace.app.graft;

import static io.millrace.optimizer.logical.Lists.concat;
import static io.millrace.optimizer.logical.Lists.map;

import io.millrace.optimizer.logical.Effects;
import io.millrace.plan.expression.Expression;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What a node computes, in {@link Terms}. Unlike a fingerprint it says nothing about state, so it does not depend on the order of inner joins,
 * on where filters and expressions are evaluated, or on which other columns are passed on.
 *
 * @param factors the rows are those of the product of these that meet all conditions
 * @param origins the tables and aggregates whose values the columns have; a join of two relations that share one must tell them apart
 * @param work the aggregate calls, and the expressions that can fail, up to this node
 */
record Relation(
        Set<Integer> factors,
        Set<String> conditions,
        List<Expression> columns,
        Set<Integer> origins,
        Set<String> work) {
    /** Equal for relations with the same rows. */
    String rows() {
        return Terms.text(List.of(factors, conditions));
    }

    List<Expression> select(List<Integer> positions) {
        return map(positions, columns::get);
    }

    Expression term(Expression value) {
        return Nodes.inlined(value, columns);
    }

    Relation withColumns(List<Expression> terms) {
        return new Relation(factors, conditions, terms, origins, work);
    }

    /** Other rows with the same columns. */
    Relation withRows(int number) {
        return new Relation(Set.of(number), Set.of(), columns, origins, work);
    }

    Relation withWork(Collection<String> more) {
        return new Relation(factors, conditions, columns, origins, union(work, more));
    }

    /** The order of tests that can fail counts as work. */
    Relation withWorkOf(@Nullable Expression condition) {
        return condition != null && Effects.canFail(condition) ? withWork(Set.of(Terms.text(term(condition)))) : this;
    }

    Relation where(Collection<String> more) {
        return new Relation(factors, union(conditions, more), columns, origins, work);
    }

    Relation times(Relation other) {
        return new Relation(
                union(factors, other.factors),
                union(conditions, other.conditions),
                concat(columns, other.columns),
                union(origins, other.origins),
                union(work, other.work));
    }

    private static <T> Set<T> union(Set<T> one, Collection<T> other) {
        Set<T> both = new HashSet<>(one);
        both.addAll(other);
        return both;
    }
}
