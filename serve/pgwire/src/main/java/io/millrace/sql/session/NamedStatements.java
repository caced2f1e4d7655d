package io.millrace.sql.session;

import io.millrace.planner.postgres.lexer.Token;
import io.millrace.planner.postgres.syntax.Tokens;
import io.millrace.sql.table.Rows;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import io.millrace.sql.text.Statements;
import io.millrace.sql.type.ResultColumn;
import io.millrace.sql.type.SqlType;
import io.millrace.sql.type.TextValues;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The prepared statements of a session, made by the protocol or by {@code PREPARE}. The one with the empty name is replaced by the next. */
public final class NamedStatements {
    private final Session session;
    private final Map<String, Named> byName = new HashMap<>();

    /** A statement, and what its client has been told of its columns. */
    public static final class Named {
        private final Prepared statement;
        private @Nullable List<Integer> told;

        private String text = "";

        private Named(Prepared statement) {
            this.statement = statement;
        }

        /** As the protocol has sent it. */
        public String text() {
            return text;
        }

        public Prepared statement() {
            return statement;
        }

        /** Clients ask for the columns once, and would misread rows that have others. */
        public void requireSame(List<ResultColumn> columns) {
            List<Integer> types =
                    columns.stream().map(column -> column.type().oid()).toList();
            if (told != null && !told.equals(types)) {
                throw new SqlFailure(
                        SqlState.STALE_STATEMENT,
                        "cached plan must not change result type",
                        "Its table has other columns now. Prepare it again.");
            }
            told = types;
        }
    }

    NamedStatements(Session session) {
        this.session = session;
    }

    public void put(String name, Prepared statement) {
        if (!name.isEmpty()) {
            Session.requireRoom(byName.size(), Session.MAX_NAMES, "prepared statements");
            if (byName.containsKey(name)) {
                throw new SqlFailure(
                        SqlState.DUPLICATE_STATEMENT, "prepared statement \"" + name + "\" already exists");
            }
        }
        byName.put(name, new Named(statement));
    }

    public void put(String name, Prepared statement, String text) {
        put(name, statement);
        get(name).text = text;
    }

    public Named get(String name) {
        Named named = byName.get(name);
        if (named == null) {
            throw new SqlFailure(SqlState.UNKNOWN_STATEMENT, "prepared statement \"" + name + "\" does not exist");
        }
        return named;
    }

    public void remove(String name) {
        byName.remove(name);
    }

    void clear() {
        byName.clear();
    }

    Prepared read(Tokens tokens) {
        Token verb = tokens.take();
        tokens.accept("prepare");
        if (verb.is("deallocate") && tokens.accept("all")) {
            return Prepared.doing("DEALLOCATE ALL", this::clear);
        }
        String name = tokens.label();
        if (verb.is("deallocate")) {
            return Prepared.doing("DEALLOCATE", () -> remove(name));
        }
        List<Token> list = tokens.is("(") ? tokens.inBrackets() : List.of();
        if (verb.is("execute")) {
            return Prepared.giving(() -> get(name).statement.columns(), () -> execute(get(name).statement, list));
        }
        tokens.expect("as");
        Prepared query = session.keptQuery(tokens.rest(), types(list));
        return Prepared.doing("PREPARE", () -> put(name, query));
    }

    private List<SqlType> types(List<Token> names) {
        return names.isEmpty()
                ? List.of()
                : select(names, "NULL::").columns().stream()
                        .map(ResultColumn::type)
                        .toList();
    }

    /** The arguments are expressions, which a query of their own computes. */
    private Rows execute(Prepared statement, List<Token> expressions) {
        List<@Nullable Object> arguments = new ArrayList<>();
        if (!expressions.isEmpty()) {
            ZoneId zone = session.settings().zone();
            try (Rows computed = session.run(select(expressions, ""), List.of())) {
                Object[] values = Objects.requireNonNullElse(computed.next(), new Object[0]);
                Session.requireArguments(statement, values.length);
                for (int i = 0; i < values.length; i++) {
                    arguments.add(
                            values[i] == null
                                    ? null
                                    : TextValues.read(
                                            TextValues.write(
                                                    values[i],
                                                    computed.columns().get(i).type(),
                                                    zone),
                                            statement.parameterTypes().get(i),
                                            zone));
                }
            }
        }
        return session.run(statement, arguments);
    }

    private Prepared select(List<Token> items, String beforeEach) {
        List<Token> query = new ArrayList<>();
        Tokens tokens = new Tokens(items);
        do {
            query.addAll(Statements.words((query.isEmpty() ? "SELECT " : ", ") + beforeEach));
            query.addAll(tokens.until(Set.of(",")));
        } while (tokens.accept(","));
        return session.query(query, List.of());
    }
}
