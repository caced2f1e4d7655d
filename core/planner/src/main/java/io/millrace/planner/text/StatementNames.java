package io.millrace.planner.text;

import io.millrace.planner.postgres.lexer.Token;
import io.millrace.planner.postgres.syntax.TypeName;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The catalog objects that a statement defines, writes and uses, found on its tokens without loading Flink's planner.
 *
 * <p>A word counts only in a place where SQL expects such an object, so a column or alias that shares a table's name is not a use of
 * that table. Names outside the default catalog and database are left to Flink.
 */
public final class StatementNames {
    private static final List<String> DEFAULT_PATH = List.of("default_catalog", "default_database");
    private static final Set<List<String>> PUBLIC = Set.of(List.of("public"), List.of("millrace", "public"));
    private static final Set<String> ENDS_FROM =
            Set.of("WHERE", "GROUP", "HAVING", "WINDOW", "QUALIFY", "ORDER", "LIMIT", "UNION", "INTERSECT", "EXCEPT");
    private static final Set<String> NOT_A_RELATION = Set.of("SELECT", "WITH", "VALUES", "TABLE", "LATERAL");

    /** Tables and views share one namespace. */
    public enum Kind {
        RELATION,
        FUNCTION,
        MODEL,
        TYPE
    }

    /** @param text the last part of the name; in lower case for a function, since Flink ignores case there */
    public record Name(Kind kind, String text) {
        public static Name of(Kind kind, String written) {
            return new Name(kind, kind == Kind.FUNCTION ? written.toLowerCase(Locale.ROOT) : written);
        }
    }

    /** A name at its place in a statement. */
    public record Mention(Name name, SqlStatement statement, SqlPosition position) {
        public SqlError error(String reason, @Nullable String hint) {
            return SqlError.at(statement.file(), position, reason, hint);
        }
    }

    /** A name with all its parts, from its first token to its last. */
    public record Written(Kind kind, List<String> path, Token first, Token last) {}

    /** What is known inside one pair of parentheses. */
    private static final class Scope {
        final Set<String> commonTables = new HashSet<>();
        /** The common table expression whose query this is; unless it is recursive, it becomes visible when the scope ends. */
        @Nullable
        String defines;

        boolean hasSelect;
        boolean inFrom;
        boolean inWith;
        boolean isRecursive;

        @Nullable
        String nextCommonTable;
    }

    private final List<Token> tokens;
    private final SqlDialect dialect;

    /** Whether LIKE is followed by a table. */
    private final boolean createsTable;

    private final Deque<Scope> scopes = new ArrayDeque<>(List.of(new Scope()));
    private final List<Written> uses = new ArrayList<>();
    private final List<Integer> fileNames = new ArrayList<>();

    private StatementNames(List<Token> tokens, SqlDialect dialect, boolean createsTable) {
        this.tokens = tokens;
        this.dialect = dialect;
        this.createsTable = createsTable;
        scan();
    }

    /** The indexes of the strings that stand where a table is read. */
    static List<Integer> fileNames(List<Token> tokens) {
        return new StatementNames(tokens, SqlDialect.FLINK, false).fileNames;
    }

    /** The table, view, function or model that a CREATE, ALTER or DROP statement is about. */
    public static Optional<Mention> subject(SqlStatement statement) {
        return writtenSubject(statement).flatMap(name -> mention(statement, name));
    }

    /** The same in any schema or catalog. */
    public static Optional<Written> writtenSubject(SqlStatement statement) {
        Kind kind = switch (statement.head().noun()) {
            case "TABLE", "VIEW" -> Kind.RELATION;
            case "FUNCTION" -> Kind.FUNCTION;
            case "MODEL" -> Kind.MODEL;
            default -> statement.head().isAboutType() ? Kind.TYPE : null;
        };
        return kind == null ? Optional.empty() : named(statement, kind);
    }

    private static Optional<Written> named(SqlStatement statement, Kind kind) {
        return statement.head().name().stream()
                .findFirst()
                .map(first -> new Written(kind, statement.head().path(), first, statement.nameToken()));
    }

    /** The tables that a statement fills. */
    public static List<Mention> written(SqlStatement statement) {
        return switch (statement.kind()) {
            case CREATE_TABLE_AS -> subject(statement).stream().toList();
            case INSERT ->
                named(statement, Kind.RELATION).flatMap(name -> mention(statement, name)).stream()
                        .toList();
            default ->
                statement.members().stream()
                        .flatMap(member -> written(member).stream())
                        .toList();
        };
    }

