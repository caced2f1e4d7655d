package io.millrace.sql.table;

import static io.millrace.optimizer.logical.Lists.concat;
import static io.millrace.optimizer.logical.Lists.map;
import static io.millrace.optimizer.logical.Lists.range;

import io.millrace.planner.postgres.lexer.Span;
import io.millrace.planner.postgres.lexer.Token;
import io.millrace.planner.postgres.syntax.Clause;
import io.millrace.planner.postgres.syntax.Expr;
import io.millrace.planner.postgres.syntax.Query;
import io.millrace.planner.postgres.syntax.Source;
import io.millrace.planner.postgres.syntax.Tokens;
import io.millrace.serve.table.ChangeFilter;
import io.millrace.serve.table.RowCondition;
import io.millrace.serve.table.RowFilter;
import io.millrace.serve.table.RowFilter.Comparison;
import io.millrace.serve.table.TableDescriptor;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import io.millrace.sql.text.Statements;
import io.millrace.sql.type.BaseType;
import io.millrace.sql.type.JsonValues;
import io.millrace.sql.type.ResultColumn;
import io.millrace.sql.type.SqlType;
import io.millrace.sql.type.TextValues;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A {@code SUBSCRIBE} statement. Its conditions are tested for every change without DuckDB, so they only compare columns with constants.
 *
 * <pre>SUBSCRIBE [TO] table | (SELECT * | column, … FROM table [WHERE condition [AND …]]) [WITH (SNAPSHOT = false)]</pre>
 */
public final class SubscribeSyntax {

    private static final Map<String, Comparison> OPERATORS = Map.of(
            "=",
            Comparison.EQ,
            "<>",
            Comparison.NE,
            "in",
            Comparison.IN,
            "<",
            Comparison.LT,
            "<=",
            Comparison.LTE,
            ">",
            Comparison.GT,
            ">=",
            Comparison.GTE);

    private final SqlTable table;
    private final List<Integer> selected = new ArrayList<>();
    private final List<Condition> conditions = new ArrayList<>();
    private boolean hasSnapshot = true;

    /** @param values literals or parameters */
    private record Condition(int column, Comparison comparison, List<Expr> values) {}

    /** @param names gives the project's name for a written one */
    public SubscribeSyntax(List<Token> statement, SqlTables tables, Function<List<String>, String> names) {
        Tokens tokens = new Tokens(statement);
        tokens.expect("subscribe");
        var unused = tokens.accept("to");
        List<Token> written = tokens.is("(") ? tokens.inBrackets() : tokens.until(Set.of("with"));
        Query query = new Clause(
                        new Tokens(written).is("select") ? written : concat(Statements.words("select * from"), written))
                .query();
        if (!(query instanceof Query.Select select
                && isPlain(select)
                && select.from().get(0) instanceof Source.Table source)) {
            throw unsupported(query.at());
        }
        table = tables.find(names.apply(source.path()), source.at().start());
        readColumns(select.items());
        if (select.where() != null) {
            read(select.where());
        }
        if (tokens.accept("with", "(", "snapshot")) {
            unused = tokens.accept("=");
            hasSnapshot = tokens.is(")") || TextValues.bool(tokens.take().value());
            tokens.expect(")");
        }
        tokens.expectEnd();
    }

    private static boolean isPlain(Query.Select select) {
        return select.from().size() == 1
                && !select.isDistinct()
                && select.distinctOn().isEmpty()
                && select.groupingSets().isEmpty()
                && select.having() == null;
    }

    private void readColumns(List<Query.Item> items) {
        for (Query.Item item : items) {
            if (item.alias() != null) {
                throw unsupported(item.value().at());
            }
            selected.addAll(
                    item.value() instanceof Expr.Star ? range(table.columns().size()) : List.of(column(item.value())));
        }
        for (String key : descriptor().visibleKey()) {
            if (selected.stream()
                    .noneMatch(column -> table.columns().get(column).name().equals(key))) {
                throw new SqlFailure(
                        SqlState.BAD_COLUMN_REFERENCE,
                        "the columns of a subscription must include the key column \"" + key + "\"",
                        "Updates and deletes name their row by its key.");
            }
        }
    }

    private int column(Expr value) {
        if (!(value instanceof Expr.Name name) || position(name) >= 0) {
            throw unsupported(value.at());
        }
        int column = table.indexOf(name.parts().getLast());
        if (column < 0) {
            throw new SqlFailure(
                    SqlState.UNKNOWN_COLUMN,
                    "column \"" + name.parts().getLast() + "\" of relation \""
                            + descriptor().name() + "\" does not exist",
                    null,
                    name.at().start());
        }
        return column;
    }

