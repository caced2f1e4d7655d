package io.millrace.sql.edit;

import io.millrace.serve.table.TableDescriptor;
import io.millrace.sql.duck.Arguments;
import io.millrace.sql.table.GeneratedKey;
import io.millrace.sql.table.Rows;
import io.millrace.sql.text.Token;
import io.millrace.sql.type.ResultColumn;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The expressions of a write as a query in plain PostgreSQL, for the views' binder. Its values are assigned to their columns afterwards, since no
 * cast means the same.
 *
 * @param rows the {@link WriteRows} that each of its rows stands for
 */
public record PlainQuery(List<Token> tokens, List<List<Cell>> rows) {
    private static final List<Token> NULL = new QueryBuilder().sql("null").tokens();

    /**
     * @param position in the query's rows; -1 for a constant, which takes the type of its column
     */
    public record Cell(int column, int position, List<Token> expression) {}

    /** See {@link WriteRows#rows}. */
    public static PlainQuery of(WritePlan plan) {
        WriteSyntax syntax = plan.syntax();
        if (syntax.verb != WriteSyntax.Verb.INSERT) {
            return ofChange(plan, syntax.source, List.of());
        }
        QueryBuilder query = new QueryBuilder().add(syntax.with);
        List<List<Cell>> rows = new ArrayList<>();
        if (syntax.valueRows.isEmpty()) {
            List<List<Token>> items = syntax.selectedItems();
            rows.add(row(
                    plan,
                    (column, at) -> at < items.size() && plan.isUntyped(items.get(at))
                            ? new Cell(column, -1, items.get(at))
                            : new Cell(column, at, List.of())));
            return new PlainQuery(query.add(syntax.source).tokens(), rows);
        }
        syntax.valueRows.forEach(values -> rows.add(row(plan, (column, at) -> select(query, column, values.get(at)))));
        return new PlainQuery(query.select(item -> item.sql("true")).tokens(), rows);
    }

    /**
     * See {@link WriteRows#updates}; empty without {@code DO UPDATE}. The proposed values are strings, which get the types of their columns from a union with the table.
     */
    public static Optional<PlainQuery> ofConflicts(WritePlan plan, List<WriteRows.Conflict> conflicts) {
        if (plan.syntax().onConflict != WriteSyntax.OnConflict.UPDATE) {
            return Optional.empty();
        }
        TableDescriptor table = plan.rules().descriptor();
        RowEncoding encoding = plan.rules().encoding();
        int width = table.columns().size();
        List<Integer> columns = Stream.concat(IntStream.range(0, width).boxed(), encoding.keyColumns().stream())
                .toList();
        QueryBuilder rows = new QueryBuilder();
        columns.forEach(column ->
                rows.select(item -> item.name(table.storedColumns().get(column).name())));
        rows.sql("from").add(plan.target(GeneratedKey.relation(table))).sql("where false");
        for (WriteRows.Conflict conflict : conflicts) {
            for (int i = 0; i < columns.size(); i++) {
                int column = columns.get(i);
                Object value = i < width ? conflict.proposed()[column] : conflict.existing()[column];
                rows.sql(i == 0 ? "union all select" : ",")
                        .add(
                                value == null
                                        ? NULL
                                        : List.of(new Token(
                                                Token.Kind.STRING, Arguments.text(value, encoding.type(column)), -1)));
            }
        }
        return Optional.of(
                plan.withProposed(rows.tokens(), table.primaryKey(), (source, join) -> ofChange(plan, source, join)));
    }

    private static List<Cell> row(WritePlan plan, BiFunction<Integer, Integer, Cell> given) {
        return IntStream.range(0, plan.rules().descriptor().columns().size())
                .mapToObj(column -> plan.valueOf(column) < 0
                        ? new Cell(column, -1, NULL)
                        : given.apply(column, plan.valueOf(column)))
                .toList();
    }

    private static PlainQuery ofChange(WritePlan plan, List<Token> others, List<Token> join) {
        WriteSyntax syntax = plan.syntax();
        TableDescriptor table = plan.rules().descriptor();
        IntFunction<List<Token>> stored = column -> new QueryBuilder()
                .column(syntax.alias, table.storedColumns().get(column).name())
                .tokens();
        QueryBuilder query = new QueryBuilder().add(syntax.with);
        List<Cell> cells = new ArrayList<>();
        plan.rules().encoding().keyColumns().forEach(column -> cells.add(select(query, column, stored.apply(column))));
        for (int column = 0; !syntax.deletes() && column < table.columns().size(); column++) {
            cells.add(select(query, column, plan.assigned(column).isEmpty() ? NULL : plan.assigned(column)));
        }
        return new PlainQuery(plan.withFrom(query, others, join), List.of(cells));
    }

    private static Cell select(QueryBuilder query, int column, List<Token> value) {
        return new Cell(
                column,
                QueryBuilder.isConstant(value)
                        ? -1
                        : query.select(item -> item.add(value)).items() - 1,
                value);
    }

    /**
     * What converts the query's rows; empty if a value cannot be assigned to its column.
     *
     * @param types those of the query, as Flink SQL writes them
     */
    public Optional<UnaryOperator<Rows>> assignment(
            List<String> types, Operands operands, RowExpression.Environment environment) {
        List<List<RowExpression>> all = new ArrayList<>();
        for (List<Cell> row : rows) {
            List<RowExpression> values = row.stream()
                    .flatMap(cell -> (cell.position < 0
                                    ? operands.value(cell.expression, List.of(), cell.column)
                                    : operands.assigned(cell.position, types.get(cell.position), cell.column))
                            .stream())
                    .toList();
            if (values.size() < row.size()) {
                return Optional.empty();
            }
            all.add(values);
        }
        return Optional.of(found -> new Assigned(found, all, environment));
    }

    private static final class Assigned implements Rows {
        private final Rows found;
        private final List<List<RowExpression>> rows;
        private final RowExpression.Environment environment;
        private @Nullable Object @Nullable [] current;
        private int next;

        Assigned(Rows found, List<List<RowExpression>> rows, RowExpression.Environment environment) {
            this.found = found;
            this.rows = rows;
            this.environment = environment;
        }

        @Override
        public List<ResultColumn> columns() {
            return List.of();
        }

        @Override
        @SuppressWarnings("NullAway") // it cannot see in a class file that the elements of an array are nullable
        public @Nullable Object @Nullable [] next() {
            @Nullable Object[] input = next == 0 ? found.next() : current;
            current = input;
            List<RowExpression> values = rows.get(next);
            next = (next + 1) % rows.size();
            return input == null
                    ? null
                    : values.stream()
                            .map(value -> value.evaluate(input, environment))
                            .toArray();
        }

        @Override
        public void close() {
            found.close();
        }
    }
}
