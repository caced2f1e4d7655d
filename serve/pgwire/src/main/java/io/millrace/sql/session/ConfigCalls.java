package io.millrace.sql.session;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.millrace.base.Json;
import io.millrace.sql.table.Rows;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import io.millrace.sql.text.Token;
import io.millrace.sql.text.Tokens;
import io.millrace.sql.type.ResultColumn;
import io.millrace.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A query with {@code set_config} in its select list. DuckDB computes the arguments, and each row changes the settings as it is read. */
final class ConfigCalls implements Prepared {
    private static final Set<String> AFTER_ITEM = Set.of(",", "from", "where", "union", "except", "intersect");

    private final Transaction transaction;
    private final List<Integer> calls = new ArrayList<>();
    private final Prepared query;

    ConfigCalls(Session session, List<Token> statement, List<@Nullable SqlType> declared) {
        this.transaction = session.transaction();
        Tokens tokens = new Tokens(statement);
        List<Token> rewritten = new ArrayList<>();
        for (int column = 0; tokens.takeAny("select", ","); column++) {
            rewritten.add(tokens.peek(-1));
            List<Token> item = tokens.until(AFTER_ITEM);
            Tokens call = new Tokens(item);
            call.take("pg_catalog", ".");
            if (call.take("set_config")) {
                calls.add(column);
                rewritten.add(new Token(
                        Token.Kind.WORD, "requested_config", item.get(0).offset()));
                rewritten.addAll(call.rest());
                call.inBrackets();
                if (call.isAtEnd()) {
                    rewritten.add(new Token(Token.Kind.WORD, "as", -1));
                    rewritten.add(new Token(Token.Kind.WORD, "set_config", -1));
                } else {
                    call.take("as");
                    call.name();
                    call.expectEnd();
                }
            } else {
                rewritten.addAll(item);
            }
        }
        rewritten.addAll(tokens.rest());
        if (isIn(rewritten) || rewritten.stream().anyMatch(token -> token.isOneOf(Set.of("*", "columns", "union")))) {
            throw new SqlFailure(
                    SqlState.NOT_SUPPORTED,
                    "set_config is supported only as an item of a plain select list",
                    "SET changes a setting too.");
        }
        this.query = new PreparedQuery(session, rewritten, declared);
    }

    static boolean isIn(List<Token> statement) {
        for (int i = 1; i < statement.size(); i++) {
            if (statement.get(i).is("(") && statement.get(i - 1).is("set_config")) {
                return true;
            }
        }
        return false;
    }

    @Override
    public List<SqlType> parameterTypes() {
        return query.parameterTypes();
    }

    @Override
    public boolean givesRows() {
        return true;
    }

    @Override
    public List<ResultColumn> columns() {
        return query.columns();
    }

    @Override
    public Rows run(List<@Nullable Object> arguments) {
        Rows rows = query.run(arguments);
        return new Rows() {
            @Override
            public List<ResultColumn> columns() {
                return rows.columns();
            }

            @Override
            public @Nullable Object @Nullable [] next() {
                Object[] row = rows.next();
                for (int i = 0; row != null && i < calls.size(); i++) {
                    row[calls.get(i)] = apply(String.valueOf(row[calls.get(i)]));
                }
                return row;
            }

            @Override
            public void close() {
                rows.close();
            }
        };
    }

    /** @param request the name, the value and whether it is local, as a JSON array */
    private String apply(String request) {
        String[] parts;
        try {
            parts = Json.mapper().readValue(request, String[].class);
        } catch (JsonProcessingException e) {
            throw new SqlFailure(SqlState.BAD_SETTING, "the arguments of set_config are not valid");
        }
        String name = String.valueOf(parts[0]);
        boolean isLocal = "true".equals(parts[2]);
        if (isLocal && !transaction.isInBlock()) {
            // It would last until the end of this statement.
            Settings settings = transaction.settings();
            return (parts[1] == null ? settings : settings.with(name, parts[1])).get(name);
        }
        transaction.set(name, parts[1], isLocal);
        return transaction.settings().get(name);
    }
}