    private void read(Expr condition) {
        String symbol = condition instanceof Expr.Operator operator ? operator.symbol() : "";
        List<Expr> operands = symbol.isEmpty() ? List.of(condition) : condition.children();
        if (symbol.equals("and")) {
            operands.forEach(this::read);
            return;
        }
        int column = column(operands.isEmpty() ? condition : operands.get(0));
        SqlType type = table.columns().get(column).type();
        Comparison comparison = OPERATORS.get(symbol);
        boolean isOrdered = comparison != Comparison.EQ && comparison != Comparison.NE && comparison != Comparison.IN;
        if (type.equals(BaseType.BOOL.single()) && (symbol.isEmpty() || symbol.equals("not"))) {
            conditions.add(new Condition(column, Comparison.EQ, truth(symbol.isEmpty(), condition)));
        } else if (symbol.equals("is null") || symbol.equals("is not null")) {
            conditions.add(new Condition(column, Comparison.NULL, truth(symbol.equals("is null"), condition)));
        } else if (comparison == null
                || type.isArray()
                || type.base() == BaseType.JSON
                || (isOrdered && type.base() == BaseType.BYTEA)) {
            throw unsupported(condition.at());
        } else {
            conditions.add(new Condition(
                    column, comparison, map(operands.subList(1, operands.size()), SubscribeSyntax::constant)));
        }
    }

    private static List<Expr> truth(boolean value, Expr place) {
        return List.of(new Expr.Literal(place.at(), String.valueOf(value), false));
    }

    /** Drivers that fill in parameters themselves add the name of the type. A cast could round a number. */
    private static Expr constant(Expr written) {
        Expr value = written instanceof Expr.Cast cast && !isNumber(cast.value()) ? cast.value() : written;
        if (value instanceof Expr.Literal literal
                ? !literal.isString() && literal.text().equals("null")
                : position(value) < 0) {
            throw unsupported(value.at());
        }
        return value;
    }

    private static boolean isNumber(Expr value) {
        return value instanceof Expr.Literal literal
                && !literal.isString()
                && !Character.isLetter(literal.text().charAt(0));
    }

    /** That of a parameter; -1 for anything else. */
    private static int position(Expr value) {
        return value instanceof Expr.Name name
                ? Statements.position(name.parts().get(0))
                : -1;
    }

    private static SqlFailure unsupported(Span at) {
        return new SqlFailure(
                SqlState.NOT_SUPPORTED,
                "SUBSCRIBE takes columns of one served table, and conditions that compare them with constants and are joined by AND",
                "To follow another query, create a materialized view of it.",
                at.start());
    }

    SqlTable table() {
        return table;
    }

    private TableDescriptor descriptor() {
        return table.served().descriptor();
    }

    boolean hasSnapshot() {
        return hasSnapshot;
    }

    int[] selected() {
        return selected.stream().mapToInt(Integer::intValue).toArray();
    }

    public List<ResultColumn> columns() {
        List<ResultColumn> columns = new ArrayList<>();
        columns.add(new ResultColumn("_epoch", BaseType.INT8.single()));
        columns.add(new ResultColumn("_op", BaseType.TEXT.single()));
        if (descriptor().hasHiddenKey()) {
            columns.add(new ResultColumn("_key", BaseType.TEXT.single()));
        }
        selected.forEach(column -> columns.add(table.columns().get(column)));
        return columns;
    }

    /** A parameter without a declared type has that of its column. */
    public List<SqlType> parameterTypes(List<@Nullable SqlType> declared) {
        List<@Nullable SqlType> types = new ArrayList<>(declared);
        for (Condition condition : conditions) {
            for (Expr value : condition.values()) {
                while (types.size() <= position(value)) {
                    types.add(null);
                }
                if (position(value) >= 0 && types.get(position(value)) == null) {
                    types.set(
                            position(value),
                            table.columns()
                                    .get(condition.column())
                                    .type()
                                    .base()
                                    .single());
                }
            }
        }
        return types.stream()
                .map(type -> Objects.requireNonNullElse(type, BaseType.TEXT.single()))
                .toList();
    }

    ChangeFilter filter(RowCondition visible, List<SqlType> types, List<@Nullable Object> arguments, ZoneId zone) {
        List<RowFilter> filters = new ArrayList<>();
        for (Condition condition : conditions) {
            BaseType type = condition.comparison() == Comparison.NULL
                    ? BaseType.BOOL
                    : table.columns().get(condition.column()).type().base();
            List<String> texts = new ArrayList<>();
            for (Expr value : condition.values()) {
                String text = value instanceof Expr.Literal literal ? literal.text() : "";
                if (position(value) >= 0) {
                    Object argument = arguments.get(position(value));
                    if (argument == null) {
                        throw new SqlFailure(
                                SqlState.DATA,
                                "a parameter of SUBSCRIBE is NULL, which equals nothing",
                                "Write IS NULL.");
                    }
                    text = TextValues.write(argument, types.get(position(value)), zone);
                }
                boolean isNumber = isNumber(value) && type.isWholeNumber();
                texts.add(JsonValues.text(TextValues.read(text, (isNumber ? BaseType.NUMERIC : type).single(), zone)));
            }
            filters.add(new RowFilter(
                    descriptor().columns().get(condition.column()),
                    condition.comparison(),
                    condition.comparison() == Comparison.IN
                            ? texts.stream().map(Token::identifier).collect(Collectors.joining(","))
                            : texts.get(0)));
        }
        return new ChangeFilter(table.served(), visible.and(filters), List.of());
    }
}
