package io.millrace.sql.edit;

import io.millrace.base.privileges.Privilege;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import io.millrace.sql.text.Token;
import io.millrace.sql.text.Tokens;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The clauses of an INSERT, UPDATE or DELETE; TRUNCATE of one table is a DELETE. Expressions stay tokens. */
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
    private static final Set<String> VERBS = Set.of("insert", "update", "delete");
    private static final Set<String> AFTER_WITH =
            Set.of("insert", "update", "delete", "select", "values", "table", "from");
    private static final Set<String> QUERIES = Set.of("select", "with", "values", "table", "(");

    /** The WITH clause; empty if there is none. */
    final List<Token> with;

    final Verb verb;
    final Token table;
    final String alias;
    final List<Token> columns = new ArrayList<>();
    final List<List<Token>> conflictKeys = new ArrayList<>();
    final List<Assignment> assignments = new ArrayList<>();

    /** The query of an INSERT, or the other tables of an UPDATE or DELETE. */
    List<Token> source = List.of();

    List<Token> condition = List.of();
    List<Token> returning = List.of();

    @Nullable
    Token constraint;

    OnConflict onConflict = OnConflict.FAIL;
    boolean hasConflictCondition;
    boolean overridesSystem;
    boolean overridesUser;

    /** The expressions of each row if the source is a plain {@code VALUES} list; else empty. */
    List<List<List<Token>>> valueRows = List.of();

    private final boolean readsOthers;

    private final Tokens in;
    private final String word;

    public WriteSyntax(List<Token> statement) {
        in = new Tokens(statement);
        with = commonTables(in);
        Token nested = nestedWrite(with);
        if (nested != null) {
            throw new SqlFailure(
                    SqlState.NOT_SUPPORTED,
                    "a write inside WITH is not supported",
                    "Send the writes as separate statements between BEGIN and COMMIT.",
                    nested.offset());
        }
        boolean truncates = in.take("truncate");
        verb = truncates ? Verb.DELETE : Verb.valueOf(in.next().text().toUpperCase(Locale.ROOT));
        word = truncates ? "TRUNCATE" : verb.name();
        if (truncates) {
            in.take("table");
        } else if (verb != Verb.UPDATE) {
            in.expect(verb == Verb.INSERT ? "into" : "from");
        }
        in.take("only");
        in.skipSchema();
        table = name(in);
        if (truncates) {
            in.expectEnd();
        }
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
        if (in.take("returning")) {
            readReturning();
        }
        in.expectEnd();
        readsOthers = !with.isEmpty()
                || (!source.isEmpty() && valueRows.isEmpty())
                || statement.subList(2, statement.size()).stream()
                        .anyMatch(token -> token.is("select") || token.is("from") || token.is("table"));
    }

    /** Whether it may read more than the rows that it writes. */
    public boolean readsOthers() {
        return readsOthers;
    }

    /** Whether a statement is an INSERT, UPDATE, DELETE or TRUNCATE, perhaps after WITH. */
    public static boolean matches(List<Token> statement) {
        Tokens tokens = new Tokens(statement);
        if (tokens.peek().is("truncate")) {
            return true;
        }
        return nestedWrite(commonTables(tokens)) != null || tokens.peek().isOneOf(VERBS);
    }

    private static List<Token> commonTables(Tokens tokens) {
        return tokens.peek().is("with") ? tokens.until(AFTER_WITH) : List.of();
    }

    private static @Nullable Token nestedWrite(List<Token> with) {
        for (int i = 2; i < with.size(); i++) {
            if (with.get(i).isOneOf(VERBS)
                    && with.get(i - 1).is("(")
                    && with.get(i - 2).isOneOf(Set.of("as", "materialized"))) {
                return with.get(i);
            }
        }
        return null;
    }

    private void readReturning() {
        returning = expression(in, Set.of());
        Tokens items = new Tokens(returning);
        while (!items.isAtEnd()) {
            Token token = items.next();
            boolean isAllColumns =
                    token.is("*") && (items.peek(-2).is(",") || items.peek(-2).kind() == Token.Kind.END);
            boolean readsTable = token.isName()
                    && token.text().equalsIgnoreCase(table.text())
                    && !items.peek().is(".")
                    && returning.stream().anyMatch(each -> each.is("from"));
            if (readsTable || (isAllColumns && verb != Verb.INSERT && !source.isEmpty())) {
                throw new SqlFailure(
                        SqlState.NOT_SUPPORTED,
                        "RETURNING can use only the rows that were written, and subqueries on other tables",
                        "Write RETURNING " + alias + ".* for all their columns.",
                        token.offset());
            }
        }
    }

    /** Those that it needs on its table, besides {@code SELECT}. */
    public Privilege[] privileges() {
        Privilege own = Privilege.valueOf(verb());
        return onConflict == OnConflict.UPDATE ? new Privilege[] {own, Privilege.UPDATE} : new Privilege[] {own};
    }

    public String verb() {
        return word;
    }

    public boolean returnsRows() {
        return !returning.isEmpty();
    }

    public boolean deletes() {
        return verb == Verb.DELETE;
    }

    /** The expressions of the source if it is a plain {@code SELECT} without a star; else empty. */
    List<List<Token>> selectedItems() {
        Tokens tokens = new Tokens(source);
        if (!tokens.take("select")) {
            return List.of();
        }
        List<List<Token>> items = new ArrayList<>();
        do {
            List<Token> item = tokens.until(Set.of(",", "from", "where"));
            if (item.isEmpty() || item.get(item.size() - 1).is("*")) {
                return List.of();
            }
            items.add(item.size() == 3 && item.get(1).is("as") ? item.subList(0, 1) : item);
        } while (tokens.take(","));
        return items;
    }

    public String table() {
        return table.text();
    }

    private void readInsert() {
        if (in.peek().is("(") && !in.peek(1).isOneOf(QUERIES)) {
            columns.addAll(names(in.inBrackets()));
        }
        overridesSystem = in.take("overriding", "system", "value");
        overridesUser = in.take("overriding", "user", "value");
        if (columns.isEmpty() && in.take("default", "values")) {
            source =
                    new ArrayList<>(new QueryBuilder().sql("values ( default )").tokens());
        } else if (in.peek().isOneOf(QUERIES)) {
            source = new ArrayList<>(in.until(Set.of("on", "returning")));
        } else {
            throw in.unexpected();
        }
        while (in.peek().is("on") && !in.peek(1).is("conflict")) {
            source.add(in.next());
            source.addAll(in.until(Set.of("on", "returning")));
        }
        valueRows = readValueRows();
        if (in.take("on", "conflict")) {
            if (in.peek().is("(")) {
                conflictKeys.addAll(items(in.inBrackets()));
                hasConflictCondition =
                        in.take("where") && !in.until(Set.of("do")).isEmpty();
            } else if (in.take("on", "constraint")) {
                constraint = name(in);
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

    private List<List<List<Token>>> readValueRows() {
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

    static List<List<Token>> items(List<Token> list) {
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
