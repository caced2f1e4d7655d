package io.millrace.planner.text;

import io.millrace.planner.postgres.lexer.Token;
import io.millrace.planner.postgres.syntax.Tokens;
import java.util.List;
import java.util.Set;

/** What a SQL statement does, read off its first words. */
public enum StatementKind {
    CREATE_TABLE,
    /** {@code CREATE TABLE ... AS SELECT}, or a materialized table or view: a table and an insert in one. */
    CREATE_TABLE_AS,
    CREATE_VIEW,
    CREATE_FUNCTION,
    CREATE_CATALOG,
    CREATE_DATABASE,
    CREATE_MODEL,
    /** {@code CREATE TYPE}, {@code CREATE DOMAIN} or {@code CREATE COLLATION}. */
    CREATE_TYPE,
    DROP,
    ALTER,
    USE,
    /** {@code LOAD MODULE}, {@code UNLOAD MODULE}, {@code ADD JAR}, {@code REMOVE JAR}. */
    LOAD,
    SET,
    RESET,
    INSERT,
    /** {@code EXECUTE STATEMENT SET BEGIN ... END} or {@code BEGIN STATEMENT SET; ... END}. */
    STATEMENT_SET,
    /** {@code SELECT}, {@code WITH}, {@code VALUES} or a query in brackets. */
    QUERY,
    EXPLAIN,
    SHOW,
    DESCRIBE,
    /** A statement that Flink may know and a streaming pipeline has no use for, or none at all. */
    OTHER;

    /** Whether it has rows for whoever runs it. */
    public boolean givesRows() {
        return switch (this) {
            case QUERY, EXPLAIN, SHOW, DESCRIBE -> true;
            default -> false;
        };
    }

    /** Whether it runs as a pipeline that writes to tables. */
    public boolean fillsTables() {
        return switch (this) {
            case INSERT, STATEMENT_SET, CREATE_TABLE_AS -> true;
            default -> false;
        };
    }

    static StatementKind of(StatementHead head, List<Token> tokens, SqlDialect dialect) {
        Tokens in = new Tokens(tokens);
        return switch (head.verb()) {
            case "CREATE" -> ofCreate(head, tokens);
            case "EXECUTE", "BEGIN" ->
                in.is("EXECUTE", "STATEMENT", "SET", "BEGIN")
                                || (tokens.size() > 3 && in.is("BEGIN", "STATEMENT", "SET"))
                        ? STATEMENT_SET
                        : OTHER;
            case "TABLE" -> dialect == SqlDialect.POSTGRES ? QUERY : OTHER;
            case "DROP" -> DROP;
            case "ALTER" -> ALTER;
            case "USE" -> USE;
            case "LOAD", "UNLOAD", "ADD", "REMOVE" -> LOAD;
            case "SET" -> SET;
            case "RESET" -> RESET;
            case "INSERT" -> INSERT;
            case "SELECT", "WITH", "VALUES", "(" -> QUERY;
            case "EXPLAIN" -> EXPLAIN;
            case "SHOW" -> SHOW;
            case "DESCRIBE", "DESC" -> DESCRIBE;
            default -> OTHER;
        };
    }

    /** A misspelt word gives {@link #CREATE_DATABASE}, since the parser has a better message for it than "other statement". */
    private static StatementKind ofCreate(StatementHead head, List<Token> tokens) {
        List<String> others = head.modifiers().stream()
                .dropWhile(Set.of("OR", "REPLACE", "ALTER", "TEMPORARY", "UNLOGGED", "SYSTEM")::contains)
                .toList();
        return switch (others.isEmpty() ? head.noun() : others.get(0)) {
            case "TABLE" ->
                new Tokens(tokens).until(Set.of("AS")).size() < tokens.size() ? CREATE_TABLE_AS : CREATE_TABLE;
            case "MATERIALIZED" -> CREATE_TABLE_AS;
            case "VIEW" -> CREATE_VIEW;
            case "FUNCTION" -> CREATE_FUNCTION;
            case "CATALOG" -> CREATE_CATALOG;
            case "TYPE", "DOMAIN", "COLLATION" -> CREATE_TYPE;
            case "MODEL" -> CREATE_MODEL;
            default -> CREATE_DATABASE;
        };
    }
}
