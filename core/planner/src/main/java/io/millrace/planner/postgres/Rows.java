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
import io.millrace.optimizer.logical.Lists;
import io.millrace.optimizer.logical.LogicalNode;
import io.millrace.optimizer.logical.Scalars;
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
import org.apache.flink.table.types.logical.LogicalType;

/**
 * Rows to which the operands of the next node are added.
 *
 * <p>An expression is bound before it is known which rows it is evaluated for, so it refers to each subquery by a {@linkplain Binding#defer placeholder}.
 * Here the subqueries are joined to the rows.
 */
final class Rows {
    /** A subquery that waits for its outer rows. */
    sealed interface Subquery {
        LogicalNode query();

        LogicalType type();
    }

    /** @param result makes the value of the expression from that of the column */
    record Scalar(LogicalNode query, Column value, UnaryOperator<Expression> result) implements Subquery {
        @Override
        public LogicalType type() {
            return value.nullable().type();
        }
    }

    /** See {@link Subqueries#any}. */
    record Any(LogicalNode query, Expression test) implements Subquery {
        @Override
        public LogicalType type() {
            return test.type();
        }
    }

    private final Binding binding;
    private final Subqueries subqueries;

    /** The values of subqueries, by placeholder and guard. */
    private final Map<Expression, Map<Expression, Expression>> joined = new HashMap<>();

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
        return resolveWhere(expression, List.of());
    }

    /** @param conditions the expression is evaluated only for the rows for which all of them hold; none is ever NULL */
    Expression resolveWhere(Expression expression, List<Expression> conditions) {
        Subquery subquery = binding.subquery(expression);
        if (subquery != null) {
            return valueOf((InputReference) expression, subquery, conditions);
        } else if (!binding.hasSubquery(expression)) {
            return expression;
        }
        List<Expression> earlier = new ArrayList<>();
        return mapChildren(expression, operand -> {
            Expression resolved = binding.hasSubquery(operand)
                    ? resolveWhere(operand, Lists.concat(conditions, Guards.ofOperand(operator(expression), earlier)))
                    : operand;
            earlier.add(resolved);
            return resolved;
        });
    }

    private Expression valueOf(InputReference placeholder, Subquery subquery, List<Expression> conditions) {
        Map<Expression, Expression> values = joined.computeIfAbsent(placeholder, absent -> new HashMap<>());
        Expression guard = Guards.fallibleParts(subquery).isEmpty() || values.containsKey(Scalars.TRUE)
                ? Scalars.TRUE
                : and(conditions.stream()
                        .takeWhile(binding.context.effects()::isImmutable)
                        .toList());
        Expression value = values.get(guard);
        if (value == null) {
            Subquery own = values.isEmpty() ? subquery : binding.bindAgain(placeholder);
            if (own instanceof Any any) {
                own = new Any(any.query, evaluatedOnce(resolveWhere(any.test, conditions), any.query.ids()));
            }
            if (!guard.equals(Scalars.TRUE)) {
                own = Guards.apply(own, subqueries.evaluateOnce(guard));
            }
            value = own instanceof Scalar scalar
                    ? resolveWhere(scalar.result.apply(subqueries.scalar(scalar.query, scalar.value)), conditions)
                    : subqueries.any(own.query(), ((Any) own).test);
            values.put(guard, value);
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
