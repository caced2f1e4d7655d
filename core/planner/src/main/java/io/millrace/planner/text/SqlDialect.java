package io.millrace.planner.text;

import io.millrace.planner.postgres.lexer.Lexer;
import io.millrace.planner.postgres.lexer.Token;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** The language of a statement. A file begins in that of its project, and {@code SET 'table.sql-dialect'} changes it for what follows. */
public enum SqlDialect {
    FLINK,
    POSTGRES;

    /** That of a project, a command or a session that names none. */
    public static final SqlDialect DEFAULT = POSTGRES;

    /** The option. Among the variables of a script, it gives the dialect in which the files begin. */
    public static final String KEY = "table.sql-dialect";

    /** Marks a statement as PostgreSQL's in the stored SQL of a pipeline, which mixes statements of several files. */
    public static final String MARK = "/*$postgres*/";

    /** Variables that name none mean Flink's, not the {@link #DEFAULT}: stored scripts and jobs rely on that. */
    public static SqlDialect of(Map<String, String> variables) {
        return named(variables.getOrDefault(KEY, "flink")).orElse(FLINK);
    }

    /** What the variables of a project in this dialect include. */
    public Map<String, String> asVariables() {
        return this == FLINK ? Map.of() : Map.of(KEY, toString());
    }

    /** Flink calls its own dialect {@code default}. */
    public static Optional<SqlDialect> named(String name) {
        return switch (name.toLowerCase(Locale.ROOT)) {
            case "flink", "default" -> Optional.of(FLINK);
            case "postgres", "postgresql" -> Optional.of(POSTGRES);
            default -> Optional.empty();
        };
    }

    /**
     * The dialect after a statement in this one.
     *
     * @param initial what RESET returns to
     */
    public SqlDialect after(List<Token> statement, SqlDialect initial) {
        boolean namesKey = statement.size() > 1 && statement.get(1).value().equals(KEY);
        if (statement.size() == 4 && statement.get(0).is("SET") && namesKey) {
            return named(statement.get(3).value()).orElse(this);
        }
        return statement.size() == 2 && statement.get(0).is("RESET") && namesKey ? initial : this;
    }

    /** The tokens from an offset up to and including the next semicolon. */
    List<Token> tokensOfStatement(String text, int from) {
        return this == FLINK ? SqlLexer.statement(text, from) : FileName.withHints(Lexer.statement(text, from), text);
    }

    /** A name as a quoted identifier. */
    public String quoted(String name) {
        String quote = this == FLINK ? "`" : "\"";
        return quote + name.replace(quote, quote + quote) + quote;
    }

    /** As it is written in SQL and in settings. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
