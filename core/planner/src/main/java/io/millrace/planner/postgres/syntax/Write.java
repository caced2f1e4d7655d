package io.millrace.planner.postgres.syntax;

import io.millrace.planner.postgres.lexer.Refusal;
import io.millrace.planner.postgres.lexer.Span;
import io.millrace.planner.postgres.lexer.Token;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A client's {@code INSERT}, {@code UPDATE} or {@code DELETE}.
 *
 * @param table its name, and its alias if it has one
 * @param change of an INSERT, the clauses of {@code DO UPDATE}
 * @param returning empty without that clause
 */
public record Write(
        Verb verb,
        Part<With> with,
        Source.Table table,
        @Nullable Insert insert,
        Change change,
        Part<List<Query.Item>> returning) {
    public enum Verb {
        INSERT,
        UPDATE,
        DELETE
    }

    /** A clause with the whole of its text, which is empty if the statement lacks it. */
    public record Part<T extends @Nullable Object>(Span at, T value) {}

    public record With(boolean isRecursive, List<Query.CommonTable> tables) {
        public static final With NONE = new With(false, List.of());
    }

    /**
     * @param values the rows of a plain {@code VALUES} list; empty if there is a query
     * @param overriding {@code system} or {@code user}; empty without that clause
     */
    public record Insert(
            List<Expr.Name> columns,
            String overriding,
            List<List<Part<Expr>>> values,
            @Nullable Part<Query> query,
            @Nullable OnConflict onConflict) {}

    /** @param isPartial whether the keys have a {@code WHERE}, and so may be those of a partial index */
    public record OnConflict(List<Clause> keys, boolean isPartial, Expr.@Nullable Name constraint, boolean updates) {}

    /** @param from the other tables, after {@code FROM} or {@code USING} */
    public record Change(
            List<Assignment> assignments,
            Part<List<Source>> from,
            @Nullable Part<Expr> where) {}

    public record Assignment(Expr.Name column, Part<Expr> value) {}

    /** @throws Refusal at a syntax error */
    public static Write parse(List<Token> statement) {
        return new WriteParser(new Tokens(statement)).write();
    }

    /** Whether a value is the word {@code DEFAULT}. */
    public static boolean isDefault(Expr value) {
        return value instanceof Expr.Literal word
                && !word.isString()
                && word.text().equals("default");
    }
}
