package io.millrace.planner.postgres;

import static io.millrace.optimizer.logical.Lists.map;

import io.millrace.optimizer.logical.Column;
import io.millrace.optimizer.logical.LogicalNode;
import io.millrace.optimizer.logical.SortKey;
import io.millrace.plan.type.Type;
import io.millrace.planner.postgres.catalog.Catalog;
import io.millrace.planner.postgres.lexer.Span;
import io.millrace.planner.postgres.syntax.Expr;
import io.millrace.planner.postgres.syntax.Query;
import io.millrace.planner.postgres.value.CatalogValues;
import io.millrace.planner.postgres.value.Literals;
import io.millrace.planner.postgres.value.Value;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A client's query. Unlike a view, it has parameters, and keeps the order of its subqueries.
 *
 * @param rows its first columns are those of the result; the others are sort keys
 * @param parameterTypes by position, for the parameters without a type whose use has given them one
 * @param constants the parameters whose values are a part of the plan
 */
public record BoundRead(
        LogicalNode rows,
        List<String> names,
        List<Type> types,
        List<SortKey> order,
        Map<Integer, Type> parameterTypes,
        Set<Integer> constants) {
    /** The operator for a parameter of a generic plan. Its operand is the position. */
    public static final String PARAMETER = "PARAMETER";

    /** The operator for a function that has one value in a statement, such as {@code current_user}. It takes the name and the arguments, and all are text. */
    public static final String SESSION_VALUE = "SESSION_VALUE";

    /** The same for a volatile function, such as {@code nextval}. */
    public static final String SESSION_CALL = "SESSION_CALL";

    /**
     * The value of a parameter.
     *
     * @param text null for NULL, and while the query is only described
     * @param type null if its use decides, as for a string literal
     */
    public record Argument(@Nullable String text, @Nullable Type type) {
        /** Before it gets a type. */
        public Value literal() {
            return Literals.of(
                    new Expr.Literal(new Span(0, 0), Objects.requireNonNullElse(text, "null"), text != null));
        }
    }

    /**
     * @param isGeneric whether the plan has to serve later runs, whose arguments have the same types and precisions
     * @throws Refusal where the query is wrong or not supported
     */
    public static BoundRead of(Query query, Catalog catalog, List<Argument> arguments, boolean isGeneric) {
        return of(binding -> new QueryBinder(binding, Scope.EMPTY).resolved(query), catalog, arguments, isGeneric);
    }

    static BoundRead of(Function<Binding, Block> query, Catalog catalog, List<Argument> arguments, boolean isGeneric) {
        ReadInputs inputs = new ReadInputs(arguments, isGeneric);
        Binding binding = Binding.forRead(catalog, inputs);
        Block found = query.apply(binding);
        Block block =
                found.withValues(map(found.values(), CatalogValues::shown)).nestedInOrder(binding);
        return new BoundRead(
                block.rows(),
                block.names(),
                map(block.values(), Value::type),
                new Rows(binding, block.rows()).order(block.order()),
                binding.casts.parameterTypes(),
                inputs.constants());
    }

    public List<Column> columns() {
        return rows.columns().subList(0, names.size());
    }
}
