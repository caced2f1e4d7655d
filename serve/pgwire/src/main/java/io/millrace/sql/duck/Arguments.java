package io.millrace.sql.duck;

import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import io.millrace.sql.text.Token;
import io.millrace.sql.type.SqlType;
import io.millrace.sql.type.TextValues;
import java.math.BigDecimal;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Puts the values of parameters into a query of the catalog, as literals of their types. It is planned each time it runs,
 * so nothing would be gained by keeping them apart.
 */
public final class Arguments {

    private Arguments() {}

    public static List<Token> bind(List<Token> query, List<SqlType> types, List<@Nullable Object> values) {
        return query.stream()
                .map(token -> token.kind() == Token.Kind.PARAMETER
                        ? token.as(literal(values.get(token.parameter()), types.get(token.parameter())))
                        : token)
                .toList();
    }

    /** The value of a token that {@link #bind} has made of a text; null for any other. */
    static @Nullable String boundText(Token token) {
        String before = "CAST('";
        String after = "' AS VARCHAR)";
        String sql = token.text();
        return token.kind() == Token.Kind.SQL && sql.startsWith(before) && sql.endsWith(after)
                ? sql.substring(before.length(), sql.length() - after.length()).replace("''", "'")
                : null;
    }

    static String literal(@Nullable Object value, SqlType type) {
        if (value == null) {
            return "CAST(NULL AS " + type.duckName() + ")";
        } else if (value instanceof List<?> list) {
            return list.isEmpty()
                    ? "CAST([] AS " + type.duckName() + ")"
                    : list.stream()
                            .map(element -> literal(element, type.element()))
                            .collect(Collectors.joining(", ", "([", "])"));
        } else if (value instanceof byte[] bytes) {
            return "unhex('" + HexFormat.of().formatHex(bytes) + "')";
        }
        String text = text(value, type);
        return value instanceof BigDecimal
                ? "(" + text + ")"
                : "CAST(" + Token.string(text) + " AS " + type.duckName() + ")";
    }

    public static List<@Nullable String> texts(List<@Nullable Object> values, List<SqlType> types) {
        List<@Nullable String> texts = new ArrayList<>();
        for (int i = 0; i < types.size(); i++) {
            Object value = values.get(i);
            texts.add(value == null ? null : text(value, types.get(i)));
        }
        return texts;
    }

    /** A value in PostgreSQL's text format. */
    public static String text(Object value, SqlType type) {
        String text = TextValues.write(value, type, ZoneOffset.UTC);
        if (text.indexOf(0) >= 0) {
            throw new SqlFailure(SqlState.BAD_TEXT, "a parameter cannot have the character 0x00");
        }
        return text;
    }
}
