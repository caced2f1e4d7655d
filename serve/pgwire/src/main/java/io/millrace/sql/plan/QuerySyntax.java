package io.millrace.sql.plan;

import static io.millrace.optimizer.logical.Lists.map;

import io.millrace.planner.postgres.BoundRead;
import io.millrace.planner.postgres.WriteQuery;
import io.millrace.planner.postgres.lexer.Refusal;
import io.millrace.planner.postgres.lexer.Span;
import io.millrace.planner.postgres.lexer.Token;
import io.millrace.planner.postgres.syntax.Clause;
import io.millrace.planner.postgres.syntax.Query;
import io.millrace.planner.postgres.syntax.Write;
import io.millrace.serve.table.TableDescriptor;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import io.millrace.sql.text.Statements;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A client's statement as the views' parser reads it, or a query that a write needs, with the way back to the client's text. */
public final class QuerySyntax {
    private final String text;

    /** Null if the text is that of the client, or if no client has written it. */
    private final @Nullable QuerySyntax statement;

    private final List<Token> tokens;
    private final @Nullable WriteQuery ofWrite;
    private final @Nullable TableDescriptor given;
    private @Nullable Query query;
    private boolean isParsed;

    private QuerySyntax(
            String text,
            List<Token> tokens,
            @Nullable QuerySyntax statement,
            @Nullable WriteQuery ofWrite,
            @Nullable TableDescriptor given) {
        this.text = text;
        this.tokens = tokens;
        this.statement = statement;
        this.ofWrite = ofWrite;
        this.given = given;
    }

    public QuerySyntax(List<Token> tokens) {
        this(textOf(tokens), tokens, null, null, null);
    }

    /** Of a query that no client has written. */
    public QuerySyntax(Query parsed) {
        this(List.of());
        this.query = parsed;
        this.isParsed = true;
    }

    private static String textOf(List<Token> tokens) {
        StringBuilder text = new StringBuilder();
        tokens.forEach(token -> text.append(token.text()).append(' '));
        return text.toString();
    }

    /**
     * A query that this write needs.
     *
     * @param text says the same as a plain query, but for the assignments
     * @param given the columns of {@link WriteQuery#GIVEN}, if it reads that
     */
    public QuerySyntax part(WriteQuery query, String text, @Nullable TableDescriptor given) {
        return new QuerySyntax(text, List.of(), this, query, given);
    }

    /** Another query in its place, whose values are assigned to the same columns. */
    public QuerySyntax replacedBy(List<Token> other) {
        QuerySyntax plain = new QuerySyntax(other);
        return ofWrite == null
                ? plain
                : plain.part(
                        new WriteQuery(
                                new Span(0, 0),
                                Write.With.NONE,
                                new WriteQuery.Queried(plain.query(), fillsAll()),
                                ofWrite.targets()),
                        plain.text,
                        null);
    }

    /** What it means beyond its text. */
    public List<Object> targets() {
        return ofWrite == null ? List.of() : List.of(ofWrite.targets(), given(), fillsAll());
    }

    private boolean fillsAll() {
        return ofWrite != null && ofWrite.body() instanceof WriteQuery.Queried source && source.fillsAll();
    }

    public String text() {
        return text;
    }

    /** Some tokens as text, with literals for their parameters. */
    public static String textWith(List<Token> tokens, List<BoundRead.Argument> arguments) {
        return String.join(
                " ",
                map(
                        tokens,
                        token -> Statements.isParameter(token)
                                ? literal(arguments.get(Statements.position(token)))
                                : token.text()));
    }

    private static String literal(BoundRead.Argument argument) {
        String text = argument.text();
        String literal = text == null ? "NULL" : Token.literal(text);
        return argument.type() == null ? literal : "CAST(" + literal + " AS " + argument.type() + ")";
    }

    public String text(Span part) {
        return text.substring(part.start(), part.end());
    }

    public List<Token> tokens() {
        return statement == null ? tokens : Statements.of(text).getFirst();
    }

    public Optional<TableDescriptor> given() {
        return Optional.ofNullable(given);
    }

    /** @throws Refusal at a syntax error */
    public Query query() {
        if (query == null) {
            if (text.isEmpty()) {
                throw new Span(0, 0).error("This is not a query", null);
            }
            query = SystemCatalog.inColumnOrder(new Clause(placed()).query());
            isParsed = true;
        }
        return query;
    }

    /** @throws SqlFailure at a syntax error */
    public Query parsed() {
        try {
            return query();
        } catch (Refusal e) {
            throw failure(e);
        }
    }

    /** The tokens with their places in {@link #text}, which those that the client has not written have too. */
    private List<Token> placed() {
        List<Token> placed = new ArrayList<>(tokens.size());
        int start = 0;
        for (Token token : tokens) {
            placed.add(new Token(token.kind(), token.text(), start));
            start += token.text().length() + 1;
        }
        return placed;
    }

    /** @throws SqlFailure at a syntax error */
    public Write write() {
        try {
            Write write = Write.parse(placed());
            isParsed = true;
            return write;
        } catch (Refusal e) {
            throw failure(e);
        }
    }

    /** See {@link BoundRead#of}. */
    public BoundRead bind(ReadCatalog catalog, List<BoundRead.Argument> arguments, boolean isGeneric) {
        return ofWrite == null
                ? BoundRead.of(query(), catalog, arguments, isGeneric)
                : ofWrite.bind(catalog, arguments, isGeneric);
    }

    /** The place in the client's text; -1 if it has none. */
    public int offsetOf(Span at) {
        int end = 0;
        for (Token token : tokens) {
            end += token.text().length() + 1;
            if (end > at.start()) {
                return token.start();
            }
        }
        return -1;
    }

    /** The error as a client gets it. */
    public SqlFailure failure(Refusal refusal) {
        if (statement != null) {
            return statement.failure(refusal);
        }
        int offset = offsetOf(refusal.at());
        Throwable ofValue = refusal.getCause();
        return ofValue != null
                ? KernelCalls.failureOf(ofValue, offset)
                : new SqlFailure(stateOf(refusal), String.valueOf(refusal.getMessage()), refusal.hint(), offset);
    }

    private SqlState stateOf(Refusal refusal) {
        return switch (refusal.missing()) {
            case TABLE -> SqlState.UNKNOWN_TABLE;
            case COLUMN -> SqlState.UNKNOWN_COLUMN;
            case FUNCTION, OVERLOAD -> SqlState.UNKNOWN_FUNCTION;
            case CAST -> SqlState.TYPE_MISMATCH;
            case COUNTERPART -> SqlState.SYNTAX;
            case null ->
                refusal.isUnsupported()
                        ? SqlState.NOT_SUPPORTED
                        : isParsed ? SqlState.MALFORMED_QUERY : SqlState.SYNTAX;
        };
    }
}
