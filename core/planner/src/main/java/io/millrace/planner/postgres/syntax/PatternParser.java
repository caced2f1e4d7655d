package io.millrace.planner.postgres.syntax;

import io.millrace.planner.postgres.lexer.Lexer;
import io.millrace.planner.postgres.lexer.Span;
import io.millrace.planner.postgres.lexer.Token;
import java.util.ArrayList;
import java.util.List;

/** Parses a row pattern. */
final class PatternParser {
    private final Tokens in;

    private PatternParser(Tokens in) {
        this.in = in;
    }

    /** Takes a pattern in parentheses. The lexer reads {@code +?|} as one operator, but here each character is a token. */
    static RowPattern parse(Tokens statement) {
        List<Token> tokens = new ArrayList<>();
        int depth = 0;
        do {
            Token token = statement.take();
            depth += token.is("(") ? 1 : token.is(")") ? -1 : 0;
            if (Lexer.isOperator(token)) {
                for (int i = 0; i < token.text().length(); i++) {
                    tokens.add(new Token(Token.Kind.SYMBOL, token.text().substring(i, i + 1), token.start() + i));
                }
            } else if (token.kind() == Token.Kind.WORD && token.text().endsWith("$")) {
                int last = token.text().length() - 1;
                tokens.add(new Token(Token.Kind.WORD, token.text().substring(0, last), token.start()));
                tokens.add(new Token(Token.Kind.SYMBOL, "$", token.start() + last));
            } else {
                tokens.add(token);
            }
        } while (depth > 0);
        Tokens in = new Tokens(tokens);
        return in.inParentheses(new PatternParser(in)::alternation);
    }

    private RowPattern alternation() {
        List<RowPattern> parts = new ArrayList<>();
        do {
            parts.add(sequence());
        } while (in.accept("|"));
        return parts.size() == 1 ? parts.get(0) : new RowPattern.Alternation(parts);
    }

    private RowPattern sequence() {
        List<RowPattern> parts = new ArrayList<>();
        do {
            parts.add(quantified(primary()));
        } while (!in.isAny("|", ")", ",", "-"));
        return parts.size() == 1 ? parts.get(0) : new RowPattern.Sequence(parts);
    }

    private RowPattern primary() {
        Span at = in.peek().at();
        if (in.is("(")) {
            return in.inParentheses(this::alternation);
        } else if (in.isAny("^", "$")) {
            return new RowPattern.Anchor(at, in.take().is("^"));
        } else if (in.accept("{", "-")) {
            RowPattern part = in.nested(this::alternation);
            in.expect("-", "}");
            return new RowPattern.Exclusion(part);
        } else if (in.peek(1).is("(") && in.accept("permute")) {
            return new RowPattern.Permutation(in.inParentheses(() -> in.list(this::alternation)));
        }
        return new RowPattern.Variable(at, in.identifier());
    }

    private RowPattern quantified(RowPattern part) {
        Span start = in.peek().at();
        if (in.isAny("*", "+", "?")) {
            Token symbol = in.take();
            return new RowPattern.Repetition(part, symbol.is("+") ? 1 : 0, symbol.is("?") ? 1 : null, in.accept("?"));
        } else if (in.is("{", "-") || !in.accept("{")) {
            return part;
        }
        int least = in.is(",") ? 0 : in.integer();
        Integer most = least;
        if (in.accept(",")) {
            most = in.is("}") ? null : in.integer();
        }
        in.expect("}");
        if (most != null && most < least) {
            throw in.since(start).error("The lower bound of a quantifier must not exceed its upper bound", null);
        }
        return new RowPattern.Repetition(part, least, most, in.accept("?"));
    }
}