    /** Everything that has to exist before a statement can be planned, including the target of an INSERT. */
    public static List<Mention> used(SqlStatement statement) {
        if (!statement.members().isEmpty()) {
            return statement.members().stream()
                    .flatMap(member -> used(member).stream())
                    .toList();
        }
        List<Mention> uses = new ArrayList<>();
        writtenUses(statement).forEach(use -> mention(statement, use).ifPresent(uses::add));
        subject(statement).ifPresent(own -> uses.removeIf(use -> use.position().equals(own.position())));
        uses.addAll(FunctionBodies.uses(statement));
        return uses;
    }

    /** The names that a statement uses, in any schema or catalog. Its subject may be among them. */
    public static List<Written> writtenUses(SqlStatement statement) {
        return statement.members().isEmpty()
                ? writtenUses(statement, statement.tokens())
                : statement.members().stream()
                        .flatMap(member -> writtenUses(member).stream())
                        .toList();
    }

    /** Those in some tokens of its dialect. */
    static List<Written> writtenUses(SqlStatement statement, List<Token> tokens) {
        return new StatementNames(tokens, statement.dialect(), statement.kind() == StatementKind.CREATE_TABLE).uses;
    }

    private void scan() {
        boolean expectsRelation = false;
        for (int at = 0; at < tokens.size(); at++) {
            Token token = tokens.get(at);
            if (token.is("/*+")) {
                while (at < tokens.size() && !is(at, "*/")) {
                    at++;
                }
            } else if (token.is("(")) {
                open(at, expectsRelation);
            } else if (token.is(")")) {
                close();
                expectsRelation = false;
            } else if (token.isLabel()) {
                boolean isRelation = expectsRelation && !NOT_A_RELATION.contains(upper(token));
                at = isRelation ? relationOrCall(at) : word(at);
                expectsRelation = !isRelation && precedesRelation(at);
            } else {
                if (token.isString() && ((expectsRelation && scope().inFrom) || isAskedFor(at))) {
                    fileNames.add(at);
                }
                expectsRelation = token.is(",") && scope().inFrom;
            }
        }
    }

    /** {@code DESCRIBE 'file'}, {@code SHOW CREATE TABLE 'file'} and the argument of a window function, {@code TABLE 'file'}. */
    private boolean isAskedFor(int at) {
        return at == 1
                ? tokens.get(0).isAny("DESCRIBE", "DESC")
                : is(at - 1, "TABLE") && (is(0, "SHOW") || is(at - 2, "("));
    }

    private Scope scope() {
        return scopes.getFirst();
    }

    private void open(int at, boolean expectsRelation) {
        Scope inner = new Scope();
        inner.inFrom = expectsRelation; // a join in parentheses, unless a query begins
        if (scope().inWith && (is(at - 1, "AS") || is(at - 1, "MATERIALIZED"))) {
            inner.defines = scope().nextCommonTable;
            if (scope().isRecursive && inner.defines != null) {
                scope().commonTables.add(inner.defines);
            }
        }
        scopes.push(inner);
    }

    private void close() {
        if (scopes.size() > 1) {
            String defined = scopes.pop().defines;
            if (defined != null) {
                scope().commonTables.add(defined);
            }
        }
    }

    /** Takes a word that is not in a relation's place; returns the index of the last token that belongs to it. */
    private int word(int at) {
        Scope scope = scope();
        String word = upper(tokens.get(at));
        if (word.equals("WITH") && is(at + 1, "RECURSIVE")) {
            scope.inWith = true;
            scope.isRecursive = true;
            scope.inFrom = false;
            return at + 1;
        } else if (scope.inWith && (is(at - 1, "WITH") || is(at - 1, "RECURSIVE") || is(at - 1, ","))) {
            scope.nextCommonTable = tokens.get(at).value();
        } else if (word.equals("WITH")) {
            // Also found in TIMESTAMP WITH LOCAL TIME ZONE, in WITH ORDINALITY after a call, and before options.
            scope.inWith =
                    !is(at + 1, "(") && !(scope.inFrom && is(at - 1, ")")) && (is(at + 2, "AS") || is(at + 2, "("));
            scope.inFrom &= !scope.inWith;
        } else if (word.equals("SELECT") || word.equals("VALUES") || ENDS_FROM.contains(word)) {
            scope.hasSelect |= word.equals("SELECT");
            scope.inFrom = false;
            scope.inWith = false;
        } else if (word.equals("MODEL")
                && (is(endOfPath(at + 1) + 1, ",") || is(endOfPath(at + 1) + 1, ")"))
                && tokens.get(at + 1).isLabel()) {
            return add(Kind.MODEL, at + 1);
        } else if (is(endOfPath(at) + 1, "(") && !word.equals("FROM") && !precedesRelation(at)) {
            return add(Kind.FUNCTION, at);
        }
        return at;
    }

