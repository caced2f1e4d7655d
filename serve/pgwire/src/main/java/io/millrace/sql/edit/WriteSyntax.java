package io.millrace.sql.edit;

import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import io.millrace.sql.text.Token;
import io.millrace.sql.text.Tokens;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** The clauses of an INSERT, UPDATE or DELETE. Expressions stay tokens. */
public final class WriteSyntax {
    enum Verb {
        INSERT,
        UPDATE,
        DELETE
    }

    enum OnConflict {
        FAIL,
        NOTHING,
        UPDATE
    }

    record Assignment(Token column, List<Token> value) {}

    private static final Set<String> AFTER_TABLE = Set.of("set", "using", "where", "returning");
    private static final Set<String> QUERIES = Set.of("select", "with", "values", "table", "(");

    final Verb verb;
    final Token table;
    final String alias;
    final List<Token> columns = new ArrayList<>();
    final List<Token> conflictColumns = new ArrayList<>();
    final List<Assignment> assignments = new ArrayList<>();

    /** The query of an INSERT, or the other tables of an UPDATE or DELETE. */
    List<Token> source = List.of();

    List<Token> condition = List.of();
    OnConflict onConflict = OnConflict.FAIL;

    private final Tokens in;

    public WriteSyntax(List<Token> statement) {
        in = new Tokens(statement);
        verb = Verb.valueOf(in.next().text().toUpperCase(Locale.ROOT));
        if (verb != Verb.UPDATE) {
            in.expect(verb == Verb.INSERT ? "into" : "from");
        }
        in.take("only");
        if (in.peek().text().equals("public") && in.peek(1).is(".")) {
            in.next();
            in.next();
        }
        table = name(in);
        boolean hasAlias = in.take("as")
                || (verb != Verb.INSERT && in.peek().isName() && !in.peek().isOneOf(AFTER_TABLE));
        alias = hasAlias ? in.name() : table.text();
        if (verb == Verb.INSERT) {
            readInsert();
        } else {
            if (verb == Verb.UPDATE) {
                readAssignments();
            }
            if (in.take(verb == Verb.UPDATE ? "from" : "using")) {
                source = expression(in, Set.of("where", "returning"));
            }
            readCondition();
        }
        if (in.peek().is("returning")) {
            throw new SqlFailure(
                    SqlState.NOT_SUPPORTED,
                    "RETURNING is not supported",
                    "Read the rows with a SELECT afterwards.",
                    in.peek().offset());
        }
        in.expectEnd();
    }

    public String verb() {
        return verb.name();
    }

    public String table() {
        return table.text();
    }

    private void readInsert() {
        if (in.peek().is("(") && !in.peek(1).isOneOf(QUERIES)) {
            columns.addAll(names(in.inBrackets()));
        }
        if (!in.peek().isOneOf(QUERIES)) {
            throw in.unexpected();
        }
        source = new ArrayList<>(in.until(Set.of("on", "returning")));
        while (in.peek().is("on") && !in.peek(1).is("conflict")) {
            source.add(in.next());
            source.addAll(in.until(Set.of("on", "returning")));
        }
        if (in.take("on", "conflict")) {
            if (in.peek().is("(")) {
                conflictColumns.addAll(names(in.inBrackets()));
            }
            in.expect("do");
            onConflict = in.take("nothing") ? OnConflict.NOTHING : OnConflict.UPDATE;
            if (onConflict == OnConflict.UPDATE) {
                in.expect("update");
                readAssignments();
                readCondition();
            }
        }
    }

    private void readAssignments() {
        in.expect("set");
        do {
            boolean isRow = in.peek().is("(");
            List<Token> targets = isRow ? names(in.inBrackets()) : List.of(name(in));
            in.expect("=");
            if (isRow) {
                in.take("row");
            }
            List<List<Token>> values =
                    isRow ? items(in.inBrackets()) : List.of(expression(in, Set.of(",", "from", "where", "returning")));
            if (values.size() != targets.size()) {
                throw new SqlFailure(
                        SqlState.SYNTAX,
                        "number of columns does not match number of values",
                        null,
                        targets.get(0).offset());
            }
            for (int i = 0; i < targets.size(); i++) {
                assignments.add(new Assignment(targets.get(i), values.get(i)));
            }
        } while (in.take(","));
    }

    private void readCondition() {
        if (in.take("where")) {
            condition = expression(in, Set.of("returning"));
        }
    }

    /** The expressions of each row if the source is a plain {@code VALUES} list; else empty. */
    List<List<List<Token>>> valueRows() {
        Tokens tokens = new Tokens(source);
        if (!tokens.take("values")) {
            return List.of();
        }
        List<List<List<Token>>> rows = new ArrayList<>();
        do {
            rows.add(items(tokens.inBrackets()));
        } while (tokens.take(","));
        return tokens.isAtEnd() ? rows : List.of();
    }

    private static List<Token> expression(Tokens tokens, Set<String> ends) {
        List<Token> expression = new ArrayList<>(tokens.until(ends));
        while (tokens.peek().is("from") && tokens.peek(-1).is("distinct")) {
            expression.add(tokens.next());
            expression.addAll(tokens.until(ends));
        }
        if (expression.isEmpty()) {
            throw tokens.unexpected();
        }
        return expression;
    }

    private static List<List<Token>> items(List<Token> list) {
        Tokens tokens = new Tokens(list);
        List<List<Token>> items = new ArrayList<>();
        do {
            items.add(expression(tokens, Set.of(",")));
        } while (tokens.take(","));
        return items;
    }

    private static List<Token> names(List<Token> list) {
        Tokens tokens = new Tokens(list);
        List<Token> names = new ArrayList<>();
        do {
            names.add(name(tokens));
        } while (tokens.take(","));
        tokens.expectEnd();
        return names;
    }

    private static Token name(Tokens tokens) {
        tokens.name();
        return tokens.peek(-1);
    }
}
