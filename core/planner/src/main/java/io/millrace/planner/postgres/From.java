package io.millrace.planner.postgres;

import static io.millrace.optimizer.logical.Lists.concat;
import static io.millrace.optimizer.logical.Lists.map;
import static io.millrace.optimizer.logical.Lists.matching;

import io.millrace.optimizer.logical.Assignment;
import io.millrace.optimizer.logical.JoinNode;
import io.millrace.optimizer.logical.LogicalNode;
import io.millrace.optimizer.logical.ValuesNode;
import io.millrace.planner.postgres.catalog.LostOrder;
import io.millrace.planner.postgres.value.Invalid;
import io.millrace.planner.postgres.value.Literals;
import io.millrace.planner.postgres.value.Value;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Bound items of a FROM clause.
 *
 * @param rows builds them, once the query's expressions have said which {@linkplain Scope.Table markers} they read
 * @param lostOrder that of its subqueries
 * @param pairing how it is joined as a right side
 */
record From(
        Supplier<LogicalNode> rows,
        List<Scope.Table> tables,
        List<Field> columns,
        LostOrder lostOrder,
        Pairing pairing) {
    static final From NONE = new From(() -> ValuesNode.ONE_ROW, List.of(), List.of(), LostOrder.NONE, Plain.TABLE);

    sealed interface Pairing {}

    enum Plain implements Pairing {
        TABLE,
        /** A function is called for each left row, which needs no state. */
        CALL
    }

    /** {@code FOR SYSTEM_TIME AS OF}: makes a temporal or lookup join in place of a regular one. */
    record Versioned(Function<JoinNode, LogicalNode> join) implements Pairing {}

    static From of(String name, Block block, List<Value> key, Pairing pairing) {
        Scope.Table table = new Scope.Table(
                name,
                block.columns(),
                key,
                pairing == Plain.CALL && block.columns().size() == 1,
                null);
        return new From(block::rows, List.of(table), block.columns(), block.lostOrder(), pairing);
    }

    From withRows(Supplier<LogicalNode> others) {
        return new From(others, tables, columns, lostOrder, Plain.TABLE);
    }

    From unordered() {
        return new From(rows, tables, columns, LostOrder.NONE, pairing);
    }

    From withNames(List<Scope.Table> newTables, List<Field> newColumns) {
        return new From(rows, newTables, newColumns, lostOrder, pairing);
    }

    /** The names that a lateral item can use. Within a join that has an alias, a table can have the name of one before it. */
    From visibleWith(From next) {
        return withNames(concat(next.tables, tables), concat(columns, next.columns));
    }

    /** The names of both, with the rows of the right one. */
    From plus(From right) {
        for (Scope.Table table : right.tables) {
            if (!table.name().isEmpty()
                    && tables.stream().anyMatch(other -> other.name().equals(table.name()))) {
                throw new Invalid("The table name '" + table.name() + "' is used twice", "Give one of them an alias.");
            }
        }
        return new From(
                right.rows,
                concat(tables, right.tables),
                concat(columns, right.columns),
                lostOrder.and(right.lostOrder),
                Plain.TABLE);
    }

    /** As the side of an outer join that can be replaced by NULL. */
    From padded(Binding binding) {
        Assignment marker =
                binding.context.assign("present", Literals.integer(1).expression());
        Value present = Value.of(marker.column().reference()).padded();
        return new From(
                () -> binding.readMarkers.contains(present) ? rows.get().extend(List.of(marker)) : rows.get(),
                map(tables, table -> table.padded(present)),
                Field.mapped(columns, Value::padded),
                lostOrder,
                pairing);
    }

    /** A column of USING. */
    Value only(String name) {
        List<Field> found = matching(columns, column -> column.name().equals(name));
        if (found.size() != 1) {
            throw new Invalid("Each side of the join must have exactly one column '" + name + "'", null);
        }
        return found.get(0).value();
    }
}
