package io.millrace.planner.postgres.syntax;

import io.millrace.planner.postgres.lexer.Lexer;
import io.millrace.planner.postgres.lexer.Refusal;
import io.millrace.planner.postgres.lexer.Span;
import io.millrace.planner.postgres.lexer.Token;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A part of a statement that is kept as tokens, so that it can move into another statement. The tokens keep their places. */
public record Clause(List<Token> tokens) {
    public static final Clause NONE = new Clause(List.of());
    private static final Set<String> NO_SPACE_AFTER = Set.of("(", "[", ".", "::");
    private static final Set<String> NO_SPACE_BEFORE = Set.of(")", "[", "]", ".", "::", ",");
    private static final Set<String> NOT_CALLED = Set.of("key", "identity");

    public Clause {
        tokens = List.copyOf(tokens);
    }

    public static Clause of(String text) {
        return new Clause(Lexer.statement(text, 0));
    }

    /** Text that the user has not written. Its errors are shown at a place that stands for it. */
    static Clause of(String text, Span at) {
        return new Clause(of(text).tokens.stream()
                .map(token -> new Token(token.kind(), token.text(), at.start()))
                .toList());
    }

    /** The tokens that a parser takes. */
    static Clause read(Tokens in, Runnable parser) {
        int start = in.position();
        parser.run();
        return new Clause(in.takenSince(start));
    }

    /** A name, in quotes if it needs them. */
    public static String quoted(String name) {
        return name.matches("[a-z_][a-z0-9_]*") && Tokens.isIdentifier(new Token(Token.Kind.WORD, name, 0))
                ? name
                : '"' + name.replace("\"", "\"\"") + '"';
    }

    /** One of the project's names, with its schema. */
    public static String path(String name) {
        return Stream.of(name.split("\\.", 2)).map(Clause::quoted).collect(Collectors.joining("."));
    }

    static Clause joined(List<Clause> items) {
        return items.stream()
                .reduce((left, right) -> left.then(",").then(right))
                .orElse(NONE);
    }

    public boolean isEmpty() {
        return tokens.isEmpty();
    }

    public Span at() {
        return tokens.get(0).at();
    }

    Clause then(Clause next) {
        return new Clause(Stream.concat(tokens.stream(), next.tokens.stream()).toList());
    }

    Clause then(String text) {
        return then(of(text, tokens.get(tokens.size() - 1).at()));
    }

    /** @throws Refusal unless it is one expression */
    public Expr expression() {
        Tokens in = new Tokens(tokens);
        Expr value = new QueryParser(in).expressions().expression();
        if (!in.isAtEnd()) {
            throw in.unexpected("the end of the expression");
        }
        return value;
    }

    /** @throws Refusal unless it is one query */
    public Query query() {
        Tokens in = new Tokens(tokens);
        Query query = new QueryParser(in).query();
        in.expectEnd();
        return query;
    }

    public TypeName type() {
        Tokens in = new Tokens(tokens);
        return TypeName.parse(in).collated(in);
    }

    /** A type or an expression without the {@code COLLATE} at its end. */
    public Clause withoutCollation() {
        int start = IntStream.range(0, tokens.size())
                .filter(i -> tokens.get(i).is("collate"))
                .max()
                .orElse(-1);
        return start < 0 || tokens.get(tokens.size() - 1).is(")") ? this : new Clause(tokens.subList(0, start));
    }

    /** The name in the {@code COLLATE} at its end; empty if there is none. */
    public String collation() {
        int start = withoutCollation().tokens.size();
        return start == tokens.size() ? "" : TypeName.collation(new Tokens(tokens.subList(start + 1, tokens.size())));
    }

    /** The columns that an expression reads. */
    public List<String> columns() {
        return isEmpty()
                ? List.of()
                : expression()
                        .names()
                        .map(name -> name.parts().get(name.parts().size() - 1))
                        .distinct()
                        .toList();
    }

    /** An expression with another name for a column. */
    Clause renamed(String from, String to) {
        if (isEmpty()) {
            return this;
        }
        Set<Integer> ends = expression().names().map(name -> name.at().end()).collect(Collectors.toSet());
        return new Clause(tokens.stream()
                .map(token -> token.isLabel()
                                && token.value().equals(from)
                                && ends.contains(token.at().end())
                        ? of(quoted(to), token.at()).tokens.get(0)
                        : token)
                .toList());
    }

    public String sql() {
        StringBuilder text = new StringBuilder();
        Token last = null;
        for (Token token : tokens) {
            boolean isAttached = last == null
                    || NO_SPACE_AFTER.contains(last.text())
                    || NO_SPACE_BEFORE.contains(token.text())
                    || (token.is("(") && Tokens.isIdentifier(last) && !NOT_CALLED.contains(last.text()));
            text.append(isAttached ? "" : " ").append(token.text());
            last = token;
        }
        return text.toString();
    }
}
