package io.millrace.sql.duck;

import io.millrace.sql.text.Statements;
import io.millrace.sql.text.Token;
import io.millrace.sql.text.Tokens;
import io.millrace.sql.type.BaseType;
import io.millrace.sql.type.ResultColumn;
import io.millrace.sql.type.SqlType;
import java.sql.ParameterMetaData;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Finds the types of parameters that a client has left open, from where they stand in the query. */
final class ParameterTypes {
    private static final Set<String> ARITHMETIC = Set.of("+", "-", "*", "/", "%");

    private final List<@Nullable SqlType> declared;
    private final List<Token> question = new ArrayList<>();

    /** Their numbers in {@link #question}, where DuckDB allows no gaps. */
    private final Map<Integer, Integer> numbers = new HashMap<>();

    /** The type that each is cast to, for those that DuckDB has not placed. */
    private final Map<Integer, TypeName> casts = new TreeMap<>();

    private final BitSet arrays = new BitSet();
    private final BitSet computedWith = new BitSet();

    ParameterTypes(List<Token> query, List<@Nullable SqlType> declared) {
        this.declared = declared;
        Tokens tokens = new Tokens(query);
        while (!tokens.isAtEnd()) {
            Token token = tokens.next();
            if ((token.is("any") || token.is("all"))
                    && isOpen(tokens.peek(1))
                    && tokens.peek(2).is(")")) {
                // DuckDB cannot tell the type of the list, but that of one element in its place.
                arrays.set(tokens.peek(1).parameter());
            } else if (isOpen(token)
                    && castAhead(tokens)
                            .filter(type -> type.name().startsWith("reg"))
                            .isPresent()) {
                question.add(
                        token.as(Arguments.literal(null, BaseType.TEXT.single()))); // these take a name or a number
            } else if (isOpen(token)) {
                numbers.putIfAbsent(token.parameter(), numbers.size() + 1);
                question.add(token.as("$" + numbers.get(token.parameter())));
                castAhead(tokens).ifPresent(type -> casts.putIfAbsent(token.parameter(), type));
                if (tokens.peek().isOneOf(ARITHMETIC) || tokens.peek(-2).isOneOf(ARITHMETIC)) {
                    computedWith.set(token.parameter());
                }
            } else {
                question.add(
                        token.kind() == Token.Kind.PARAMETER
                                ? token.as(Arguments.literal(null, declared.get(token.parameter())))
                                : token);
            }
        }
    }

    /** The type that the token before is cast to. */
    private static Optional<TypeName> castAhead(Tokens tokens) {
        boolean isCast = tokens.peek().is("::")
                || (tokens.peek().is("as") && tokens.peek(-3).is("cast"));
        return isCast
                ? Optional.of(TypeName.read(
                        new Tokens(tokens.rest().subList(1, tokens.rest().size()))))
                : Optional.empty();
    }

    private boolean isOpen(Token token) {
        return token.kind() == Token.Kind.PARAMETER && declared.get(token.parameter()) == null;
    }

    /** What DuckDB is to prepare. */
    List<Token> question() {
        return question;
    }

    List<SqlType> from(ParameterMetaData answer) throws SQLException {
        List<SqlType> types = new ArrayList<>();
        for (int i = 0; i < declared.size(); i++) {
            Integer number = numbers.get(i);
            String name = number == null || number > answer.getParameterCount()
                    ? "INVALID"
                    : answer.getParameterTypeName(number);
            boolean isUnknown = name.equals("INVALID") || name.equals("UNKNOWN");
            if (!isUnknown) {
                casts.remove(i);
            }
            SqlType found = isUnknown && computedWith.get(i) ? BaseType.NUMERIC.single() : SqlType.ofDuck(name);
            types.add(Objects.requireNonNullElse(
                    declared.get(i), new SqlType(found.base(), found.isArray() || arrays.get(i), 0, 0)));
        }
        return types;
    }

    /** After {@link #from}: a query with a column for each parameter that is cast and still unknown; empty if there is none. */
    List<Token> castsOfUnknown() {
        List<Token> query = new ArrayList<>();
        for (TypeName type : casts.values()) {
            query.addAll(Statements.of(query.isEmpty() ? "SELECT NULL::" : ", NULL::")
                    .get(0));
            query.addAll(type.written());
        }
        return query;
    }

    /** @param columns those of {@link #castsOfUnknown} */
    List<@Nullable SqlType> declaredWith(List<ResultColumn> columns) {
        List<@Nullable SqlType> known = new ArrayList<>(declared);
        int column = 0;
        for (int parameter : casts.keySet()) {
            SqlType type = columns.get(column++).type();
            known.set(parameter, new SqlType(type.base(), type.isArray(), 0, 0));
        }
        return known;
    }
}