    private boolean precedesRelation(int at) {
        Scope scope = scope();
        switch (upper(tokens.get(at))) {
            case "FROM" -> {
                // Not in EXTRACT(x FROM t), which has no SELECT, nor in IS DISTINCT FROM.
                boolean isClause = scope.hasSelect && !is(at - 1, "DISTINCT");
                scope.inFrom |= isClause;
                return isClause;
            }
            case "JOIN", "TABLE" -> {
                return true;
            }
            case "DESCRIBE", "DESC" -> {
                return at == 0 && endOfPath(1) == tokens.size() - 1;
            }
            case "INTO", "OVERWRITE" -> {
                return is(at - 1, "INSERT");
            }
            case "LIKE" -> {
                return createsTable && scopes.size() == 1;
            }
            default -> {
                return false;
            }
        }
    }

    private int relationOrCall(int at) {
        boolean hasColumnList = is(at - 1, "INTO") || is(at - 1, "OVERWRITE") || is(at - 1, "LIKE");
        if (is(endOfPath(at) + 1, "(") && !hasColumnList) {
            if (dialect == SqlDialect.POSTGRES && takesRelation(at)) {
                var unused = relationOrCall(at + 2);
            }
            return add(Kind.FUNCTION, at);
        }
        String name = tokens.get(at).value();
        boolean isCommonTable = scopes.stream().anyMatch(scope -> scope.commonTables.contains(name));
        return isCommonTable && endOfPath(at) == at ? at : add(Kind.RELATION, at);
    }

    /** Whether the first argument of a call in PostgreSQL's dialect names a table, without the word TABLE. */
    private boolean takesRelation(int call) {
        if (call + 2 >= tokens.size() || !tokens.get(call + 2).isLabel() || is(call + 2, "TABLE")) {
            return false;
        }
        int next = endOfPath(call + 2) + 1;
        return switch (upper(tokens.get(call))) {
            case "TUMBLE", "HOP" -> true;
            case "CUMULATE", "SESSION" -> is(next, "PARTITION") || (is(next, ",") && is(endOfPath(next + 1) + 1, ","));
            case "ML_PREDICT" -> is(next + 1, "MODEL");
            default -> false;
        };
    }

    private int add(Kind kind, int first) {
        int last = endOfPath(first);
        List<String> path = new ArrayList<>();
        for (int at = first; at <= last; at += 2) {
            path.add(tokens.get(at).value());
        }
        uses.add(new Written(kind, path, tokens.get(first), tokens.get(last)));
        return last;
    }

    private int endOfPath(int first) {
        int at = first;
        while (is(at + 1, ".") && at + 2 < tokens.size() && tokens.get(at + 2).isLabel()) {
            at += 2;
        }
        return at;
    }

    private static Optional<Mention> mention(SqlStatement statement, Written name) {
        Kind kind = name.kind();
        List<String> path = name.path();
        Token last = name.last();
        if (kind == Kind.TYPE) {
            return Optional.of(
                    new Mention(new Name(kind, TypeName.qualified(path)), statement, statement.position(last)));
        }
        List<String> prefix = path.subList(0, path.size() - 1);
        boolean isPublic = statement.dialect() == SqlDialect.POSTGRES && PUBLIC.contains(prefix);
        if (!isPublic && (prefix.size() > 2 || !prefix.equals(DEFAULT_PATH.subList(2 - prefix.size(), 2)))) {
            return Optional.empty();
        }
        return Optional.of(new Mention(Name.of(kind, last.value()), statement, statement.position(last)));
    }

    private boolean is(int at, String word) {
        return at >= 0 && at < tokens.size() && tokens.get(at).is(word);
    }

    private static String upper(Token token) {
        return token.text().toUpperCase(Locale.ROOT);
    }
}
