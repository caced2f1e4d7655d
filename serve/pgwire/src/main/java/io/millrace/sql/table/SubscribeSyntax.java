package io.millrace.sql.table;

import io.millrace.serve.table.ChangeFilter;
import io.millrace.serve.table.RowCondition;
import io.millrace.serve.table.RowFilter;
import io.millrace.serve.table.RowFilter.Comparison;
import io.millrace.serve.table.TableDescriptor;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import io.millrace.sql.text.Token;
import io.millrace.sql.text.Tokens;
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
import java.util.stream.Collectors;
import java.util.stream.IntStream;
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
            "!=",
            Comparison.NE,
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

    private record Condition(int column, Comparison comparison, List<Token> values) {}

    public SubscribeSyntax(List<Token> statement, SqlTables tables) {
        Tokens tokens = new Tokens(statement);
        tokens.expect("subscribe");
        tokens.take("to");
        Tokens query = new Tokens(tokens.isAtBracket() ? tokens.inBrackets() : tokens.until(Set.of("with")));
        Tokens items = new Tokens(query.take("select") ? query.until(Set.of("from")) : List.of());
        if ((!items.isAtEnd() && !query.take("from")) || !query.peek().isName()) {
            throw unsupported(query);
        }
        SqlTable found = tables.read(query);
        if (found == null) {
            throw tables.unknown(query.peek(-1));
        }
        table = found;
        readColumns(items);
        if (query.take("where")) {
            readConditions(query);
        }
        if (!query.isAtEnd()) {
            throw unsupported(query);
        }
        if (tokens.take("with", "(", "snapshot")) {
            tokens.take("=");
            hasSnapshot = tokens.peek().is(")") || TextValues.bool(tokens.next().text());
            tokens.expect(")");
        }
        tokens.expectEnd();
    }

    private void readColumns(Tokens items) {
        if (items.isAtEnd() || items.take("*")) {
            IntStream.range(0, table.columns().size()).forEach(selected::add);
        } else {
            do {
                selected.add(column(items));
            } while (items.take(","));
        }
        if (!items.isAtEnd()) {
            throw unsupported(items);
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

    private int column(Tokens tokens) {
        if (!tokens.peek().isName() || tokens.peek(1).is("(")) {
            throw unsupported(tokens);
        }
        if (tokens.peek().text().equalsIgnoreCase(descriptor().name())
                && tokens.peek(1).is(".")) {
            tokens.next();
            tokens.next();
        }
        Token name = tokens.next();
        int column = table.indexOf(name.text());
        if (column < 0) {
            throw new SqlFailure(
                    SqlState.UNKNOWN_COLUMN,
                    "column \"" + name.text() + "\" of relation \""
                            + descriptor().name() + "\" does not exist",
                    null,
                    name.offset());
        }
        return column;
    }

    private void readConditions(Tokens tokens) {
        do {
            if (tokens.peek().is("(")) {
                Tokens inner = new Tokens(tokens.inBrackets());
                readConditions(inner);
                if (!inner.isAtEnd()) {
                    throw unsupported(inner);
                }
            } else {
                readCondition(tokens);
            }
        } while (tokens.take("and"));
    }

    private void readCondition(Tokens tokens) {
        boolean isNegated = tokens.take("not");
        int column = column(tokens);
        SqlType type = table.columns().get(column).type();
        if (type.base() == BaseType.BOOL && (tokens.isAtEnd() || tokens.peek().is("and"))) {
            conditions.add(new Condition(column, Comparison.EQ, List.of(word(!isNegated))));
        } else if (isNegated) {
            throw unsupported(tokens);
        } else if (tokens.take("is", "null") || tokens.take("is", "not", "null")) {
            conditions.add(new Condition(
                    column, Comparison.NULL, List.of(word(tokens.peek(-2).is("is")))));
        } else if (type.isArray() || type.base() == BaseType.JSON) {
            throw unsupported(tokens);
        } else if (tokens.take("between")) {
            conditions.add(new Condition(column, Comparison.GTE, List.of(constant(tokens))));
            tokens.expect("and");
            conditions.add(new Condition(column, Comparison.LTE, List.of(constant(tokens))));
        } else if (tokens.take("in")) {
            Tokens list = new Tokens(tokens.inBrackets());
            List<Token> values = new ArrayList<>();
            do {
                values.add(constant(list));
            } while (list.take(","));
            list.expectEnd();
            conditions.add(new Condition(column, Comparison.IN, values));
        } else if (tokens.peek()
                .isOneOf(type.base() == BaseType.BYTEA ? Set.of("=", "<>", "!=") : OPERATORS.keySet())) {
            conditions.add(new Condition(column, OPERATORS.get(tokens.next().text()), List.of(constant(tokens))));
        } else {
            throw unsupported(tokens);
        }
    }

    private static Token word(boolean value) {
        return new Token(Token.Kind.WORD, String.valueOf(value), -1);
    }

    /** Drivers that fill in parameters themselves add parentheses and the name of the type. */
    private static Token constant(Tokens tokens) {
        Token value;
        if (tokens.peek().is("(")) {
            Tokens inner = new Tokens(tokens.inBrackets());
            value = constant(inner);
            if (!inner.isAtEnd()) {
                throw unsupported(inner);
            }
        } else if (tokens.peek(1).kind() == Token.Kind.NUMBER && tokens.take("-")) {
            value = new Token(
                    Token.Kind.NUMBER,
                    "-" + tokens.next().text(),
                    tokens.peek(-1).offset());
        } else {
            tokens.takeAny("date", "time", "timestamp", "timestamptz");
            Token.Kind kind = tokens.peek().kind();
            if (!Set.of(Token.Kind.STRING, Token.Kind.NUMBER, Token.Kind.PARAMETER)
                            .contains(kind)
                    && !tokens.peek().isOneOf(Set.of("true", "false"))) {
                throw unsupported(tokens);
            }
            value = tokens.next();
        }
        if (value.kind() != Token.Kind.NUMBER && tokens.take("::")) {
            tokens.name();
        }
        return value;
    }

    private static SqlFailure unsupported(Tokens at) {
        return new SqlFailure(
                SqlState.NOT_SUPPORTED,
                "SUBSCRIBE takes columns of one served table, and conditions that compare them with constants and are joined by AND",
                "To follow another query, create a materialized view of it.",
                at.peek().offset());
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
            for (Token value : condition.values()) {
                while (value.kind() == Token.Kind.PARAMETER && types.size() <= value.parameter()) {
                    types.add(null);
                }
                if (value.kind() == Token.Kind.PARAMETER && types.get(value.parameter()) == null) {
                    types.set(
                            value.parameter(),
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
            for (Token value : condition.values()) {
                String text = value.text();
                if (value.kind() == Token.Kind.PARAMETER) {
                    Object argument = arguments.get(value.parameter());
                    if (argument == null) {
                        throw new SqlFailure(
                                SqlState.DATA,
                                "a parameter of SUBSCRIBE is NULL, which equals nothing",
                                "Write IS NULL.");
                    }
                    text = TextValues.write(argument, types.get(value.parameter()), zone);
                }
                boolean isNumber = value.kind() == Token.Kind.NUMBER && type.isWholeNumber();
                texts.add(JsonValues.text(TextValues.read(text, (isNumber ? BaseType.NUMERIC : type).single(), zone)));
            }
            filters.add(new RowFilter(
                    descriptor().columns().get(condition.column()),
                    condition.comparison(),
                    condition.comparison() == Comparison.IN
                            ? texts.stream().map(Token::name).collect(Collectors.joining(","))
                            : texts.get(0)));
        }
        return new ChangeFilter(table.served(), visible.and(filters), List.of());
    }
}
