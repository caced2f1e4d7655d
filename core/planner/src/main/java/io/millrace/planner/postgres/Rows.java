package io.millrace.planner.postgres;

import static io.millrace.optimizer.logical.Lists.distinct;
import static io.millrace.optimizer.logical.Lists.map;
import static io.millrace.optimizer.logical.Lists.matching;
import static io.millrace.optimizer.logical.Scalars.and;
import static io.millrace.optimizer.logical.Scalars.conjuncts;
import static io.millrace.optimizer.logical.Scalars.mapChildren;
import static io.millrace.optimizer.logical.Scalars.operand;
import static io.millrace.optimizer.logical.Scalars.operator;
import static io.millrace.optimizer.logical.Scalars.readsAny;

import io.millrace.optimizer.build.Subqueries;
import io.millrace.optimizer.logical.Assignment;
import io.millrace.optimizer.logical.Column;
import io.millrace.optimizer.logical.LogicalNode;
import io.millrace.optimizer.logical.SortKey;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.InputReference;
import io.millrace.planner.postgres.value.Value;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;

/**
 * Rows to which the operands of the next node are added.
 *
 * <p>An expression is bound before it is known which rows it is evaluated for, so it refers to each subquery by a {@linkplain Binding#defer placeholder}.
 * Here the subqueries are joined to the rows.
 */
final class Rows {
    /** A subquery that waits for its outer rows. */
    sealed interface Subquery {}

    /** @param result makes the value of the expression from that of the column */
    record Scalar(LogicalNode query, Column value, UnaryOperator<Expression> result) implements Subquery {}

    /** See {@link Subqueries#any}. */
    record Any(LogicalNode query, Expression test) implements Subquery {}

    private final Binding binding;
    private final Subqueries subqueries;
    private final Map<Expression, Expression> joined = new HashMap<>();
    private final List<Assignment> computed = new ArrayList<>();

    Rows(Binding binding, LogicalNode input) {
        this.binding = binding;
        this.subqueries = new Subqueries(binding.context, input);
    }

    /** The conjuncts without subqueries come first, so that fewer rows reach the others. */
    static LogicalNode filtered(Binding binding, LogicalNode input, Expression condition) {
        List<Expression> parts = conjuncts(condition);
        Rows rows = new Rows(binding, input.filter(and(matching(parts, part -> !binding.hasSubquery(part)))));
        for (Expression part : matching(parts, binding::hasSubquery)) {
            if (binding.subquery(part) instanceof Any any) {
                rows.subqueries.requireAny(any.query, rows.test(any));
            } else if (operator(part).equals("NOT") && binding.subquery(operand(part, 0)) instanceof Any any) {
                rows.subqueries.requireNone(any.query, rows.test(any));
            } else {
                rows.subqueries.filter(rows.resolve(part));
            }
        }
        return rows.node();
    }

    /** With all that has been asked for so far. */
    LogicalNode node() {
        return subqueries.rows().extend(computed);
    }

    Value resolve(Value value) {
        return binding.hasSubquery(value.expression()) ? Value.of(resolve(value.expression()), value.type()) : value;
    }

    Expression resolve(Expression expression) {
        Subquery subquery = binding.subquery(expression);
        if (subquery == null) {
            return mapChildren(expression, this::resolve);
        }
        Expression value = joined.get(expression);
        if (value == null) {
            value = subquery instanceof Scalar scalar
                    ? resolve(scalar.result.apply(subqueries.scalar(scalar.query, scalar.value)))
                    : subqueries.any(((Any) subquery).query, test((Any) subquery));
            joined.put(expression, value);
        }
        return value;
    }

    private Expression test(Any any) {
        return evaluatedOnce(resolve(any.test), any.query.ids());
    }

    /** An operand of the outer row has one value for all rows of the subquery. */
    private Expression evaluatedOnce(Expression test, Set<Integer> inner) {
        if (!binding.context.effects().isVolatile(test)) {
            return test;
        }
        return readsAny(test, inner)
                ? mapChildren(test, operand -> evaluatedOnce(operand, inner))
                : subqueries.evaluateOnce(test);
    }

    Column column(Expression value) {
        Expression resolved = resolve(value);
        return binding.context.columnFor(resolved, subqueries.rows().columns(), computed);
    }

    /** The same with a name, if the value is computed. */
    Column column(String name, Expression value) {
        Expression resolved = resolve(value);
        if (!(resolved instanceof InputReference)) {
            computed.add(binding.context.assign(name, resolved));
        }
        return column(resolved);
    }

    List<Column> keys(List<Value> values) {
        return distinct(map(values, value -> column(value.expression())));
    }

    /** A column that an earlier key has is left out. */
    List<SortKey> order(List<Block.Order> keys) {
        Map<Column, SortKey> order = new LinkedHashMap<>();
        keys.forEach(key -> order.computeIfAbsent(
                column(key.value().expression()),
                column -> new SortKey(column, !key.isDescending(), !key.isNullFirst())));
        return List.copyOf(order.values());
    }
}
