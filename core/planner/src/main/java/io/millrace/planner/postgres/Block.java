package io.millrace.planner.postgres;

import static io.millrace.optimizer.logical.Lists.map;
import static io.millrace.optimizer.logical.Lists.zip;

import io.millrace.optimizer.build.Relation;
import io.millrace.optimizer.logical.AggregateNode;
import io.millrace.optimizer.logical.Assignment;
import io.millrace.optimizer.logical.Column;
import io.millrace.optimizer.logical.LogicalNode;
import io.millrace.optimizer.logical.PlanningContext;
import io.millrace.optimizer.logical.ProjectNode;
import io.millrace.optimizer.logical.TopNNode;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.InputReference;
import io.millrace.planner.postgres.SubqueryBinder.KeySubqueries;
import io.millrace.planner.postgres.catalog.LostOrder;
import io.millrace.planner.postgres.syntax.Expr;
import io.millrace.planner.postgres.value.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/**
 * A bound query whose select list can still be changed.
 *
 * @param columns values over the rows, without subqueries
 * @param order an ORDER BY, which takes effect only with a limit: a changing table has no order
 * @param inherited the order that its rows have from its input
 */
record Block(LogicalNode rows, List<Field> columns, List<Order> order, LostOrder inherited) {
    /** @param column the position of the value among the columns; -1 if it is not selected */
    record Order(Value value, int column, boolean isDescending, boolean isNullFirst) {
        static Order ascending(Value value) {
            return new Order(value, -1, false, false);
        }

        Order by(Value other) {
            return new Order(other, column, isDescending, isNullFirst);
        }
    }

    Block(LogicalNode rows, List<Field> columns) {
        this(rows, columns, List.of(), LostOrder.NONE);
    }

    Block inheriting(LostOrder lost) {
        return new Block(rows, columns, order, lost);
    }

    /** What a query that reads this one cannot rely on. */
    LostOrder lostOrder() {
        return order.isEmpty()
                ? inherited
                : rows instanceof TopNNode top && !top.partition().isEmpty() ? LostOrder.PICKED : LostOrder.SORTED;
    }

    Block withRows(LogicalNode others) {
        return new Block(others, columns, order, inherited);
    }

    Block withColumns(List<Field> others) {
        return new Block(rows, others, order, inherited);
    }

    Block withValues(List<Value> values) {
        return withColumns(zip(columns, values, (column, value) -> new Field(column.name(), value)));
    }

    List<Value> values() {
        return map(columns, Field::value);
    }

    List<String> names() {
        return map(columns, Field::name);
    }

    /** The value of a column; a qualifier is ignored. */
    Value column(Expr.Name name) {
        return Field.named(columns, name);
    }

    /** Computes the select list. Each of its columns has an id of its own. */
    Relation project(PlanningContext context) {
        Set<Integer> unselected = rows.ids();
        List<Assignment> selected = map(columns, column -> {
            Expression value = column.value().expression();
            return value instanceof InputReference reference && unselected.remove(reference.index())
                    ? new Assignment(new Column(reference.index(), column.name(), value.type()), value)
                    : context.assign(column.name(), value);
        });
        return new Relation(new ProjectNode(rows, selected));
    }

    /** A query that selects all columns of this one. */
    Block nested(Binding binding) {
        return reading(binding, project(binding.context));
    }

    /** The same for other rows with such columns. */
    Block reading(Binding binding, Relation other) {
        passTo(binding, other);
        return new Block(other.node(), columns, List.of(), lostOrder())
                .withValues(zip(values(), other.columns(), Value::in));
    }

    /** Tells which columns of another query have numbers of varying scale. */
    void passTo(Binding binding, Relation other) {
        for (int i = 0; i < columns.size(); i++) {
            binding.casts
                    .scales()
                    .passed(columns.get(i).value(), other.columns().get(i));
        }
    }

    /** As {@link #nested}, but it keeps the order. */
    Block nestedInOrder(Binding binding) {
        List<Field> all = new ArrayList<>(columns);
        List<Integer> positions = map(order, key -> Field.position(all, key.value()));
        Block nested = withColumns(all).nested(binding);
        return new Block(
                nested.rows,
                nested.columns.subList(0, columns.size()),
                zip(
                        order,
                        positions,
                        (key, position) -> key.by(nested.columns.get(position).value())),
                inherited);
    }

    /** Its distinct rows, in no order. */
    Block distinct(Binding binding) {
        if (values().stream().anyMatch(value -> value.type().hasSpellings())) {
            Groups groups = new Groups(binding, List.of(columns), new KeySubqueries());
            return new Block(
                    groups.over(rows), Field.mapped(columns, value -> Objects.requireNonNull(groups.key(value))));
        }
        Block groupable = withValues(map(values(), binding.casts::groupable));
        Relation all = groupable.project(binding.context);
        return groupable.reading(binding, all.with(new AggregateNode(all.node(), all.columns(), List.of())));
    }
}
