package io.millrace.sql.session;

import io.millrace.planner.postgres.lexer.Token;
import io.millrace.planner.postgres.syntax.Tokens;
import io.millrace.sql.table.Rows;
import io.millrace.sql.text.Statements;
import io.millrace.sql.type.ResultColumn;
import io.millrace.sql.type.SqlType;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A statement with {@code FOR UPDATE} in a subquery, as when a job is taken from a queue. The subquery runs first, and its rows take its place. */
final class LockingSubquery implements Prepared {
    private final Session session;
    private final List<Token> before;
    private final List<Token> after;
    private final Prepared described;
    private final LockingQuery subquery;

    /** @param clause the index of the word FOR, which is in parentheses */
    LockingSubquery(Session session, List<Token> statement, int clause, List<@Nullable SqlType> declared) {
        int open = opening(statement, clause);
        List<Token> inner = new Tokens(statement.subList(open, statement.size())).inBrackets();
        this.session = session;
        this.before = statement.subList(0, open + 1);
        this.after = statement.subList(open + 1 + inner.size(), statement.size());
        Tokens rest = new Tokens(inner);
        List<Token> plain = new ArrayList<>(rest.until(Set.of("for")));
        rest.until(Set.of("limit", "offset", "fetch"));
        plain.addAll(rest.rest());
        this.described = with(plain, declared);
        this.subquery = new LockingQuery(session, inner, new ArrayList<>(described.parameterTypes()));
    }

    /** The index of the parenthesis that a token is in; -1 if there is none. */
    static int opening(List<Token> statement, int token) {
        int at = token;
        for (int depth = 1; depth > 0 && --at >= 0; ) {
            depth += statement.get(at).is(")") ? 1 : statement.get(at).is("(") ? -1 : 0;
        }
        return at;
    }

    private Prepared with(List<Token> inner, List<@Nullable SqlType> types) {
        return session.query(
                Stream.of(before, inner, after).flatMap(List::stream).toList(), types);
    }

    @Override
    public List<SqlType> parameterTypes() {
        return described.parameterTypes();
    }

    @Override
    public boolean givesRows() {
        return described.givesRows();
    }

    @Override
    public List<ResultColumn> columns() {
        return described.columns();
    }

    @Override
    public Rows run(List<@Nullable Object> arguments) {
        return givesRows() ? Rows.later(columns(), () -> start(arguments)) : start(arguments);
    }

    private Rows start(List<@Nullable Object> arguments) {
        List<@Nullable SqlType> types = new ArrayList<>(parameterTypes());
        List<@Nullable Object> values = new ArrayList<>(arguments);
        Rows locked = subquery.run(arguments);
        List<ResultColumn> columns = locked.columns();
        List<@Nullable Object[]> rows = all(locked);
        List<String> tuples = new ArrayList<>();
        for (@Nullable
        Object[] row :
                rows.isEmpty() ? Collections.<@Nullable Object[]>singletonList(new Object[columns.size()]) : rows) {
            StringJoiner tuple = new StringJoiner(", ", "(", ")");
            for (int i = 0; i < row.length; i++) {
                types.add(columns.get(i).type());
                values.add(row[i]);
                tuple.add("$" + values.size());
            }
            tuples.add(tuple.toString());
        }
        // A plain list lets a write find its rows by key.
        Token operator = before.get(Math.max(0, before.size() - 2));
        boolean isList = columns.size() == 1
                && ((operator.is("in") && !rows.isEmpty()) || (operator.is("=") && tuples.size() == 1));
        String names =
                columns.stream().map(column -> Token.identifier(column.name())).collect(Collectors.joining(", "));
        String list = String.join(", ", tuples);
        try (Rows result = with(
                        Statements.words(
                                isList
                                        ? list
                                        : "select * from (values " + list + ") as taken (" + names + ") where "
                                                + !rows.isEmpty()),
                        types)
                .run(values)) {
            List<@Nullable Object[]> found = all(result);
            return new Rows.Listed(result.columns(), found.iterator(), result.tag(found.size()));
        }
    }

    private static List<@Nullable Object[]> all(Rows rows) {
        List<@Nullable Object[]> all = new ArrayList<>();
        for (@Nullable Object[] row = rows.next(); row != null; row = rows.next()) {
            all.add(row);
        }
        return all;
    }
}
