package io.millrace.planner.postgres;

import static io.millrace.optimizer.logical.Lists.map;

import io.millrace.optimizer.logical.Column;
import io.millrace.optimizer.logical.LogicalNode;
import io.millrace.optimizer.logical.SortKey;
import io.millrace.planner.postgres.catalog.Catalog;
import io.millrace.planner.postgres.syntax.Query;
import io.millrace.planner.postgres.value.Type;
import io.millrace.planner.postgres.value.Value;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A client's query, which runs once. Unlike a view, it has parameters, and keeps the order of its subqueries.
 *
 * @param rows its first columns are those of the result; the others are sort keys
 * @param parameterTypes by position, for the parameters without a type whose use has given them one
 */
public record BoundRead(
        LogicalNode rows,
        List<String> names,
        List<Type> types,
        List<SortKey> order,
        Map<Integer, Type> parameterTypes) {
    /**
     * The value of a parameter.
     *
     * @param text null for NULL, and while the query is only described
     * @param type null if its use decides, as for a string literal
     */
    public record Argument(@Nullable String text, @Nullable Type type) {}

    /** @throws Refusal where the query is wrong or not supported */
    public static BoundRead of(Query query, Catalog catalog, List<Argument> arguments) {
        Binding binding = Binding.forRead(catalog, catalog.zone(), arguments);
        Block block = new QueryBinder(binding, Scope.EMPTY).resolved(query).nestedInOrder(binding.context);
        return new BoundRead(
                block.rows(),
                block.names(),
                map(block.values(), Value::type),
                new Rows(binding, block.rows()).order(block.order()),
                binding.casts.parameterTypes());
    }

    public List<Column> columns() {
        return rows.columns().subList(0, names.size());
    }
}
