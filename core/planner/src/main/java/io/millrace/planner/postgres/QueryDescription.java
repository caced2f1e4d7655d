package io.millrace.planner.postgres;

import static io.millrace.optimizer.logical.Lists.map;

import io.millrace.optimizer.build.NamedQueries;
import io.millrace.optimizer.build.Relation;
import io.millrace.optimizer.logical.PlanningContext;
import io.millrace.optimizer.logical.ValuesNode;
import io.millrace.plan.expression.ConstantEvaluator;
import io.millrace.planner.postgres.catalog.Catalog;
import io.millrace.planner.postgres.catalog.LostOrder;
import io.millrace.planner.postgres.syntax.Expr;
import io.millrace.planner.postgres.syntax.Lexer;
import io.millrace.planner.postgres.syntax.Query;
import io.millrace.planner.postgres.syntax.Refusal;
import io.millrace.planner.postgres.syntax.Statement;
import io.millrace.planner.postgres.syntax.StatementParser;
import io.millrace.planner.postgres.value.Invalid;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.utils.LogicalTypeParser;

/**
 * The names and types that a query would have as a view, for the SQL port. Types are written as in Flink SQL. It does not load Flink's planner.
 *
 * @param columns each with its type; none if DuckDB's result has other columns
 */
public record QueryDescription(List<Map.Entry<String, String>> columns, List<Call> calls) {
    /** The call of a function, from one offset of the text to before another, and the type of its result. */
    public record Call(String function, int start, int end, String type) {}

    /**
     * Empty unless the dialect accepts the query.
     *
     * @param tables gives the columns of a table or view with their types, and none for an unknown name
     */
    public static Optional<QueryDescription> of(
            String query, Function<String, List<Map.Entry<String, String>>> tables) {
        PlanningContext context = new PlanningContext(
                new Configuration(), (one, other, settings) -> ConstantEvaluator.Comparison.UNKNOWN);
        Binding binding = new Binding(new Tables(tables, context, new NamedQueries(context)), ZoneOffset.UTC);
        Collection<Call> calls = binding.describeOnly();
        try {
            if (!(StatementParser.parse(Lexer.statement(query, 0)) instanceof Statement.Select select)) {
                return Optional.empty();
            }
            List<Map.Entry<String, String>> columns = new QueryBinder(binding, Scope.EMPTY)
                    .resolved(select.query()).columns().stream()
                            .map(column -> Map.entry(
                                    column.name(), column.value().type().sql()))
                            .toList();
            // DuckDB leaves the columns of USING in their places, so the names of a star would go to other columns.
            boolean hasOtherOrder = binding.movesColumns() && selectsStar(select.query());
            return Optional.of(new QueryDescription(
                    select.prefix().isEmpty() && !hasOtherOrder ? columns : List.of(), List.copyOf(calls)));
        } catch (Refusal | Invalid | StackOverflowError e) {
            return Optional.empty();
        }
    }

    private static boolean selectsStar(Query query) {
        if (query instanceof Query.Sorted sorted) {
            return selectsStar(sorted.query());
        } else if (query instanceof Query.With with) {
            return selectsStar(with.query());
        } else if (query instanceof Query.SetOperation operation) {
            return selectsStar(operation.left());
        }
        return query instanceof Query.Select select
                && select.items().stream().anyMatch(item -> item.value() instanceof Expr.Star);
    }

    private record Tables(
            Function<String, List<Map.Entry<String, String>>> columnsOf,
            PlanningContext context,
            NamedQueries namedQueries)
            implements Catalog {
        @Override
        public Optional<Table> table(List<String> path) {
            List<RowType.RowField> fields = columnsOf.apply(String.join(".", path)).stream()
                    .map(column -> new RowType.RowField(
                            column.getKey(), LogicalTypeParser.parse(column.getValue(), Tables.class.getClassLoader())))
                    .toList();
            return fields.isEmpty()
                    ? Optional.empty()
                    : Optional.of(new Table(
                            new RowType(fields),
                            List.of(),
                            List.of(),
                            LostOrder.NONE,
                            () -> new Relation(new ValuesNode(
                                    map(fields, field -> context.column(field.getName(), field.getType())),
                                    List.of()))));
        }

        @Override
        public ZoneId zone() {
            return ZoneOffset.UTC;
        }
    }
}
