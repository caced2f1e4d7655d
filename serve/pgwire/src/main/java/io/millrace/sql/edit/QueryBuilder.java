package io.millrace.sql.edit;

import io.millrace.serve.table.TableColumn;
import io.millrace.sql.text.Token;
import io.millrace.sql.type.BaseType;
import io.millrace.sql.type.ResultColumn;
import io.millrace.sql.type.SqlType;
import io.millrace.sql.type.TypeRules;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Assembles a query from fixed words, quoted names and the tokens of a client, which keep their positions. */
final class QueryBuilder {
    private static final Pattern COARSE_TIME = Pattern.compile("TIME(STAMP|STAMP_LTZ)?\\(([0-5])\\)");

    private final List<Token> tokens = new ArrayList<>();
    private int items;

    /** @param words keywords, numbers and symbols, separated by spaces */
    QueryBuilder sql(String words) {
        for (String word : words.split(" ", -1)) {
            char first = word.charAt(0);
            Token.Kind kind = Character.isLetter(first)
                    ? Token.Kind.WORD
                    : Character.isDigit(first) ? Token.Kind.NUMBER : Token.Kind.SYMBOL;
            tokens.add(new Token(kind, word, -1));
        }
        return this;
    }

    QueryBuilder name(String name) {
        tokens.add(new Token(Token.Kind.QUOTED_NAME, name, -1));
        return this;
    }

    QueryBuilder column(String table, String column) {
        return name(table).sql(".").name(column);
    }

    QueryBuilder add(List<Token> given) {
        tokens.addAll(given);
        return this;
    }

    /** Adds an item to the select list. */
    QueryBuilder select(UnaryOperator<QueryBuilder> expression) {
        return expression.apply(sql(items == 0 ? "select" : ",")).sql("as").name("$item" + items++);
    }

    /**
     * The expression, marked so that its type is checked against the column's. A constant is checked at once, since a list of values may
     * have thousands.
     *
     * @param parameters their types, as far as they are known
     */
    static List<Token> checked(List<Token> expression, TableColumn column, List<@Nullable SqlType> parameters) {
        ResultColumn target = new ResultColumn(column.name(), SqlType.ofFlink(column.type()));
        Token last = expression.get(expression.size() - 1);
        boolean isSigned = expression.size() == 2 && expression.get(0).is("-") && last.kind() == Token.Kind.NUMBER;
        if (!isSigned && !isConstant(expression)) {
            QueryBuilder marked = new QueryBuilder().sql("assigned_to (");
            marked.string(column.name()).sql(",").string(column.type()).sql(", (");
            return marked.add(expression).sql(") )").tokens();
        }
        SqlType type = switch (last.kind()) {
            case NUMBER -> (last.text().matches("\\d+") ? BaseType.INT4 : BaseType.NUMERIC).single();
            case PARAMETER -> last.parameter() < parameters.size() ? parameters.get(last.parameter()) : null;
            default -> last.is("true") || last.is("false") ? BaseType.BOOL.single() : null;
        };
        if (type != null) {
            TypeRules.requireAssignable(type, target, last.offset());
        } else if (last.kind() == Token.Kind.STRING) {
            TypeRules.requireLiteral(last.text(), target.type(), last.offset());
        }
        return expression;
    }

    /** Whether it is one literal or parameter. */
    static boolean isConstant(List<Token> expression) {
        return expression.size() == 1
                && (!expression.get(0).isName()
                        || expression.get(0).isOneOf(Set.of("null", "default", "true", "false")));
    }

    private QueryBuilder string(String text) {
        tokens.add(new Token(Token.Kind.STRING, text, -1));
        return this;
    }

    /** An expression as a value of a column. {@code DEFAULT} is NULL here, and is filled in later. */
    QueryBuilder cast(List<Token> expression, TableColumn column) {
        if (expression.isEmpty() || (expression.size() == 1 && expression.get(0).is("default"))) {
            sql("null");
        } else if (expression.size() == 1) {
            add(expression); // the dialect knows PostgreSQL's literals of arrays and bytes by the cast that follows
        } else {
            sql("(").add(expression).sql(")");
        }
        SqlType type = SqlType.ofFlink(column.type());
        sql("::")
                .sql(
                        switch (type.base()) {
                            case NUMERIC -> "decimal ( " + type.precision() + " , " + type.scale() + " )";
                            // DuckDB's own name: the dialect's cast to text is slow to plan for thousands of values.
                            case TEXT -> "string";
                            default -> type.base().name().toLowerCase(Locale.ROOT);
                        });
        return type.isArray() ? sql("[ ]") : this;
    }

    /** The same with the fraction of a second that {@link RowEncoding} keeps, so that the value equals a stored one. */
    QueryBuilder stored(List<Token> expression, TableColumn column) {
        Matcher time = COARSE_TIME.matcher(column.type());
        if (!time.lookingAt()) {
            return cast(expression, column);
        }
        int unitMicros = BigInteger.TEN.pow(6 - Integer.parseInt(time.group(2))).intValue();
        int halfMicros = time.group(1) == null ? 0 : unitMicros / 2;
        return sql("round_time (").cast(expression, column).sql(", " + unitMicros + " , " + halfMicros + " )");
    }

    int items() {
        return items;
    }

    List<Token> tokens() {
        return List.copyOf(tokens);
    }
}
