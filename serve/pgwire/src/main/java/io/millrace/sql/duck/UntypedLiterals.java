package io.millrace.sql.duck;

import io.millrace.serve.table.TableColumn;
import io.millrace.serve.table.TableMoment;
import io.millrace.sql.text.Statements;
import io.millrace.sql.text.Token;
import io.millrace.sql.text.Tokens;
import io.millrace.sql.type.BaseType;
import io.millrace.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Adds a cast to a string of bytes, of a boolean or of an array that is compared with a column of that type, as in <code>tags = '{a}'</code>. DuckDB
 * would read the string in its own notation. postgres_fdw writes its filters like this. A string that is compared with a decimal becomes a
 * number, since DuckDB would round it to the column's scale.
 */
final class UntypedLiterals {
    private static final Set<String> COMPARISONS = Set.of("=", "<>", "!=", "<", "<=", ">", ">=", "@>", "<@", "&&");

    private static final Pattern SPECIAL = Pattern.compile("(?is)\\{.*|.*\\\\.*|on|off");
    private static final Pattern FRACTION = Pattern.compile("-?\\d*\\.\\d+");

    private UntypedLiterals() {}

    /** @param tables those that the query names */
    static List<Token> withCasts(List<Token> query, List<TableMoment> tables) {
        List<Token> all = new ArrayList<>(query.size());
        String columnBeforeIn = "";
        for (Tokens tokens = new Tokens(query); !tokens.isAtEnd(); ) {
            Token token = tokens.next();
            all.add(token);
            if (token.is("in")) {
                columnBeforeIn =
                        tokens.peek(tokens.peek(-2).is("not") ? -3 : -2).text();
            } else if (token.kind() != Token.Kind.STRING) {
                columnBeforeIn = token.is("(") || token.is(",") ? columnBeforeIn : "";
            } else if (SPECIAL.matcher(token.text()).matches() && !tokens.peek().is("::")) {
                all.addAll(cast(token, columnBeforeIn.isEmpty() ? comparedColumn(tokens) : columnBeforeIn, tables));
            } else if (FRACTION.matcher(token.text()).matches()
                    && !tokens.peek().isOneOf(Set.of("::", "||"))) {
                List<SqlType> types =
                        typesOf(columnBeforeIn.isEmpty() ? comparedColumn(tokens) : columnBeforeIn, tables);
                if (!types.isEmpty()
                        && types.stream().allMatch(type -> type.base() == BaseType.NUMERIC && !type.isArray())) {
                    all.remove(all.size() - 1);
                    all.addAll(tokensAt(token, token.text()));
                }
            }
        }
        return all;
    }

    /** The name on the other side of the string that was read last; empty if there is none. */
    private static String comparedColumn(Tokens tokens) {
        if (tokens.peek(-2).isOneOf(COMPARISONS)) {
            return tokens.peek(-3).isName() ? tokens.peek(-3).text() : "";
        }
        int between = tokens.peek(-2).is("and") ? -4 : -2;
        if (tokens.peek(between).is("between")) {
            return tokens.peek(between - (tokens.peek(between - 1).is("not") ? 2 : 1))
                    .text();
        }
        int last = 1;
        while (tokens.peek(last + 1).is(".")) {
            last += 2;
        }
        boolean isColumn = tokens.peek(last).isName() && !tokens.peek(last + 1).isOneOf(Set.of("(", "[", "::"));
        return tokens.peek().isOneOf(COMPARISONS) && isColumn
                ? tokens.peek(last).text()
                : "";
    }

    private static List<SqlType> typesOf(String column, List<TableMoment> tables) {
        return tables.stream()
                .flatMap(table -> table.descriptor().columns().stream())
                .filter(one -> one.name().equalsIgnoreCase(column))
                .map(TableColumn::type)
                .map(SqlType::ofFlink)
                .distinct()
                .toList();
    }

    private static List<Token> cast(Token string, String column, List<TableMoment> tables) {
        List<SqlType> types = typesOf(column, tables);
        if (types.isEmpty() && CatalogRelations.isArrayOfIds(column)) {
            return tokensAt(string, "::int8[]");
        } else if (types.size() != 1
                || !(types.get(0).isArray()
                        || Set.of(BaseType.BYTEA, BaseType.BOOL)
                                .contains(types.get(0).base()))) {
            return List.of();
        }
        SqlType type = types.get(0);
        String name = type.base().name().toLowerCase(Locale.ROOT) + (type.isArray() ? "[]" : "");
        return tokensAt(string, "::" + (type.precision() > 0 ? type.sqlName() : name));
    }

    private static List<Token> tokensAt(Token string, String sql) {
        return Statements.of(sql).get(0).stream()
                .map(token -> new Token(token.kind(), token.text(), string.offset()))
                .toList();
    }
}
